// Builds and sends a leader's AppendEntries requests. A `ReplicationPolicy` decides what they carry.
import { assert } from './assert.ts';
import type { Core, Outgoing } from './core.ts';
import { needsSnapshot } from './needs-snapshot.ts';
import type { Progress } from './progress.ts';
import type { AppendEntriesResponse, Entry } from './types.ts';

/** Decides which entries a leader sends to a follower, and how `nextIndex` moves. */
export interface ReplicationPolicy {
  /** Sends the entries that the follower is missing, if any. */
  sendEntries(core: Core, progress: Progress): void;
  /** Sends one request, possibly without entries. Returns false if it must wait or the follower needs a snapshot. */
  sendAppend(core: Core, progress: Progress): boolean;
  /** Lowers `nextIndex` and retries, unless the rejection is stale. [L5] */
  handleRejection(core: Core, progress: Progress, rejection: AppendEntriesResponse): void;
  /** Whether a new connection, or an acknowledgement that does not raise `matchIndex`, causes a request. */
  readonly sendsEagerly: boolean;
  /** Discards the state of the requests or the snapshot in flight, which were lost. */
  restart(progress: Progress): void;
}

/** Returns the highest index at which the rejecting follower's log may match. [L5] */
export function hintedIndex(core: Core, rejection: AppendEntriesResponse): number {
  if (rejection.hasNoHint) return rejection.prevLogIndex - 1;
  return core.log.findConflictByTerm(rejection.conflictIndex, rejection.conflictTerm).index;
}

/** Sends one request and returns its entries. Asks for a snapshot and returns null if they are compacted. */
export function sendFromNextIndex(core: Core, progress: Progress, bytesMax: number): readonly Entry[] | null {
  const prevLogIndex = progress.nextIndex - 1;
  const prevLogTerm = core.log.termAt(prevLogIndex);
  if (needsSnapshot(core.log, progress.nextIndex) || prevLogTerm === null) {
    wantSnapshot(core, progress);
    return null;
  }
  const entries = progress.nextIndex > core.log.lastIndex ? [] : core.log.slice(progress.nextIndex, bytesMax);
  sendRequest(core, progress, {
    type: 'AppendEntries',
    to: progress.id,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit: core.volatile.commitIndex,
    // Told until the follower has those entries, and so has received this with them. [L11]
    placed: progress.matchIndex < progress.proposedIndex ? progress.placed : null,
  });
  progress.sentAtTick = core.tickCount;
  const vouchedIndex = Math.min(core.volatile.commitIndex, prevLogIndex + entries.length);
  progress.toldCommitIndex = Math.max(progress.toldCommitIndex, vouchedIndex);
  return entries;
}

/** Leader: asks the driver to send a snapshot, because the entries that a follower needs are compacted. [S7] */
export function wantSnapshot(core: Core, progress: Progress): void {
  // For a follower that is down, the host would only keep an old snapshot open.
  if (!core.isActive(progress.id)) return;
  progress.becomeSnapshot(core.log.lastIncludedIndex);
  core.outbox.snapshotsWanted.push(progress.id);
}

/**
 * The window is full, perhaps of messages that were all lost. A message without entries that follows on them tells: a
 * follower that is only slow acknowledges it, one that has a gap refuses it. [L9]
 */
export function askForPosition(core: Core, progress: Progress): void {
  // If the log was compacted beyond that, its beginning. A follower without that entry refuses, and gets a snapshot.
  const prevLogIndex = Math.max(progress.nextIndex - 1, core.log.lastIncludedIndex);
  const prevLogTerm = core.log.termAt(prevLogIndex);
  assert(prevLogTerm !== null, `no term at ${prevLogIndex}, where the log begins`);
  progress.sentAtTick = core.tickCount;
  const { commitIndex: leaderCommit } = core.volatile;
  sendRequest(core, progress, {
    type: 'AppendEntries',
    to: progress.id,
    prevLogIndex,
    prevLogTerm,
    entries: [],
    leaderCommit,
  });
}

function sendRequest(
  core: Core,
  progress: Progress,
  request: Extract<Outgoing, { type: 'AppendEntries' }>,
): void {
  const { pipelining, heartbeatMessages } = core.options.extensions;
  if (!pipelining || !heartbeatMessages) {
    request.rpc = { readRound: core.reads.round, matchIndex: progress.matchIndex };
  }
  if (progress.state === 'probe' && core.comparesHistory)
    request.prevLogChecksum = core.checksumAt(request.prevLogIndex);
  core.send(request);
}
