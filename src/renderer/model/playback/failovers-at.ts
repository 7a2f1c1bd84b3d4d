// How long clients could not write, at a moment of the past: it is reported later than it happened.

import type { FailoverGap } from '../../../analysis/model/cluster-view.ts';
import {
  isSameFailover,
  type Outline,
  type OutlineGap,
  type OutlineSpan,
  wonElections,
} from '../../../analysis/timeline/outline.ts';

const UNFINISHED = { firstAcknowledgedAt: null, gapMs: null, toLeader: null, toTerm: null };

/** `told`: what had been reported by `at`. `gaps`: all on the tape, as they were reported last. */
export function failoversAt(
  told: readonly FailoverGap[],
  gaps: readonly OutlineGap[],
  at: number,
): readonly FailoverGap[] {
  const failovers = new Map(told.map((failover) => [failover.id, failover]));
  for (const { from, to, failover } of gaps) {
    if (at < from) continue;
    if (to === null || at < to) failovers.set(failover.id, { ...failover, ...UNFINISHED });
    else if (isSameFailover(failover, failovers.get(failover.id))) failovers.set(failover.id, failover);
  }
  return [...failovers.values()];
}

/** The messages and the verdicts of an election are recorded within this time. */
const REPORTS_MS = 1500;

/** Returns the moment at which the first election within a saved range is complete, or null if the range has none. */
export function afterFirstElection({ from, to, spans, gaps }: Outline): number | null {
  // The leader at the start of the range was elected before it.
  const won = wonElections(spans).filter(({ at }) => at > from);
  const gap = gaps.find((each) => (each.to ?? to) > from);
  const endedAt = gap ? (gap.to ?? to) : won[0]?.at;
  if (endedAt === undefined) return null;
  const next = gaps.find((each) => each.from >= endedAt && each !== gap);
  return Math.min(to, endedAt + REPORTS_MS, next ? Math.max(endedAt, beginOf(next, spans) - 1) : to);
}

/** When its old leader ceased to lead, or its last acknowledgement came, which can reach a client after that. */
export function beginOf({ from, failover }: OutlineGap, spans: readonly OutlineSpan[]): number {
  const own = spans.filter(({ nodeId }) => nodeId === failover.fromLeader);
  const led = own.findLastIndex(
    ({ role, term, at }) => role === 'leader' && term === failover.fromTerm && at <= from,
  );
  return led < 0 ? from : Math.min(from, own[led + 1]?.at ?? from);
}
