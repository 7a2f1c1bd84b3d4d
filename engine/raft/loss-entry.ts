// The loss entry: a no-op whose data is the last index of an accepted loss, as a little-endian u48. [W18]
import { type Entry, EntryKind } from './types.ts';

const DATA_BYTES = 6;

export function createLossEntry(lostIndex: number): Entry {
  const data = Uint8Array.from({ length: DATA_BYTES }, (_, at) => Math.floor(lostIndex / 256 ** at) % 256);
  return { index: 0, term: 0, kind: EntryKind.noop, data };
}

/** Returns the last lost index, or 0 if the entry is not a loss entry. */
export function lostIndexOf(entry: Entry): number {
  if (entry.kind !== EntryKind.noop) return 0;
  const { data } = entry;
  return data.length === DATA_BYTES ? data.reduceRight((index, byte) => index * 256 + byte, 0) : 0;
}

/**
 * Returns the last lost index of a state whose loss entry may be compacted, because applying that entry raises the revision
 * to the next index. For any other revision, the result is below the end of the log and has no effect.
 */
export function lostIndexAt(revision: number): number {
  return Math.max(0, revision - 1);
}
