// What clients noticed of an election.

import { type FailoverGap, outageMsOf } from '../../../analysis/model/cluster-view.ts';
import { counted } from '../../../analysis/model/counted.ts';
import type { ElectionFacts } from '../../../analysis/timeline/election-facts.ts';
import { spanWords } from '../text/episodes.ts';
import { hadWrites } from '../text/events.ts';
import { atPace } from '../text/format.ts';
import type { Context } from './explanation.ts';
import { liesBefore } from './lying-disks.ts';

export function clientsWords({ failover }: ElectionFacts, context: Context): string | null {
  const { standstill } = context;
  if (failover === null) return null;
  const { writes } = failover;
  const gapMs = outageMsOf(failover);
  if (gapMs === null) {
    const lies = liesBefore(failover.lastAcknowledgedAt, context);
    const isLost = standstill?.cause === 'lostEntries' || standstill?.cause === 'diverged';
    const loss = isLost ? 'disks have lost entries' : lies;
    const before =
      loss !== null
        ? `A leader elected now might lack acknowledged writes, because ${loss}.`
        : 'Raft acknowledges a write only after a majority has it on disk.';
    return `Writes are currently unavailable. ${before}`;
  }
  const gap = hadWrites(failover)
    ? `No write was acknowledged for ${spanWords(gapMs)}${atPace(failover)}.`
    : `After the loss of the leader was detected, no write could be acknowledged for about ${spanWords(gapMs)}${atPace(failover)}.`;
  const waited = writes === undefined ? [] : waitedWords(writes);
  return [gap, ...waited].join(' ');
}

function waitedWords({ done, unknown, failed = 0 }: NonNullable<FailoverGap['writes']>): readonly string[] {
  return [
    ...(done === 0 ? [] : [`${counted(done, 'write')} waited and then succeeded.`]),
    ...(unknown === 0 ? [] : [`${counted(unknown, 'write')} timed out (outcome unknown).`]),
    ...(failed === 0 ? [] : [`${counted(failed, 'request')} failed without any effect.`]),
  ];
}
