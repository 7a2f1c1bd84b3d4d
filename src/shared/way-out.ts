// Chooses the commands that trigger a pending fault, or lead from the cluster's current state toward Healthy.

import type { NodeId } from '../../engine/raft/types.ts';
import { incidentStatus } from '../analysis/incident/status.ts';
import { assess, lossIn, type Problem } from '../analysis/model/assessment.ts';
import type { ClusterView } from '../analysis/model/cluster-view.ts';
import { exitCause, lacksPermission } from '../analysis/model/exit-cause.ts';
import { pendingFault } from '../analysis/model/fault-result.ts';
import { isUnresponsive } from '../analysis/model/process-state.ts';
import { damagesMajority } from '../analysis/model/quorum.ts';
import type { ConsoleCommand } from './console/command.ts';
import { parseConsoleLine } from './console/grammar.ts';

export interface Remedy {
  label: string;
  command: ConsoleCommand;
}

const HEAL_ALL: Remedy = { label: 'Heal all', command: { type: 'heal', repair: true } };
const START_LOAD: Remedy = { label: 'Start the load', command: { type: 'loadDemo' } };
const POWER_CUT_ALL: Remedy = {
  label: 'Cut the power of all nodes',
  command: { type: 'powerCut', target: null, seed: null, discard: true },
};
const START_OVER: Remedy = { label: 'Start over', command: { type: 'reset', keep: true } };

/** Returns the recommended command, followed by a last resort if it may not suffice. Empty if no command would help. */
export function wayOutOf(view: ClusterView): Remedy[] {
  if (view.step !== undefined)
    return view.step.rules === null ? [{ label: 'Resume', command: { type: 'step', isOn: false } }] : [];
  const repetition = repetitionOf(view);
  if (repetition !== null) return [repetition];
  const { problems, needsRepair, loss } = assess(view);
  if (needsRepair) return [{ label: 'Repair', command: { type: 'repair' } }, START_OVER];
  const managed = problems.filter(({ nodeId }) =>
    view.nodes.some(({ process }) => process.nodeId === nodeId && !process.isElsewhere),
  );
  const [first, ...others] = managed.flatMap((problem) => remedyOf(problem, view) ?? []);
  if (first !== undefined) {
    const isEnough = others.every((other) => JSON.stringify(other) === JSON.stringify(first));
    return [isEnough ? first : HEAL_ALL, ...lastResort(view)];
  }
  const isStillCounting = view.faultResult?.endedAt === null && lossIn(view.faultResult) !== null;
  return loss === null || isStillCounting ? [] : [{ label: 'Dismiss', command: { type: 'dismiss' } }];
}

/** Returns the command that could not delete a node's data. That node cannot start until the command succeeds. */
export function repetitionOf({ nodes }: Pick<ClusterView, 'nodes'>): (Remedy & { line: string }) | null {
  const line = nodes.find(({ process }) => process.failedCommand)?.process.failedCommand;
  if (line === undefined) return null;
  const parsed = parseConsoleLine(line);
  return parsed.ok && parsed.command ? { label: `Repeat ${line}`, command: parsed.command, line } : null;
}

/** Returns the command that triggers the pending fault. The restart that reads damage is part of the way out. */
export function triggerStepOf(view: ClusterView): Remedy | null {
  const incident = incidentStatus(view);
  if (incident?.needsWrites) return START_LOAD;
  const fault = pendingFault(incident);
  if (!fault || view.nodes.some(({ process }) => process.state !== 'running' || process.damage)) return null;
  const { nodeId, awaits } = fault;
  const { status, disk } = view.nodes.find(({ process }) => process.nodeId === nodeId) ?? {};
  if (!status) return null;
  const { lastApplied, lastIncludedIndex, leaderId, configuration } = status.raft;
  // Another disk fault can prevent the snapshot.
  if (awaits === 'snapshot' && disk?.length === 1)
    return lastApplied > lastIncludedIndex ? onNode('Snapshot', 'snapshot', nodeId) : START_LOAD;
  // The other nodes would restore what one node loses.
  const liars = incident?.activeFaults.filter((each) => each.awaits === 'powerCut') ?? [];
  if (
    awaits === 'powerCut' &&
    view.nodes.length > 1 &&
    new Set(liars.map((each) => each.nodeId)).size > view.nodes.length / 2
  )
    return POWER_CUT_ALL;
  if (awaits === 'powerCut')
    return {
      label: `Cut the power of n${nodeId}`,
      command: { type: 'powerCut', target: { kind: 'node', nodeId }, seed: null, discard: true },
    };
  const ends = fault.kind === 'link' ? [nodeId, ...fault.links.map((link) => link.fault.peer)] : [];
  const successor = ends.find((id) => configuration.voters.includes(id));
  if (successor === undefined || leaderId === 0 || ends.includes(leaderId)) return null;
  return {
    label: `Make n${successor} leader`,
    command: { type: 'stepDown', target: { kind: 'leader' }, successor },
  };
}

function remedyOf(problem: Problem, view: ClusterView): Remedy | null {
  const { nodeId } = problem;
  switch (problem.kind) {
    case 'down':
      return onNode('Restart', 'restart', nodeId);
    case 'paused':
    case 'unresponsive':
      return onNode('Resume', 'resume', nodeId);
    case 'linkFault':
      return { label: 'Heal', command: { type: 'healLinks', links: 'all' } };
    case 'diskFault':
      return {
        label: 'Remove fault',
        command: { type: 'faultClear', target: { kind: 'node', nodeId }, diskOnly: true },
      };
    case 'damage': {
      const { cause, isDetected } = problem.damage;
      if (cause === 'diverged' || failedStarts(view).includes(nodeId)) return HEAL_ALL;
      if (isDetected || view.nodes.some(({ process }) => process.state === 'starting')) return null;
      // A restarted node loses its vote until it is repaired, so the other nodes must be an intact majority.
      return cause === 'unsynced' || damagesMajority(view, [])
        ? HEAL_ALL
        : onNode('Restart', 'restart', nodeId);
    }
    default:
      return null;
  }
}

/** Resume does not help a node that hangs, nor does another restart help one whose data directory is unusable. */
function lastResort(view: ClusterView): Remedy[] {
  const silent = view.nodes.find(isUnresponsive);
  if (silent !== undefined) return [onNode('Kill', 'kill', silent.process.nodeId)];
  const failed = failedStarts(view);
  if (failed[0] === undefined || view.nodes.some(({ process }) => lacksPermission(process))) return [];
  return [damagesMajority(view, failed) ? START_OVER : onNode('Wipe', 'wipe', failed[0])];
}

function failedStarts({ nodes }: ClusterView): NodeId[] {
  return nodes.flatMap(({ process: { nodeId, state, exit } }) =>
    state === 'crashed' && exit !== null && exitCause(exit) === 'unusableData' ? nodeId : [],
  );
}

function onNode(
  verb: string,
  type: 'kill' | 'restart' | 'resume' | 'wipe' | 'snapshot',
  nodeId: NodeId,
): Remedy {
  return { label: `${verb} n${nodeId}`, command: { type, target: { kind: 'node', nodeId } } };
}
