// The actions on a node's disk.

import {
  type DiskFaultEntry,
  figureOfFault,
  NAMED_DISK_FAULTS,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { modeRefusalOf } from '../../../shared/console/refusal.ts';
import type { Mode } from '../../../shared/mode.ts';
import { isDown, nodeName } from '../text/appearance.ts';
import { type Action, type ActionEntry, SEPARATOR, target } from './action.ts';

const FAULTS = Object.keys(NAMED_DISK_FAULTS) as NamedDiskFault[];
const SYNC_FAULTS = FAULTS.filter((name) => namedDiskFault(name).operations.includes('sync'));
const WRITE_FAULTS = FAULTS.filter((name) => !SYNC_FAULTS.includes(name));

const START_LOAD: Action = {
  label: 'Start the load',
  description: 'Most disk faults have no effect until a client writes.',
  command: { type: 'loadDemo' },
};

export const POWER_CUT_ALL: Action = {
  label: 'Cut the power of all nodes',
  hint: 'loses data that was not fsynced',
  command: { type: 'powerCut', target: null, seed: null, discard: true },
};

const REAL_DISK_NOTE =
  'Errors, delays and power cuts are simulated inside the node. Corruption changes its real file.';
const SIMULATED_DISK_NOTE = 'The disk and all of its faults are simulated. No real file changes.';

/** Lists the most instructive faults, then a submenu with all faults. `slowed` is the target of Slow fsync. */
export function diskActions(
  mode: Mode,
  { workload, nodes }: ClusterView,
  node: NodeView,
  slowed = node,
): ActionEntry[] {
  const { nodeId, isElsewhere, isSimulated } = node.process;
  const name = nodeName(nodeId);
  const powerCut = powerCutAction(nodeId);
  if (isElsewhere || modeRefusalOf(powerCut.command, mode)?.code === 'UNSUPPORTED') return [];
  const needsLoad = mode.time === 'running' && !(workload.running && workload.writeRatio > 0);
  const delayMs = figureOfFault('sync-delay')?.usual;
  const lag = slowed.status?.raft.role === 'leader' ? '' : ", so this node's log lags";
  return [
    ...(needsLoad ? [START_LOAD, SEPARATOR] : []),
    {
      label: `Slow fsync${slowed === node ? '' : ` on follower ${nodeName(slowed.process.nodeId)}`}`,
      description: `Each fsync takes ${delayMs} ms longer${lag}.`,
      command: faultCommand(slowed.process.nodeId, 'sync-delay'),
    },
    ...FAULTS.flatMap((fault) => featuredAction(nodeId, fault)),
    { ...powerCut, paletteLabel: `Cut the power of ${name}` },
    ...(nodes.length > 1
      ? [
          {
            label: POWER_CUT_ALL.label,
            description: 'No node keeps data that was not fsynced.',
            command: POWER_CUT_ALL.command,
          },
        ]
      : []),
    {
      label: 'Corrupt record',
      paletteLabel: `Corrupt a log record of ${name}`,
      description: `${isDown(node) ? 'At restart' : 'Restart the node afterwards'}: a checksum detects the damage.`,
      command: { type: 'corrupt', target: target(nodeId), index: null },
    },
    { note: isSimulated ? SIMULATED_DISK_NOTE : REAL_DISK_NOTE },
    SEPARATOR,
    { label: 'More faults', entries: allFaults(node) },
  ];
}

export function powerCutAction(nodeId: NodeId): Action {
  return {
    label: 'Power cut',
    description: 'The node stops and loses data that was not fsynced.',
    command: { type: 'powerCut', target: target(nodeId), seed: null, discard: true },
  };
}

function featuredAction(nodeId: NodeId, name: NamedDiskFault): Action[] {
  const { featured }: DiskFaultEntry = NAMED_DISK_FAULTS[name];
  return featured === undefined ? [] : [{ ...featured, command: faultCommand(nodeId, name) }];
}

function allFaults({ process: { nodeId, isSimulated } }: NodeView): ActionEntry[] {
  const node = target(nodeId);
  const command = faultCommand(nodeId, 'write-fails');
  return [
    ...SYNC_FAULTS.map((name) => faultEntry(nodeId, name)),
    SEPARATOR,
    ...WRITE_FAULTS.map((name) => faultEntry(nodeId, name)),
    ...(isSimulated ? [] : [{ label: 'Custom fault…', command, input: 'form' } as const]),
    SEPARATOR,
    {
      label: 'Torn power cut',
      hint: 'keeps random parts of unsynced data',
      command: { type: 'powerCut', target: node, seed: null },
    },
    { label: 'Corrupt entry…', command: { type: 'corrupt', target: node, index: null }, input: 'number' },
    {
      label: `Wipe ${isSimulated ? 'simulated disk' : 'data directory'}…`,
      tone: 'danger',
      command: { type: 'wipe', target: node },
    },
  ];
}

function faultEntry(nodeId: NodeId, name: NamedDiskFault): ActionEntry {
  const { label, hint } = NAMED_DISK_FAULTS[name];
  const range = figureOfFault(name);
  const command = faultCommand(nodeId, name);
  if (range === undefined) return { label, hint, command };
  const { usual, unit } = range;
  const choices = [usual / 10, usual / 2, usual * 2, usual * 10].map((value) => ({
    label: `${range.label} ${value} ${unit}`,
    command: faultCommand(nodeId, name, value),
  }));
  return { label, entries: [...choices, { label: `${range.label}…`, command, input: 'number' }] };
}

function faultCommand(nodeId: NodeId, name: NamedDiskFault, value?: number): ConsoleCommand {
  return { type: 'fault', target: target(nodeId), fault: namedDiskFault(name, value) };
}
