// Tracks the unallocated blocks of sparse files. On a full disk, a write fails at the first such block.

const BLOCK_BYTES = 256;

/** The unallocated blocks of one file. */
export class FileHoles {
  readonly #blocks = new Set<number>();

  /** Records that the file was extended or shortened without a write. */
  resize(fromBytes: number, toBytes: number): void {
    for (let block = Math.ceil(fromBytes / BLOCK_BYTES); block * BLOCK_BYTES < toBytes; block++) {
      this.#blocks.add(block);
    }
    for (const block of this.#blocks) if (block * BLOCK_BYTES >= toBytes) this.#blocks.delete(block);
  }

  /** Returns the first unallocated position from `start` to before `end`, or null. */
  firstIn(start: number, end: number): number | null {
    for (let block = Math.floor(start / BLOCK_BYTES); block * BLOCK_BYTES < end; block++) {
      if (this.#blocks.has(block)) return Math.max(start, block * BLOCK_BYTES);
    }
    return null;
  }

  allocate(start: number, end: number): void {
    for (let block = Math.floor(start / BLOCK_BYTES); block * BLOCK_BYTES < end; block++) {
      this.#blocks.delete(block);
    }
  }
}
