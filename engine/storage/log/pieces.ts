// A long batch is written in pieces, so that a slow disk, which finishes one from time to time, can be told from one that hangs.
// After a crash in between, the batch is torn like any other. [W7] [W11]
import { SECTOR_BYTES } from '../files/torn-write.ts';

/** Takes an ordinary disk some ten milliseconds. Smaller pieces would not be faster on a busy disk. */
export const PIECE_BYTES = 1024 * 1024;

/**
 * Splits a write at the file offset `position` into pieces. No sector belongs to two pieces, so a sector that a crash loses
 * holds no byte of the batch.
 */
export function piecesOf(buffers: readonly Uint8Array[], position: number): (readonly Uint8Array[])[] {
  let total = 0;
  for (const buffer of buffers) total += buffer.length;
  if (total <= PIECE_BYTES) return [buffers];
  const pieces: Uint8Array[][] = [[]];
  let room = PIECE_BYTES - (position % SECTOR_BYTES);
  for (const buffer of buffers) {
    for (let at = 0; at < buffer.length; ) {
      if (room === 0) {
        pieces.push([]);
        room = PIECE_BYTES;
      }
      const end = Math.min(buffer.length, at + room);
      pieces[pieces.length - 1]?.push(buffer.subarray(at, end));
      room -= end - at;
      at = end;
    }
  }
  return pieces;
}
