// Executes console commands on a user's programs.

import type { TransactionOperation } from '../../../../engine/protocol/json-lines/client-operation.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../../analysis/model/console-line.ts';
import { done, nodeOf } from '../../../backend/console/console.ts';
import { statusLines } from '../../../backend/console/console-status.ts';
import { succeeded } from '../../../backend/console/replies.ts';
import { messageLines } from '../../../backend/steps/step-console.ts';
import type { ConsoleCommand, SteppingCommand } from '../../../shared/console/command.ts';
import { isSteppingCommand } from '../../../shared/console/command-table.ts';
import { helpLines } from '../../../shared/console/help.ts';
import type { NodeTarget } from '../../../shared/console/node-target.ts';
import { eligibleNodes } from '../../../shared/console/state-obstacle.ts';
import type { ConsoleReply } from '../../../shared/contract.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import type { ClientRequest } from '../maelstrom/types.ts';
import { LAB_COMMANDS } from './lab-commands.ts';
import type { LabHolds } from './lab-holds.ts';
import type { LabLinks } from './lab-links.ts';
import type { LabLoad } from './lab-load.ts';
import { LAB_LIMITS, RESTART_LOSES_DISK } from './lab-profile.ts';

export interface LabParts {
  cluster: MaelstromCluster;
  links: LabLinks;
  holds: LabHolds;
  load: LabLoad;
  /** The rate of the demo load, in operations per second. */
  demoRate: number;
  view: () => ClusterView;
}

const VALUE_CHARS_MAX = 1000;

export async function performInLab(parts: LabParts, command: ConsoleCommand): Promise<ConsoleReply> {
  if (command.type === 'operations') return request(parts, command, undefined);
  if (command.type === 'at') return request(parts, command.command, nodeOf(parts.view(), command.target));
  return succeeded(await perform(parts, command));
}

async function perform(parts: LabParts, command: ConsoleCommand): Promise<ConsoleLine[]> {
  const { cluster, links, load, view } = parts;
  const idOf = (target: NodeTarget): NodeId => nodeOf(view(), target);
  if (isSteppingCommand(command)) return step(parts, command);
  switch (command.type) {
    case 'help':
      return helpLines(command.topic, LAB_COMMANDS);
    case 'status':
      return statusLines(view());
    case 'killLeader':
      return perform(parts, { type: 'kill', target: { kind: 'leader' } });
    case 'kill':
    case 'pause':
    case 'resume': {
      const result = { kill: 'was killed', pause: 'is paused', resume: 'resumed' }[command.type];
      const nodeIds = command.target ? [idOf(command.target)] : eligibleNodes(command, view());
      for (const nodeId of nodeIds) cluster[command.type](nodeId);
      return nodeIds.flatMap((nodeId) => done(`n${nodeId} ${result}`));
    }
    case 'restart': {
      const nodeId = idOf(command.target);
      await cluster.restart(nodeId);
      return [...done(`n${nodeId} is up`), { tone: 'note', text: RESTART_LOSES_DISK }];
    }
    case 'partition':
      links.partition(
        command.groups.map((group) => group.map(idOf)),
        command.replace,
      );
      return done('Partitioned. Run "heal" to restore the links');
    case 'link': {
      const { direction, effect } = command;
      const [from, peer] = [idOf(command.from), idOf(command.to)];
      links.apply(from, { id: effect.kind, peer, direction, effect });
      return done(`Applied a fault to the link n${from} – n${peer}. Run "heal" to remove it`);
    }
    case 'healLinks':
      links.clear(typeof command.links === 'string' ? [] : command.links.map(idOf), command.links === 'cuts');
      return done('Removed the link faults');
    case 'faultClear':
      if (command.faultId === undefined)
        links.clear(command.target ? [idOf(command.target)] : cluster.nodeIds);
      else if (command.target) links.remove(idOf(command.target), command.faultId);
      else throw new Error(`Specify the node that has the fault ${command.faultId}, such as n1.`);
      return done('Removed the link faults');
    case 'heal':
      // A restart would lose a disk, so none is made.
      links.heal();
      for (const nodeId of cluster.nodeIds) if (cluster.stateOf(nodeId) === 'paused') cluster.resume(nodeId);
      parts.holds.perform({ type: 'step', isOn: false });
      return done('All links are restored, and no node is paused. Nodes that are down stay down');
    case 'load':
    case 'loadDemo': {
      const rate = command.type === 'load' ? command.ratePerSecond : parts.demoRate;
      load.start(rate);
      return done(`Load: ${rate} lin-kv operations/s. Run "load stop" to stop it`);
    }
    case 'loadStop':
      load.stop();
      return done('Load stopped');
    default:
      throw new Error(LAB_LIMITS.other);
  }
}

function step({ holds, view }: LabParts, command: SteppingCommand): ConsoleLine[] {
  switch (command.type) {
    case 'messages':
      return messageLines(holds.view());
    case 'step':
    case 'deliver':
    case 'drop':
    case 'duplicate':
      return done(holds.perform(command));
    case 'hold': {
      const { next } = command;
      const chosen = next && {
        type: next.type,
        from: nodeOf(view(), next.from),
        to: nodeOf(view(), next.to),
      };
      return done(holds.perform({ type: 'hold', next: chosen }));
    }
    default:
      throw new Error(LAB_LIMITS.other);
  }
}

async function request(
  { cluster }: LabParts,
  command: ConsoleCommand,
  nodeId: NodeId | undefined,
): Promise<ConsoleReply> {
  const [operation, ...others] = command.type === 'operations' ? command.operations : [];
  if (operation === undefined || others.length > 0) throw new Error(LAB_LIMITS.keys);
  const asked = requestOf(operation);
  const result = await cluster.call(asked, nodeId === undefined ? {} : { nodeId });
  if (result.type === 'ok') {
    const value = result.value === null ? '(nil)' : JSON.stringify(result.value);
    return succeeded(asked.f === 'read' ? [{ tone: 'value', text: value }] : done('OK'));
  }
  const effect = result.type === 'fail' ? 'The operation had no effect.' : 'The outcome is unknown.';
  const lines: ConsoleLine[] = [
    { tone: 'error', text: result.text },
    { tone: 'note', text: effect },
  ];
  return { ok: false, code: 'FAILED', lines, receipt: null };
}

function requestOf(operation: TransactionOperation): ClientRequest {
  if (operation.command === 'get') return { f: 'read', key: jsonOf(operation.key) };
  if (operation.command === 'cas' && operation.expected !== null)
    return {
      f: 'cas',
      key: jsonOf(operation.key),
      from: jsonOf(operation.expected),
      to: jsonOf(operation.value),
    };
  if (operation.command === 'set') {
    const { command: _command, key, value, ...options } = operation;
    if (Object.values(options).every((option) => option === undefined))
      return { f: 'write', key: jsonOf(key), value: jsonOf(value) };
  }
  throw new Error(LAB_LIMITS.keys);
}

/** The workload's keys and values are integers, and a program in a typed language may accept nothing else. */
function jsonOf(word: unknown): string | number {
  const text = String(word);
  if (text.length > VALUE_CHARS_MAX)
    throw new Error(`A key or value for these nodes can have at most ${VALUE_CHARS_MAX} characters.`);
  return /^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : text;
}
