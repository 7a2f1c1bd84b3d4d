// The behavior that the core adds to Figure 2 of the Raft paper. Raft is safe with any combination of these options.

/** The core reads each field whenever it needs it, so a getter can change an extension while the node runs. */
export interface Extensions {
  /** A node asks whether it could win before it increments its term. Thesis §9.6 [E6] */
  readonly preVote: boolean;
  /** Of two simultaneous pre-candidates, one yields to the other. [E12] */
  readonly preVoteTieBreak: boolean;
  /** A leader steps down without a majority, and a node with a live leader ignores candidates. Thesis §6.2 [E7] [E8] */
  readonly checkQuorum: boolean;
  /** A follower campaigns early when its connection to the leader closes. [E9] */
  readonly fastFailover: boolean;
  /** In a pre-vote round that a closed connection started, a node repeats the requests that were rejected. [E9] */
  readonly preVoteRetry: boolean;
  /** A candidate that a majority has rejected becomes a follower without waiting for its timeout. [E4] */
  readonly earlyConcession: boolean;
  /** A defect that sandboxes keep for stored links: a candidate ignores a vote after a stale rejection. [E4] */
  readonly firstVoteResponseOnly?: boolean;
  /** A node that knows the leader of a term neither votes for nor follows another node in that term. [E4] */
  readonly knownLeaderCheck: boolean;
  /** A new leader appends a no-op entry, which commits the entries of earlier terms. Paper §8 [C4] */
  readonly leaderNoop: boolean;
  /** The delay between retransmissions also applies to a follower that has not been sent an AppendEntries yet. [L9] */
  readonly firstProbeDelay: boolean;
  /** A follower acknowledges an AppendEntries that starts below its commit index without processing it. [C1] */
  readonly committedPrefixShortcut: boolean;
  /** A follower ignores an AppendEntries whose terms decrease, so the terms in its log are sorted. */
  readonly termOrderCheck: boolean;
  /** A follower whose committed entries differ from the leader's fences itself instead of reporting a violation. [L12] */
  readonly divergenceFence: boolean;
  /** A node that repairs its log requests the leader's last index, and does not wait for entries beyond it. [E11] */
  readonly lastIndexRequest: boolean;
  /**
   * A leader probes a follower with one request at a time, then advances `nextIndex` as it sends. Otherwise only a reply
   * changes `nextIndex`, and every request carries the entries from there on. Thesis §10.2.2 [L6]
   */
  readonly pipelining: boolean;
  /** A heartbeat is a separate message without the consistency check. Otherwise it is an AppendEntries. [C5] */
  readonly heartbeatMessages: boolean;
  /** A heartbeat carries no entries, also when it is an AppendEntries to a follower that lacks some. §5.2 */
  readonly emptyHeartbeats: boolean;
  /** A follower forwards writes and read index requests to the leader. Otherwise it redirects the client. [L11] [R4] */
  readonly forwarding: boolean;
  /** A rejection reports where the logs may agree. Otherwise `nextIndex` decreases by one. Paper §5.3 [L5] */
  readonly rejectionHints: boolean;
}

export const ALL_EXTENSIONS: Extensions = Object.freeze({
  preVote: true,
  preVoteTieBreak: true,
  checkQuorum: true,
  fastFailover: true,
  preVoteRetry: true,
  earlyConcession: true,
  knownLeaderCheck: true,
  leaderNoop: true,
  firstProbeDelay: true,
  committedPrefixShortcut: true,
  termOrderCheck: true,
  divergenceFence: true,
  lastIndexRequest: true,
  pipelining: true,
  heartbeatMessages: true,
  emptyHeartbeats: true,
  forwarding: true,
  rejectionHints: true,
});
