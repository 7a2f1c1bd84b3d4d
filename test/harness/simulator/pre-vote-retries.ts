// Observes the retry of rule E9: a voter rejects a pre-vote before it notices that the leader is down, and grants it
// later in the same round, without having requested pre-votes itself.
import type { NodeId, RaftEvent } from '../../../engine/raft/types.ts';

export const GRANTED_ON_RETRY = 'pre-vote granted on retry';

export class PreVoteRetries {
  /** For each node in a round that a closed connection started, the voters that rejected it for an active leader. */
  readonly #rejecters = new Map<NodeId, Set<NodeId>>();
  readonly #count: (what: string) => void;

  constructor(count: (what: string) => void) {
    this.#count = count;
  }

  observe(node: NodeId, event: RaftEvent): void {
    if (event.type === 'electionStarted') {
      for (const rejecters of this.#rejecters.values()) rejecters.delete(node);
      if (event.cause?.code === 'leaderConnectionClosed') this.#rejecters.set(node, new Set());
      else this.#rejecters.delete(node);
    } else if (event.type === 'voteCast' && event.preVote) {
      const rejecters = this.#rejecters.get(event.candidate);
      if (event.cause?.code === 'leaderActive') rejecters?.add(node);
      else if (event.granted && rejecters?.delete(node) === true) this.#count(GRANTED_ON_RETRY);
    }
  }
}
