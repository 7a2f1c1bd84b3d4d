// Writes a typed line so that a lesson does not take its text for a variable such as `$term`.
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import { splitWords, type Word } from '../console/line.ts';
import { shownValue } from '../console/quoting.ts';
import { sampleText } from './texts.ts';

const DOLLAR = String.raw`\u0024`;

/** Returns a line with the same meaning and no variable, or null if there is none. */
export function literalLine(line: string): string | null {
  if (!hasVariable(line)) return line;
  const words = splitWords(line).filter(({ start, end }) => hasVariable(line.slice(start, end)));
  const spellings: ((word: Word) => string)[] = [
    ({ text }) => literalWord(text),
    ({ text, equals }) => `${literalWord(text.slice(0, equals))}=${literalWord(text.slice(equals + 1))}`,
    // JSON that the command parses has escapes of its own.
    ({ start, end }) => line.slice(start, end).replaceAll('$', DOLLAR),
  ];
  const meaning = parseConsoleLine(line);
  const literal = words.reduceRight((text, word) => {
    const candidates = spellings.map(
      (spell) => text.slice(0, word.start) + spell(word) + text.slice(word.end),
    );
    return candidates.find((candidate) => sameJson(parseConsoleLine(candidate), meaning)) ?? text;
  }, line);
  return hasVariable(literal) ? null : literal;
}

/** Returns the text in quotes, with an escape for each `$`. */
export function literalWord(text: string): string {
  return shownValue(text).replaceAll('$', DOLLAR);
}

export function hasVariable(text: string): boolean {
  return sampleText(text) !== text;
}
