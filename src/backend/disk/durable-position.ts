// Derives how much of a log page is durable from the node's reports, its exit and the injected faults.

import type { DiskBatch, DiskPage, DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import { exitCause } from '../../analysis/model/exit-cause.ts';
import type { DurablePosition } from '../../shared/disk-view.ts';

interface DurabilityEvidence {
  /** The last status of the node's current or last process. */
  status: NodeStatus | null;
  /** Null while the process is alive. */
  exit: ProcessView['exit'];
  /** Whether a lying fsync was injected into that process. */
  mayLie: boolean;
}

export function deriveDurablePosition(page: DiskPage, evidence: DurabilityEvidence): DurablePosition | null {
  const { status, exit, mayLie } = evidence;
  const { batches } = page;
  const cause = exit && exitCause(exit);
  const complete = batches.findLastIndex(({ damage }) => damage === null || damage === 'corrupt') + 1;
  // A power cut leaves only durable bytes.
  if (cause === 'powerCut') return { batches: complete, rest: 'unconfirmed', cached: null };
  if (status === null) return null;
  const { unsynced, cached = null } = status.injectedPlaces ?? {};
  const skipped = unsynced ? batches.findIndex((batch) => isBefore(unsynced, endOf(batch))) : -1;
  if (skipped !== -1) return { batches: skipped, rest: 'skipped', cached };
  let confirmed = batches.findLastIndex((batch) => isReportedSynced(batch, status)) + 1;
  // A status can be older than the files, so it cannot rule out a more recent skipped fsync.
  if (!mayLie || unsynced) {
    // An idle node's newest batch repeats the hard state, and has no entry to compare with the synced index.
    const isIdle = exit === null && status.disk.syncInFlightMs === 0 && status.faults.disk.length === 0;
    const isSettled = cause === 'stopped' || (isIdle && batches.at(-1)?.entries === 0);
    confirmed = Math.max(confirmed, isSettled ? complete : countFollowed(page));
  }
  return { batches: Math.min(confirmed, complete), rest: 'unconfirmed', cached };
}

/** Compares the term too, because the batch may have replaced the entries that the status describes. */
function isReportedSynced({ records }: DiskBatch, { disk, raft }: NodeStatus): boolean {
  const entry = records.findLast((record) => record.kind === 'entry');
  if (entry === undefined || entry.index > disk.syncedIndex) return false;
  const run = raft.logTerms.findLast(([firstIndex]) => firstIndex <= entry.index);
  return run === undefined || run[1] === entry.term;
}

/** Counts the batches that precede another write. A node starts a write only after the previous fsync has returned. */
function countFollowed({ batches, files, newer }: DiskPage): number {
  const last = batches.at(-1);
  if (last === undefined) return 0;
  const hasLaterBytes = files.some(
    (file) =>
      file.kind === 'segment' &&
      file.state === 'log' &&
      isBefore(endOf(last), { file: file.name, offsetBytes: file.usedBytes ?? 0 }),
  );
  if (newer !== null && hasLaterBytes) return batches.length;
  // A segment header is part of the write of the segment's first batch.
  return batches.length - (batches.at(-2)?.records[0]?.kind === 'segmentHeader' ? 2 : 1);
}

function endOf({ file, offsetBytes, lengthBytes }: DiskBatch): DiskPlace {
  return { file, offsetBytes: offsetBytes + lengthBytes };
}

/** Segment names sort in the order of the log. */
function isBefore(left: DiskPlace, right: DiskPlace): boolean {
  return left.file === right.file ? left.offsetBytes < right.offsetBytes : left.file < right.file;
}
