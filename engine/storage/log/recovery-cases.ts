// The decision tables of recovery. Each row names a case and lists the facts that select it; an omitted fact may have either
// value. Every combination of facts matches exactly one row. "Recovery" in docs/internals/storage-format.md has the actions.
import { assert } from '../../raft/assert.ts';

export type CaseTable<Facts> = Readonly<Record<string, Partial<Facts>>>;

/** The end of a run of valid batches. */
export interface RunFacts {
  /** Records after the run are damaged or missing. */
  isDamaged: boolean;
  /** The next segment begins at the snapshot's index with base term 0. */
  isContinuedFromSnapshot: boolean;
  /** The log resumes after the damage at an index that the snapshot covers. */
  isCovered: boolean;
  /** A later batch, segment or closing mark proves that the damaged batch was durable. [W4] */
  hasLaterWrite: boolean;
  /** An interrupted write can have left the damage. [W7] */
  isTorn: boolean;
  /** The damaged batch had no entries, and its term and vote are known. */
  isEmpty: boolean;
}

const LAST_BATCH = { isDamaged: true, isCovered: false, hasLaterWrite: false } as const;

export const RUN_CASES = {
  intact: { isDamaged: false, isContinuedFromSnapshot: false },
  continuedFromSnapshot: { isDamaged: false, isContinuedFromSnapshot: true },
  coveredDamage: { isDamaged: true, isCovered: true },
  corruption: { isDamaged: true, isCovered: false, hasLaterWrite: true },
  tornWrite: { ...LAST_BATCH, isTorn: true },
  corruptEmptyBatch: { ...LAST_BATCH, isTorn: false, isEmpty: true },
  corruptLastBatch: { ...LAST_BATCH, isTorn: false, isEmpty: false },
} as const satisfies CaseTable<RunFacts>;

/** A segment after the chain that has no valid header and first batch head. */
export interface SuspectFacts {
  /** A later batch or closing mark proves that its first batch was durable. */
  hasLaterWrite: boolean;
  /** `newest-segments` lists it as written. */
  isNoted: boolean;
  /** An interrupted write can have left the damage, and discarding it loses no vote. [W7] */
  isTorn: boolean;
}

export const SUSPECT_CASES = {
  corruption: { hasLaterWrite: true },
  destroyedSegment: { hasLaterWrite: false, isNoted: true },
  tornWrite: { hasLaterWrite: false, isNoted: false, isTorn: true },
  corruptLastBatch: { hasLaterWrite: false, isNoted: false, isTorn: false },
} as const satisfies CaseTable<SuspectFacts>;

/** The file `closing-mark`. */
export interface MarkFacts {
  /** The mark belongs to this log and follows every batch that was found. */
  isLater: boolean;
  /** The log has a later term or entry. Releases up to 0.10.0 reused batch numbers, so the mark's number can mislead. */
  isOutdated: boolean;
  /** No batch of the mark's segment remains. */
  isSegmentLost: boolean;
  /** The log ends at corruption. */
  isLogCorrupt: boolean;
  hasNewerVote: boolean;
}

const CURRENT_MARK = { isLater: true, isOutdated: false } as const;

export const MARK_CASES = {
  noLaterMark: { isLater: false },
  outdatedMark: { isLater: true, isOutdated: true },
  lostSegment: { ...CURRENT_MARK, isSegmentLost: true },
  markAfterCorruption: { ...CURRENT_MARK, isSegmentLost: false, isLogCorrupt: true },
  voteInMark: { ...CURRENT_MARK, isSegmentLost: false, isLogCorrupt: false, hasNewerVote: true },
  redundantMark: { ...CURRENT_MARK, isSegmentLost: false, isLogCorrupt: false, hasNewerVote: false },
} as const satisfies CaseTable<MarkFacts>;

/** The position of the log relative to the loaded snapshot. */
export interface SnapshotFacts {
  beginsAfterSnapshot: boolean;
  endsBeforeSnapshot: boolean;
  /** The log's term at the snapshot's index is known. Damage can hide it. */
  isTermKnown: boolean;
  /** That term differs from the snapshot's or, if it is unknown, the next entry has a lower term than the snapshot. */
  hasConflict: boolean;
  /** The log is not corrupt and its commit index exceeds the snapshot's. Releases up to 0.10.2 continued such a log. */
  hasLaterCommit: boolean;
}

const SPANS_SNAPSHOT = { beginsAfterSnapshot: false, endsBeforeSnapshot: false } as const;

export const SNAPSHOT_CASES = {
  missingSnapshot: { beginsAfterSnapshot: true },
  shortLog: { beginsAfterSnapshot: false, endsBeforeSnapshot: true },
  matchingLog: { ...SPANS_SNAPSHOT, hasConflict: false },
  conflictingLog: { ...SPANS_SNAPSHOT, hasConflict: true, isTermKnown: true },
  hiddenConflict: { ...SPANS_SNAPSHOT, hasConflict: true, isTermKnown: false, hasLaterCommit: false },
  committedAfterConflict: { ...SPANS_SNAPSHOT, hasConflict: true, isTermKnown: false, hasLaterCommit: true },
} as const satisfies CaseTable<SnapshotFacts>;

/** Returns the name of the only row that the facts match. */
export function matchCase<Facts extends object, Name extends string>(
  table: Readonly<Record<Name, Partial<NoInfer<Facts>>>>,
  facts: Facts,
): Name {
  const matches = (Object.keys(table) as Name[]).filter((name) => {
    const row = table[name];
    for (const fact in row) if (row[fact] !== facts[fact as keyof Facts]) return false;
    return true;
  });
  const [match] = matches;
  assert(match !== undefined && matches.length === 1, `recovery matched the cases [${matches.join(', ')}]`);
  return match;
}
