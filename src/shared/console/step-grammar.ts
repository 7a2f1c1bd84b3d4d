// Parses the console commands of step mode and the sandbox.
import { MESSAGE_TYPES } from '../../../engine/protocol/control/message-choice.ts';
import {
  EDITABLE_RULES,
  type EditableRule,
  HOLDABLE_TYPES,
  hasSwitch,
  type MessageChoice,
  type OneMessage,
  type SandboxRule,
} from '../../../engine/protocol/control/stepping.ts';
import { findRuleError } from '../../sandbox/rule-language/compile-rule.ts';
import { RULE_DEFINITIONS } from '../../sandbox/rule-language/editable-rules.ts';
import { checkCount, nodeOf, refuse, targetOf, textOf, wrongArguments } from './arguments.ts';
import type { SteppingCommand } from './command.ts';
import type { CommandHelp } from './command-help.ts';
import { parseLogs } from './commands/logs.ts';
import { ruleLine } from './commands/rule.ts';
import type { Word } from './line.ts';
import { MOVES_MAX, SANDBOX_NODES, SANDBOX_RULES } from './sandbox-limits.ts';

export function parseStepCommand(help: CommandHelp, words: readonly Word[]): SteppingCommand {
  switch (help.name) {
    case 'step':
      checkCount(help, words, 1, 1);
      return { type: 'step', isOn: parseSwitch(help, words[0]) };
    case 'deliver':
    case 'drop':
      return { type: help.name, messages: parseChoice(help, words) };
    case 'duplicate':
      return { type: 'duplicate', message: parseMessage(help, words) };
    case 'hold':
      return parseHold(help, words);
    case 'timeout':
      checkCount(help, words, 1, 1);
      return { type: 'timeout', target: targetOf(help, words[0]?.text) };
    case 'sandbox':
      return parseSandbox(help, words);
    case 'rule':
      return parseRule(help, words);
    case 'logs':
      return parseLogs(help, words);
    case 'retry':
      checkCount(help, words, 0, 1);
      return { type: 'retry', target: words[0] ? targetOf(help, words[0].text) : null };
    case 'undo':
    case 'redo':
      return words.length === 0
        ? { type: help.name }
        : { type: help.name, moves: parseMoves(help, words, 1) };
    case 'jump':
      return { type: 'jump', move: parseMoves(help, words, 0) };
    case 'play':
      return { type: 'play', moves: words.length === 0 ? 1 : parseMoves(help, words, 1) };
    default:
      checkCount(help, words, 0, 0);
      return { type: help.name === 'settle' ? 'settle' : 'messages' };
  }
}

function parseSwitch(help: CommandHelp, word: Word | undefined): boolean {
  const text = textOf(help, word).toLowerCase();
  if (text !== 'on' && text !== 'off') wrongArguments(help, `Expected on or off, not "${word?.text}".`);
  return text === 'on';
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
  checkCount(help, words, 1, 4);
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

function parseHold(help: CommandHelp, words: readonly Word[]): SteppingCommand {
  if (words.length === 1 && words[0]?.text.toLowerCase() === 'cancel') return { type: 'hold', next: null };
  checkCount(help, words, 2, 3);
  const [from, to, name = HOLDABLE_TYPES[0]] = words.map(({ text }) => text);
  const type = parseType(help, name, HOLDABLE_TYPES);
  return { type: 'hold', next: { from: targetOf(help, from), to: targetOf(help, to), type } };
}

function parseSandbox(help: CommandHelp, words: readonly Word[]): SteppingCommand {
  checkCount(help, words, 0, 1);
  const { min, max, usual } = SANDBOX_NODES;
  const text = words[0]?.text.toLowerCase() ?? String(usual);
  if (text === 'reset') return { type: 'sandboxReset' };
  if (text === 'close') return { type: 'sandboxClose' };
  const nodes = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(nodes >= min && nodes <= max))
    wrongArguments(help, `Expected reset, close, or a number of nodes from ${min} to ${max}.`);
  return { type: 'sandboxOpen', nodes };
}

function parseMoves(help: CommandHelp, words: readonly Word[], min: number): number {
  checkCount(help, words, 1, 1);
  const text = words[0]?.text ?? '';
  if (!/^\d+$/.test(text) || Number(text) < min || Number(text) > MOVES_MAX)
    wrongArguments(help, `Expected a number of moves from ${min} to ${MOVES_MAX}.`);
  return Number(text);
}

function parseRule(help: CommandHelp, words: readonly Word[]): SteppingCommand {
  if (words.length === 0) return { type: 'ruleList' };
  const [name, attached] = textOf(help, words[0]).toLowerCase().split('=');
  const rule =
    SANDBOX_RULES.find((known) => known === name) ??
    wrongArguments(help, `Unknown rule "${name}". Available rules: ${SANDBOX_RULES.join(', ')}.`);
  if (attached !== undefined || words[1]?.text.startsWith('=')) return parseEdit(rule, words);
  checkCount(help, words, 2, 2);
  const isOn = parseSwitch(help, words[1]);
  if (!isOn && !hasSwitch(rule))
    refuse(`The rule ${rule} cannot be turned off. Edit it: ${exampleEdit(rule)}`);
  return { type: 'rule', rule, isOn };
}

function parseEdit(name: SandboxRule, [, equals, source, extra]: readonly Word[]): SteppingCommand {
  const rule =
    EDITABLE_RULES.find((known) => known === name) ??
    refuse(`The rule ${name} can only be turned on or off. Editable rules: ${EDITABLE_RULES.join(', ')}.`);
  if (equals?.text !== '=' || source === undefined || extra !== undefined)
    return refuse(`Put spaces around = and the expression in quotes: rule ${rule} = "EXPRESSION"`);
  const error = findRuleError(rule, source.text);
  return error === null ? { type: 'rule', rule, isOn: true, expression: source.text } : refuse(error.message);
}

function exampleEdit(rule: EditableRule): string {
  return ruleLine({ rule, isOn: true, expression: RULE_DEFINITIONS[rule].mistakes[0]?.expression ?? '' });
}
