// Builds and sends a leader's AppendEntries requests. replication.ts and heartbeats.ts decide when.
import { assert } from './assert.ts';
import type { Core, Outgoing } from './core.ts';
import { entryBytes } from './log.ts';
import type { Progress } from './progress.ts';
import { wantSnapshot } from './snapshots.ts';

/** Sends the entries that the follower is missing, as far as its window allows. */
export function sendEntries(core: Core, progress: Progress): void {
  while (progress.nextIndex <= core.log.lastIndex) {
    if (!sendAppend(core, progress) || !core.options.extensions.pipelining) return;
  }
}

/** Sends one AppendEntries, possibly without entries. False when the window is full or the follower needs a snapshot. */
export function sendAppend(core: Core, progress: Progress): boolean {
  const { pipelining } = core.options.extensions;
  if (pipelining ? progress.isPaused : progress.state === 'snapshot') return false;
  const prevLogIndex = progress.nextIndex - 1;
  const prevLogTerm = core.log.termAt(prevLogIndex);
  if (prevLogTerm === null) {
    wantSnapshot(core, progress);
    return false;
  }
  // Without pipelining, one request carries the whole window.
  const bytesMax = pipelining ? core.options.messageBytesMax : core.options.inflightBytesMax;
  const entries = progress.nextIndex > core.log.lastIndex ? [] : core.log.slice(progress.nextIndex, bytesMax);
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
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
  if (pipelining) progress.sent(prevLogIndex + entries.length, entries.length, bytes);
  progress.sentAtTick = core.tickCount;
  const vouchedIndex = Math.min(core.volatile.commitIndex, prevLogIndex + entries.length);
  progress.toldCommitIndex = Math.max(progress.toldCommitIndex, vouchedIndex);
  return true;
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
  core.send(request);
}
