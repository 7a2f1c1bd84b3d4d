// Parses a console line into a ConsoleCommand, or into an error message that shows how to write it. Whether a node exists is
// checked later, when the command is carried out.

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
import type { CommandHelp, ConsoleCommand, NodeTarget } from './command.ts';
import { COMMAND_TABLE } from './command-table.ts';
import { FAULT_CHOICES, findCommand, LOAD_DEFAULTS } from './commands.ts';
import { curlyQuoteIn } from './copy-damage.ts';
import { findAnyCommand, parseDialect } from './dialects.ts';
import { EXACT_PREFIX, exactCommand, protectJson, refuseCopyDamage } from './exact-lines.ts';
import { parseJsonRequest } from './json-request.ts';
import { OPERATION_COMMANDS } from './key-commands.ts';
import { parseOperationCommand, parseScan, parseTransaction, parseWatch } from './key-grammar.ts';
import { type LineOrigin, splitWords, WORDS_MAX, type Word } from './line.ts';
import { LOAD_OPTIONS } from './options.ts';
import { parseStepCommand } from './step-grammar.ts';
import { parseTiming } from './timing-grammar.ts';
import { unknownCommand } from './unknown-command.ts';

const SEED_MAX = 2 ** 32 - 1;
const AT_NEEDS_KEY_COMMAND = 'Expected a key command after the node, other than watch or unwatch.';
const MALFORMED_JSON =
  'An argument that starts with { or [ is not valid JSON. Correct it, or put it in single quotes to use it as text.';

/** The option of a command that sets the field of the same name. */
const FLAGS: Readonly<Record<string, string>> = {
  heal: 'repair',
  reset: 'keep',
  partition: 'replace',
  'power-cut': 'discard',
};

/** `command` is null for an empty line or a comment (`# …`). An error in text of several lines may have a `position`. */
export type ParsedLine =
  | { ok: true; command: ConsoleCommand | null }
  | { ok: false; message: string; position?: number };

/**
 * The console's own grammar has priority. A line that it rejects may be in the form of Redis, etcdctl or JSON.
 * `del --prefix job` is rejected if it is typed, but deletes two keys in a stored lesson or link. See also exact-lines.ts.
 */
export function parseConsoleLine(input: string, origin: LineOrigin = 'stored'): ParsedLine {
  const source = origin === 'typed' ? protectJson(input) : input;
  if (source === null) return { ok: false, message: MALFORMED_JSON };
  const line = source.replace(EXACT_PREFIX, (prefix) => ' '.repeat(prefix.length));
  const escapes = origin === 'typed' || line !== source;
  const words = splitWords(line, WORDS_MAX + 1, { escapes }).map((word) => ({ ...word, origin }));
  if (words[0] === undefined || words[0].text.startsWith('#')) return { ok: true, command: null };
  const parse = (given: readonly Word[], read: () => ConsoleCommand): ParsedLine =>
    attempt(line, () => {
      if (origin === 'typed') refuseCopyDamage(line, given);
      return escapes ? exactCommand(read(), given) : read();
    });
  const own = parse(words, () => parseWords(checkWords(line, words)));
  if (own.ok) return own;
  const jsonWords = splitWords(line, WORDS_MAX + 1, { json: true, escapes });
  if (origin !== 'stored') for (const word of jsonWords) word.origin = origin;
  const other = parse(jsonWords, () => parseOtherForms(line, jsonWords));
  if (other.ok || jsonWords.findIndex(({ json }) => json === 'invalid') < 1) return other;
  return { ...other, message: `A value that starts with { or [ is not valid JSON. ${other.message}` };
}

function attempt(line: string, parse: () => ConsoleCommand): ParsedLine {
  try {
    return { ok: true, command: parse() };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const { message, position } = error;
    return { ok: false, message, ...(position !== undefined && line.includes('\n') && { position }) };
  }
}

function parseOtherForms(line: string, words: readonly Word[]): ConsoleCommand {
  const help = findCommand(words[0]?.text ?? '');
  const inner = help?.name === 'at' ? words.slice(2) : words;
  const start = inner[0]?.start ?? line.length;
  const name = inner[0]?.text ?? '';
  // An unknown command is reported before its quotes, which in SQL follow other rules.
  if (/^[a-z]+$/i.test(name) && findAnyCommand(name) === null) refuse(unknownCommand(name));
  const command =
    line[start] === '{' ? parseJsonRequest(line.slice(start)) : parseDialect(checkWords(line, inner));
  if (command === null) return parseWords(checkWords(line, words));
  if (help?.name !== 'at') return command;
  if (command.type === 'redis') return { ...command, target: targetOf(help, words[1]?.text) };
  const { isClient, isMove } = COMMAND_TABLE[command.type];
  if (!isClient || !isMove) wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  return { type: 'at', target: targetOf(help, words[1]?.text), command };
}

/** Rejects too many words and misplaced quotes. */
function checkWords(line: string, words: readonly Word[]): readonly Word[] {
  if (words.length > WORDS_MAX)
    refuse(`The line exceeds the limit of ${WORDS_MAX} words. Split it, or put long values in quotes.`);
  for (const word of words) {
    const curly = curlyQuoteIn(line.slice(word.start, word.end));
    if (curly !== null)
      locatedAt(word, () =>
        refuse(
          `The command contains a curly quote (${curly}). Replace it with a straight quote ("), or put straight quotes around text that contains it.`,
        ),
      );
  }
  const open = words.find((word) => word.open);
  if (open) locatedAt(open, () => refuse('Unterminated quote. Close it, or escape it as \\".'));
  const glued = words.find(
    (word, position) =>
      position > 0 && word.start === words[position - 1]?.end && !/^;/.test(word.quoted ? '' : word.text),
  );
  if (glued)
    locatedAt(glued, () => refuse(`Expected a space between the closing quote and "${glued.text}".`));
  return words;
}

function parseWords([first, ...rest]: readonly Word[]): ConsoleCommand {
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
      return parseTransaction(help, words);
    case 'watch':
      return parseWatch(help, words);
    case 'unwatch': {
      checkCount(help, words, 0, 1);
      return { type: 'unwatch', watchId: words[0] ? wholeOf(help, words[0], SEED_MAX) : null };
    }
    case 'scan':
      return parseScan(help, words);
    case 'kill':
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
      const isAll = words[0]?.text.toLowerCase() === 'all';
      const target = isAll ? null : targetOf(help, words[0]?.text);
      return { type: 'powerCut', target, seed: words[1] ? wholeOf(help, words[1], SEED_MAX) : null };
    }
    case 'corrupt':
      return parseCorrupt(help, words);
    default:
      return parseClusterCommand(help, words);
  }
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
    case 'at':
      return parseAt(help, words);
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

function parseAt(help: CommandHelp, [node, name, ...words]: readonly Word[]): ConsoleCommand {
  const inner = findCommand(name?.text ?? '');
  if (inner === null || inner.group !== 'keys' || inner.name.endsWith('watch')) {
    return wrongArguments(help, AT_NEEDS_KEY_COMMAND);
  }
  return { type: 'at', target: targetOf(help, node?.text), command: parseCommand(inner, words) };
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

function parseFault(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  checkCount(help, words, 2, 3);
  const target = targetOf(help, words[0]?.text);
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
