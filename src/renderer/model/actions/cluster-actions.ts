// The actions on the whole cluster, and the list of all actions.

import type { ClusterView, WorkloadStatus } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { membersOf } from '../../../analysis/model/membership.ts';
import { type Mode, profileOfMode } from '../../../shared/mode.ts';
import { linkStates } from '../cluster/links.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';
import { SANDBOX_SIZES } from '../text/sandbox-rules.ts';
import {
  type Action,
  type ActionEntry,
  actionsIn,
  HEAL_ALL,
  HEAL_PARTITION,
  offered,
  partitionCommand,
  SEPARATOR,
} from './action.ts';
import { POWER_CUT_ALL } from './disk-actions.ts';
import { linkActions } from './link-actions.ts';
import { nodeActions } from './node-actions.ts';

export const RESET = inPalette({ label: 'Delete all data…', tone: 'danger', command: { type: 'reset' } });

/** Returns every action that the mode supports. Those without an `obstacle` are enabled. */
export function allActions(mode: Mode, view: ClusterView, platform?: string): Action[] {
  const entries = [
    ...clusterActions(mode, view).map(inPalette),
    ...partitionActions(mode, view),
    ...setupActions(mode),
    { ...RESET, hint: 'reset the cluster' },
    ...view.nodes.flatMap((node) => nodeActions(mode, view, node, platform)),
    ...linkStates(view.nodes).flatMap(linkActions),
  ];
  return actionsIn(offered(entries, mode, view));
}

/** Returns the command that repeats this launch's last load, which at first is the demo load. */
export function startLoadCommand({ lastRequest }: WorkloadStatus): Action['command'] {
  return lastRequest ? { type: 'load', ...lastRequest } : { type: 'loadDemo' };
}

function clusterActions(mode: Mode, { step, workload }: ClusterView): Action[] {
  const { relaysMessages } = profileOfMode(mode);
  const isHolding = relaysMessages ? step?.holds?.all === true : step !== undefined;
  const [hold, release] = relaysMessages
    ? ['Hold all messages', 'Release all messages']
    : ['Enter step mode', 'Leave step mode'];
  const target = { kind: 'leader' } as const;
  return [
    { label: 'Kill leader', command: { type: 'killLeader' } },
    { label: 'Pause the leader', command: { type: 'pause', target } },
    { label: 'Make the leader step down', command: { type: 'stepDown', target, successor: null } },
    POWER_CUT_ALL,
    { label: isHolding ? release : hold, command: { type: 'step', isOn: !isHolding } },
    { label: 'Heal all', command: HEAL_ALL },
    workload.running
      ? { label: 'Stop load', command: { type: 'loadStop' } }
      : { label: 'Start load', command: startLoadCommand(workload) },
  ];
}

export function partitionActions(_mode: Mode, view: ClusterView): ActionEntry[] {
  const leader = leaderOf(view)?.process.nodeId;
  const leaders = leader === undefined ? [] : [leader];
  const { voters } = membersOf(view);
  const size = Math.max(1, Math.floor((voters.length - 1) / 2));
  // With three voters, a minority that contains the leader would repeat the first entry.
  const minority = [...(size > 1 ? leaders : []), ...voters.filter((id) => id !== leader), ...leaders]
    .slice(0, size)
    .sort((a, b) => a - b);
  const split = partitionCommand(minority);
  const noLeader = leader === undefined ? 'The cluster has no leader.' : undefined;
  return [
    inPalette({
      label: 'Isolate the leader',
      description: leader === undefined ? noLeader : `Cuts every link of ${nodeName(leader)}.`,
      command: partitionCommand(leaders),
      obstacle: noLeader,
    }),
    {
      label: 'Split majority | minority',
      description: `Separates ${listed(minority.map(nodeName))} from the other nodes.`,
      command: split,
    },
    { label: 'Custom…', description: 'Choose the nodes on each side.', command: split, input: 'form' },
    SEPARATOR,
    { label: 'Heal partition', command: HEAL_PARTITION },
  ];
}

export function setupActions({ cluster }: Mode): ActionEntry[] {
  return [
    inPalette({
      label: cluster === 'sandbox' ? 'Add a learner' : 'Add node',
      command: { type: 'memberAdd', nodeId: null },
    }),
    { label: 'Open a sandbox', entries: sandboxActions() },
    inPalette({ label: 'Close the sandbox', command: { type: 'sandboxClose' } }),
  ];
}

export function sandboxActions(): Action[] {
  return SANDBOX_SIZES.map((nodes) => ({
    label: `${nodes} nodes`,
    paletteLabel: `Open a sandbox with ${nodes} nodes`,
    command: { type: 'sandboxOpen', nodes },
  }));
}

function inPalette(action: Action): Action {
  return { ...action, paletteLabel: action.label };
}
