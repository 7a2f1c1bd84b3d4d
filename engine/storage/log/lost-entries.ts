// Determines from the damaged entries of a batch how far the log can have reached. [W8]
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import { FRAME_HEADER_BYTES, isEntryKind } from '../../protocol/operations/entry-frame.ts';
import { correctFlippedBit } from './flipped-bit.ts';
import { entryDefect, frameLength } from './segment-scan.ts';

/**
 * Returns the highest index that the entries in `[start, end)` can have, and the last one that is readable. The entries
 * follow `indexBefore`.
 */
export function boundIndexes(
  bytes: Uint8Array,
  start: number,
  end: number,
  indexBefore: number,
): { maxIndex: number; readIndex: number } {
  const limit = Math.min(end, bytes.length);
  let index = indexBefore;
  let readIndex = indexBefore;
  let maxIndex = start < end ? 0 : indexBefore;
  for (let at = start; at < end; maxIndex = Math.max(maxIndex, index)) {
    const rest = bytes.subarray(at, limit);
    const frame = entryDefect(bytes, at, limit) === null ? rest : correctFlippedBit(rest);
    if (frame !== null && isEntryKind(frame[20] as number)) {
      index = readIndex = readU48(frame, 8);
      at += readU32(frame, 0);
      continue;
    }
    // Each entry raises the index by at most one, and takes at least a frame header.
    const next = findEntry(bytes, at, limit, index) ?? end;
    if (next === end)
      index += at + (frameLength(bytes, at) ?? 0) === end ? 1 : Math.ceil((end - at) / FRAME_HEADER_BYTES);
    at = next;
  }
  return { maxIndex, readIndex };
}

/** Returns the offset of a valid entry that can follow `index` and the damaged records from `start` on. */
function findEntry(bytes: Uint8Array, start: number, limit: number, index: number): number | null {
  for (let at = start + FRAME_HEADER_BYTES; at + FRAME_HEADER_BYTES <= limit; at++) {
    if (frameLength(bytes, at) === null) continue;
    const skipped = readU48(bytes, at + 8) - index - 1;
    if (skipped >= 1 && skipped * FRAME_HEADER_BYTES <= at - start && entryDefect(bytes, at, limit) === null)
      return at;
  }
  return null;
}
