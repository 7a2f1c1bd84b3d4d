// Reads a snapshot file block by block. Checks each block, and at the end that none is missing.
import { type FileHandle, type FileSystem, readInto } from '../files/file-system.ts';
import {
  BLOCK_DATA_BYTES,
  BLOCK_HEADER_BYTES,
  type Block,
  BlockKind,
  blockLengthAt,
  decodeHeaderBlock,
  decodeTrailerBlock,
  extendChain,
  readBlock,
  type SnapshotIdentity,
  TRAILER_BYTES,
} from './snapshot-format.ts';

/** The snapshot is damaged and must not be used. */
export class SnapshotCorruptError extends Error {
  override readonly name = 'SnapshotCorruptError';
  readonly path: string;
  readonly offsetBytes: number;

  constructor(path: string, offsetBytes: number, reason: string) {
    super(`${path} is corrupt at offset ${offsetBytes}: ${reason}`);
    this.path = path;
    this.offsetBytes = offsetBytes;
  }
}

/** Several blocks at a time, which halves the time that a node needs to start. */
const READ_BYTES = 4 * (BLOCK_HEADER_BYTES + BLOCK_DATA_BYTES);

export class SnapshotReader {
  readonly sizeBytes: number;
  readonly #handle: FileHandle;
  #buffer = new Uint8Array(0);
  /** Where `#buffer` begins in the file, and the next block in it. */
  #bufferStart = 0;
  #at = 0;
  #identity: SnapshotIdentity | null = null;
  #nextNumber = 0;
  #dataBytes = 0;
  #chain = 0;
  #ended = false;

  private constructor(handle: FileHandle, sizeBytes: number) {
    this.#handle = handle;
    this.sizeBytes = sizeBytes;
  }

  /** Rejects with SnapshotCorruptError when the header is damaged, with FileSystemError when the disk fails. */
  static async open(fs: FileSystem, path: string): Promise<SnapshotReader> {
    const sizeBytes = (await fs.stat(path))?.sizeBytes ?? 0;
    const reader = new SnapshotReader(await fs.open(path, 'read'), sizeBytes);
    try {
      const block = await reader.#nextBlock();
      const identity = decodeHeaderBlock(block);
      if (identity === null) throw reader.#corrupt('invalid header or unknown version');
      reader.#identity = identity;
      return reader;
    } catch (error) {
      await reader.close();
      throw error;
    }
  }

  get identity(): SnapshotIdentity {
    if (this.#identity === null) throw new Error('a reader is only given out with its identity');
    return this.#identity;
  }

  /** Size of the data that was read so far. */
  get dataBytes(): number {
    return this.#dataBytes;
  }

  /**
   * The next part of the data; null at the end, when the whole file was found valid. Before that, the state that is built
   * from the data must not be used.
   */
  async read(): Promise<Uint8Array | null> {
    if (this.#ended) return null;
    const block = await this.#nextBlock();
    if (block.kind === BlockKind.data) {
      this.#dataBytes += block.payload.length;
      return block.payload;
    }
    const before = this.#chainBefore;
    const trailer = decodeTrailerBlock(block);
    if (trailer === null) throw this.#corrupt('unexpected block kind');
    if (trailer.chain !== before || trailer.dataBytes !== this.#dataBytes)
      throw this.#corrupt('blocks are missing');
    if (this.#position !== this.sizeBytes) throw this.#corrupt('unexpected data after the trailer');
    this.#ended = true;
    return null;
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  #chainBefore = 0;

  get #position(): number {
    return this.#bufferStart + this.#at;
  }

  async #nextBlock(): Promise<Block> {
    let block = readBlock(this.#buffer, this.#at);
    if (block === null) {
      await this.#fill();
      block = readBlock(this.#buffer, this.#at);
    }
    if (block === null) throw this.#corrupt('invalid or incomplete block');
    if (block.number !== this.#nextNumber)
      throw this.#corrupt(`expected block ${this.#nextNumber}, found ${block.number}`);
    this.#nextNumber++;
    this.#at += block.length;
    this.#chainBefore = this.#chain;
    this.#chain = extendChain(this.#chain, block.crc);
    return block;
  }

  /** Reads on into a new buffer, so that views of the old one stay valid. */
  async #fill(): Promise<void> {
    const start = this.#position;
    const known = blockLengthAt(this.#buffer, this.#at);
    const wanted = Math.min(Math.max(READ_BYTES, known), this.sizeBytes - start);
    const buffer = new Uint8Array(Math.max(0, wanted));
    const length = buffer.length === 0 ? 0 : await this.#handle.read(buffer, start);
    this.#buffer = buffer.subarray(0, length);
    this.#bufferStart = start;
    this.#at = 0;
  }

  #corrupt(reason: string): SnapshotCorruptError {
    return new SnapshotCorruptError(this.#handle.path, this.#position, reason);
  }
}

/** Reads only header and trailer, to list a snapshot. Null when one of them is damaged. */
export async function peekSnapshot(
  fs: FileSystem,
  path: string,
): Promise<{ identity: SnapshotIdentity; sizeBytes: number; dataBytes: number } | null> {
  let reader: SnapshotReader;
  try {
    reader = await SnapshotReader.open(fs, path);
  } catch (error) {
    if (error instanceof SnapshotCorruptError) return null;
    throw error;
  }
  await reader.close();
  const { sizeBytes, identity } = reader;
  const bytes = new Uint8Array(TRAILER_BYTES);
  await readInto(fs, path, bytes, Math.max(0, sizeBytes - TRAILER_BYTES));
  const block = readBlock(bytes, 0);
  const trailer = block === null ? null : decodeTrailerBlock(block);
  return trailer === null ? null : { identity, sizeBytes, dataBytes: trailer.dataBytes };
}

/** Checks the whole file. Rejects with SnapshotCorruptError when it is damaged. */
export async function verifySnapshot(fs: FileSystem, path: string): Promise<SnapshotIdentity> {
  const reader = await SnapshotReader.open(fs, path);
  try {
    while ((await reader.read()) !== null);
    return reader.identity;
  } finally {
    await reader.close();
  }
}
