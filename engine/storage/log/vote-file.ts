// Stores the term and vote while the log waits for disk space. The file is allocated at startup and overwritten in place.
// It holds two copies, which are written one after the other, so a torn write or a flipped bit leaves one intact. [W12]
import type { HardState } from '../../raft/types.ts';
import { type FileSystem, joinPath } from '../files/file-system.ts';
import { BATCH_HEAD_BYTES, readBatchHead, sameBytes, writeBatchHead } from './segment-format.ts';

const FILE_NAME = 'term-and-vote';
/** Each copy has a disk block of its own. */
const SLOT_BYTES = 4096;
const FILE_BYTES = 2 * SLOT_BYTES;

export class VoteFile {
  readonly #fs: FileSystem;
  readonly #path: string;
  /** The offset to write next. The other slot holds the newest copy that is known to be intact. */
  #offset = 0;

  constructor(fs: FileSystem, folder: string) {
    this.#fs = fs;
    this.#path = joinPath(folder, FILE_NAME);
  }

  /** Returns the log's hard state, with the term and vote of this file if they are newer. */
  async recover(logId: Uint8Array | null, logged: HardState): Promise<HardState> {
    if (logId === null || (await this.#fs.stat(this.#path)) === null) return logged;
    const handle = await this.#fs.open(this.#path, 'write');
    try {
      const bytes = new Uint8Array(FILE_BYTES);
      await handle.read(bytes, 0);
      let newest = logged;
      for (const offset of [0, SLOT_BYTES]) {
        const head = readBatchHead(bytes, offset);
        if (head === null || !sameBytes(head.logId, logId) || !isNewer(head.hardState, newest)) continue;
        newest = { ...head.hardState, commitIndex: logged.commitIndex };
        this.#offset = SLOT_BYTES - offset;
      }
      if (newest === logged) return logged;
      // The previous process may have been killed before its fsync, or the fsync may have failed. [W17]
      const adoptedOffset = SLOT_BYTES - this.#offset;
      await handle.rewrite(bytes.subarray(adoptedOffset, adoptedOffset + BATCH_HEAD_BYTES), adoptedOffset);
      await handle.sync();
      return newest;
    } finally {
      await handle.close();
    }
  }

  /** Creates the file, or completes a partial one. The caller fsyncs the directory. */
  async allocate(): Promise<void> {
    const found = await this.#fs.stat(this.#path);
    const sizeBytes = found?.sizeBytes ?? 0;
    if (sizeBytes >= FILE_BYTES) return;
    const handle = await this.#fs.open(this.#path, found === null ? 'create' : 'write');
    try {
      await handle.write(new Uint8Array(FILE_BYTES - sizeBytes), sizeBytes);
      await handle.sync();
    } finally {
      await handle.close();
    }
  }

  /** Resolves when both copies are durable. Calls must not overlap. */
  async save(logId: Uint8Array, hardState: HardState): Promise<void> {
    const record = new Uint8Array(BATCH_HEAD_BYTES);
    writeBatchHead(record, 0, {
      logId,
      segmentSequence: 0,
      batchSequence: 0,
      batchBytes: BATCH_HEAD_BYTES,
      lastIndexBefore: 0,
      hardState: { ...hardState, commitIndex: 0 },
      refetchIndex: 0,
    });
    const handle = await this.#fs.open(this.#path, 'write', { inPlace: true });
    try {
      for (let copy = 0; copy < 2; copy++) {
        await handle.write(record, this.#offset);
        await handle.sync();
        this.#offset = SLOT_BYTES - this.#offset;
      }
    } finally {
      await handle.close();
    }
  }
}

/** Terms only increase, and within a term a vote is cast at most once. */
export function isNewer(state: HardState, other: HardState): boolean {
  if (state.currentTerm !== other.currentTerm) return state.currentTerm > other.currentTerm;
  return state.votedFor !== 0 && other.votedFor === 0;
}
