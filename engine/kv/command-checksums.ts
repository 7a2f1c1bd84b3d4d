// A checksum over all commands that a keyspace has applied. Two keyspaces with the same one at an index have the same history up to
// there, which index and term alone prove only as long as nobody puts back old files. [L12]
import { crc32 } from '../protocol/bytes/crc32.ts';

/** For so many of the newest indexes the checksum can be looked up. */
const KEPT = 1024;

export class CommandChecksums {
  readonly #ring = new Uint32Array(KEPT);
  /** The first index that is known, and the last. */
  #from = 0;
  #to = 0;
  #latest: number | null = 0;

  /** Null in a state that goes back to a snapshot without one. */
  get latest(): number | null {
    return this.#latest;
  }

  /** The command in `data[start, end)` is the next one, at `index`. */
  add(index: number, data: Uint8Array, start: number, end: number): void {
    if (this.#latest === null) return;
    // Entries in between were no commands.
    for (let at = Math.max(this.#to + 1, index - KEPT); at < index; at++)
      this.#ring[at % KEPT] = this.#latest;
    this.#latest = crc32(data, start, end, this.#latest);
    this.#ring[index % KEPT] = this.#latest;
    this.#to = index;
  }

  /** Of the commands up to `index`, given that all of them have been added. Null: too long ago, or not known. */
  at(index: number): number | null {
    if (this.#latest === null || index >= this.#to) return this.#latest;
    return index < Math.max(this.#from, this.#to - KEPT + 1) ? null : (this.#ring[index % KEPT] as number);
  }

  /** Goes on from a snapshot whose last command is at `index`. */
  restore(index: number, checksum: number | null): void {
    this.#from = index;
    this.#to = index;
    this.#latest = checksum;
    this.#ring[index % KEPT] = checksum ?? 0;
  }
}
