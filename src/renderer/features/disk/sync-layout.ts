// Places the leader's newest fsync calls on a time axis.
import { RECENT_MS, type RecentSyncs } from '../../../../engine/protocol/control/recent-syncs.ts';

/** The lengths of the axis. Round values keep it steady while the load varies. */
const SPANS_MS = [1, 2, 3, 5, 10, 15, 20, 30, 50, 100, 150, 200, 300, 500, 1000, 1500, RECENT_MS];

export interface PlacedSync {
  /** The start and the end as shares of the axis. The start is negative if the call began before the axis. */
  from: number;
  to: number;
  durationMs: number;
  entries: number;
  waiting: number;
}

export interface SyncLayout {
  spanMs: number;
  syncs: PlacedSync[];
}

/** The axis ends with the newest call. It never includes a time whose calls are not listed, which would look idle. */
export function layOutSyncs({ listed, syncs }: RecentSyncs): SyncLayout {
  const [oldestAgoMs = 0] = listed[0] ?? [];
  const [newestAgoMs = 0, newestMs = 0] = listed.at(-1) ?? [];
  const endAgoMs = newestAgoMs - newestMs;
  const listedMs = oldestAgoMs - endAgoMs;
  const roundMs =
    listed.length < syncs ? SPANS_MS.findLast((ms) => ms <= listedMs) : SPANS_MS.find((ms) => ms >= listedMs);
  const spanMs = roundMs ?? Math.max(listedMs, 0.01);
  const placed = listed.map(([startedAgoMs, durationMs, entries, waiting]) => {
    const from = 1 - (startedAgoMs - endAgoMs) / spanMs;
    return { from, to: from + durationMs / spanMs, durationMs, entries, waiting };
  });
  return { spanMs, syncs: placed.filter(({ to }) => to > 0) };
}
