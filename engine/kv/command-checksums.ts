// A checksum over all commands that a keyspace has applied. Two keyspaces with the same checksum at an index have the same
// history up to there. Index and term prove that only if no disk has lost data and no old files were restored. [L12]
import { crc32 } from '../protocol/bytes/crc32.ts';

export class CommandChecksums {
  /** The indexes of the commands in ascending order, and the checksum after each. The first is a snapshot's or 0. */
  #indexes: number[] = [0];
  #checksums: number[] = [0];
  #latest: number | null = 0;

  /** Null if the state descends from a snapshot without a checksum. */
  get latest(): number | null {
    return this.#latest;
  }

  /** Adds the command in `data[start, end)`, which is at `index`. */
  add(index: number, data: Uint8Array, start: number, end: number): void {
    if (this.#latest === null) return;
    this.#latest = crc32(data, start, end, this.#latest);
    this.#indexes.push(index);
    this.#checksums.push(this.#latest);
  }

  /** Returns the checksum of the added commands up to `index`, or null if it is unknown or was discarded. */
  at(index: number): number | null {
    return this.#latest === null ? null : (this.#checksums[this.#positionOf(index)] ?? null);
  }

  /** Discards the checksums that `at` needs only for indexes below `index`. */
  compact(index: number): void {
    if ((this.#indexes[1] ?? Number.POSITIVE_INFINITY) > index) return;
    const position = this.#positionOf(index);
    this.#indexes = this.#indexes.slice(position);
    this.#checksums = this.#checksums.slice(position);
  }

  /** Continues from a snapshot whose last command is at `index`. */
  restore(index: number, checksum: number | null): void {
    this.#indexes = [index];
    this.#checksums = [checksum ?? 0];
    this.#latest = checksum;
  }

  /** Returns the position of the last command at or below `index`, or -1. */
  #positionOf(index: number): number {
    let low = 0;
    let high = this.#indexes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#indexes[middle] as number) <= index) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
