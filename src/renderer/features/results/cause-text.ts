// The headline and the story of each cause of a result.
import type { Cause } from '../../../analysis/incident/result.ts';
import { assess } from '../../../analysis/model/assessment.ts';
import { type ClusterView, isExperimentRunning } from '../../../analysis/model/cluster-view.ts';
import type { FaultResult } from '../../../analysis/model/fault-result.ts';
import { killLeaderRefusal } from '../../../shared/failover-experiment.ts';
import { hasBeenUsed } from '../../model/cluster/first-use.ts';
import { describeProblems } from '../../model/cluster/health.ts';
import { REAL_DISK_FULL } from '../../model/text/alarms.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count, listed } from '../../model/text/format.ts';
import { capitalized, verdictNotes } from './fault-text.ts';
import { damageNow, leadershipNow, presentState } from './present-text.ts';
import { resultLine } from './result-line.ts';

export interface CauseText {
  /** `state` is a moment without a result, and `introduction` replaces the advice on the first screen. */
  kind: 'progress' | 'fault' | 'advice' | 'state' | 'introduction';
  /** The result's line, in complete sentences. */
  headline: string;
  /** Sentences about the present, or the advice. */
  story: readonly string[];
  /** The incident whose rows Why? lists, and the sentences that qualify its verdicts. */
  incident?: FaultResult;
  notes?: readonly string[];
}

const INVITATION = 'Choose Kill leader to watch an election and verify that no acknowledged write is lost.';

const advice = (headline: string, ...story: string[]): CauseText => ({ kind: 'advice', headline, story });

export function describeCause(cause: Cause, view: ClusterView): CauseText {
  switch (cause.kind) {
    case 'fault': {
      const { incident } = cause;
      return {
        kind: 'fault',
        headline: resultLine(incident, view),
        story: presentState(view),
        incident,
        notes: verdictNotes(incident, view),
      };
    }
    case 'progress':
      return {
        kind: 'progress',
        headline: `Writing, then killing ${nodeName(cause.victim)}.`,
        story: [`Acknowledged writes: ${count(cause.acknowledged)}.`],
      };
    case 'pendingCut':
      return {
        kind: 'state',
        headline: `The power cut of ${listed(cause.nodeIds.map(nodeName))} is pending.`,
        story: [],
      };
    case 'stall':
      return advice('Writes are unavailable.', ...leadershipNow(view));
    case 'failedDeletion':
      return advice(
        `The command “${cause.line}” could not delete all data.`,
        'Close any program that uses the remaining files, check their permissions, and repeat the command.',
      );
    case 'realDiskFull':
      return advice(
        `${REAL_DISK_FULL}. Free some space, and restart any node that is down.`,
        'No injected fault caused this, so Heal all cannot end it.',
      );
    case 'none':
      return adviceOf(view);
  }
}

/** Describes the present state if there is no result to show. */
function adviceOf(view: ClusterView): CauseText {
  const { phase, leader, needsRepair, loss } = assess(view);
  if (needsRepair) return advice('The cluster cannot recover by itself.');
  if (phase === 'starting' || phase === 'electing')
    return advice('The cluster has no leader yet.', 'Writes wait until a node wins an election.');
  const normal =
    leader === null ? 'No leader is reachable' : `${nodeName(leader.process.nodeId)} is the leader`;
  const headline = `${capitalized(describeProblems(view)[0] ?? normal)}.`;
  const damage = damageNow(view);
  if (phase === 'blocked' || loss !== null || damage.length > 0) return advice(headline, ...damage);
  if (view.lesson !== null) return advice(headline);
  if (isExperimentRunning(view)) return advice(headline, 'The failover test is still running.');
  const refusal = killLeaderRefusal(view);
  if (refusal !== null) return advice(headline, refusal);
  return hasBeenUsed(view) ? advice(headline) : advice(headline, INVITATION);
}
