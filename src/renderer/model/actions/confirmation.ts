// Decides which commands the window confirms first, and states what each of them can lose.
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { damagesMajority } from '../../../analysis/model/quorum.ts';
import { type ConsoleCommand, findTarget } from '../../../shared/console/command.ts';
import { isDown, nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';

export interface Warning {
  title: string;
  description: string;
  details: readonly string[];
  confirm: string;
}

/** Returns null if the command runs without a confirmation. */
export function confirmationOf(command: ConsoleCommand, view: Pick<ClusterView, 'nodes'>): Warning | null {
  const isSimulated = view.nodes.some(({ process }) => process.isSimulated);
  const copy = isSimulated
    ? 'No copy of the simulated disks is kept.'
    : 'A copy of the old files is kept. The console shows its path afterwards.';
  if (command.type === 'repair') {
    return {
      title: 'Repair the cluster?',
      description:
        'This stops all nodes and restarts the cluster from the most complete log that can still be read. Acknowledged writes that are missing from that log are lost.',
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
  if (!('target' in command)) return null;
  const targets = view.nodes.filter((node) => !command.target || node === findTarget(view, command.target));
  if (command.type === 'wipe' && targets[0]) return wipeWarning(targets[0]);
  const victims = targets.filter((node) => damages(command, node)).map(({ process }) => process.nodeId);
  if (victims.length === 0 || !damagesMajority(view, victims)) return null;
  return {
    title: 'Damage a majority of the nodes?',
    description: `This damages the data of ${listed(victims.map(nodeName))}, and leaves no majority of intact nodes.`,
    details: ['Acknowledged writes can be lost, and the cluster may not start again without Repair.'],
    confirm: 'Damage the data',
  };
}

function damages(command: ConsoleCommand, { process, disk }: NodeView): boolean {
  if (command.type === 'fault') return command.fault.effect.kind === 'bitFlip';
  if (command.type !== 'powerCut') return command.type === 'corrupt';
  return process.damage?.isDetected === false || disk.some(({ effect }) => effect.kind === 'lyingSync');
}

function wipeWarning(node: NodeView): Warning {
  const name = nodeName(node.process.nodeId);
  return {
    title: `Wipe ${name}'s ${node.process.isSimulated ? 'simulated disk' : 'data directory'}?`,
    description: `${isDown(node) ? 'Its' : `${name} is killed, and its`} log, snapshots and votes are permanently deleted.`,
    details: [
      `Until ${name} has caught up, only the other nodes store the acknowledged writes. If too few of them are up, the cluster becomes unavailable rather than elect a leader that may lack entries.`,
      `After a restart, ${name} learns the current term and follows the leader without voting. It votes again once it has caught up, because an earlier vote could elect a leader that lacks acknowledged writes. Until then, no other node can be wiped.`,
    ],
    confirm: `Wipe ${name}`,
  };
}
