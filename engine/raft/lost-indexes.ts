// Keeps a leader from reusing the indexes of entries whose loss the operator accepted, because clients have seen them as
// revisions. A repaired node reports the last such index with its votes. The new leader begins its term with a loss entry,
// which passes that index on to every node and later leader. It then appends no-ops up to the index after it, one batch per
// commit, and accepts no proposals meanwhile. [W18]
import type { Core } from './core.ts';
import { createLossEntry } from './loss-entry.ts';
import { type Entry, EntryKind } from './types.ts';

/** The no-ops in one batch. Appending them takes about 10 ms. */
const BATCH_ENTRIES_MAX = 16_384;

/** Returns the first entry of a leader's term. [C4] */
export function firstEntryOfTerm(core: Core): Entry {
  return core.log.lastIndex < core.lostIndex ? createLossEntry(core.lostIndex) : createNoop(core);
}

/** Leader: returns whether its next index belongs to the accepted loss. */
export function isSkippingIndexes({ log, lostIndex }: Core): boolean {
  return lostIndex > 0 && log.lastIndex <= lostIndex;
}

/** Leader: returns the next batch of no-ops. */
export function nextNoops(core: Core): Entry[] {
  const length = Math.min(BATCH_ENTRIES_MAX, core.lostIndex + 1 - core.log.lastIndex);
  return Array.from({ length }, () => createNoop(core));
}

function createNoop({ options }: Core): Entry {
  const kind = EntryKind.noop;
  return options.createEntry?.(kind, 0) ?? { index: 0, term: 0, kind, data: new Uint8Array(0) };
}
