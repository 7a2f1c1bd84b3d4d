// Flips bits on a simulated disk.

import type { Random } from '../../../engine/platform/random.ts';
import type { MemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import type { ByteRange } from '../../../engine/storage/files/torn-write.ts';
import {
  BATCH_HEAD_BYTES,
  entriesEndOf,
  isEmptyBatch,
  readBatchHead,
  SEGMENT_HEADER_BYTES,
  sequenceOfSegmentName,
} from '../../../engine/storage/log/segment-format.ts';

interface BatchRange extends ByteRange {
  path: string;
  /** The entries of each batch that has any. */
  entries: ByteRange[];
}

/** For each file of the log, the range of its batches. The newest file comes last. */
function batchRanges(files: MemoryFileSystem): BatchRange[] {
  const ranges: BatchRange[] = [];
  for (const path of files.paths()) {
    if (sequenceOfSegmentName(path.slice(path.lastIndexOf('/') + 1)) === null) continue;
    const bytes = files.contentOf(path) ?? new Uint8Array(0);
    let end = SEGMENT_HEADER_BYTES;
    let batches = 0;
    const entries: ByteRange[] = [];
    for (let head = readBatchHead(bytes, end); head !== null; head = readBatchHead(bytes, end)) {
      if (!isEmptyBatch(head)) entries.push({ start: end + BATCH_HEAD_BYTES, end: entriesEndOf(head, end) });
      end += head.batchBytes;
      batches++;
    }
    // A segment without any valid head is a loss of all state [E14], which only a wipe may cause here.
    const start = SEGMENT_HEADER_BYTES + (batches > 1 ? 0 : BATCH_HEAD_BYTES);
    if (end > start) ranges.push({ path, start, end: Math.min(end, bytes.length), entries });
  }
  return ranges;
}

/** False when there is nothing to damage. */
export function flipLogBit(files: MemoryFileSystem, random: Random): boolean {
  const ranges = batchRanges(files);
  const newest = ranges.at(-1);
  if (newest === undefined) return false;
  // Mostly in the newest file, where entries were replaced or are not committed yet.
  const { path, start, end, entries } = random.chance(0.7) ? newest : random.pick(ranges);
  const candidates = random.chance(0.5) ? entries.slice(-3) : entries;
  // Mostly in an entry: heads and trailers fill most of a small log, and the loss of one copy has no effect.
  const range = candidates.length > 0 && random.chance(0.8) ? random.pick(candidates) : { start, end };
  flip(files, path, random.within([range.start, range.end]), random);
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
