// The log in memory: every entry that is not compacted away, and up to which index it is handed to the disk, durable,
// committed and applied. The files are written by engine/storage.
//
//   lastIncludedIndex <= lastApplied <= commitIndex <= lastIndex
//   stableIndex <= handedIndex <= lastIndex
import { assert, throwViolation, type ViolationHandler } from './assert.ts';
import type { Entry } from './types.ts';

const HEADER_BYTES = 24;

/** Bytes of an entry on the wire and in the log file. */
export function entryBytes(entry: Entry): number {
  return entry.frameBytes ?? entry.data.length + HEADER_BYTES;
}

export function bytesOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
  return bytes;
}

export interface LogStart {
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  entries: readonly Entry[];
  commitIndex: number;
}

/** The read-only view of the log. */
export type LogView = Readonly<
  Pick<
    RaftLog,
    | 'lastIncludedTerm'
    | 'firstIndex'
    | 'lastIndex'
    | 'stableIndex'
    | 'commitIndex'
    | 'lastApplied'
    | 'bytes'
    | 'bytesAfter'
    | 'entryAt'
  >
>;

export class RaftLog {
  /** Index of the last entry that was compacted into a snapshot; 0 for none. */
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  /** The highest index known to be committed. It never decreases. [C1] */
  commitIndex: number;
  /** The highest index passed to the state machine. */
  lastApplied: number;
  /** The highest index passed to the driver for persisting. */
  handedIndex: number;
  /** Highest index known durable on this node. */
  stableIndex: number;
  #entries: Entry[];
  #bytes = 0;
  readonly #onViolation: ViolationHandler;

  constructor(start: LogStart, onViolation: ViolationHandler = throwViolation) {
    this.#onViolation = onViolation;
    this.lastIncludedIndex = start.lastIncludedIndex;
    this.lastIncludedTerm = start.lastIncludedTerm;
    this.#entries = start.entries.slice();
    this.#entries.forEach((entry, position) => {
      assert(
        entry.index === this.lastIncludedIndex + 1 + position,
        `hole in the log before index ${entry.index}`,
      );
    });
    this.#bytes = bytesOf(this.#entries);
    this.handedIndex = this.lastIndex;
    this.stableIndex = this.lastIndex;
    // The saved commit index may be beyond the end of a log that a crash has cut short.
    this.commitIndex = Math.max(this.lastIncludedIndex, Math.min(start.commitIndex, this.lastIndex));
    this.lastApplied = this.lastIncludedIndex;
  }

  get firstIndex(): number {
    return this.lastIncludedIndex + 1;
  }

  get lastIndex(): number {
    return this.lastIncludedIndex + this.#entries.length;
  }

  get lastTerm(): number {
    const last = this.#entries[this.#entries.length - 1];
    return last === undefined ? this.lastIncludedTerm : last.term;
  }

  /** The size of all entries in memory. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the size of the entries in memory that follow `index`. */
  bytesAfter(index: number): number {
    return bytesOf(this.#entries.slice(Math.max(0, index - this.lastIncludedIndex)));
  }

  /** Index up to which the log can be compacted so that at most `bytesMax` of applied entries stay. */
  indexBeforeNewest(bytesMax: number): number {
    let index = this.lastApplied;
    for (let left = bytesMax; index > this.lastIncludedIndex; index--) {
      left -= entryBytes(this.entryAt(index) as Entry);
      if (left < 0) break;
    }
    return index;
  }

  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.firstIndex];
  }

  /** Returns the term at `index`, or null if the entry is compacted or does not exist. Index 0 has term 0. */
  termAt(index: number): number | null {
    if (index === this.lastIncludedIndex) return this.lastIncludedTerm;
    return this.entryAt(index)?.term ?? null;
  }

  /**
   * Returns the newest runs of entries with the same term, oldest first, as `[firstIndex, term]`. If the terms are
   * sorted, each run is found by binary search.
   */
  termRuns(countMax: number, isSorted = true): (readonly [firstIndex: number, term: number])[] {
    const runs: (readonly [number, number])[] = [];
    let end = this.#entries.length;
    while (end > 0 && runs.length < countMax) {
      const { term } = this.#entries[end - 1] as Entry;
      let start = 0;
      while (start < end) {
        const middle = isSorted ? (start + end) >>> 1 : end - 1;
        if ((this.#entries[middle] as Entry).term !== term) start = middle + 1;
        else end = middle;
      }
      runs.push([this.firstIndex + start, term]);
    }
    return runs.reverse();
  }

  /** Appends the entry after `lastIndex`. */
  append(entry: Entry): void {
    if (entry.index !== this.lastIndex + 1) this.#violate(`append of ${entry.index} after ${this.lastIndex}`);
    this.#entries.push(entry);
    this.#bytes += entryBytes(entry);
  }

  /** Removes the entries from `fromIndex` on. Committed entries are never removed. [L4] [C1] */
  truncate(fromIndex: number): void {
    if (fromIndex <= this.commitIndex) {
      this.#violate(`truncation at ${fromIndex} would remove committed ${this.commitIndex}`);
      // The state machine cannot undo an entry, so applied entries stay applied.
      this.commitIndex = Math.max(this.lastApplied, fromIndex - 1);
    }
    this.#bytes -= bytesOf(this.#entries.splice(fromIndex - this.firstIndex));
    this.handedIndex = Math.min(this.handedIndex, fromIndex - 1);
    this.stableIndex = Math.min(this.stableIndex, fromIndex - 1);
  }

  /** Returns entries from `fromIndex`, up to `bytesMax` but at least one if any exists. */
  slice(fromIndex: number, bytesMax: number, toIndex: number = this.lastIndex): Entry[] {
    if (fromIndex < this.firstIndex) this.#violate(`slice from ${fromIndex}, which is compacted`);
    const start = fromIndex - this.firstIndex;
    const stop = toIndex - this.firstIndex + 1;
    let bytes = 0;
    let end = start;
    while (end < stop) {
      bytes += entryBytes(this.#entries[end] as Entry);
      if (bytes > bytesMax && end > start) break;
      end++;
    }
    return this.#entries.slice(start, end);
  }

  /** Returns the entries that have not been submitted to storage, and marks them as submitted. */
  takeUnhanded(): readonly Entry[] {
    if (this.handedIndex === this.lastIndex) return [];
    const entries = this.#entries.slice(this.handedIndex + 1 - this.firstIndex);
    this.handedIndex = this.lastIndex;
    return entries;
  }

  /** Returns committed entries that are not yet applied, within the limits, and marks them as applied. [C6] */
  takeCommitted({ bytesMax, countMax }: { bytesMax: number; countMax: number }): readonly Entry[] {
    if (this.lastApplied === this.commitIndex) return [];
    const last = Math.min(this.commitIndex, this.lastApplied + countMax);
    const entries = this.slice(this.lastApplied + 1, bytesMax, last);
    this.lastApplied += entries.length;
    return entries;
  }

  /** Marks the log as durable up to this entry, unless it was truncated during the write. */
  markStable(index: number, term: number): void {
    if (this.termAt(index) === term && index > this.stableIndex) this.stableIndex = index;
  }

  /** Raises the commit index; a lower one changes nothing. [C1] */
  commitTo(index: number): void {
    if (index <= this.commitIndex) return;
    if (index > this.lastIndex) this.#violate(`commit of ${index} beyond the last index ${this.lastIndex}`);
    this.commitIndex = Math.max(this.commitIndex, Math.min(index, this.lastIndex));
  }

  /**
   * The largest index <= `index` whose term is <= `term`: the last place where a log with `term` at `index`
   * could still agree with this one. Skips whole terms instead of single entries. [L5]
   */
  findConflictByTerm(index: number, term: number): { index: number; term: number } {
    let at = Math.min(index, this.lastIndex);
    for (; at > this.lastIncludedIndex; at--) {
      const termHere = this.termAt(at) as number;
      if (termHere <= term) return { index: at, term: termHere };
    }
    return { index: this.lastIncludedIndex, term: this.lastIncludedTerm };
  }

  /** Drops entries that a snapshot covers; `index` must be applied. */
  compact(index: number): void {
    if (index <= this.lastIncludedIndex) return;
    if (index > this.lastApplied)
      this.#violate(`compaction up to ${index} beyond the applied ${this.lastApplied}`);
    const term = this.termAt(index) as number;
    const dropped = this.#entries;
    this.#entries = dropped.splice(index - this.lastIncludedIndex);
    this.#bytes -= bytesOf(dropped);
    this.lastIncludedIndex = index;
    this.lastIncludedTerm = term;
    // An applied entry may not be synced on this node yet, but the snapshot that covers it is.
    this.stableIndex = Math.max(this.stableIndex, index);
  }

  /** Replaces the whole log by a snapshot, which must be ahead of the commit index. */
  restore(snapshot: { index: number; term: number }): void {
    if (snapshot.index <= this.commitIndex) {
      this.#violate(`snapshot ${snapshot.index} behind the commit ${this.commitIndex}`);
    }
    this.#entries = [];
    this.#bytes = 0;
    this.lastIncludedIndex = snapshot.index;
    this.lastIncludedTerm = snapshot.term;
    this.commitIndex = snapshot.index;
    this.lastApplied = snapshot.index;
    this.handedIndex = snapshot.index;
    this.stableIndex = snapshot.index;
  }

  #violate(message: string): void {
    this.#onViolation({ kind: 'assertion', message });
  }
}
