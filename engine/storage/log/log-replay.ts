// Rebuilds the log from its records, which are added in the order in which they were written.
import type { Entry, HardState } from '../../raft/types.ts';
import type { BatchHead } from './segment-format.ts';
import type { Records } from './segment-scan.ts';

/** The last entry that the snapshot covers. Index 0: there is no snapshot. */
export interface SnapshotPoint {
  index: number;
  term: number;
}

export class LogReplay {
  /** The entries after the snapshot, from `entriesBase + 1` on, without gaps. */
  entries: Entry[] = [];
  lastIndex: number;
  /** Term of the entry at `lastIndex`; 0 when unknown or none. */
  lastTerm: number;
  hardState: HardState = { currentTerm: 0, votedFor: 0, commitIndex: 0 };
  refetchIndex = 0;
  /** Term of the log's own entry at the snapshot's index; 0 when it has none. */
  termAtSnapshot = 0;
  readonly #snapshot: SnapshotPoint;
  #entriesBase: number;

  constructor(snapshot: SnapshotPoint, base: { index: number; term: number }) {
    this.#snapshot = snapshot;
    this.lastIndex = base.index;
    this.lastTerm = base.term;
    this.#entriesBase = Math.max(base.index, snapshot.index);
    if (base.index === snapshot.index) this.termAtSnapshot = base.term;
  }

  /** Index before the first of `entries`. */
  get entriesBase(): number {
    return this.#entriesBase;
  }

  /** Applies the records. An entry at an existing index replaces that entry and all later ones. [W3] */
  add({ head, entries }: Records): void {
    if (head === null) return;
    this.hardState = head.hardState;
    this.refetchIndex = head.refetchIndex;
    for (const entry of entries) {
      const { index, term } = entry;
      if (index <= this.lastIndex) this.#truncateTo(index - 1);
      this.lastIndex = index;
      this.lastTerm = term;
      if (index > this.#snapshot.index) this.entries.push(entry);
      else if (index === this.#snapshot.index) this.termAtSnapshot = term;
    }
  }

  /** Takes the term, vote and refetch index from a head whose entries may be missing, and so are not committed. [C7] */
  adoptState({ hardState, refetchIndex, lastIndexBefore }: BatchHead): void {
    this.hardState = { ...hardState, commitIndex: Math.min(hardState.commitIndex, lastIndexBefore) };
    this.refetchIndex = refetchIndex;
  }

  /** Skips damaged records whose entries the snapshot covers. The log continues after `lastIndex`. */
  resumeAt(lastIndex: number): void {
    this.entries = [];
    this.lastIndex = lastIndex;
    this.lastTerm = 0;
    this.termAtSnapshot = 0;
    this.#entriesBase = Math.max(lastIndex, this.#snapshot.index);
  }

  #truncateTo(lastIndex: number): void {
    if (lastIndex < this.#snapshot.index) this.termAtSnapshot = 0;
    const kept = Math.max(0, lastIndex - this.#entriesBase);
    if (kept < this.entries.length) this.entries.length = kept;
    // An entry before the oldest segment is replaced. The snapshot covers everything up to there.
    if (lastIndex < this.#entriesBase) this.#entriesBase = Math.max(lastIndex, this.#snapshot.index);
  }
}
