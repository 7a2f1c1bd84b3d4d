// Helps while a line is being typed: completes the word at the cursor, and tells which argument comes next.

import type { NodeId } from '../../../engine/raft/types.ts';
import { clientNamedBy } from './client-name.ts';
import type { ArgumentHelp, CommandHelp } from './command-help.ts';
import { argumentText } from './command-help.ts';
import { COMMAND_HELP } from './commands.ts';
import { DIALECT_HELP, findAnyCommand } from './dialects.ts';
import { splitWords, type Word } from './line.ts';
import { shownKey } from './quoting.ts';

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

export function completeConsoleLine(line: string, cursor: number, context: CompletionContext): Completion {
  const { word, index, words } = wordAt(line, cursor);
  const typed = line.slice(word.start, cursor).toLowerCase();
  const options = index === 0 ? commandNames(typed) : optionsFor(words, index, context);
  const candidates = options.filter((option) => option.toLowerCase().startsWith(typed) && option !== typed);
  return { from: word.start, to: word.end, candidates };
}

/** Null while the first word is not a command. */
export function hintConsoleLine(line: string, cursor: number): Hint | null {
  const { words, index } = wordAt(line, cursor);
  const command = findAnyCommand(words[0]?.text ?? '');
  if (command === null) return null;
  // At the command's own word, the first argument is shown.
  const position = Math.max(index - 1, 0);
  return {
    command,
    arguments: command.arguments.map(argumentText),
    active: activeArgument(command, position),
  };
}

function activeArgument(command: CommandHelp, position: number): number | null {
  if (position < command.arguments.length) return position;
  return command.arguments.at(-1)?.repeated ? command.arguments.length - 1 : null;
}

/** The word at or right before the cursor. Empty where a new word would begin. `words` omits the name of a client. */
function wordAt(
  line: string,
  cursor: number,
): { word: Pick<Word, 'start' | 'end'>; index: number; words: Word[] } {
  const all = splitWords(line);
  const [first] = all;
  const words = first && clientNamedBy(first) !== undefined && cursor > first.end ? all.slice(1) : all;
  const index = words.findIndex((word) => cursor >= word.start && cursor <= word.end);
  const word = words[index];
  if (word) return { word, index, words };
  return {
    word: { start: cursor, end: cursor },
    index: words.filter((before) => before.end < cursor).length,
    words,
  };
}

/** Offers the names of Redis and etcdctl only if none of the console's own names matches. */
function commandNames(typed: string): string[] {
  const isOwn = COMMAND_HELP.some(({ name }) => name.startsWith(typed));
  return (isOwn ? COMMAND_HELP : DIALECT_HELP).map(({ name }) => name);
}

function optionsFor(words: readonly Word[], index: number, context: CompletionContext): readonly string[] {
  const command = findAnyCommand(words[0]?.text ?? '');
  if (command === null) return [];
  if (command.name === 'help') return [...COMMAND_HELP.map((help) => help.name), 'all', 'redis'];
  const active = activeArgument(command, index - 1);
  const due = active === null ? undefined : command.arguments[active];
  // Options may come in any order, so all the remaining ones are offered.
  const flags = command.arguments.slice(index - 1).flatMap(flagOf);
  const options = due === undefined ? [] : argumentOptions(due, context);
  return [...new Set([...options, ...flags, ...(command.name === 'get' && index === 2 ? ['--stale'] : [])])];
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
      return argument.name === 'key' || argument.name === 'prefix' ? context.keys.map(shownKey) : [];
    case 'number':
      return [];
  }
}

function flagOf(argument: ArgumentHelp): string[] {
  return argument.name.startsWith('--') ? [argument.name.split(' ')[0] ?? ''] : [];
}
