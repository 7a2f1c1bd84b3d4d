// The batches that wait for the next write. Every write goes through here, so the queue uses several arrays instead of an
// object for each batch.
import { appendFrames } from '../../protocol/operations/entry-frame.ts';
import type { HardState } from '../../raft/types.ts';
import type { LogBatch } from '../types.ts';

/** The batches of several `append` calls that are written together. */
export interface Group {
  /** The frames of all entries, in order. Frames that are neighbours in memory are one chunk. */
  chunks: readonly Uint8Array[];
  /** Size of all chunks. */
  bytes: number;
  entries: number;
  /** Null when the group does not change it. */
  hardState: HardState | null;
  /** Null when the group has no entries. */
  lastIndex: number | null;
  lastTerm: number;
  /** Highest index in the group, even if the group itself replaces that entry; 0 without entries. */
  maxIndex: number;
  callbacks: (() => void)[];
}

export class BatchQueue {
  readonly #syncsEachEntry: boolean;
  #chunks: Uint8Array[] = [];
  #entries = 0;
  #callbacks: (() => void)[] = [];
  #hardStates: (HardState | null)[] = [];
  /** For each batch: the number of chunks, entries and bytes up to its end, and its last entry (0: none). */
  #chunkEnds: number[] = [];
  #entryEnds: number[] = [];
  #byteEnds: number[] = [];
  #lastIndexes: number[] = [];
  #lastTerms: number[] = [];
  #bytes = 0;

  /** With `syncsEachEntry`, each entry becomes a batch, and each batch a group. */
  constructor(syncsEachEntry = false) {
    this.#syncsEachEntry = syncsEachEntry;
  }

  get entries(): number {
    return this.#entries;
  }

  get batches(): number {
    return this.#callbacks.length;
  }

  /** Size of all waiting frames. */
  get bytes(): number {
    return this.#bytes;
  }

  push(batch: LogBatch, onDurable: () => void): void {
    if (this.#syncsEachEntry && batch.entries.length > 1) {
      this.#pushEach(batch, onDurable);
      return;
    }
    this.#bytes += appendFrames(batch.entries, this.#chunks);
    this.#entries += batch.entries.length;
    this.#callbacks.push(onDurable);
    this.#hardStates.push(batch.hardState);
    this.#chunkEnds.push(this.#chunks.length);
    this.#entryEnds.push(this.#entries);
    this.#byteEnds.push(this.#bytes);
    const last = batch.entries.at(-1);
    this.#lastIndexes.push(last?.index ?? 0);
    this.#lastTerms.push(last?.term ?? 0);
  }

  /** A crash can separate the parts, so the commit index of each covers only the entries up to its own. */
  #pushEach({ hardState, entries }: LogBatch, onDurable: () => void): void {
    for (const entry of entries.slice(0, -1)) {
      const partial = hardState && {
        ...hardState,
        commitIndex: Math.min(hardState.commitIndex, entry.index),
      };
      this.push({ hardState: partial, entries: [entry] }, () => {});
    }
    this.push({ hardState, entries: entries.slice(-1) }, onDurable);
  }

  /** The oldest batches: at least one, at most `batchesMax`, and no more than fit into `bytesMax`. */
  take(bytesMax: number, batchesMax: number): Group {
    let count = Math.min(this.#syncsEachEntry ? 1 : batchesMax, this.batches);
    while (count > 1 && (this.#byteEnds[count - 1] as number) > bytesMax) count--;
    const chunkCount = this.#chunkEnds[count - 1] ?? 0;
    const entries = this.#entryEnds[count - 1] ?? 0;
    const bytes = this.#byteEnds[count - 1] ?? 0;
    const group: Group = {
      chunks: [],
      bytes,
      entries,
      hardState: null,
      lastIndex: null,
      lastTerm: 0,
      maxIndex: 0,
      callbacks: [],
    };
    for (let at = 0; at < count; at++) {
      group.hardState = this.#hardStates[at] ?? group.hardState;
      const lastIndex = this.#lastIndexes[at] as number;
      if (lastIndex === 0) continue;
      group.lastIndex = lastIndex;
      group.lastTerm = this.#lastTerms[at] as number;
      // A batch's own indexes rise, so its last is its highest.
      group.maxIndex = Math.max(group.maxIndex, lastIndex);
    }
    if (count === this.batches) {
      group.chunks = this.#chunks;
      group.callbacks = this.#callbacks;
      this.#clear();
      return group;
    }
    group.chunks = this.#chunks.splice(0, chunkCount);
    group.callbacks = this.#callbacks.splice(0, count);
    this.#hardStates.splice(0, count);
    this.#lastIndexes.splice(0, count);
    this.#lastTerms.splice(0, count);
    this.#chunkEnds = this.#chunkEnds.slice(count).map((end) => end - chunkCount);
    this.#entryEnds = this.#entryEnds.slice(count).map((end) => end - entries);
    this.#byteEnds = this.#byteEnds.slice(count).map((end) => end - bytes);
    this.#entries -= entries;
    this.#bytes -= bytes;
    return group;
  }

  #clear(): void {
    this.#chunks = [];
    this.#entries = 0;
    this.#callbacks = [];
    this.#hardStates = [];
    this.#chunkEnds = [];
    this.#entryEnds = [];
    this.#byteEnds = [];
    this.#lastIndexes = [];
    this.#lastTerms = [];
    this.#bytes = 0;
  }
}

/**
 * The group is an empty batch. One with a vote does not count: if it were the last, its loss would look like a torn
 * write, and the vote would be forgotten.
 */
export function saysNothing({ chunks, hardState, lastIndex }: Group): boolean {
  return chunks.length === 0 && hardState === null && lastIndex === null;
}

export function emptyGroup(): Group {
  return {
    chunks: [],
    bytes: 0,
    entries: 0,
    hardState: null,
    lastIndex: null,
    lastTerm: 0,
    maxIndex: 0,
    callbacks: [],
  };
}
