// Decides which commands need a confirmation in the present state, and states what each of them can lose.
import { diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { damagesMajority, survivesRestart } from '../../analysis/model/quorum.ts';
import { listed } from '../../checkers/messages/sentences.ts';
import type { ConsoleCommand } from './command.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { findTarget } from './node-target.ts';

export interface Warning {
  title: string;
  description: string;
  details: readonly string[];
  confirm: string;
}

/** Returns null if the command runs without a confirmation. A warning names its nodes, so it changes with the target. */
export function confirmationOf(command: ConsoleCommand, view: Pick<ClusterView, 'nodes'>): Warning | null {
  const isSimulated = view.nodes.some(({ process }) => process.isSimulated);
  const copy = isSimulated
    ? 'No copy of the simulated disks is kept.'
    : 'A copy of the old files is kept. The console shows its path afterwards.';
  if (command.type === 'repair') {
    return {
      title: 'Repair the cluster?',
      description:
        'This stops all nodes, merges what their disks still hold and restarts the cluster. Acknowledged writes that cannot be recovered are lost. The console then reports whether any entries were lost.',
      details: [copy],
      confirm: 'Repair',
    };
  }
  if (command.type === 'reset' && command.keep) {
    return {
      title: 'Start over?',
      description: 'This kills all nodes and starts an empty cluster. All keys and the timeline are lost.',
      details: [copy],
      confirm: 'Start over',
    };
  }
  if (command.type === 'reset') {
    return {
      title: 'Delete all data?',
      description: `This kills all nodes, empties their ${isSimulated ? 'simulated disks' : 'data directories'} and starts a new cluster. All keys, the log, the timeline and the data of removed nodes are deleted permanently.`,
      details: [],
      confirm: 'Delete all data',
    };
  }
  if (command.type === 'killLeader')
    return confirmationOf({ type: 'kill', target: { kind: 'leader' } }, view);
  if (!('target' in command)) return null;
  const targets = view.nodes.filter((node) => !command.target || node === findTarget(view, command.target));
  if (command.type === 'wipe' && targets[0]) return wipeWarning(targets[0]);
  const victims = targets.filter((node) => damages(command, node)).map(({ process }) => process.nodeId);
  if (victims.length === 0 || !damagesMajority(view, victims))
    return unsyncedWarning(command, targets) ?? (endsProcess(command) ? stopWarning(targets, view) : null);
  return {
    title: 'Damage a majority of the nodes?',
    description: `This damages the data of ${listed(victims.map((id) => `n${id}`))}, and leaves no majority of intact nodes.`,
    details: [
      'Acknowledged writes can be lost, even those from before the fault, and the cluster may not start again without Repair.',
    ],
    confirm: 'Damage the data',
  };
}

function damages(command: ConsoleCommand, { process, disk }: NodeView): boolean {
  if (command.type === 'fault') return command.fault.effect.kind === 'bitFlip';
  if (command.type !== 'powerCut') return command.type === 'corrupt';
  return process.damage?.isDetected === false || disk.some(({ effect }) => effect.kind === 'lyingSync');
}

/** One such node is enough: it still votes, and it may have completed the majority of a write. */
function unsyncedWarning(command: ConsoleCommand, targets: readonly NodeView[]): Warning | null {
  const unsynced = targets.filter(
    ({ process: { damage }, disk }) =>
      (damage?.cause === 'unsynced' && !damage.isDetected) ||
      disk.some(({ effect }) => effect.kind === 'lyingSync'),
  );
  if (command.type !== 'powerCut' || unsynced.length === 0) return null;
  return {
    title: 'Cut the power after fsync did not write?',
    description: `${listed(unsynced.map(({ process }) => `n${process.nodeId}`))} can lose acknowledged entries without noticing.`,
    details: ['A write can be lost unless a majority of the nodes still has it.'],
    confirm: 'Cut the power',
  };
}

function endsProcess(command: ConsoleCommand): boolean {
  if (command.type === 'fault') return diskFaultCost(command.fault) === 'process';
  if (command.type === 'restart' && command.ifDown) return false;
  return COMMAND_TABLE[command.type].endsProcess === true;
}

function isAlive({ process: { state } }: NodeView): boolean {
  return state === 'running' || state === 'paused' || state === 'starting';
}

/** A damaged majority depends on its leader, and on the entries that its nodes still have in memory. */
function stopWarning(targets: readonly NodeView[], view: Pick<ClusterView, 'nodes'>): Warning | null {
  const needed = targets
    .filter(isAlive)
    .filter(({ process, status }) => process.damage?.isDetected === false || status?.raft.role === 'leader');
  if (needed.length === 0 || survivesRestart(view)) return null;
  return {
    title: `Stop ${listed(needed.map(({ process }) => `n${process.nodeId}`))} while a majority is damaged?`,
    description: 'Acknowledged writes can be lost, and the cluster may not start again without Repair.',
    details: ['To keep the data, choose Heal all first.'],
    confirm: 'Continue',
  };
}

function wipeWarning(node: NodeView): Warning {
  const name = `n${node.process.nodeId}`;
  return {
    title: `Wipe ${name}'s ${node.process.isSimulated ? 'simulated disk' : 'data directory'}?`,
    description: `${isAlive(node) ? `${name} is killed, and its` : 'Its'} log, snapshots and votes are permanently deleted.`,
    details: [
      `Until ${name} has caught up, only the other nodes store the acknowledged writes. If too few of them are up, the cluster becomes unavailable rather than elect a leader that may lack entries.`,
      `After a restart, ${name} learns the current term and follows the leader without voting. It votes again once it has caught up, because an earlier vote could elect a leader that lacks acknowledged writes. Until then, no other node can be wiped.`,
    ],
    confirm: `Wipe ${name}`,
  };
}
