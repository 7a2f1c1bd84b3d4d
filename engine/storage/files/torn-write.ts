// Which parts of an unsynced write survive a power cut.

/** Like Math.random: in [0, 1). */
export type Random = () => number;

/** Disks write a sector as a whole or not at all. */
export const SECTOR_BYTES = 512;

/** A half-open range of bytes in a file. */
export interface ByteRange {
  start: number;
  end: number;
}

/**
 * The ranges of a write at `position` that have reached the disk: nothing, everything, the beginning up to any byte, or any
 * of its sectors, because a disk may write them in any order.
 */
export function tearMask(write: { position: number; length: number }, random: Random): ByteRange[] {
  const { position, length } = write;
  const end = position + length;
  if (length === 0) return [];
  const fate = random();
  if (fate < 0.25) return [];
  if (fate < 0.4) return [{ start: position, end }];
  if (fate < 0.7) {
    const cut = position + Math.floor(random() * (length + 1));
    return cut === position ? [] : [{ start: position, end: cut }];
  }
  const kept: ByteRange[] = [];
  for (let start = position; start < end; ) {
    const stop = Math.min(end, (Math.floor(start / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (random() < 0.5) {
      const last = kept.at(-1);
      if (last !== undefined && last.end === start) last.end = stop;
      else kept.push({ start, end: stop });
    }
    start = stop;
  }
  return kept;
}

/** The parts of `whole` outside of `kept`, which is sorted and lies within it. */
export function rangesOutside(whole: ByteRange, kept: readonly ByteRange[]): ByteRange[] {
  const outside: ByteRange[] = [];
  let at = whole.start;
  for (const range of kept) {
    if (range.start > at) outside.push({ start: at, end: range.start });
    at = range.end;
  }
  if (at < whole.end) outside.push({ start: at, end: whole.end });
  return outside;
}
