import type { NodeId } from '../types.ts';

/** The comparison of this node's history with its leader's. See divergence.ts. [L12] */
export class Divergence {
  /** The last leader whose history differed from this node's, or 0. The node is fenced while it is set. */
  leaderId: NodeId;
  /** The term in which that leader differed. 0 if its files may have changed since, so that it is compared again. */
  term = 0;
  /** The candidates whose whole log was a prefix of this fenced node's, since it last requested their pre-votes. */
  readonly agreeingPeers = new Set<NodeId>();
  /** The log is known to equal that of this leader of this term up to `index`. */
  #match = { leaderId: 0, term: 0, index: 0 };

  constructor(leaderId: NodeId) {
    this.leaderId = leaderId;
  }

  get isFenced(): boolean {
    return this.leaderId !== 0;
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
    if (this.leaderId === peer) this.term = 0;
    this.agreeingPeers.delete(peer);
  }
}
