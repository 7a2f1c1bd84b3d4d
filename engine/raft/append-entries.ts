// The receiver of AppendEntries in Figure 2 of the Raft paper (§5.3), and of the separate Heartbeat message.
import { entriesTruncated, entryAppended } from './active-configuration.ts';
import type { Core, Outgoing } from './core.ts';
import { compareHistory, requestProbe } from './divergence.ts';
import { promise } from './lease.ts';
import { lostIndexOf } from './loss-entry.ts';
import { isSilenced, leaderIsAware } from './rejoin.ts';
import { becomeFollower } from './roles.ts';
import { mustSyncBeforeReply } from './safety-rules.ts';
import {
  type AppendEntries,
  type Entry,
  EntryKind,
  type Heartbeat,
  type NodeId,
  type Reason,
  type RpcContext,
} from './types.ts';

/**
 * A follower ignores further entries while this many bytes wait for its disk. One leader's window stays below the limit,
 * but each new leader sends more. [L7]
 */
const FOLLOWER_UNSYNCED_BYTES_MAX = 64 * 1024 * 1024;

/** Responds to an AppendEntries. If the message has a later term, step.ts has already adopted it. */
export function handleAppendEntries(core: Core, message: AppendEntries): void {
  const { log } = core;
  const { safetyRules } = core.options;
  const { prevLogIndex, prevLogTerm, entries } = message;
  const lastNewIndex = prevLogIndex + entries.length;

  // 1. step.ts has rejected a leader of an earlier term. [E1]
  if (!hearLeader(core, message)) return;

  // Extensions.
  if (!isWellFormed(core, message)) return;
  if (message.placed) core.noteProposalPlace(message.placed);
  if (!compareHistory(core, message)) return;
  if (acknowledgeCommittedPrefix(core, message)) return;

  // 2. Reject the message unless the log has the entry that precedes the new ones. [L2]
  if (!safetyRules.logMatches(log, prevLogIndex, prevLogTerm)) {
    refuse(core, message);
    return;
  }

  // Extension: backpressure. [L7]
  if (isDiskOverloaded(core, message)) return;

  // 3. Delete the first entry that conflicts with a new one, and all entries after it. [L3] [L4]
  truncateConflict(core, message);

  // 4. Append the entries that the log does not have yet.
  for (const entry of entries) {
    if (entry.index <= log.lastIndex) continue;
    log.append(entry);
    entryAppended(core, entry);
    core.lostIndex = Math.max(core.lostIndex, lostIndexOf(entry));
  }

  // 5. Follow the leader's commit index, but not beyond this message. [C5]
  log.commitTo(safetyRules.followerCommitIndex(log, message.leaderCommit, prevLogIndex, lastNewIndex));

  acknowledge(core, message, lastNewIndex);
}

/** Sends a rejection, whose term makes the leader step down. [E1] */
export function rejectStaleLeader(core: Core, to: NodeId, prevLogIndex: number): void {
  reply(core, {
    type: 'AppendEntriesResponse',
    to,
    success: false,
    matchIndex: 0,
    prevLogIndex,
    conflictIndex: 0,
    conflictTerm: 0,
  });
}

/** Follows the sender as the leader of this term and restarts the election timer. Returns false if it cannot be the leader. [E4] */
export function hearLeader(core: Core, message: { from: NodeId }): boolean {
  // A term has one leader. Only a faulty peer would claim to be a second one.
  if (core.role === 'leader') return false;
  if (core.leaderId !== 0 && core.leaderId !== message.from) {
    if (core.options.extensions.knownLeaderCheck) return false;
    core.leaderId = 0;
  }
  if (core.role !== 'follower' || core.leaderId === 0) {
    const cause: Reason = {
      code: 'leaderDiscovered',
      leaderId: message.from,
      term: core.persistent.currentTerm,
    };
    becomeFollower(core, message.from, { cause, rule: 'E4' });
  }
  core.election.elapsedTicks = 0;
  return true;
}

/**
 * Acknowledges the commit index if the message starts below it, because committed entries are the same on every node.
 * Without the extension, this applies only to compacted entries, which cannot be compared. Returns whether it did. [C1]
 */
function acknowledgeCommittedPrefix(core: Core, message: AppendEntries): boolean {
  const { log, options } = core;
  const prefixIndex = options.extensions.committedPrefixShortcut
    ? core.volatile.commitIndex
    : log.lastIncludedIndex;
  if (message.prevLogIndex >= prefixIndex) return false;
  acknowledge(core, message, core.volatile.commitIndex);
  return true;
}

function isDiskOverloaded(core: Core, { entries }: AppendEntries): boolean {
  return entries.length > 0 && core.disk.unsyncedBytes >= FOLLOWER_UNSYNCED_BYTES_MAX;
}

/** No correct leader sends anything else. A faulty peer's message is ignored, so that it cannot bring this node down. */
function isWellFormed(core: Core, message: AppendEntries): boolean {
  let term = message.prevLogTerm;
  for (let position = 0; position < message.entries.length; position++) {
    const entry = message.entries[position] as Entry;
    if (entry.index !== message.prevLogIndex + 1 + position) return false;
    if (entry.term > message.term) return false;
    if (entry.term < term && core.options.extensions.termOrderCheck) return false;
    if (entry.kind === EntryKind.configuration) {
      if (core.options.configurationCodec.decode(entry.data) === null) return false;
    }
    term = entry.term;
  }
  return true;
}

/** Decides about the entries from the first one that the request does not confirm. [L3] [L4] */
function truncateConflict(core: Core, { prevLogIndex, entries }: AppendEntries): void {
  const { log } = core;
  const [toIndex, lastNewIndex] = [log.lastIndex, prevLogIndex + entries.length];
  const unmatched = entries.find((entry) => log.termAt(entry.index) !== entry.term);
  const fromIndex = unmatched?.index ?? lastNewIndex + 1;
  if (fromIndex > toIndex) return;
  if (!core.options.safetyRules.mustTruncate(log, unmatched !== undefined, prevLogIndex, lastNewIndex))
    return;
  log.truncate(fromIndex);
  entriesTruncated(core, fromIndex);
  core.emit({ type: 'logTruncated', term: core.persistent.currentTerm, fromIndex, toIndex, rule: 'L4' });
}

/** Tells the leader that everything up to `matchIndex` is here; leaves only when it is durable. [L8] */
function acknowledge(core: Core, message: AppendEntries, matchIndex: number): void {
  core.divergence.noteMatch(message.from, message.term, matchIndex);
  if (isSilenced(core)) return;
  leaderIsAware(core);
  core.repair.noteMatch(core.persistent.currentTerm, matchIndex);
  const { messagesAfterSync } = core.outbox;
  const last = messagesAfterSync[messagesAfterSync.length - 1];
  if (
    last?.type === 'AppendEntriesResponse' &&
    last.success &&
    last.to === message.from &&
    last.term === core.persistent.currentTerm
  ) {
    // One answer for all messages of a turn is enough: the highest index covers the others.
    last.matchIndex = Math.max(last.matchIndex, matchIndex);
    repeatContext(core, last, message.rpc);
    return;
  }
  reply(
    core,
    {
      type: 'AppendEntriesResponse',
      to: message.from,
      success: true,
      matchIndex,
      prevLogIndex: message.prevLogIndex,
      conflictIndex: 0,
      conflictTerm: 0,
    },
    message.rpc,
  );
}

/** The log differs at `prevLogIndex`: tells the leader where it may still agree. [L2] [L5] */
function refuse(core: Core, message: AppendEntries): void {
  const hint = core.log.findConflictByTerm(message.prevLogIndex, message.prevLogTerm);
  reply(
    core,
    {
      type: 'AppendEntriesResponse',
      to: message.from,
      success: false,
      matchIndex: 0,
      prevLogIndex: message.prevLogIndex,
      conflictIndex: hint.index,
      conflictTerm: hint.term,
    },
    message.rpc,
  );
}

type Response = Extract<Outgoing, { type: 'AppendEntriesResponse' }>;

function repeatContext(core: Core, response: Response, rpc: RpcContext | undefined): void {
  if (rpc !== undefined) response.rpc = { ...rpc, isUnable: cannotVoteOrWrite(core) };
}

function cannotVoteOrWrite(core: Core): boolean {
  return core.isRefetching || core.divergence.isFenced || !core.disk.isWritable;
}

function reply(core: Core, response: Response, rpc?: RpcContext): void {
  repeatContext(core, response, rpc);
  if (!response.success && !core.options.extensions.rejectionHints) response.hasNoHint = true;
  if (mustSyncBeforeReply(response)) core.sendAfterSync(response);
  else core.send(response);
}

/** Follower: responds immediately, without waiting for the disk. */
export function handleHeartbeat(core: Core, message: Heartbeat): void {
  const { from: to, readRound, leaderCommit } = message;
  // The leader may rely on acknowledgements from before this node restarted, possibly with other files. [L12]
  if (leaderCommit > core.comparedIndex) requestProbe(core, Math.max(leaderCommit, core.log.commitIndex));
  else core.log.commitTo(Math.min(leaderCommit, core.heartbeatCommitMax));
  const promiseMs = promise(core, message);
  const isUnable = cannotVoteOrWrite(core);
  core.send({
    type: 'HeartbeatResponse',
    to,
    readRound,
    ...(promiseMs !== undefined && { promiseMs }),
    ...(isUnable && { isUnable }),
    ...(core.backlog.isThere && { hasBacklog: true }),
  });
}
