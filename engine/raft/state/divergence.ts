import type { NodeId } from '../types.ts';

/** The comparison of this node's history with its leader's. See divergence.ts. [L12] */
export class Divergence {
  /** The last leader whose history differed from this node's, or 0. The node is fenced while it is set. */
  leaderId: NodeId;
  /** The leaders that differed since the node was fenced, each with the term in which it did. */
  readonly differingTerms = new Map<NodeId, number>();
  /** The tick of the last message from one of those leaders in that term. */
  heardAtTick = 0;
  /** The log is known to equal that of this leader of this term up to `index`. */
  #match = { leaderId: 0, term: 0, index: 0 };

  constructor(leaderId: NodeId) {
    this.leaderId = leaderId;
  }

  get isFenced(): boolean {
    return this.leaderId !== 0;
  }

  /** Lifts the fence. */
  lift(): void {
    if (!this.isFenced) return;
    this.leaderId = 0;
    this.differingTerms.clear();
  }

  /** Returns the index up to which the log is known to equal that of the leader. */
  matchedIndex(leaderId: NodeId, term: number): number {
    return this.#match.leaderId === leaderId && this.#match.term === term ? this.#match.index : 0;
  }

  noteMatch(leaderId: NodeId, term: number, index: number): void {
    if (index > this.matchedIndex(leaderId, term)) this.#match = { leaderId, term, index };
  }

  /** Discards the result of the comparison with a peer that may have restarted with other files. */
  resetComparison(peer: NodeId): void {
    if (this.#match.leaderId === peer) this.#match.index = 0;
    this.differingTerms.delete(peer);
  }
}
