// Parses a line that a user has just typed or pasted. After the grammar, guards reject a line that has a second plausible
// reading. A guard never changes a meaning, and stored lessons, links and work skip the guards, so a new guard needs no
// new format.
import { Refusal, refuse } from '../arguments.ts';
import { findCommand } from '../commands.ts';
import { findAnyCommand } from '../dialects.ts';
import { type ParsedLine, parseConsoleLine } from '../grammar.ts';
import { isSetOption, isStaleOption, missingValue } from '../key-grammar.ts';
import { excerpt, spansOf, splitWords, WORDS_MAX, type Word, withoutPrefixes } from '../line.ts';
import { shownKey, shownValue } from '../quoting.ts';
import {
  ambiguityOfBatch,
  type BatchWord,
  equalsIn,
  type Item,
  isWholeKey,
  separatorAfterJson,
} from './batch-forms.ts';
import { rejectJsonPaths, rejectQuotedPaths } from './quoted-paths.ts';
import { refusalOfBatchField, refusalOfRepeatedField } from './repeated-fields.ts';
import { rejectRepeatedOptions } from './repeated-options.ts';
import { rejectStrayQuotes } from './stray-quotes.ts';

const QUOTED_VALUE = /^[^=]+=["']/;

export function parseTypedLine(line: string): ParsedLine {
  const parsed = parseConsoleLine(line);
  if (parsed.ok && parsed.command === null) return parsed;
  const words = commandWords(line);
  try {
    // A stray quote also explains the errors of the grammar that it causes.
    if (findAnyCommand(words[0]?.text ?? '') !== null) rejectStrayQuotes(line, words);
    if (parsed.ok) guard(line, words);
    return parsed;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const { message, position } = error;
    return { ok: false, message, ...(position !== undefined && line.includes('\n') && { position }) };
  }
}

/** Returns the words of a line from the name of its command on. */
export function commandWords(line: string): Word[] {
  const start = line.length - withoutPrefixes(line).length;
  return splitWords(line, 2 * WORDS_MAX).filter((word) => word.start >= start);
}

/** Returns the JSON request or batch of a command. Any other JSON is stored as typed, so its escapes are not read. */
export function decodedJson([first, ...args]: readonly Word[]): Word | undefined {
  if (first?.isJson) return first;
  const isBatch = findCommand(first?.text ?? '')?.name === 'bulk-set' && args.length === 1;
  return isBatch && args[0]?.isJson && args[0].equals === -1 ? args[0] : undefined;
}

function guard(line: string, [first, ...args]: readonly Word[]): void {
  if (first === undefined) return;
  const typedName = first.text.toLowerCase();
  const name = findCommand(typedName)?.name ?? typedName;
  const json = decodedJson([first, ...args]);
  if (json !== undefined) guardJson(json.text, json === first);
  rejectQuotedPaths(line, args);
  guardOptions(first, args);
  if (name === 'bulk-set') guardBatch(line, args);
  else if (name === 'txn') guardTransaction(line, args);
  else if (name === 'set' || name === 'put') guardSet(args);
  else if (name === 'msetnx') guardMsetnx(line, args);
}

function guardJson(json: string, isRequest: boolean): void {
  rejectJsonPaths(json);
  const repetition = isRequest ? refusalOfRepeatedField(json) : refusalOfBatchField(json);
  if (repetition !== null) refuse(repetition);
}

/** In a transaction, a batch consists of pairs. */
function guardTransaction(line: string, words: readonly Word[]): void {
  let operation: Word[] = [];
  const guardOperation = (): void => {
    const [first, ...args] = operation;
    const name = findCommand(first?.text ?? '')?.name;
    guardOptions(first, args);
    if (name === 'bulk-set') guardBatch(line, args);
    else if (name === 'set') guardSet(args);
    else if (name === 'get' && isStaleOption(args[0]))
      refuse('A transaction cannot have a stale read. If --stale is a key, put it in quotes.');
    operation = [];
  };
  for (const word of words) {
    const isSeparator = !word.quoted && /^(;|then|else)$/i.test(word.text);
    if (isSeparator || word.beginsLine) guardOperation();
    if (!isSeparator) operation.push(word);
  }
  guardOperation();
}

function guardOptions(name: Word | undefined, args: readonly Word[]): void {
  const help = findAnyCommand(name?.text ?? '');
  if (help !== null) rejectRepeatedOptions(help, args);
}

function guardSet(words: readonly Word[]): void {
  if (isSetOption(words[1])) refuse(missingValue(words[1]));
  guardPairsAsKeys('set', words.slice(0, 2));
}

/** Rejects `set a=1 b=2`, which would store the key `a=1`. */
function guardPairsAsKeys(name: string, words: readonly Word[]): void {
  const [key] = words;
  if (key === undefined || key.quoted || !words.every(({ text }) => equalsIn(text) > 0)) return;
  if (isWholeKey({ text: key.text, equals: equalsIn(key.text), quoted: false })) return;
  refuse(
    `${name} does not take key=value pairs, so ${excerpt(key.text)} would be a key. Use bulk-set for pairs, or put that key in quotes.`,
  );
}

function guardMsetnx(line: string, words: readonly Word[]): void {
  guardPairsAsKeys('msetnx', words);
  const cause = separatorAfterJson(words.flatMap((word) => typedParts(line, word)));
  if (cause !== null) refuse(`${cause} To store that text, put it in single quotes.`);
}

function typedParts(line: string, word: Word): string[] {
  return spansOf(word).map(({ start, end }) => line.slice(start, end));
}

function guardBatch(line: string, words: readonly Word[]): void {
  const arePairs = (words[0]?.equals ?? -1) >= 0;
  const batch = words.map(
    (word): BatchWord => ({
      text: word.text,
      quoted: word.quoted,
      equals: arePairs ? word.equals : equalsIn(word.text),
      typedParts: typedParts(line, word),
    }),
  );
  const message = ambiguityOfBatch(batch, arePairs, writePairs);
  if (message !== null) refuse(message);
  const pair = arePairs ? undefined : words.find(({ text, quoted }) => !quoted && QUOTED_VALUE.test(text));
  if (pair !== undefined)
    refuse(
      `${excerpt(pair.text)} is a pair, but the first argument is not, so its quotes would be stored. Write every item as key=value, or put this whole word in quotes.`,
    );
}

function writePairs(items: readonly Item[]): string {
  return items.map(([key, value]) => `${shownKey(key)}=${shownValue(value)}`).join(' ');
}
