// Receives a snapshot from the leader, in chunks of its file (InstallSnapshot, Raft paper figure 13). After a restart, it
// goes on behind the last whole block that has arrived.
import type { FileHandle, FileSystem } from '../files/file-system.ts';
import { BLOCK_HEADER_BYTES, blockLengthAt, readBlock } from './snapshot-format.ts';
import { SnapshotCorruptError, verifySnapshot } from './snapshot-reader.ts';

const SYNC_EVERY_BYTES = 2 * 1024 * 1024;
/** Read at a time when an unfinished file is checked. Larger than any block. */
const LOOK_BYTES = 1024 * 1024;

export interface IntakePoint {
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  /** Size of the leader's file. */
  totalBytes: number;
}

export class SnapshotIntake {
  readonly point: IntakePoint;
  readonly #fs: FileSystem;
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #publish: () => Promise<void>;
  readonly #onEnd: () => void;
  #offset: number;
  #unsyncedBytes = 0;
  #ended = false;
  #busy = false;

  constructor(of: {
    fs: FileSystem;
    path: string;
    handle: FileHandle;
    point: IntakePoint;
    offset: number;
    publish: () => Promise<void>;
    onEnd: () => void;
  }) {
    this.point = of.point;
    this.#fs = of.fs;
    this.#path = of.path;
    this.#handle = of.handle;
    this.#offset = of.offset;
    this.#publish = of.publish;
    this.#onEnd = of.onEnd;
  }

  /** Where the leader must go on. */
  get offset(): number {
    return this.#offset;
  }

  /**
   * Writes a chunk, and resolves to the offset where the leader must go on. A chunk that does not begin at `offset`, or comes
   * while another one is being written, is ignored.
   */
  async take(offset: number, bytes: Uint8Array): Promise<number> {
    if (this.#ended || this.#busy || offset !== this.#offset) return this.#offset;
    if (offset + bytes.length > this.point.totalBytes) return this.#offset;
    this.#busy = true;
    try {
      await this.#handle.write(bytes, offset);
      this.#unsyncedBytes += bytes.length;
      if (this.#unsyncedBytes >= SYNC_EVERY_BYTES) {
        this.#unsyncedBytes = 0;
        await this.#sync();
      }
      this.#offset += bytes.length;
      return this.#offset;
    } finally {
      this.#busy = false;
    }
  }

  /** After a failed sync everything is dropped: data may be lost, and the next sync would not report it. [W10] */
  async #sync(): Promise<void> {
    try {
      await this.#handle.sync();
    } catch (error) {
      await this.drop();
      throw error;
    }
  }

  /** No more chunks are taken. */
  get hasEnded(): boolean {
    return this.#ended;
  }

  get isComplete(): boolean {
    return this.#offset === this.point.totalBytes;
  }

  /**
   * Checks the whole file and makes it one of this node's snapshots, durably. Rejects with SnapshotCorruptError when the
   * chunks do not make up the announced snapshot, for instance because they came from two leaders. After a failure the file
   * is removed, and the transfer begins anew.
   */
  async finish(): Promise<void> {
    if (!this.isComplete) throw new Error(`only ${this.#offset} of ${this.point.totalBytes} bytes are here`);
    await this.#sync();
    try {
      const { lastIncludedIndex, lastIncludedTerm } = await verifySnapshot(this.#fs, this.#path);
      if (
        lastIncludedIndex !== this.point.lastIncludedIndex ||
        lastIncludedTerm !== this.point.lastIncludedTerm
      ) {
        throw new SnapshotCorruptError(
          this.#path,
          0,
          'the snapshot does not match the one that the leader announced',
        );
      }
    } catch (error) {
      await this.drop();
      throw error;
    }
    this.#ended = true;
    this.#onEnd();
    await this.#handle.close();
    await this.#publish();
  }

  /** Closes the file. A later intake of the same snapshot goes on with it. */
  async pause(): Promise<void> {
    if (this.#ended) return;
    this.#ended = true;
    this.#onEnd();
    await this.#handle.close();
  }

  /** Closes and removes the file. */
  async drop(): Promise<void> {
    if (this.#ended) return;
    await this.pause();
    await this.#fs.unlink(this.#path);
  }
}

/**
 * Returns the length of the valid blocks at the start of an unfinished file. Writes them again, because an earlier fsync may
 * have failed; the intake's fsync then includes them. [W17]
 */
export async function rewriteValidPrefix(fs: FileSystem, path: string, totalBytes: number): Promise<number> {
  const sizeBytes = (await fs.stat(path))?.sizeBytes ?? 0;
  if (sizeBytes > totalBytes) return 0;
  const handle = await fs.open(path, 'write');
  try {
    let offset = 0;
    let number = 0;
    for (;;) {
      const bytes = new Uint8Array(Math.min(LOOK_BYTES, sizeBytes - offset));
      if (bytes.length < BLOCK_HEADER_BYTES) return offset;
      await handle.read(bytes, offset);
      let at = 0;
      for (let block = readBlock(bytes, at); block?.number === number; block = readBlock(bytes, at)) {
        number++;
        at += block.length;
      }
      await handle.rewrite(bytes.subarray(0, at), offset);
      // One large fsync at the end would delay the log's writes.
      if (bytes.length === LOOK_BYTES) await handle.sync();
      // A block that `bytes` cuts off is read again from its beginning.
      if (at === 0 || blockLengthAt(bytes, at) === 0) return offset + at;
      offset += at;
    }
  } finally {
    await handle.close();
  }
}
