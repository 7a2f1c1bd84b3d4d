// Decides whether recovery still needs a damaged log record or snapshot.
import type { DamageOutlook } from '../../../engine/protocol/control/corruption-request.ts';
import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { SEGMENT_HEADER_BYTES } from '../../../engine/protocol/operations/entry-frame.ts';

/** Recovery skips a damaged batch only if a snapshot includes its last entry, which is at most `batchEnd`. [W8] */
export function isCovered(place: DiskPlace, batchEnd: number, { disk, injectedPlaces }: NodeStatus): boolean {
  // A power cut can undo a snapshot that a lying fsync did not write.
  if (injectedPlaces?.unsynced) return false;
  const flipped = snapshotIndexOf(injectedPlaces?.bitFlip);
  const intactIndex = disk.snapshots.find(({ index }) => index !== flipped)?.index ?? -1;
  if (!place.file.startsWith('segment-')) return intactIndex > snapshotIndexOf(place);
  if (place.file < (disk.oldestSegment ?? '')) return true;
  return place.offsetBytes >= SEGMENT_HEADER_BYTES && intactIndex >= batchEnd;
}

/** Returns Infinity unless the place is in a snapshot. */
function snapshotIndexOf(place: DiskPlace | undefined): number {
  return Number(place?.file.match(/^snapshot-(\d+)/)?.[1] ?? Number.POSITIVE_INFINITY);
}

export function describeOutlook(outlook: DamageOutlook, name: string, damage = 'the damage'): string {
  return outlook === 'covered'
    ? `A snapshot covers ${damage}, so ${name} does not need to repair it`
    : `Unless ${name} writes another batch, ${damage} will look like a torn write at restart`;
}
