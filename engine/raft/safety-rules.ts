// The decisions on which the safety of Raft rests, as pure functions in the order of Figure 2 of the paper (Ongaro and
// Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version). See docs/internals/figure-2.md.
import type { AppendEntriesResponse, MessageType, NodeId } from './types.ts';

/** The part of a node's log that the rules read. */
export interface LogTerms {
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Returns the term of the entry at `index`, or null if the log has no such entry. */
  termAt(index: number): number | null;
}

/**
 * Figure 2, persistent state: a follower acknowledges entries only after fsync, because the leader counts them as
 * stored. A rejection promises nothing and need not wait. [L8]
 */
export function mustSyncBeforeReply(response: Pick<AppendEntriesResponse, 'success'>): boolean {
  return response.success;
}

/**
 * Figure 2, step 1 of both RPCs (§5.1): a node does not act on a message of an earlier term. This includes replies,
 * which may answer a request about a log or an election that no longer exists. [E1]
 */
function acceptsTerm(term: number, currentTerm: number, _type: MessageType): boolean {
  return term >= currentTerm;
}

/**
 * Figure 2, AppendEntries, step 2 (§5.3): a follower accepts entries only if it has the entry that precedes them, with
 * the same term. By induction, the two logs are then equal up to that entry. [L2]
 */
function logMatches(log: LogTerms, prevLogIndex: number, prevLogTerm: number): boolean {
  return log.termAt(prevLogIndex) === prevLogTerm;
}

/**
 * Figure 2, AppendEntries, step 3 (§5.3): a follower deletes entries only from the first conflict on. A delayed request
 * ends before entries that the follower has acknowledged since, and those must stay. [L3] [L4]
 */
function mustTruncate(
  _log: LogTerms,
  hasConflict: boolean,
  _prevLogIndex: number,
  _lastNewIndex: number,
): boolean {
  return hasConflict;
}

/**
 * Figure 2, AppendEntries, step 5 (§5.3): a follower commits as far as the leader has, but not beyond the request's
 * last entry, because its later entries may be from an earlier leader. [C5]
 */
function followerCommitIndex(
  _log: LogTerms,
  leaderCommit: number,
  _prevLogIndex: number,
  lastNewIndex: number,
): number {
  return Math.min(leaderCommit, lastNewIndex);
}

/**
 * Figure 2, RequestVote, step 2 (§5.2): a node votes for at most one candidate per term, so at most one candidate gets
 * a majority. `votedFor` is 0 until the node has voted in the term. [E3]
 */
function mayVoteFor(votedFor: NodeId, candidateId: NodeId): boolean {
  return votedFor === 0 || votedFor === candidateId;
}

/**
 * Figure 2, RequestVote, step 2 (§5.4.1): a node votes only for a candidate whose log is at least as up to date as its
 * own, so every leader has all committed entries. The later last term wins; with equal terms, the longer log wins. [E5]
 */
function isCandidateUpToDate(log: LogTerms, lastLogIndex: number, lastLogTerm: number): boolean {
  if (lastLogTerm !== log.lastTerm) return lastLogTerm > log.lastTerm;
  return lastLogIndex >= log.lastIndex;
}

/**
 * Figure 2, all servers (§5.1, §5.2): a vote belongs to its term, so only a later term clears it. A candidate that
 * learns of the term's leader keeps its vote. [E3]
 */
function clearsVote(term: number, currentTerm: number, _type: MessageType): boolean {
  return term > currentTerm;
}

/**
 * Figure 2, candidates and leaders (§5.2, §5.3): an election and a commit each need more than half of the voters, so
 * any two such sets share a node. [E4] [C2]
 */
function isQuorum(count: number, clusterSize: number, _isElection: boolean): boolean {
  return count * 2 > clusterSize;
}

/**
 * Figure 2, leaders, last rule (§5.4.2): a leader commits the highest index that a majority stores only if that entry
 * is from its own term. An older entry can still be overwritten (Figure 8), so it commits only with a newer one. [C3]
 */
function mayCommit(log: LogTerms, majorityIndex: number, currentTerm: number, _commitIndex: number): boolean {
  return log.termAt(majorityIndex) === currentTerm;
}

/**
 * §8, beyond Figure 2: a leader may have been replaced without knowing it, so it serves a read only after a majority
 * has responded to a new round of heartbeats. Only a lease, which rules out another leader, replaces the round. [R2] [R5]
 */
function mustConfirmLeadership(holdsLease: boolean): boolean {
  return !holdsLease;
}

/** The rules that the core calls through its options. An edited rule may read a parameter that the paper's ignores. */
export const RAFT_SAFETY_RULES = Object.freeze({
  acceptsTerm,
  logMatches,
  mustTruncate,
  followerCommitIndex,
  mayVoteFor,
  isCandidateUpToDate,
  clearsVote,
  isQuorum,
  mayCommit,
  mustConfirmLeadership,
});

export type SafetyRules = typeof RAFT_SAFETY_RULES;
