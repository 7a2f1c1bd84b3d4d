// Helps while a line is being typed: completes the word at the cursor, and tells which argument comes next.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ArgumentHelp, CommandHelp } from './command-help.ts';
import { argumentText } from './command-help.ts';
import { COMMAND_HELP } from './commands.ts';
import { DIALECT_HELP, findAnyCommand } from './dialects.ts';
import { prefixesOf, type Span, splitWords, type Word } from './line.ts';
import { shownKey } from './quoting.ts';

/** The key commands that take neither a client's name nor a node. */
const WITHOUT_PREFIX = ['watch', 'unwatch'];
/** Matches the name of an argument, or of an option with its value, that is a key or the start of one. */
const NAMES_KEY = /^(--\S+ )?(key|prefix)$/;

export interface CompletionContext {
  nodeIds: readonly NodeId[];
  /** Keys to offer where a key is expected. */
  keys: readonly string[];
}

export interface Completion {
  /** A candidate replaces the characters from `from` to before `to`. */
  from: number;
  to: number;
  /** Best first, without a trailing space. */
  candidates: readonly string[];
}

export interface Hint {
  command: CommandHelp;
  /** The arguments as text, in order. */
  arguments: readonly string[];
  /** Index of the argument at the cursor; null when there are no more. */
  active: number | null;
}

/** The cursor's place in a line. */
interface Place {
  /** The word at or right before the cursor. It is empty where a new word would begin. */
  word: Span;
  /** The words of the command, without its prefixes. */
  words: readonly Word[];
  /** The index of `word` in `words`. */
  index: number;
  prefixes: ReturnType<typeof prefixesOf>;
}

export function completeConsoleLine(line: string, cursor: number, context: CompletionContext): Completion {
  const place = placeAt(line, cursor);
  const { word, index } = place;
  const typed = line.slice(word.start, cursor).toLowerCase();
  const options = index === 0 ? commandNames(typed, place) : optionsFor(place, context);
  const candidates = options.filter((option) => option.toLowerCase().startsWith(typed) && option !== typed);
  return { from: word.start, to: word.end, candidates };
}

/** Null while the first word is not a command. */
export function hintConsoleLine(line: string, cursor: number): Hint | null {
  const place = placeAt(line, cursor);
  const command = findAnyCommand(place.words[0]?.text ?? (place.prefixes.hasNode ? 'at' : ''));
  if (command === null) return null;
  const due = place.words.length === 0 ? command.arguments.at(-1) : dueArgument(command, place);
  return {
    command,
    arguments: command.arguments.map(argumentText),
    active: due === undefined ? null : command.arguments.indexOf(due),
  };
}

function placeAt(line: string, cursor: number): Place {
  const all = splitWords(line);
  const word = all.find(({ start, end }) => cursor >= start && cursor <= end) ?? {
    start: cursor,
    end: cursor,
  };
  const prefixes = prefixesOf(line.slice(0, word.start));
  const words = all.filter(({ start }) => start >= prefixes.length);
  return { word, words, index: words.filter(({ end }) => end < word.start).length, prefixes };
}

/** Offers the names of Redis and etcdctl only if none of the console's own names matches. */
function commandNames(typed: string, { prefixes }: Place): string[] {
  const hasPrefix = prefixes.clientName !== undefined || prefixes.hasNode;
  const isAllowed = ({ name, group }: CommandHelp): boolean =>
    name === 'at' ? !prefixes.hasNode : !hasPrefix || (group === 'keys' && !WITHOUT_PREFIX.includes(name));
  const own = COMMAND_HELP.filter(isAllowed);
  const isOwn = own.some(({ name }) => name.startsWith(typed));
  return (isOwn ? own : DIALECT_HELP.filter(isAllowed)).map(({ name }) => name);
}

/** Returns the option whose value is at the cursor, or else the next argument that is not an option. */
function dueArgument(command: CommandHelp, { words, index }: Place): ArgumentHelp | undefined {
  let position = 0;
  for (let at = 1; at < index; at++) {
    const option = command.arguments.find((argument) => isWrittenAs(argument, words[at]));
    if (option === undefined) position += 1;
    else if (takesValue(option) && ++at === index) return option;
  }
  const positional = command.arguments.filter((argument) => flagsOf(argument).length === 0);
  return positional[position] ?? positional.find(({ repeated }) => repeated);
}

function optionsFor(place: Place, context: CompletionContext): readonly string[] {
  const command = findAnyCommand(place.words[0]?.text ?? '');
  if (command === null) return [];
  if (command.name === 'help') return [...COMMAND_HELP.map((help) => help.name), 'all', 'redis'];
  const due = dueArgument(command, place);
  const values = due === undefined ? [] : argumentOptions(due, context);
  if (due !== undefined && takesValue(due)) return values;
  // Options may come in any order, so all the unused ones are offered.
  const others = place.words.filter((word) => word !== place.word);
  const unused = command.arguments.filter((argument) => !others.some((word) => isWrittenAs(argument, word)));
  return [...new Set([...values, ...unused.flatMap(flagsOf)])];
}

function argumentOptions(argument: ArgumentHelp, context: CompletionContext): readonly string[] {
  const nodes = context.nodeIds.map((id) => `n${id}`);
  switch (argument.kind) {
    case 'target':
      return ['leader', 'follower', ...nodes];
    case 'targetOrAll':
      return ['all', 'leader', 'follower', ...nodes];
    case 'nodeOrAll':
      return ['all', ...nodes];
    case 'node':
      return nodes;
    case 'choice':
      return argument.choices ?? [];
    case 'text':
      return argument.choices ?? (NAMES_KEY.test(argument.name) ? context.keys.map(shownKey) : []);
    case 'number':
      return [];
  }
}

/** Returns the words with which an option is written. Other arguments have none. */
function flagsOf({ name, kind, choices = [] }: ArgumentHelp): readonly string[] {
  if (!name.startsWith('--')) return [];
  return kind === 'choice' ? choices : name.split(' ', 1);
}

function takesValue({ name, kind }: ArgumentHelp): boolean {
  return name.startsWith('--') && kind !== 'choice';
}

function isWrittenAs(argument: ArgumentHelp, word: Word | undefined): boolean {
  return word?.quoted === false && flagsOf(argument).includes(word.text.toLowerCase());
}
