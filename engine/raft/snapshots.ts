// The receiver of InstallSnapshot: which chunks it accepts, and how an installed snapshot replaces the log. The driver
// writes the bytes. Raft paper §7, figure 13.

import { configurationRestored } from './active-configuration.ts';
import type { Core } from './core.ts';
import { compareSnapshot, requestProbe } from './divergence.ts';
import { isSilenced, leaderIsAware } from './rejoin.ts';
import type { Configuration, InstallSnapshot, NodeId } from './types.ts';

/** Follower: handles a snapshot chunk from the current leader. [S8] */
export function handleInstallSnapshot(core: Core, message: InstallSnapshot): void {
  const { log } = core;
  const { lastIncludedIndex, lastIncludedTerm } = message;
  const position = Math.max(lastIncludedIndex, log.commitIndex);
  if (lastIncludedIndex > log.commitIndex && log.termAt(lastIncludedIndex) !== lastIncludedTerm) {
    if (compareSnapshot(core, message)) core.outbox.snapshotChunks.push(message);
  } else if (position > core.comparedIndex) {
    requestProbe(core, position);
  } else {
    // The log holds everything that the snapshot covers. Figure 13, rule 6.
    log.commitTo(lastIncludedIndex);
    acknowledgeSnapshot(core, message.from);
  }
}

/** Follower: acknowledges all entries up to its commit index, whether in the log or in a snapshot. */
export function acknowledgeSnapshot(core: Core, leader: NodeId): void {
  if (isSilenced(core)) return;
  leaderIsAware(core);
  core.sendAfterSync({
    type: 'AppendEntriesResponse',
    to: leader,
    success: true,
    matchIndex: core.volatile.commitIndex,
    prevLogIndex: core.volatile.commitIndex,
    conflictIndex: 0,
    conflictTerm: 0,
  });
}

export interface InstalledSnapshot {
  index: number;
  term: number;
  /** The members as of `index`. [M1] */
  configuration: Configuration;
  /** See Core.lostIndex. */
  lostIndex?: number;
}

/** Replaces the log with a durable snapshot. Returns false and changes nothing if the log has advanced past it. [S8] */
export function installSnapshot(core: Core, snapshot: InstalledSnapshot, leaderTerm: number): boolean {
  const { log } = core;
  // A log with the snapshot's last entry has all before it too, and what follows must be kept. Figure 13, rule 6.
  if (log.termAt(snapshot.index) === snapshot.term) log.commitTo(snapshot.index);
  if (snapshot.index <= core.volatile.commitIndex) return false;
  log.restore(snapshot);
  configurationRestored(core, snapshot.index, snapshot.configuration);
  core.lostIndex = Math.max(core.lostIndex, snapshot.lostIndex ?? 0);
  core.repair.endIfComplete(log);
  if (leaderTerm === core.persistent.currentTerm)
    core.divergence.noteMatch(core.leaderId, leaderTerm, snapshot.index);
  if (core.leaderId !== 0 && core.role !== 'leader') acknowledgeSnapshot(core, core.leaderId);
  return true;
}
