// Turns the words of a console line into the arguments of a command. Wrong ones get an error that shows how to write them.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { CommandHelp } from './command-help.ts';
import { argumentText, signatureOf } from './command-help.ts';
import type { Word } from './line.ts';
import type { NodeTarget } from './node-target.ts';
import { flagOf, type OptionTable, type ValuesOf } from './options.ts';

/** Thrown for a wrong line. parseConsoleLine catches it, and returns its message. */
export class Refusal extends Error {
  /** The start of the word or operation that is wrong, if it is known. */
  position: number | undefined;
}

/** Runs `parse`, and gives a Refusal that it throws the position of `word`. */
export function locatedAt<Result>(word: Pick<Word, 'start'> | undefined, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    if (error instanceof Refusal) error.position ??= word?.start;
    throw error;
  }
}

export function refuse(message: string): never {
  throw new Refusal(message);
}

export function wrongArguments(help: CommandHelp, why: string): never {
  return refuse(`${why} Usage: ${signatureOf(help)}. Example: ${help.examples[0]}`);
}

/** Separates options (`--name value` or `--name=value`) from the other words. Of an option given twice, the last counts. */
export function splitOptions<Table extends OptionTable>(
  help: CommandHelp,
  words: readonly Word[],
  table: Table,
): { plain: Word[]; options: ValuesOf<Table> } {
  const plain: Word[] = [];
  const options: Record<string, unknown> = {};
  for (let position = 0; position < words.length; position += 1) {
    const word = words[position];
    if (word === undefined) break;
    if (word.quoted || !word.text.startsWith('--')) {
      plain.push(word);
      continue;
    }
    const equals = word.text.indexOf('=');
    const written = equals < 0 ? word.text : word.text.slice(0, equals);
    const [name, option] =
      Object.entries(table).find(([each]) => flagOf(each) === written.toLowerCase()) ??
      wrongArguments(help, `Unknown option ${written}.`);
    let given = equals < 0 ? '' : word.text.slice(equals + 1);
    if (equals < 0 && option.takes !== undefined) {
      const texts = words.slice(position + 1, position + 1 + (option.wordsMax ?? 1)).map(({ text }) => text);
      while (texts.length > 1 && option.read(texts.join(' ')) === null) texts.pop();
      position += texts.length;
      given = texts.join(' ');
    }
    options[name] =
      option.read(given) ??
      option.read(given.replace(/^(["'])(.*)\1$/, '$2')) ??
      wrongArguments(help, `${written} expects ${option.expects}.`);
  }
  return { plain, options: options as ValuesOf<Table> };
}

/** Refuses fewer than `countMin` or more than `countMax` arguments. */
export function checkCount(
  help: CommandHelp,
  words: readonly Word[],
  countMin: number,
  countMax: number,
): void {
  if (words.length < countMin) needsMore(help, words.length);
  if (words.length > countMax) {
    const extra = words[countMax]?.text ?? '';
    wrongArguments(
      help,
      countMax === 0 ? `${help.name} takes no arguments.` : `Unexpected argument "${extra}".`,
    );
  }
}

export function textOf(help: CommandHelp, word: Word | undefined): string {
  return word?.text ?? needsMore(help);
}

/** `given`: the number of arguments that are there. */
function needsMore(help: CommandHelp, given?: number): never {
  const missing = given === undefined ? undefined : help.arguments[given];
  return wrongArguments(help, `${help.name} requires ${missing ? argumentText(missing) : 'more arguments'}.`);
}

export function numberOf(help: CommandHelp, word: Word | undefined, max: number): number {
  const text = word?.text.replace(/(ms|%)$/, '') ?? '';
  const number = /^\d+(\.\d+)?$/.test(text) ? Number(text) : Number.NaN;
  if (!(number <= max)) wrongArguments(help, `"${word?.text ?? ''}" is not a number from 0 to ${max}.`);
  return number;
}

export function wholeOf(help: CommandHelp, word: Word, max: number): number {
  const number = numberOf(help, word, max);
  if (!Number.isInteger(number)) wrongArguments(help, `"${word.text}" is not an integer.`);
  return number;
}

export function switchOf(help: CommandHelp, word: Word | undefined): boolean {
  const text = textOf(help, word).toLowerCase();
  if (text !== 'on' && text !== 'off') wrongArguments(help, `Expected on or off, not "${word?.text}".`);
  return text === 'on';
}

export function targetOf(help: CommandHelp, text = ''): NodeTarget {
  const name = text.toLowerCase();
  if (name === 'leader' || name === 'follower') return { kind: name };
  return { kind: 'node', nodeId: nodeOf(help, text, 'leader, follower, n1, n2, n3 …') };
}

/** Returns null for `all`. */
export function targetOrAll(help: CommandHelp, word: Word | undefined): NodeTarget | null {
  return word?.text.toLowerCase() === 'all' ? null : targetOf(help, word?.text);
}

export function nodeOf(help: CommandHelp, text: string, known = 'n1, n2, n3 …'): NodeId {
  const match = /^n?([1-9]\d{0,5})$/i.exec(text);
  if (match === null) wrongArguments(help, `Invalid node "${text}": expected ${known}`);
  return Number(match?.[1]);
}
