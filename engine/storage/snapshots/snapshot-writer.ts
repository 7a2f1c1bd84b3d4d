// Writes a snapshot into a temporary file, which gets its name when it is finished. Syncs after every few MiB, because one
// large sync would delay the log's own writes.
import { ByteWriter } from '../../protocol/bytes/byte-writer.ts';
import { readU32 } from '../../protocol/bytes/little-endian.ts';
import type { FileHandle, FileSystem } from '../files/file-system.ts';
import {
  BLOCK_HEADER_BYTES,
  BlockKind,
  encodeHeaderBlock,
  encodeTrailerBlock,
  extendChain,
  type SnapshotIdentity,
  sealBlock,
} from './snapshot-format.ts';

const SYNC_EVERY_BYTES = 2 * 1024 * 1024;
/** Written and synced at once in a hurry: twice what the log takes with one sync. */
const HURRIED_BYTES = 8 * 1024 * 1024;

/** Call `write` any number of times, then `finish`. When one of them rejects, call `abort`. */
export class SnapshotWriter {
  readonly identity: SnapshotIdentity;
  readonly #fs: FileSystem;
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #publish: (sizeBytes: number, dataBytes: number) => Promise<void>;
  readonly #onEnd: () => void;
  readonly #block: Uint8Array;
  #filled = BLOCK_HEADER_BYTES;
  #position = 0;
  /** Blocks that are gathered for one write; null until `hurry`. */
  #gathered: ByteWriter | null = null;
  #unsyncedBytes = 0;
  #dataBlocks = 0;
  #dataBytes = 0;
  #chain = 0;
  #ended = false;
  #closed = false;

  constructor(of: {
    fs: FileSystem;
    path: string;
    handle: FileHandle;
    identity: SnapshotIdentity;
    /** Data in one block: BLOCK_DATA_BYTES or less. */
    blockBytes: number;
    /** Gives the finished, synced file its name. */
    publish: (sizeBytes: number, dataBytes: number) => Promise<void>;
    onEnd: () => void;
  }) {
    this.identity = of.identity;
    this.#fs = of.fs;
    this.#path = of.path;
    this.#handle = of.handle;
    this.#block = new Uint8Array(BLOCK_HEADER_BYTES + of.blockBytes);
    this.#publish = of.publish;
    this.#onEnd = of.onEnd;
  }

  /** Size of the data that was written so far. */
  get dataBytes(): number {
    return this.#dataBytes;
  }

  /** From now on writes in large pieces. On a busy node, every call of the disk takes a whole turn, however small it is. */
  hurry(): void {
    this.#gathered ??= new ByteWriter(HURRIED_BYTES + this.#block.length);
  }

  /** Copies `bytes`. The caller waits for the promise before the next call. */
  async write(bytes: Uint8Array): Promise<void> {
    if (this.#ended) throw new Error('write on a snapshot that has ended');
    let from = 0;
    while (from < bytes.length) {
      const taken = Math.min(bytes.length - from, this.#block.length - this.#filled);
      this.#block.set(bytes.subarray(from, from + taken), this.#filled);
      this.#filled += taken;
      from += taken;
      if (this.#filled === this.#block.length) await this.#flush();
    }
  }

  /** Resolves when the snapshot is durable and one of the store's. */
  async finish(): Promise<void> {
    if (this.#ended) throw new Error('a snapshot ends once');
    if (this.#position === 0) await this.#writeHeader();
    if (this.#filled > BLOCK_HEADER_BYTES) await this.#flush();
    const trailer = { dataBlocks: this.#dataBlocks, dataBytes: this.#dataBytes, chain: this.#chain };
    await this.#append(encodeTrailerBlock(trailer), { isLast: true });
    await this.#handle.sync();
    await this.#close();
    await this.#publish(this.#position, this.#dataBytes);
    this.#ended = true;
    this.#onEnd();
  }

  /** Removes the file. Does nothing when called again, or after `finish`. */
  async abort(): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    this.#onEnd();
    await this.#close();
    // It already has its final name if only the sync of the folder failed.
    if ((await this.#fs.stat(this.#path)) !== null) await this.#fs.unlink(this.#path);
  }

  async #close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#handle.close();
  }

  async #writeHeader(): Promise<void> {
    const header = encodeHeaderBlock(this.identity);
    this.#chain = extendChain(0, readU32(header, 4));
    await this.#append(header);
  }

  async #flush(): Promise<void> {
    if (this.#position === 0) await this.#writeHeader();
    const block = this.#block.subarray(0, this.#filled);
    this.#dataBlocks++;
    this.#dataBytes += this.#filled - BLOCK_HEADER_BYTES;
    this.#chain = extendChain(
      this.#chain,
      sealBlock(block, { kind: BlockKind.data, number: this.#dataBlocks }),
    );
    this.#filled = BLOCK_HEADER_BYTES;
    await this.#append(block);
  }

  async #append(block: Uint8Array, { isLast } = { isLast: false }): Promise<void> {
    this.#position += block.length;
    const gathered = this.#gathered;
    gathered?.raw(block, 0, block.length);
    if (gathered !== null && gathered.length < HURRIED_BYTES && !isLast) return;
    const bytes = gathered?.take() ?? block;
    await this.#handle.write(bytes, this.#position - bytes.length);
    gathered?.clear();
    this.#unsyncedBytes += bytes.length;
    if (this.#unsyncedBytes < SYNC_EVERY_BYTES) return;
    this.#unsyncedBytes = 0;
    await this.#handle.sync();
  }
}
