// Determines from a frame's CRC which flipped bit would make the frame valid.
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32 } from '../../protocol/bytes/little-endian.ts';
import { FRAME_BYTES_MAX, FRAME_HEADER_BYTES } from '../../protocol/operations/entry-frame.ts';

const POLYNOMIAL = 0xedb88320;
/** Other damage matches a single bit with a probability of bits / 2^32, which is about 0.01% at this size. */
const SEARCHED_BYTES_MAX = 64 * 1024;

/** Returns the position, in bits, of the only bit whose inversion makes the frame at the start of `bytes` valid. */
export function findFlippedBit(bytes: Uint8Array, searchedBytesMax = SEARCHED_BYTES_MAX): number | null {
  if (bytes.length < FRAME_HEADER_BYTES) return null;
  const syndromeOf = (end: number): number | null =>
    end < FRAME_HEADER_BYTES || end > Math.min(bytes.length, searchedBytesMax)
      ? null
      : crc32(bytes, 8, end) ^ readU32(bytes, 4);
  const length = readU32(bytes, 0);
  const syndrome = syndromeOf(length);
  const matches: number[] = [];
  for (let bit = 0; bit < 32; bit++) {
    if (syndromeOf(length ^ (1 << bit)) === 0) matches.push(bit);
    if (syndrome === 1 << bit) matches.push(32 + bit);
  }
  // A CRC is linear: the effect of a bit depends only on its distance from the end.
  for (let bit = length * 8 - 1, effect = 1; syndrome !== null && bit >= 64; bit--) {
    effect = (effect >>> 1) ^ (effect & 1 ? POLYNOMIAL : 0);
    if (effect === syndrome) matches.push(bit);
  }
  return matches.length === 1 ? (matches[0] ?? null) : null;
}

/** Returns a copy of `bytes` in which one inverted bit makes the first frame valid, or null. No entry is served from it. */
export function correctFlippedBit(bytes: Uint8Array): Uint8Array | null {
  const bit = findFlippedBit(bytes, FRAME_BYTES_MAX);
  if (bit === null) return null;
  const copy = new Uint8Array(bytes);
  copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7));
  return copy;
}
