// Decides whether recovery still needs a damaged part of a log.
import type { DamageOutlook } from '../../../engine/protocol/control/corruption-request.ts';
import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { SEGMENT_HEADER_BYTES } from '../../../engine/protocol/operations/entry-frame.ts';

/** Recovery skips a damaged batch only if a snapshot includes its last entry, which is at most `batchEnd`. [W8] */
export function isCovered(place: DiskPlace, batchEnd: number, { disk, injectedPlaces }: NodeStatus): boolean {
  // A power cut can undo a snapshot that a lying fsync did not write.
  if (!place.file.startsWith('segment-') || injectedPlaces?.unsynced) return false;
  if (place.file < (disk.oldestSegment ?? '')) return true;
  return place.offsetBytes >= SEGMENT_HEADER_BYTES && disk.snapshots.some(({ index }) => index >= batchEnd);
}

export function describeOutlook(outlook: DamageOutlook, name: string, damage = 'the damage'): string {
  return outlook === 'covered'
    ? `A snapshot covers ${damage}, so ${name} does not need to repair it`
    : `Unless ${name} writes another batch, ${damage} will look like a torn write at restart`;
}
