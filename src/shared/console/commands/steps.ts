// The commands of step mode.

import type * as z from 'zod';
import { MESSAGE_TYPES } from '../../../../engine/protocol/control/message-choice.ts';
import {
  HOLDABLE_TYPES,
  type MessageChoice,
  type OneMessage,
} from '../../../../engine/protocol/control/stepping.ts';
import { checkCount, nodeOf, switchOf, targetOf, textOf, wrongArguments } from '../arguments.ts';
import { type ArgumentHelp, type CommandHelp, ON_OR_OFF } from '../command-help.ts';
import type { Word } from '../line.ts';
import { type CommandDefinition, defineCommand, defineNodeCommand, lineOf } from './definition.ts';
import type { FieldSchemas } from './field-schemas.ts';

const STEP = { isStepping: true, needs: 'steps' } as const;
const MOVE = { ...STEP, isMove: true, needsStepMode: true } as const;

const MESSAGE_NAME: readonly ArgumentHelp[] = [
  { name: 'to', kind: 'node', optional: true },
  { name: 'type', kind: 'choice', choices: MESSAGE_TYPES, optional: true },
  { name: 'position', kind: 'number', optional: true },
];

export const STEP_COMMANDS = [
  defineCommand('step', {
    schema: ({ boolean }) => ({ isOn: boolean() }),
    traits: { ...STEP, isLockedInAutoplay: true },
    arguments: [ON_OR_OFF],
    summary: 'Stop Raft time and hold every message between nodes, or release the messages and continue.',
    examples: ['step on', 'step off'],
    parse: (help, [word]) => ({ type: 'step', isOn: switchOf(help, word) }),
    print: ({ isOn }) => (isOn ? 'step on' : 'step off'),
  }),
  defineCommand('messages', {
    traits: { ...STEP, needsStepMode: true, readsOnly: true, isUndrafted: true },
    summary: 'List the held messages with their IDs and fields.',
    examples: ['messages'],
    parse: () => ({ type: 'messages' }),
  }),
  defineChoiceCommand('deliver', {
    summary:
      'Deliver a held message by its ID, the oldest (or nth) of a type from one node to another, or all that are held now.',
    examples: ['deliver 3', 'deliver n1 n2', 'deliver n1 n2 AppendEntries 2', 'deliver all'],
  }),
  defineChoiceCommand('drop', {
    summary: 'Discard held messages, chosen as for deliver.',
    examples: ['drop 3', 'drop n1 n2 RequestVote', 'drop all'],
  }),
  defineCommand('duplicate', {
    schema: (schemas) => ({ message: messageSchema(schemas) }),
    traits: MOVE,
    arguments: [{ name: 'id|from', kind: 'node' }, ...MESSAGE_NAME],
    summary: 'Hold a second copy of a message.',
    examples: ['duplicate 3', 'duplicate n1 n2'],
    parse: (help, words) => ({ type: 'duplicate', message: parseMessage(help, words) }),
    print: ({ message }) => messageLine('duplicate', message),
  }),
  defineCommand('hold', {
    // A null `next` cancels the holds that have not caught a message yet.
    schema: ({ object, target, oneOf }) => ({
      next: object({ from: target, to: target, type: oneOf(HOLDABLE_TYPES) }).nullable(),
    }),
    traits: STEP,
    arguments: [
      { name: 'from|cancel', kind: 'target' },
      { name: 'to', kind: 'target', optional: true },
      { name: 'type', kind: 'choice', choices: HOLDABLE_TYPES, optional: true },
    ],
    summary:
      'In "quorumlab lab", hold the next message of a type from one node to another. The default type is AppendEntries.',
    examples: ['hold leader n2', 'hold n2 n1 RequestVoteResponse', 'hold cancel'],
    parse(help, words) {
      if (words.length === 1 && words[0]?.text.toLowerCase() === 'cancel')
        return { type: 'hold', next: null };
      checkCount(help, words, 2, 3);
      const [from, to, name = HOLDABLE_TYPES[0]] = words.map(({ text }) => text);
      const type = parseType(help, name, HOLDABLE_TYPES);
      return { type: 'hold', next: { from: targetOf(help, from), to: targetOf(help, to), type } };
    },
  }),
  defineCommand('settle', {
    traits: MOVE,
    summary: 'Deliver messages and their replies until none is held.',
    examples: ['settle'],
    parse: () => ({ type: 'settle' }),
    print: () => 'settle',
  }),
  defineNodeCommand('timeout', {
    traits: { ...MOVE, needsNode: 'running' },
    summary: "Advance a node's clock: a leader sends a heartbeat, and any other node starts an election.",
    examples: ['timeout n3', 'timeout leader'],
  }),
];

/** Defines a command on one held message or all of them. */
function defineChoiceCommand<const Type extends string>(
  type: Type,
  description: Pick<CommandHelp, 'summary' | 'examples'>,
): CommandDefinition<{ type: Type; messages: MessageChoice }> {
  return defineCommand(type, {
    schema: (schemas) => ({ messages: messageSchema(schemas).or(schemas.oneOf(['all'])) }),
    traits: MOVE,
    arguments: [{ name: 'id|all|from', kind: 'nodeOrAll' }, ...MESSAGE_NAME],
    ...description,
    parse: (help, words) => ({ type, messages: parseChoice(help, words) }),
    print: ({ messages }) => messageLine(type, messages),
  });
}

function messageSchema({ object, positive, nodeId, oneOf }: FieldSchemas): z.ZodType<OneMessage> {
  const messageType = oneOf(MESSAGE_TYPES).optional();
  return object({ id: positive }).or(
    object({ from: nodeId, to: nodeId, messageType, position: positive.optional() }),
  );
}

/** Returns the line of a command on held messages. */
export function messageLine(name: string, choice: MessageChoice): string {
  if (choice === 'all') return `${name} all`;
  if ('id' in choice) return `${name} ${choice.id}`;
  return lineOf(name, `n${choice.from}`, `n${choice.to}`, choice.messageType, choice.position);
}

function parseId(help: CommandHelp, word: Word | undefined): number {
  const text = textOf(help, word);
  if (!/^#?[1-9]\d{0,14}$/.test(text))
    wrongArguments(help, `Invalid message ID "${text}". Run "messages" to list the IDs.`);
  return Number(text.replace('#', ''));
}

function parseChoice(help: CommandHelp, words: readonly Word[]): MessageChoice {
  return words.length === 1 && words[0]?.text.toLowerCase() === 'all' ? 'all' : parseMessage(help, words);
}

function parseMessage(help: CommandHelp, words: readonly Word[]): OneMessage {
  const [first = '', second] = words.map(({ text }) => text.toLowerCase());
  if (second === undefined) {
    if (/^n\d+$/.test(first)) wrongArguments(help, 'Specify the receiver after the sender.');
    return { id: parseId(help, words[0]) };
  }
  // Two bare numbers could be meant as two message IDs.
  if (!first.startsWith('n') || !second.startsWith('n'))
    wrongArguments(help, 'Specify one message ID, or a sender and a receiver such as n1 n2.');
  const [from, to] = [nodeOf(help, first), nodeOf(help, second)];
  if (from === to) wrongArguments(help, 'The sender and the receiver must be different nodes.');
  const [type, position] = words.slice(2).map(({ text }) => text);
  if (type === undefined) return { from, to };
  const messageType = parseType(help, type, MESSAGE_TYPES);
  if (position === undefined) return { from, to, messageType };
  if (!/^[1-9]\d{0,5}$/.test(position))
    wrongArguments(help, `Invalid position "${position}". The oldest message of that type is 1.`);
  return { from, to, messageType, position: Number(position) };
}

function parseType<Type extends string>(help: CommandHelp, name: string, types: readonly Type[]): Type {
  return (
    types.find((known) => known.toLowerCase() === name.replaceAll('_', '').toLowerCase()) ??
    wrongArguments(help, `Unknown message type "${name}". Available types: ${types.join(', ')}.`)
  );
}
