// Finds the extent of JSON in a console line.
import { ParseBudget } from '../../../engine/protocol/bytes/json-source.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';

/** Bounds the memory for a line that consists of opening brackets. */
const REMEMBERED_DEPTH_MAX = 100_000;

/** The repetition is bounded, because every word of a long line may be tested. */
const JSON_START = /[[{][[{\s]{0,256}["']/y;

/** Returns whether brackets at `start` lead to a quote, as in `{"a"` or `[['a'`, but not in `[0,10)`. */
export function startsLikeJson(line: string, start: number): boolean {
  JSON_START.lastIndex = start;
  return JSON_START.test(line);
}

/** The start of an object or array that need not be JSON: a bracket alone, or a field without quotes. */
const LITERAL_START = /[[{]{1,256}\s|\[{0,256}\{[\w$.-]{0,256}\s?[:=]/y;

/** Returns whether the text from `start` to `end` begins an object or array, as `{x:` and `[1,` do, but not `[0,10)` or `{user`. */
export function beginsLiteral(line: string, start: number, end: number): boolean {
  LITERAL_START.lastIndex = start;
  const beginsList = isOpeningBracket(line[start]) && line[end - 1] === ',';
  return beginsList || LITERAL_START.test(line) || startsLikeJson(line, start);
}

export function isOpeningBracket(character: string | undefined): boolean {
  return character === '{' || character === '[';
}

export class Brackets {
  readonly #line: string;
  readonly #budget = new ParseBudget();
  /** Searching again from each unclosed bracket would take quadratic time. */
  readonly #unclosed = new Set<number>();

  constructor(line: string) {
    this.#line = line;
  }

  /** Returns the position after the bracket that closes the one at `start`, or null. Brackets in strings do not count. */
  endOf(start: number): number | null {
    if (this.#unclosed.has(start)) return null;
    const line = this.#line;
    const open: number[] = [];
    let depth = 0;
    let isInString = false;
    for (let at = start; at < line.length; at++) {
      const character = line[at];
      if (character === '\\') at++;
      else if (character === '"') isInString = !isInString;
      else if (isInString) continue;
      else if (isOpeningBracket(character)) {
        if (depth < REMEMBERED_DEPTH_MAX) open[depth] = at;
        depth++;
      } else if ((character === '}' || character === ']') && --depth === 0) return at + 1;
    }
    for (const position of open.slice(0, depth)) this.#unclosed.add(position);
    return null;
  }

  /** Returns false also if the JSON of the line is too expensive to parse. */
  isJson(text: string): boolean {
    return this.#budget.refusal(text) === null && parseJson(text) !== undefined;
  }
}
