// Maps the fsyncs that the fault injector skipped to the log entries that they should have written.

import type { IndexRange } from '../../protocol/control/node-status.ts';
import type { FaultyFileSystem } from '../../storage/files/faulty-file-system.ts';

/** A fault with a probability produces many ranges. Only the newest are kept. */
const RANGES_MAX = 64;

type Injector = Pick<FaultyFileSystem, 'skippedLogSyncs' | 'injectedPlaces'>;

export class SkippedSyncs {
  readonly #injector: Injector;
  #skipsSeen = 0;
  /** In ascending order. A range remains after a later fsync has written its entries. */
  #ranges: IndexRange[] = [];
  /** A later fsync has written the skipped entries up to this index. */
  #flushedIndex = 0;

  constructor(injector: Injector) {
    this.#injector = injector;
  }

  /** Records a completed write of the log. Its entries replace all entries from `first` on. */
  record(first: number, last: number): void {
    const isSkipped = this.#injector.skippedLogSyncs !== this.#skipsSeen;
    if (!isSkipped && this.#ranges.length === 0) return;
    this.#skipsSeen = this.#injector.skippedLogSyncs;
    this.#ranges = clip(this.#ranges, 1, first - 1);
    this.#flushedIndex = this.#hasUnwrittenData() ? Math.min(this.#flushedIndex, first - 1) : last;
    if (!isSkipped || last < first) return;
    const previous = this.#ranges.at(-1);
    if (previous?.last === first - 1) previous.last = last;
    else this.#ranges = [...this.#ranges, { first, last }].slice(-RANGES_MAX);
  }

  /** Returns whether the fsync that reported this entry as durable was skipped. */
  includes(index: number): boolean {
    return this.#ranges.some(({ first, last }) => first <= index && index <= last);
  }

  /** Returns the entries up to `syncedIndex` that were reported as durable and that no fsync has written since. */
  unwritten(syncedIndex: number): IndexRange[] {
    return this.#hasUnwrittenData() ? clip(this.#ranges, this.#flushedIndex + 1, syncedIndex) : [];
  }

  #hasUnwrittenData(): boolean {
    return this.#injector.injectedPlaces().unsynced !== undefined;
  }
}

function clip(ranges: readonly IndexRange[], from: number, to: number): IndexRange[] {
  return ranges
    .map(({ first, last }) => ({ first: Math.max(first, from), last: Math.min(last, to) }))
    .filter(({ first, last }) => first <= last);
}
