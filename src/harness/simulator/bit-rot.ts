// Flips bits on a simulated disk. Not in the last batch of a log file, because there damage looks like a torn write.

import type { Random } from '../../../engine/platform/random.ts';
import type { MemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import {
  readBatchHead,
  SEGMENT_HEADER_BYTES,
  sequenceOfSegmentName,
} from '../../../engine/storage/log/segment-format.ts';

/** For each file of the log, where its last batch begins. The newest file comes last. */
function checkedRanges(files: MemoryFileSystem): { path: string; end: number }[] {
  const ranges: { path: string; end: number }[] = [];
  for (const path of files.paths()) {
    if (sequenceOfSegmentName(path.slice(path.lastIndexOf('/') + 1)) === null) continue;
    const bytes = files.contentOf(path) ?? new Uint8Array(0);
    let last = 0;
    for (let at = SEGMENT_HEADER_BYTES; at < bytes.length; ) {
      const head = readBatchHead(bytes, at);
      if (head === null) break;
      last = at;
      at += head.batchBytes;
    }
    if (last > SEGMENT_HEADER_BYTES) ranges.push({ path, end: last });
  }
  return ranges;
}

/** False when there is nothing to damage. */
export function flipLogBit(files: MemoryFileSystem, random: Random): boolean {
  const ranges = checkedRanges(files);
  const newest = ranges.at(-1);
  if (newest === undefined) return false;
  // Mostly in the newest file, where entries were replaced or are not committed yet.
  const { path, end } = random.chance(0.7) ? newest : random.pick(ranges);
  const start = random.chance(0.5) ? Math.max(SEGMENT_HEADER_BYTES, end - 500) : SEGMENT_HEADER_BYTES;
  flip(files, path, random.within([start, end]), random);
  return true;
}

export function flipSnapshotBit(files: MemoryFileSystem, random: Random): boolean {
  const path = files.paths().findLast((each) => each.endsWith('.snap'));
  if (path === undefined) return false;
  flip(files, path, random.below(files.contentOf(path)?.length ?? 0), random);
  return true;
}

function flip(files: MemoryFileSystem, path: string, at: number, random: Random): void {
  const bytes = files.contentOf(path) as Uint8Array;
  bytes[at] = (bytes[at] as number) ^ (1 << random.below(8));
  files.plant(path, bytes);
}
