// Parses a console line into a ConsoleCommand, or into an error message that shows how to write it. Whether a node exists is
// checked later, when the command is carried out.

import { findInvisible } from '../../../engine/protocol/bytes/printable.ts';
import {
  figureOfFault,
  isNamedDiskFault,
  LINK_EFFECTS,
  type LinkEffect,
  namedDiskFault,
} from '../../../engine/protocol/control/faults.ts';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import { ROUNDS_DEFAULT, ROUNDS_MAX } from '../failover-experiment.ts';
import {
  checkCount,
  locatedAt,
  nodeOf,
  numberOf,
  Refusal,
  refuse,
  splitOptions,
  targetOf,
  wholeOf,
  wrongArguments,
} from './arguments.ts';
import type { ConsoleCommand } from './command.ts';
import type { CommandHelp } from './command-help.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { LOAD_DEFAULTS } from './commands/load.ts';
import { FAULT_CHOICES, findCommand } from './commands.ts';
import { withLegacyComparisons } from './comparisons.ts';
import { curlyQuoteIn, longDashRefusal } from './copy-damage.ts';
import { findAnyCommand, parseDialect } from './dialects.ts';
import { hasBytes, withBytes } from './escapes.ts';
import { parseJsonRequest } from './json-request.ts';
import { OPERATION_COMMANDS } from './key-commands.ts';
import { parseOperationCommand, parseScan, parseTransaction, parseWatch } from './key-grammar.ts';
import { MODIFIERS, splitWords, WORDS_MAX, type Word } from './line.ts';
import type { NodeTarget } from './node-target.ts';
import { KILL_OPTIONS, LOAD_OPTIONS } from './options.ts';
import { parseStepCommand } from './step-grammar.ts';
import { parseTiming } from './timing-grammar.ts';
import { unknownCommand } from './unknown-command.ts';

const SEED_MAX = 2 ** 32 - 1;
const AT_NEEDS_KEY_COMMAND = 'Expected a key command after the node, other than watch or unwatch.';

/** The option of a command that sets the field of the same name. */
const FLAGS: Readonly<Record<string, string>> = {
  heal: 'repair',
  reset: 'keep',
  partition: 'replace',
  'power-cut': 'discard',
  snapshot: 'compact',
};

/** `command` is null for an empty line or a comment (`# …`). An error in text of several lines may have a `position`. */
export type ParsedLine =
  | { ok: true; command: ConsoleCommand | null }
  | { ok: false; message: string; position?: number };

/** Parses a stored line, as of a lesson or a link. For new input, `parseTypedLine` adds the guards. */
export function parseConsoleLine(line: string): ParsedLine {
  // The semicolons of a transaction do not count against the limit.
  const words = splitWords(line, 2 * WORDS_MAX + 1);
  if (words[0] === undefined || words[0].text.startsWith('#')) return { ok: true, command: null };
  try {
    if (words.length > 2 * WORDS_MAX || words.filter(({ text }) => text !== ';').length > WORDS_MAX)
      refuse(`The line exceeds the limit of ${WORDS_MAX} words. Split it, or put long values in quotes.`);
    rejectInvisible(line);
    const modifier = MODIFIERS.find((name) => name === words[0]?.text.toLowerCase() && words.length > 1);
    const command = parseAt(line, words.slice(modifier === undefined ? 0 : 1));
    if (modifier === 'legacy') return { ok: true, command: withLegacyComparisons(command) };
    return { ok: true, command: modifier === 'separately' ? asSeparateRequests(command) : command };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const { message, position } = error;
    return { ok: false, message, ...(position !== undefined && line.includes('\n') && { position }) };
  }
}

function asSeparateRequests(command: ConsoleCommand): ConsoleCommand {
  if (command.type === 'at') return { ...command, command: asSeparateRequests(command.command) };
  if (command.type !== 'operations')
    refuse('"separately" needs a command on keys, as in: separately get a b');
  return { ...command, isSeparate: true };
}

/** Parses a command with its optional `at NODE`. */
function parseAt(line: string, words: readonly Word[]): ConsoleCommand {
  const help = findCommand(words[0]?.text ?? '');
  if (help?.name !== 'at') return parseWords(line, words);
  const name = words[2]?.text ?? wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  if ((findCommand(name)?.group ?? 'keys') !== 'keys') wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  const target = targetOf(help, words[1]?.text);
  const command = parseWords(line, words.slice(2));
  if (command.type === 'redis') return { ...command, target };
  const { isClient, isMove } = COMMAND_TABLE[command.type];
  if (!isClient || !isMove) wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  return { type: 'at', target, command };
}

/** The name and the shape of the arguments select one form: a JSON request, that of Redis or etcdctl, or the console's own. */
function parseWords(line: string, words: readonly Word[]): ConsoleCommand {
  const { start = 0, text: name = '' } = words[0] ?? {};
  if (line[start] === '{') return parseJsonRequest(line.slice(start));
  // An unknown command is reported before its quotes, which in SQL follow other rules.
  if (/^[a-z]+$/i.test(name) && findAnyCommand(name) === null) refuse(unknownCommand(name));
  for (const word of words) locatedAt(word, () => checkWord(word, line.slice(word.start, word.end)));
  const command = parseDialect(words) ?? parseOwnForm(words);
  if (!words.some(({ text }) => hasBytes(text))) return command;
  if (command.type !== 'operations' && command.type !== 'txn')
    refuse('This command accepts only UTF-8 text, but the escapes \\x are not valid UTF-8.');
  return withBytes(command);
}

function rejectInvisible(line: string): void {
  const hidden = findInvisible(line);
  if (hidden === null) return;
  const { name, position } = hidden;
  const before = line.slice(Math.max(0, position - 12), position);
  const alternative = name.length === 6 ? `, or write it as \\u${name.slice(2)} in double quotes` : '';
  locatedAt({ start: position }, () =>
    refuse(
      `The line contains the invisible character ${name} ${before === '' ? 'at its start' : `after "${before}"`}. Remove it${alternative}.`,
    ),
  );
}

/** Rejects a word that is malformed, or that copying has damaged. */
function checkWord({ text, quoted, error }: Word, typed: string): void {
  const curly = curlyQuoteIn(typed);
  if (curly !== null)
    refuse(
      `The command contains a curly quote (${curly}). Replace it with a straight quote ("), or put straight quotes around text that contains it.`,
    );
  if (error !== undefined) refuse(error);
  const dash = quoted ? null : longDashRefusal(text);
  if (dash !== null) refuse(`${dash} Put a key or a value with this dash in quotes.`);
}

/** Parses the words of a command that is in the console's own form. Throws a Refusal. */
function parseOwnForm([first, ...rest]: readonly Word[]): ConsoleCommand {
  const name = first?.text ?? '';
  return parseCommand(findCommand(name) ?? refuse(unknownCommand(name)), rest);
}

function parseCommand(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  if (OPERATION_COMMANDS.includes(help)) return parseOperationCommand(help, words);
  if (help.group === 'steps') return parseStepCommand(help, words);
  const flag = FLAGS[help.name];
  const plain = words.filter(({ text }) => text.toLowerCase() !== `--${flag}`);
  if (flag === undefined || plain.length === words.length) return parsePlain(help, words);
  if (help.name === 'heal' && plain.length > 0)
    wrongArguments(help, '--repair applies to the whole cluster.');
  return { ...parsePlain(help, plain), [flag]: true };
}

function parsePlain(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const linkEffect = Object.values(LINK_EFFECTS).find(({ command }) => command === help.name);
  if (linkEffect !== undefined) return parseLinkEffect(help, linkEffect, words);
  switch (help.name) {
    case 'txn':
      return parseTransaction(help, words, findCommand(words[0]?.text ?? '') !== null);
    case 'watch':
      return parseWatch(help, words);
    case 'unwatch': {
      checkCount(help, words, 0, 1);
      return { type: 'unwatch', watchId: words[0] ? wholeOf(help, words[0], SEED_MAX) : null };
    }
    case 'scan':
      return parseScan(help, words);
    case 'kill':
      return parseKill(help, words);
    case 'pause':
    case 'resume':
    case 'restart':
    case 'stop':
    case 'campaign':
    case 'snapshot':
    case 'wipe': {
      checkCount(help, words, 1, 1);
      return { type: help.name, target: targetOf(help, words[0]?.text) };
    }
    case 'start':
      checkCount(help, words, 1, 1);
      return { type: 'restart', target: targetOf(help, words[0]?.text), ifDown: true };
    case 'step-down': {
      checkCount(help, words, 0, 2);
      const target: NodeTarget = words[0] ? targetOf(help, words[0]?.text) : { kind: 'leader' };
      return { type: 'stepDown', target, successor: words[1] ? nodeOf(help, words[1].text) : null };
    }
    case 'partition':
      return { type: 'partition', groups: groupsOf(help, words) };
    case 'fault':
      return parseFault(help, words);
    case 'fill':
      checkCount(help, words, 1, 1);
      return { type: 'fault', target: targetOf(help, words[0]?.text), fault: namedDiskFault('disk-full') };
    case 'power-cut': {
      checkCount(help, words, 1, 2);
      const target = targetOrAll(help, words[0]);
      return { type: 'powerCut', target, seed: words[1] ? wholeOf(help, words[1], SEED_MAX) : null };
    }
    case 'corrupt':
      return parseCorrupt(help, words);
    default:
      return parseClusterCommand(help, words);
  }
}

function parseKill(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const { plain, options } = splitOptions(help, words, KILL_OPTIONS);
  checkCount(help, plain, 1, 1);
  const target = targetOrAll(help, plain[0]);
  const { at: point, ...write } = options;
  const [stray] = Object.keys(write);
  if (point === undefined)
    return stray === undefined ? { type: 'kill', target } : wrongArguments(help, `--${stray} needs --at.`);
  if (target?.kind !== 'leader') refuse(`--at applies only to the leader. Write: kill leader --at ${point}`);
  const { key = null, prefix } = write;
  if (key === '') wrongArguments(help, '--key expects a key.');
  if (prefix === '') wrongArguments(help, '--prefix expects a prefix.');
  if (key !== null && prefix !== undefined) wrongArguments(help, 'Use either --key or --prefix.');
  return { type: 'killAt', point, ...write, key };
}

function parseRepeat(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  checkCount(help, words, 1, 2);
  const rounds = Number(words[1]?.text ?? ROUNDS_DEFAULT);
  if (!Number.isInteger(rounds) || rounds < 1 || rounds > ROUNDS_MAX)
    wrongArguments(help, `Expected 1 to ${ROUNDS_MAX} rounds, not "${words[1]?.text}".`);
  return { type: 'killLeaderRepeat', rounds };
}

function parseClusterCommand(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const first = words[0]?.text.toLowerCase();
  switch (help.name) {
    case 'kill-leader':
      if (first === 'repeat') return parseRepeat(help, words);
      checkCount(help, words, 0, first === 'stop' ? 1 : 0);
      return { type: first === 'stop' ? 'killLeaderStop' : 'killLeader' };
    case 'heal':
      if (first === undefined) return { type: 'heal' };
      if (words.length === 2)
        return { type: 'healLinks', links: [targetOf(help, first), targetOf(help, words[1]?.text)] };
      if (words.length > 2 || (first !== 'links' && first !== 'cuts'))
        wrongArguments(help, 'Expected links, cuts, or the two nodes of a link.');
      return { type: 'healLinks', links: first === 'cuts' ? 'cuts' : 'all' };
    case 'member':
      return parseMember(help, words);
    case 'load':
      return parseLoad(help, words);
    case 'timing':
      return parseTiming(help, words);
    case 'pace': {
      checkCount(help, words, 1, 1);
      const factor = Number(words[0]?.text);
      if (!Number.isInteger(factor) || factor < 1 || factor > PACE_MAX) {
        wrongArguments(help, `The slowdown factor must be an integer from 1 to ${PACE_MAX}.`);
      }
      return { type: 'pace', factor };
    }
    case 'help':
      checkCount(help, words, 0, 1);
      return { type: 'help', topic: words[0]?.text ?? null };
    case 'status':
    case 'ping':
    case 'dismiss':
    case 'repair':
    case 'reset':
      checkCount(help, words, 0, 0);
      return { type: help.name };
    default:
      return refuse(`${help.name} is not implemented in the console.`);
  }
}

function parseCorrupt(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  checkCount(help, words, 1, 2);
  const index = words[1] ? Number(words[1].text) : null;
  if (index !== null && !(Number.isSafeInteger(index) && index >= 1)) {
    wrongArguments(help, `Invalid log index "${words[1]?.text}": expected a positive integer.`);
  }
  return { type: 'corrupt', target: targetOf(help, words[0]?.text), index };
}

function parseLinkEffect(
  help: CommandHelp,
  { figures, of }: (typeof LINK_EFFECTS)[LinkEffect['kind']],
  words: readonly Word[],
): ConsoleCommand {
  const oneWay = words.some((word) => word.text === '--one-way');
  const plain = words.filter((word) => word.text !== '--one-way');
  const needed = figures.filter(({ optional }) => !optional).length;
  checkCount(help, plain, 2 + needed, 2 + figures.length);
  const [first, second, ...rest] = plain;
  const [from, to] = [targetOf(help, first?.text), targetOf(help, second?.text)];
  if (nameOf(from) === nameOf(to)) wrongArguments(help, 'A link requires two different nodes.');
  const given = rest.map((word, at) => numberOf(help, word, figures[at]?.max ?? 0));
  return { type: 'link', from, to, direction: oneWay ? 'outbound' : 'both', effect: of(...given) };
}

function targetOrAll(help: CommandHelp, word: Word | undefined): NodeTarget | null {
  return word?.text.toLowerCase() === 'all' ? null : targetOf(help, word?.text);
}

function parseFault(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  checkCount(help, words, 2, 3);
  const target = targetOrAll(help, words[0]);
  const name = words[1]?.text.toLowerCase() ?? '';
  if (name === 'clear' && words[2]?.text === '--disk') return { type: 'faultClear', target, diskOnly: true };
  if (name === 'clear') return { type: 'faultClear', target, ...(words[2] && { faultId: words[2].text }) };
  if (!isNamedDiskFault(name)) {
    return refuse(`Unknown fault "${name}". Available faults: ${FAULT_CHOICES.join(', ')}.`);
  }
  const range = figureOfFault(name);
  if (words[2] !== undefined && range === undefined)
    wrongArguments(help, `${name} does not accept a number.`);
  const figure = words[2] && range && numberOf(help, words[2], range.max);
  return { type: 'fault', target, fault: namedDiskFault(name, figure) };
}

function parseMember(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const isDelete = (word: Word) => word.text.toLowerCase() === '--delete';
  const [verb, node, ...rest] = words.filter((word) => !isDelete(word));
  const name = verb?.text.toLowerCase() ?? 'list';
  if (rest.length > 0 && name !== 'replace') wrongArguments(help, 'Specify only one node.');
  if (words.some(isDelete) && name !== 'remove')
    wrongArguments(help, '--delete is valid only with member remove.');
  switch (name) {
    case 'list':
      if (node !== undefined) wrongArguments(help, 'member list takes no arguments.');
      return { type: 'memberList' };
    case 'add':
      return { type: 'memberAdd', nodeId: node === undefined ? null : nodeOf(help, node.text) };
    case 'promote':
      if (node === undefined) wrongArguments(help, 'Specify the learner to promote.');
      return { type: 'memberPromote', nodeId: nodeOf(help, node?.text ?? '') };
    case 'remove': {
      if (node === undefined) wrongArguments(help, 'Specify the node to remove.');
      const folder = words.some(isDelete) ? 'delete' : 'setAside';
      return { type: 'memberRemove', target: targetOf(help, node?.text), folder };
    }
    case 'replace':
      if (rest.length !== 1)
        wrongArguments(help, 'Specify the voter, and then the learner that replaces it.');
      return {
        type: 'memberReplace',
        target: targetOf(help, node?.text),
        by: nodeOf(help, rest[0]?.text ?? ''),
      };
    default:
      return wrongArguments(
        help,
        `Unknown subcommand "${verb?.text}": expected list, add, promote, remove or replace.`,
      );
  }
}

function parseLoad(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  const { plain, options } = splitOptions(help, words, LOAD_OPTIONS);
  checkCount(help, plain, 0, 1);
  const rate = plain[0]?.text.toLowerCase() ?? '';
  if (rate === 'demo' && words.length === 1) return { type: 'loadDemo' };
  if (rate === 'stop' || Number.parseFloat(rate) === 0) return { type: 'loadStop' };
  const asked = () => (rate === 'max' ? 0 : numberOf(help, plain[0], 1_000_000));
  const ratePerSecond = plain.length === 0 ? LOAD_DEFAULTS.ratePerSecond : asked();
  const { clients = LOAD_DEFAULTS.clients, bytes = LOAD_DEFAULTS.valueBytes, writes = 100 } = options;
  return { type: 'load', ratePerSecond, clients, valueBytes: bytes, writeRatio: writes / 100 };
}

function groupsOf(help: CommandHelp, words: readonly Word[]): NodeTarget[][] {
  const groups = words
    .map((word) => word.text)
    .join(' ')
    .split('|')
    .map((group) => group.split(/[\s,]+/).filter((text) => text !== ''))
    .map((group) => group.map((text) => targetOf(help, text)));
  if (groups.some((group) => group.length === 0))
    wrongArguments(help, 'Each group must contain at least one node.');
  const all = groups.flat().map(nameOf);
  if (new Set(all).size < all.length) wrongArguments(help, 'A node can appear in only one group.');
  return groups;
}

function nameOf(target: NodeTarget): string {
  return target.kind === 'node' ? `n${target.nodeId}` : target.kind;
}
