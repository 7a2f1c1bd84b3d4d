// What clients noticed of an election.

import type { FailoverFindings, FailoverGap } from '../../../../engine/analysis/model/cluster-view.ts';
import type { ElectionFacts } from '../../../../engine/analysis/timeline/election-facts.ts';
import { spanWords } from '../text/episodes.ts';
import { atPace, count } from '../text/format.ts';
import { capital } from './election-steps.ts';
import type { Context } from './explanation.ts';
import { liesBefore } from './lying-disks.ts';

export function clientsWords({ failover }: ElectionFacts, context: Context): string | null {
  const { experiment, standstill } = context;
  if (failover === null) return null;
  const { id, gapMs, measuredFrom, writes } = failover;
  if (gapMs === null) {
    const lies = liesBefore(failover.lastAcknowledgedAt, context);
    const isLost = standstill?.cause === 'memory' || standstill?.cause === 'diverged';
    const loss = isLost ? 'disks have lost entries' : lies;
    const before =
      loss !== null
        ? `${capital(loss)}, so a leader elected now might lack writes that were acknowledged.`
        : 'Every write before was on a majority of the disks when it was acknowledged.';
    return `No write is acknowledged at the moment. ${before}`;
  }
  const gap =
    measuredFrom === 'acknowledgement'
      ? `For ${spanWords(gapMs)}${atPace(failover)} no write was acknowledged.`
      : `From when the leader’s loss was known, no write could be acknowledged for about ${spanWords(gapMs)}${atPace(failover)}.`;
  const isIts = experiment?.stage === 'done' && experiment.failoverId === id;
  const waited = writes === undefined ? [] : waitedWords(writes);
  return [gap, ...waited, ...(isIts ? lossWords(experiment) : [])].join(' ');
}

function waitedWords({ done, unknown, failed = 0 }: NonNullable<FailoverGap['writes']>): readonly string[] {
  return [
    ...(done === 0
      ? []
      : [`${many(done, 'write')} waited and ${done === 1 ? 'was' : 'were'} done after it.`]),
    ...(unknown === 0
      ? []
      : [
          `${many(unknown, 'write')} got no answer in time: nobody told whether ${unknown === 1 ? 'it is' : 'they are'} done.`,
        ]),
    ...(failed === 0 ? [] : [`${many(failed, 'request')} failed, and changed nothing.`]),
  ];
}

function lossWords({ acknowledged, lost, unknown }: FailoverFindings): readonly string[] {
  const there = `${count(unknown.count)} got no answer, and ${count(unknown.written)} of them are there.`;
  return [
    `Of ${many(acknowledged, 'acknowledged write')} ${lost === 0 ? 'none was' : `${count(lost)} were`} lost.`,
    ...(unknown.count === 0 ? [] : [there]),
  ];
}

export function many(number: number, what: string): string {
  return `${count(number)} ${what}${number === 1 ? '' : 's'}`;
}
