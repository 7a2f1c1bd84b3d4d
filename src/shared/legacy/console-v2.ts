// Converts the console lines of lessons up to format 2, and of links and work up to version 3. Those lines compared JSON
// by its stored text, and their `cas` stored text, which the modifier `by-text` now selects. It also keeps `--stale`
// as the first key of a `get`.
import { comparesJson } from '../console/comparisons.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import { isStaleOption } from '../console/key-grammar.ts';
import { modifierOf, prefixesOf, splitWords } from '../console/line.ts';
import type { SavedMove } from '../lessons/draft-sandbox-lesson.ts';

const MODIFIER = 'by-text ';
const VARIABLE = /\$[a-z]+/gi;

/** Adds the modifier only where it can change the result. Every other modifier implies it. */
export function withTextModifier(line: string): string {
  if (modifierOf(splitWords(line, 2)) !== undefined) return line;
  // A lesson's variable can stand for a number.
  const readings = new Set([line, line.replace(VARIABLE, '1')]);
  return [...readings].some(needsModifier) ? MODIFIER + line : line;
}

/** Reverses `withTextModifier`. */
export function withoutTextModifier(line: string): string {
  return line.startsWith(MODIFIER) ? line.slice(MODIFIER.length) : line;
}

export function withTextModifiers(moves: readonly SavedMove[]): SavedMove[] {
  return moves.map(({ line, ok }) => ({ line: withTextModifier(line), ok }));
}

function needsModifier(line: string): boolean {
  const { length, clientName } = prefixesOf(line);
  const [name, key] = splitWords(line.slice(length), 2);
  if (clientName === undefined && name?.text.toLowerCase() === 'get' && isStaleOption(key)) return true;
  const parsed = parseConsoleLine(line);
  return parsed.ok && parsed.command !== null && comparesJson(parsed.command);
}
