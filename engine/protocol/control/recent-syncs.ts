// The fsync calls that a node's log has completed recently.

/** The period that `RecentSyncs` covers. */
export const RECENT_MS = 2000;
/** The largest number of calls that `RecentSyncs` lists. */
export const LISTED_SYNCS_MAX = 16;

/** One durable write of the log. `waiting` counts the entries that were queued for a later call when it ended. */
export type ListedSync = readonly [
  startedAgoMs: number,
  durationMs: number,
  entries: number,
  waiting: number,
];

export interface RecentSyncs {
  /** `RECENT_MS`, or less if the node has completed more calls in that time than it keeps. */
  periodMs: number;
  /** The number of calls that ended in the period. */
  syncs: number;
  /** The number of entries that these calls made durable. */
  entries: number;
  /** The mean duration of these calls; 0 if there were none. */
  meanMs: number;
  /** The newest of these calls, oldest first. Only a leader lists them in its status. */
  listed: readonly ListedSync[];
}
