// Converts the console lines of lessons in format 1, links in versions 1 and 2, and work in version 1. It converts word by word
// and leaves most words as they are, so that a variable such as `$leader` remains. Only words-v1.ts and grammar-v1.ts decide
// what a line meant. The current console is used only to write a known text.
import { escapeInvisible } from '../../../engine/protocol/bytes/printable.ts';
import { Brackets, isOpeningBracket } from '../console/brackets.ts';
import { curlyQuoteIn, longDashRefusal } from '../console/copy-damage.ts';
import { splitWords } from '../console/line.ts';
import { shownValue } from '../console/quoting.ts';
import { comparesTypes, hasSeveralRequests, isOwnForm } from './grammar-v1.ts';
import { jsonComparesTypes, upgradeJsonRequest } from './json-request-v1.ts';
import {
  BULK_SET,
  hasCurlyQuote,
  type OldWord,
  splitOldWords,
  splitSemicolons,
  TRANSACTION,
} from './words-v1.ts';

/** Gave a line the escapes \x and \u, and made a command with several keys atomic. */
const EXACT = /^\s*exact\s+(?=\S)/i;
const VARIABLE = /\$[a-z]+/gi;

/** A word, with the name of the command or operation whose argument it is, and whether it is the first argument. */
type Argument = OldWord & { command: string; isFirst: boolean };

/** Returns the line that has the same meaning in the current syntax. An invalid line may become valid. */
export function upgradeLine(written: string): string {
  const isExact = EXACT.test(written);
  const line = written.replace(EXACT, '').trim();
  const words = splitOldWords(line, { escapes: isExact });
  const [first] = words;
  if (first === undefined || first.text.startsWith('#')) return line;
  const nameAt = first.text.toLowerCase() === 'at' ? 2 : 0;
  const start = words[nameAt]?.start ?? line.length;
  const prefix = joined(line, withCommands(words.slice(0, nameAt)));
  if (line[start] === '{') {
    const request = upgradeJsonRequest(line.slice(start));
    return `${jsonComparesTypes(request.replace(VARIABLE, '1')) ? 'legacy ' : ''}${`${prefix} ${request}`.trim()}`;
  }
  const plain = withCommands(words.slice(nameAt));
  // JSON counted as one word only if the line was invalid otherwise.
  const own = isValid(line, plain)
    ? plain
    : withCommands(splitOldWords(line, { escapes: isExact, json: true }).slice(nameAt));
  // `start` also restarted a running node.
  const upgraded = `${prefix} ${joined(line, own)}`.trim().replace(/^(["']?)start\1(?=\s)/i, 'restart');
  return modifierOf(sampleOf(own), isExact) + upgraded;
}

/** The IDs of later messages depend on the number of requests, and the results on the comparisons. */
function modifierOf(words: readonly OldWord[], isExact: boolean): string {
  if (comparesTypes(words)) return 'legacy ';
  return !isExact && hasSeveralRequests(words) ? 'separately ' : '';
}

/** Replaces each variable with a value that is valid wherever a variable is. */
function sampleOf(words: readonly OldWord[]): OldWord[] {
  return words.map((word) => ({ ...word, text: word.text.replace(VARIABLE, '1') }));
}

function withCommands(words: readonly OldWord[]): Argument[] {
  const [name = '', second = ''] = words.map(({ text }) => text.toLowerCase());
  if (!TRANSACTION.test(name))
    return words.map((word, at) => ({ ...word, command: at === 0 ? '' : name, isFirst: at === 1 }));
  // Each keyword begins a clause only once. Afterwards it can be a key or a value.
  const keywords = second === 'if' || /^then\b/.test(second) ? ['then', 'else'] : [];
  let command = '';
  let followsName = false;
  return words.flatMap(splitSemicolons).map((word, at) => {
    const text = word.text.toLowerCase();
    const isKeyword = !word.quoted && text === keywords[0];
    if (isKeyword) keywords.shift();
    const isSeparator = at === 0 || isKeyword || (!word.quoted && text === ';');
    if (isSeparator || (word.beginsLine && keywords.length < 2)) command = '';
    const argument = { ...word, command, isFirst: followsName };
    followsName = !isSeparator && command === '';
    if (!isSeparator) command ||= text;
    return argument;
  });
}

/** Returns whether 0.10 accepted the words in the console's own form. */
function isValid(line: string, words: readonly Argument[]): boolean {
  const isMalformed = (word: Argument, at: number): boolean => {
    const before = words[at - 1];
    const isGlued =
      before?.end === word.start &&
      (before.quoted || before.text !== ';') &&
      (word.quoted || !word.text.startsWith(';'));
    return word.open === true || isGlued || hasCurlyQuote(line.slice(word.start, word.end));
  };
  return !words.some(isMalformed) && isOwnForm(sampleOf(words));
}

/** Returns whether a word that was data would now be rejected as an option or as SQL. */
function isNowSyntax({ text, command, equals, isFirst }: Argument): boolean {
  if (BULK_SET.test(command)) return equals < 0 && /^(--|-[a-z]$|<$)/i.test(text);
  const isOption = isFirst && text.startsWith('--');
  return /^(del|delete|persist|unlink)$/.test(command) && (isOption || /^\*?from$/i.test(text));
}

function joined(line: string, words: readonly Argument[]): string {
  const isTransaction = TRANSACTION.test(words[0]?.text ?? '');
  const [name, batch] = words;
  if (words.length === 2 && BULK_SET.test(name?.text ?? '') && batch?.isJson && batch.equals < 0)
    return `${name?.text} ${escapeInvisible(batch.text.replaceAll('\r', ' '))}`;
  const hasPairs = isTransaction || (words[1]?.equals ?? -1) >= 0;
  return words
    .map((word, at) => {
      const isGlued = at === 0 || (isTransaction && words[at - 1]?.end === word.start);
      const space = isGlued ? '' : isTransaction && word.beginsLine ? '\n' : ' ';
      const isOption = word.command === 'scan' && !word.quoted && word.text.startsWith('--');
      const isPair = word.equals >= 0 && (isOption || (hasPairs && BULK_SET.test(word.command)));
      return space + upgradeWord(word, line.slice(word.start, word.end), isPair);
    })
    .join('');
}

function upgradeWord(word: Argument, written: string, isPair: boolean): string {
  const { text, quoted, equals } = word;
  if (!isPair) {
    if (word.isJson) return equals < 0 && escapeInvisible(text) === text ? text : quote(text);
    return quoted || isNowSyntax(word) || !isPlain(text) ? requote(written, text) : text;
  }
  const key = text.slice(0, equals);
  const value = text.slice(equals + 1);
  const isKeyPlain = isPlain(key) && !/[=;]/.test(key) && (word.command === 'scan' || !key.startsWith('--'));
  const isValuePlain = isPlain(value) && written.endsWith(`=${value}`) && !(quoted && value.includes(';'));
  return `${isKeyPlain ? key : quote(key)}=${isValuePlain ? value : quote(value)}`;
}

/** Returns whether the text needs no quotes in any position where it had none. */
function isPlain(text: string): boolean {
  if (
    /\s/.test(text) ||
    escapeInvisible(text) !== text ||
    (curlyQuoteIn(text) ?? longDashRefusal(text)) !== null
  )
    return false;
  const end = isOpeningBracket(text[0]) ? new Brackets(text).endOf(0) : 0;
  if (end === null) return false;
  const rest = text.slice(end);
  const isUnpaired = (quote: string): boolean => rest.split(quote).length % 2 === 0;
  return (
    !/^["'[{]/.test(rest) &&
    !isUnpaired('"') &&
    !(/[=(]'/.test(rest) && isUnpaired("'")) &&
    !text.endsWith("'")
  );
}

/** Returns the quoted word as it was written, if it still stands for the text. */
export function requote(written: string, text: string): string {
  const [word] = splitWords(written, 1);
  const isSame = word?.quoted && !word.isJson && word.error === undefined && word.text === text;
  return isSame && escapeInvisible(written) === written && !written.endsWith("\\'") ? written : quote(text);
}

/** A byte that is not UTF-8 is an unpaired surrogate in the text. See escapes.ts. */
function quote(text: string): string {
  if (text.includes('"') && !text.includes("'") && !text.endsWith('\\') && escapeInvisible(text) === text)
    return `'${text}'`;
  return shownValue(text).replace(/\\(?:udc([89a-f].)|.)/g, (found, byte?: string) =>
    byte ? `\\x${byte}` : found,
  );
}
