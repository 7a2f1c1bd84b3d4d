// Writes each move of a sandbox as a canonical console line.

import { LINK_EFFECTS, type LinkEffect } from '../../../engine/protocol/control/faults.ts';
import { findMessage, nameMessage } from '../../../engine/protocol/control/message-choice.ts';
import type { HeldMessage, MessageChoice } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { nextNodeId } from '../../analysis/model/membership.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { logsLine } from '../../shared/console/commands/logs.ts';
import { ruleLine } from '../../shared/console/commands/rule.ts';
import type { NodeTarget } from '../../shared/console/node-target.ts';
import { nodeOf } from '../console/console.ts';
import { predefinedName } from '../console/fault-commands.ts';

const CHANGE_TYPES = ['memberAdd', 'memberPromote', 'memberRemove', 'memberReplace'] as const;

export type MemberChange = Extract<ConsoleCommand, { type: (typeof CHANGE_TYPES)[number] }>;

export function isMemberChange(command: ConsoleCommand): command is MemberChange {
  return CHANGE_TYPES.some((type) => type === command.type);
}

/**
 * Roles such as `leader` become node names. A key command stays as it was
 * `typed`, and reads are moves too, because they send messages and the checkers see their results.
 */
export function moveLine(command: ConsoleCommand, typed: string, view: ClusterView): string {
  const name = (target: NodeTarget | null): string => (target ? `n${nodeOf(view, target)}` : 'all');
  if (isMemberChange(command)) return memberLine(command, view);
  switch (command.type) {
    case 'deliver':
    case 'drop':
      return words(command.type, choiceWords(command.messages));
    case 'duplicate':
      return words('duplicate', choiceWords(command.message));
    case 'settle':
      return command.type;
    case 'heal':
      return words('heal', command.repair && '--repair');
    case 'healLinks':
      if (typeof command.links !== 'string') return words('heal', ...command.links.map(name));
      return command.links === 'all' ? 'heal links' : 'heal cuts';
    case 'rule':
      return ruleLine(command);
    case 'logs':
      return logsLine(command);
    case 'reset':
    case 'sandboxReset':
      return 'sandbox reset';
    case 'timeout':
    case 'kill':
    case 'pause':
    case 'resume':
    case 'restart':
    case 'stop':
    case 'campaign':
    case 'wipe':
      return words(command.type, name(command.target));
    case 'snapshot':
      return words('snapshot', name(command.target), command.compact && '--compact');
    case 'powerCut':
      return words('power-cut', name(command.target), command.seed, command.discard && '--discard');
    case 'corrupt':
      return words('corrupt', name(command.target), command.index);
    case 'stepDown':
      return words('step-down', name(command.target), command.successor && `n${command.successor}`);
    case 'partition':
      return words(
        'partition',
        command.groups.map((group) => group.map(name).join(' ')).join(' | '),
        command.replace && '--replace',
      );
    case 'link': {
      const { effect, from, to, direction } = command;
      const flag = direction === 'both' ? null : '--one-way';
      return words(LINK_EFFECTS[effect.kind].command, name(from), name(to), ...figuresOf(effect), flag);
    }
    case 'fault': {
      const { effect } = command.fault;
      const id = predefinedName(command.fault);
      if (id === undefined)
        throw new Error('A sandbox accepts only the predefined disk faults. Run "help fault" to list them.');
      return words('fault', name(command.target), id, effect.kind === 'delay' ? effect.delayMs : null);
    }
    case 'faultClear':
      return words('fault', name(command.target), 'clear', command.faultId ?? (command.diskOnly && '--disk'));
    case 'retry':
      return words('retry', command.target && name(command.target));
    default:
      return typed.trim();
  }
}

/** Returns the line that names the command's message by its meaning, or null unless the command acts on one of `held`. */
export function namedMessageLine(command: ConsoleCommand, held: readonly HeldMessage[] = []): string | null {
  if (command.type !== 'deliver' && command.type !== 'drop' && command.type !== 'duplicate') return null;
  const choice = command.type === 'duplicate' ? command.message : command.messages;
  const message = choice === 'all' ? undefined : findMessage(held, choice);
  return message === undefined ? null : words(command.type, choiceWords(nameMessage(held, message)));
}

/**
 * Returns the move's line as the scheduler writes it, which names a message by its ID. A delivery without a type keeps its
 * line, because it does not advance the time in stored lessons.
 */
export function scheduledLine(command: ConsoleCommand, line: string, before: ClusterView): string {
  if (command.type !== 'deliver') return line;
  const choice = command.messages;
  if (choice === 'all' || 'id' in choice || choice.messageType === undefined) return line;
  return words('deliver', findMessage(before.step?.held ?? [], choice)?.id);
}

function memberLine(command: MemberChange, view: ClusterView): string {
  const name = (target: NodeTarget): string => `n${nodeOf(view, target)}`;
  switch (command.type) {
    case 'memberAdd':
      return `member add n${command.nodeId ?? nextNodeId(view.nodes.map(({ process }) => process.nodeId))}`;
    case 'memberPromote':
      return `member promote n${command.nodeId}`;
    case 'memberRemove':
      return words('member remove', name(command.target), command.folder === 'delete' ? '--delete' : null);
    case 'memberReplace':
      return `member replace ${name(command.target)} n${command.by}`;
  }
}

export function words(...parts: readonly (string | number | false | null | undefined)[]): string {
  return parts.filter((part) => part || part === 0).join(' ');
}

function choiceWords(choice: MessageChoice): string {
  if (choice === 'all') return choice;
  if ('id' in choice) return String(choice.id);
  return words(`n${choice.from}`, `n${choice.to}`, choice.messageType, choice.position);
}

function figuresOf(effect: LinkEffect): number[] {
  if (effect.kind === 'cut') return [];
  if (effect.kind === 'loss') return [Number((effect.probability * 100).toFixed(4))];
  return effect.jitterMs === 0 ? [effect.delayMs] : [effect.delayMs, effect.jitterMs];
}
