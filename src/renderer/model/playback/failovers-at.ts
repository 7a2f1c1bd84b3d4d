// How long clients could not write, at a moment of the past: it is reported later than it happened.

import type { FailoverGap } from '../../../analysis/model/cluster-view.ts';
import { isSameFailover, type OutlineGap, type OutlineSpan } from '../../../analysis/timeline/outline.ts';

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

/** When its old leader ceased to lead, or its last acknowledgement came, which can reach a client after that. */
export function beginOf({ from, failover }: OutlineGap, spans: readonly OutlineSpan[]): number {
  const own = spans.filter(({ nodeId }) => nodeId === failover.fromLeader);
  const led = own.findLastIndex(
    ({ role, term, at }) => role === 'leader' && term === failover.fromTerm && at <= from,
  );
  return led < 0 ? from : Math.min(from, own[led + 1]?.at ?? from);
}
