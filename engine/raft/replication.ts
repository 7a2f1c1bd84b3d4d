// The leader's side of log replication: appending, sending and committing. Raft paper §5.3, §5.4.
// replication-policy.ts selects how entries are sent. The follower's side is in append-entries.ts.

import { entryAppended } from './active-configuration.ts';
import type { Core } from './core.ts';
import { tellProposer } from './heartbeats.ts';
import { entryBytes } from './log.ts';
import { firstEntryOfTerm, isSkippingIndexes, nextNoops } from './lost-indexes.ts';
import type { Progress } from './progress.ts';
import { quorumValue } from './quorum.ts';
import { replicationPolicy } from './replication-policy.ts';
import { askForPosition } from './send-append.ts';
import type {
  AppendEntriesResponse,
  Entry,
  HeartbeatResponse,
  InstallSnapshotResponse,
  NodeId,
} from './types.ts';

/**
 * A leader's disk may be so far behind what is committed. Beyond that, clients wait for it: what it has not written fills
 * memory, and every write would wait behind it once a follower is gone. [L7]
 */
const UNSYNCED_BYTES_MAX = 2 * 1024 * 1024;

/** Leader: assigns index and term to the entries, appends them, and sends them in parallel with its own disk write. [L1] */
export function appendAsLeader(core: Core, entries: readonly Entry[]): void {
  if (core.role !== 'leader') core.violate('only a leader appends');
  let index = core.log.lastIndex;
  for (const entry of entries) {
    index += 1;
    entry.index = index;
    entry.term = core.persistent.currentTerm;
    core.log.append(entry);
    core.leader.uncommittedBytes += entryBytes(entry);
    entryAppended(core, entry);
  }
  broadcastAppend(core);
}

/** Appends the no-op entry that lets a new leader commit entries of earlier terms (Raft §5.4.2, §8). [C4] */
export function appendNoop(core: Core): void {
  appendAsLeader(core, [firstEntryOfTerm(core)]);
}

export function broadcastAppend(core: Core): void {
  for (const progress of core.leader.progress.values()) {
    if (!progress.isDeferred) replicationPolicy(core).sendEntries(core, progress);
  }
}

/** Sends a deferred follower its entries, and sends it further ones immediately for the rest of the interval. [L13] */
export function resumeFollower(core: Core, progress: Progress): void {
  if (!progress.isDeferred) return;
  progress.isDeferred = false;
  replicationPolicy(core).sendEntries(core, progress);
}

/** Leader: handles a follower's response to AppendEntries. */
export function handleAppendEntriesResponse(core: Core, message: AppendEntriesResponse): void {
  const progress = core.leader.progress.get(message.from);
  if (progress === undefined) return;
  if (message.matchIndex > core.log.lastIndex) {
    // It has committed more than this log holds. Term 0 says that there is no such entry here. [L12]
    const nothing = { prevLogIndex: message.matchIndex, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    core.send({ type: 'AppendEntries', to: progress.id, ...nothing });
    return;
  }
  progress.heardAtTick = core.tickCount;
  if (message.rpc !== undefined) progress.isAble = message.rpc.isUnable !== true;
  const policy = replicationPolicy(core);
  if (!message.success) {
    if (message.matchIndex === 0) policy.handleRejection(core, progress, message);
    else if (progress.probeAt(message.matchIndex)) policy.sendAppend(core, progress);
    return;
  }
  const hasRisen = progress.acknowledge(message.matchIndex);
  if (progress.state === 'probe') progress.becomeReplicate();
  else if (progress.state === 'replicate') progress.inflights.freeTo(message.matchIndex);
  else if (progress.matchIndex >= core.log.lastIncludedIndex) progress.becomeReplicate();
  // It has installed its snapshot, but the log was compacted beyond that meanwhile: it needs the next one. [S7]
  else if (progress.matchIndex >= progress.pendingSnapshotIndex) progress.becomeProbe();
  if (hasRisen) {
    progress.matchedAtTick = core.tickCount;
    const { commitIndex } = core.volatile;
    advanceCommit(core);
    // The quorum needed this follower, so another member is slow. [L13]
    if (core.volatile.commitIndex > commitIndex) progress.isDeferred = false;
  }
  if (!progress.isDeferred && (hasRisen || policy.sendsEagerly)) policy.sendEntries(core, progress);
  tellProposer(core, progress);
}

/** Leader: handles a new connection to a follower. */
export function followerConnected(core: Core, progress: Progress): void {
  const policy = replicationPolicy(core);
  policy.restart(progress);
  if (policy.sendsEagerly) policy.sendAppend(core, progress);
}

/** Leader: records an aborted snapshot transfer. It is retried after the next heartbeat response. */
export function snapshotFailed(core: Core, follower: NodeId): void {
  const progress = core.leader.progress.get(follower);
  if (progress?.state === 'snapshot') replicationPolicy(core).restart(progress);
}

/**
 * Leader: handles the final snapshot response, so that replication resumes even if the following AppendEntriesResponse
 * is lost. The drivers send and track the chunks.
 */
export function handleInstallSnapshotResponse(core: Core, message: InstallSnapshotResponse): void {
  const progress = core.leader.progress.get(message.from);
  if (progress === undefined) return;
  progress.heardAtTick = core.tickCount;
  if (!message.installed || progress.state !== 'snapshot') return;
  progress.becomeProbe();
  replicationPolicy(core).sendAppend(core, progress);
}

/** Leader: a follower that answers but is behind may have lost a message, so it is sent another one. [L9] */
export function handleHeartbeatResponse(core: Core, message: HeartbeatResponse): void {
  const progress = core.leader.progress.get(message.from);
  if (progress === undefined) return;
  progress.heardAtTick = core.tickCount;
  progress.isAble = message.isUnable !== true;
  progress.hasBacklog = message.hasBacklog === true;
  if (progress.matchIndex >= core.log.lastIndex && progress.state !== 'probe') return;
  // Reads cause many heartbeats: what was sent just now is most likely under way, not lost.
  const mustWait = progress.sentAtTick > 0 || core.options.extensions.firstProbeDelay;
  if (mustWait && (core.tickCount - progress.sentAtTick) * 2 < core.options.heartbeatTicks) return;
  progress.probeSent = false;
  if (!replicationPolicy(core).sendAppend(core, progress) && progress.state === 'replicate')
    askForPosition(core, progress);
}

/**
 * Leader: commits what a majority has on disk, but only if the last entry is of this term: entries of earlier terms are
 * committed along with it, never by counting. Raft §5.4.2, figure 8 [C2] [C3]
 */
export function advanceCommit(core: Core): void {
  const { log } = core;
  // The leader's own log counts only up to its own synced index. [L8]
  const storedIndexOf = (id: NodeId): number =>
    id === core.id ? log.stableIndex : (core.leader.progress.get(id)?.matchIndex ?? 0);
  const onMajority = quorumValue(
    core.configuration,
    storedIndexOf,
    core.options.safetyRules,
    log.commitIndex,
  );
  const reached =
    core.disk.unsyncedBytes > UNSYNCED_BYTES_MAX ? Math.min(onMajority, log.stableIndex) : onMajority;
  if (reached <= core.volatile.commitIndex) return;
  if (!core.options.safetyRules.mayCommit(log, reached, core.persistent.currentTerm, log.commitIndex)) return;
  let bytes = 0;
  for (let index = core.volatile.commitIndex + 1; index <= reached; index++) {
    const entry = log.entryAt(index);
    if (entry !== undefined) bytes += entryBytes(entry);
  }
  log.commitTo(reached);
  // A majority shares this node's history. [L12]
  core.divergence.lift();
  core.leader.uncommittedBytes = Math.max(0, core.leader.uncommittedBytes - bytes);
  for (const progress of core.leader.progress.values()) tellProposer(core, progress);
  if (reached === log.lastIndex && isSkippingIndexes(core)) appendAsLeader(core, nextNoops(core));
}
