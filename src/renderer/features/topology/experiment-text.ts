// The text and the button above the topology: the next thing to do, and the result of the last experiment.

import type { ClusterView, FeedItem } from '../../../../engine/analysis/model/cluster-view.ts';
import { canWrite, followedLeader, hasMajority } from '../../../../engine/analysis/model/membership.ts';
import { LAST_RESORT } from '../../../../engine/protocol/control/last-resort.ts';
import { type FailoverStep, findingsWords, nextFailoverStep } from '../../../shared/failover-experiment.ts';
import { currentLeader, memoryLoss } from '../../model/cluster/health.ts';
import { standstillOf } from '../../model/cluster/unavailability.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count, listed } from '../../model/text/format.ts';

/** The end of a process may be heard of after the first write under its successor. */
const DEATH_NOTICED_MS_MAX = 1000;

/** Flat, so that two of them can be compared. */
export interface ExperimentWords {
  headline: string;
  detail: string;
  tone: 'plain' | 'good' | 'bad';
  /** On the button, and what that does. */
  label: string;
  does: FailoverStep['kind'] | 'stop';
  /** Whom to start or resume. */
  nodeId: number | null;
}

export function experimentWords(view: ClusterView): ExperimentWords {
  const { experiment } = view;
  if (experiment !== null && experiment.stage !== 'done' && experiment.stage !== 'stopped') {
    return { ...underWayWords(experiment), tone: 'plain', label: 'Stop', does: 'stop', nodeId: null };
  }
  const step = nextFailoverStep(view);
  const next = stepWords(step, view);
  const button = { label: next.label, does: step.kind, nodeId: 'nodeId' in step ? step.nodeId : null };
  const loss = hasMajority(view) ? memoryLoss(view) : null;
  if (loss !== null) return { ...lossWords(loss), ...button, tone: 'bad' };
  const standstill = standstillOf(view);
  if (standstill !== null && standstill.cause !== 'down') {
    return {
      headline: 'No majority can work together.',
      detail: `Writes wait: ${standstill.reason}.`,
      ...button,
      tone: 'bad',
    };
  }
  if (experiment === null || standstill !== null || isPast(experiment, step, view)) {
    return { ...next, ...button, tone: 'plain' };
  }
  if (experiment.stage === 'stopped') {
    return { headline: 'It came to no result.', detail: experiment.why, tone: 'bad', ...button };
  }
  return { ...findingsWords(experiment), tone: experiment.lost === 0 ? 'good' : 'bad', ...button };
}

/** True when something else was broken since, or writes have stopped once more, or another leads, so that the old result no longer fits what is shown. */
function isPast(
  experiment: NonNullable<ClusterView['experiment']>,
  step: FailoverStep,
  view: ClusterView,
): boolean {
  const isDone = experiment.stage === 'done';
  if (isDone && currentLeader(view)?.process.nodeId !== experiment.successor) return true;
  if (isDone && (view.failovers.at(-1)?.id ?? experiment.failoverId) !== experiment.failoverId) return true;
  const gap = isDone ? view.failovers.find(({ id }) => id === experiment.failoverId) : undefined;
  const endedAt = gap?.firstAcknowledgedAt ?? 0;
  if (step.kind === 'start') {
    const downSince = view.nodes.find(({ process }) => process.nodeId === step.nodeId)?.process.at ?? 0;
    const diedAgain = endedAt > 0 && downSince > endedAt + DEATH_NOTICED_MS_MAX;
    return isDone && (experiment.victim !== step.nodeId || diedAgain);
  }
  if (step.kind !== 'heal' && step.kind !== 'resume') return false;
  // What was broken before it does not touch the result.
  return view.feed.some((item) => item.at > endedAt && isTrouble(item));
}

function isTrouble(item: FeedItem): boolean {
  if (item.source === 'process') return item.process.state === 'paused';
  return item.source === 'node' && item.event.type === 'faultsChanged';
}

function underWayWords(
  experiment: Extract<NonNullable<ClusterView['experiment']>, { acknowledged: number; stage: string }>,
): Pick<ExperimentWords, 'headline' | 'detail'> {
  const victim = nodeName(experiment.victim);
  const writes = `${count(experiment.acknowledged)} writes`;
  switch (experiment.stage) {
    case 'writing':
      return { headline: `Writing, while ${victim} leads.`, detail: `${writes} acknowledged so far.` };
    case 'electing':
      return { headline: `${victim} is dead. The others go on.`, detail: `${writes} acknowledged so far.` };
    default:
      return { headline: 'Is everything there?', detail: `${writes} are being read back.` };
  }
}

function lossWords({ names, isFinal }: { names: string; isFinal: boolean }) {
  const headline = `${names} lost entries and cannot vote.`;
  if (!isFinal) return { headline, detail: 'Start the others: they have what is missing.' };
  return {
    headline,
    detail: `No majority has its memory. quorumlab wal repair lets a damaged node vote: repair one at a time, no more than it takes. Else ${LAST_RESORT}, or delete all data.`,
  };
}

function stepWords(
  step: FailoverStep,
  view: ClusterView,
): Pick<ExperimentWords, 'headline' | 'detail'> & { label: string } {
  switch (step.kind) {
    case 'kill':
      return {
        label: 'Kill the leader',
        headline: `${nodeName(step.leader)} leads. What is lost when it dies?`,
        detail: 'Writes go on, and each acknowledged one is read back.',
      };
    case 'elsewhere': {
      const name = nodeName(step.nodeId);
      const leads = (currentLeader(view) ?? followedLeader(view))?.process.nodeId === step.nodeId;
      return {
        label: 'Kill the leader',
        headline: `${name} ${leads ? 'leads' : 'does not answer'}, and was not started by this panel.`,
        detail: leads ? 'Kill it where it runs, and see who takes over.' : 'Start it again, or remove it.',
      };
    }
    case 'wait': {
      const leader = currentLeader(view);
      return {
        label: 'Kill the leader',
        headline:
          leader === null
            ? 'Nobody leads yet.'
            : `If ${nodeName(leader.process.nodeId)} died now, too few could vote.`,
        detail: leader === null ? 'That takes a moment.' : 'One starts, or has yet to fetch what it lost.',
      };
    }
    case 'heal':
      return {
        label: 'Heal',
        headline:
          step.leader === null
            ? 'No majority can work together.'
            : `If ${nodeName(step.leader)} died now, no majority could go on.`,
        detail: 'Links or disks have faults. Heal them first.',
      };
    case 'add':
      return {
        label: 'Kill the leader',
        headline: `With ${step.voters === 1 ? 'one voter' : `${step.voters} voters`} none may fail.`,
        detail: step.voters === 1 ? 'Add two nodes, and one may.' : 'Add a node, and one may.',
      };
    default:
      return {
        label:
          step.kind === 'start' ? `Start ${nodeName(step.nodeId)} again` : `Wake ${nodeName(step.nodeId)}`,
        ...fallenWords(view),
      };
  }
}

function fallenWords(view: ClusterView): Pick<ExperimentWords, 'headline' | 'detail'> {
  const fallen = view.nodes.filter(({ process }) => process.state !== 'running');
  const names = listed(fallen.map(({ process }) => nodeName(process.nodeId)));
  const how = fallen.every(({ process }) => process.state === 'paused') ? 'paused' : 'down';
  const away = `${names} ${fallen.length === 1 ? 'is' : 'are'} ${how}`;
  if (!canWrite(view)) {
    return {
      headline: `${away}: nothing can be written.`,
      detail: 'It goes on once a majority is up and connected.',
    };
  }
  if (currentLeader(view) === null) {
    return { headline: `${away}. The others elect a leader.`, detail: 'Writes wait until one leads.' };
  }
  return { headline: `${away}; the others go on.`, detail: 'One more, and nothing could be written.' };
}
