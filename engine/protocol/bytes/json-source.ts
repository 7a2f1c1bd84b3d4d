// Works on JSON text without parsing it. It finds the source text of values that would not survive JSON.parse and
// JSON.stringify (numbers with more digits than a double holds, very deep nesting), and text that is too costly to parse.
import { HASHED_CHARS_MAX } from './key-names.ts';

function isSpace(unit: number): boolean {
  return unit === 0x20 || unit === 0x0a || unit === 0x0d || unit === 0x09;
}

function skipSpace(json: string, start: number): number {
  let at = start;
  while (isSpace(json.charCodeAt(at))) at++;
  return at;
}

/** The offset behind the string that begins at `start`. */
function skipString(json: string, start: number): number {
  const quote = json.indexOf('"', start + 1);
  if (quote === -1) return json.length;
  if (json.charCodeAt(quote - 1) !== 0x5c) return quote + 1;
  // There may be millions of escaped quotes, and a search for each takes longer than a look at every character.
  for (let at = start + 1; at < json.length; at++) {
    const unit = json.charCodeAt(at);
    if (unit === 0x22) return at + 1;
    if (unit === 0x5c) at++;
  }
  return json.length;
}

/** What follows on a number, `true`, `false` or `null`. */
const AFTER_LITERAL = /[\s,\]}]|$/g;
/** Where a string, an object or an array begins or ends. */
const STRUCTURE = /["[\]{}]/g;

/** The offset behind the value that begins at `start`. A loop, because deep nesting would overflow the stack. */
function skipValue(json: string, start: number): number {
  if (!'"[{'.includes(json.charAt(start))) {
    AFTER_LITERAL.lastIndex = start;
    return AFTER_LITERAL.exec(json)?.index ?? json.length;
  }
  let depth = 0;
  for (let at = start; ; ) {
    STRUCTURE.lastIndex = at;
    if (!STRUCTURE.test(json)) return json.length;
    at = STRUCTURE.lastIndex;
    const unit = json.charCodeAt(at - 1);
    if (unit === 0x22) at = skipString(json, at - 1);
    else depth += unit === 0x5b || unit === 0x7b ? 1 : -1;
    if (depth === 0) return at;
  }
}

/**
 * So many values take up to half a second, when they are nested. A line has room for several millions, which would keep a
 * leader busy until its followers give it up.
 */
const VALUES_MAX = 500_000;
/** Beside its value: for a name that it has not seen in this place before, JSON.parse makes a new class of objects. */
const VALUES_A_NAME = 4;
/** Each is compared with all others of its length. */
const LONG_NAMES_MAX = 100;

/** `containerValues` is the number of values that an object or an array adds to the count. */
type ParseLimits = Record<'valuesMax' | 'containerValues' | 'longNamesMax', number>;
const REQUEST_LIMITS: ParseLimits = {
  valuesMax: VALUES_MAX,
  containerValues: 1,
  longNamesMax: LONG_NAMES_MAX,
};

/** Limits the total work that JSON.parse would do for several texts. */
export class ParseBudget {
  readonly #limits: ParseLimits;
  #values: number;
  #longNames = 0;

  /** `freeFields` is the number of object fields that do not count, such as those that enclose a value. */
  constructor(freeFields: number = 0, limits: ParseLimits = REQUEST_LIMITS) {
    this.#limits = limits;
    this.#values = -freeFields * (VALUES_A_NAME + 1);
  }

  /** Returns an error message if `json` exceeds the remaining budget, or null. `json` may be invalid JSON. */
  refusal(json: string): string | null {
    return describeExcess(this.exceededLimit(json));
  }

  /** Like `refusal`, but returns only the limit, such as "500000 JSON values". */
  exceededLimit(json: string): string | null {
    const { valuesMax, containerValues, longNamesMax } = this.#limits;
    for (let at = 0; at < json.length; at++) {
      const unit = json.charCodeAt(at);
      if (unit === 0x22) {
        const end = skipString(json, at);
        const isLongName = end - at > HASHED_CHARS_MAX && json[skipSpace(json, end)] === ':';
        if (isLongName && ++this.#longNames > longNamesMax)
          return `${longNamesMax} field names longer than ${HASHED_CHARS_MAX} characters`;
        at = end - 1;
      } else if (unit === 0x3a) this.#values += VALUES_A_NAME;
      else if (unit === 0x2c) this.#values += 1;
      else if (unit === 0x5b || unit === 0x7b) this.#values += containerValues;
      if (this.#values > valuesMax)
        return `${valuesMax} JSON values (each object field counts as ${VALUES_A_NAME + 1})`;
    }
    return null;
  }
}

function describeExcess(limit: string | null): string | null {
  if (limit === null) return null;
  return `the request is over the limit of ${limit}; split the request, or send the value as a string`;
}

/** Returns an error message if `json` is too expensive to parse, or null. */
export function refusalToParse(json: string): string | null {
  return describeExcess(exceededParseLimit(json));
}

/** Like `refusalToParse`, but returns only the limit. */
export function exceededParseLimit(json: string): string | null {
  return json.length <= VALUES_MAX / VALUES_A_NAME ? null : new ParseBudget().exceededLimit(json);
}

/** Counts the commas, colons and opening brackets outside strings: about one for each value and field name. */
export function countValues(json: string): number {
  let count = 0;
  for (let at = 0; at < json.length; at++) {
    const unit = json.charCodeAt(at);
    if (unit === 0x22) at = skipString(json, at) - 1;
    else if (unit === 0x2c || unit === 0x3a || unit === 0x5b || unit === 0x7b) count++;
  }
  return count;
}

/** Returns the first character of the JSON value, which determines its type, or `0` for any number. */
export function typeCharacter(json: string): string {
  const first = json.charAt(skipSpace(json, 0));
  return /[-\d]/.test(first) ? '0' : first;
}

/** Returns whether a number in the valid JSON text matches the global `pattern`. Strings are ignored. */
export function hasNumberLike(json: string, pattern: RegExp): boolean {
  // `at` is always outside a string, and `quote` begins the next string.
  let at = 0;
  let quote = json.indexOf('"');
  for (;;) {
    pattern.lastIndex = at;
    const match = pattern.exec(json);
    if (match === null) return false;
    while (quote !== -1 && quote < match.index) {
      at = skipString(json, quote);
      quote = json.indexOf('"', at);
    }
    if (at <= match.index) return true;
  }
}

/** Applies `change` to each part of the valid JSON text that is outside strings. */
export function replaceOutsideStrings(json: string, change: (part: string) => string): string {
  const pieces: string[] = [];
  for (let at = 0; at < json.length; ) {
    const quote = json.indexOf('"', at);
    const partEnd = quote === -1 ? json.length : quote;
    const stringEnd = skipString(json, partEnd);
    pieces.push(change(json.slice(at, partEnd)), json.slice(partEnd, stringEnd));
    at = stringEnd;
  }
  return pieces.join('');
}

/** Removes the white space between the tokens of valid JSON. */
export function compact(json: string): string {
  if (!/[ \n\r\t]/.test(json)) return json;
  const pieces: string[] = [];
  let from = 0;
  let at = 0;
  while (at < json.length) {
    const unit = json.charCodeAt(at);
    if (unit === 0x22) {
      at = skipString(json, at);
    } else if (isSpace(unit)) {
      pieces.push(json.slice(from, at));
      at = skipSpace(json, at);
      from = at;
    } else {
      at++;
    }
  }
  pieces.push(json.slice(from));
  return pieces.join('');
}

/** Returns the source text of each element of the array in field `name`, or of `json` itself if `name` is omitted. */
export function elementSources(json: string, name?: string): string[] {
  const array = name === undefined ? json : (writtenMember(json, name) ?? '[]');
  return writtenElements(array);
}

function writtenElements(json: string): string[] {
  const sources: string[] = [];
  let at = skipSpace(json, skipSpace(json, 0) + 1);
  while (at < json.length && json[at] !== ']') {
    const end = skipValue(json, at);
    sources.push(json.slice(at, end));
    at = skipSpace(json, end);
    if (json[at] === ',') at = skipSpace(json, at + 1);
  }
  return sources;
}

/**
 * Returns the compacted source text of field `name` of a valid JSON object, or null if it is absent. For a duplicate
 * field, the last one is used, as in JSON.parse.
 */
export function memberSource(json: string, name: string): string | null {
  const written = writtenMember(json, name);
  return written === null ? null : compact(written);
}

function writtenMember(json: string, name: string): string | null {
  let found: string | null = null;
  let at = skipSpace(json, skipSpace(json, 0) + 1);
  while (at < json.length && json[at] !== '}') {
    const nameEnd = skipString(json, at);
    const written = json.slice(at + 1, nameEnd - 1);
    const thisName: unknown = written.includes('\\') ? JSON.parse(`"${written}"`) : written;
    const start = skipSpace(json, skipSpace(json, nameEnd) + 1); // past the colon
    const end = skipValue(json, start);
    if (thisName === name) found = json.slice(start, end);
    at = skipSpace(json, end);
    if (json[at] === ',') at = skipSpace(json, at + 1);
  }
  return found;
}
