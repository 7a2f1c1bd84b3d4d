// Patterns for keys, as Redis has them: * ? [abc] [^a] [a-z], and \ before a character that stands for itself.
// They match bytes, not characters.
import type { ByteString } from './byte-string.ts';

/** Steps that one pattern may take beyond four for each byte of a key. They take some 20 ms, as long as a turn may. */
const STEPS_MAX = 2 ** 22;

/** A pattern that is parsed once and matched against many keys. */
export class Glob {
  readonly #parts: readonly Part[];
  /** The literal prefix of every matching key. */
  readonly prefix: ByteString;
  #stepsLeft = STEPS_MAX;

  constructor(pattern: ByteString) {
    const parts = parse(pattern);
    this.#parts = parts;
    let prefix = '';
    for (const part of parts) {
      if (part.byte === NO_BYTE) break;
      prefix += String.fromCharCode(part.byte);
    }
    this.prefix = prefix;
  }

  /** Whether the pattern is `*`. */
  get matchesAll(): boolean {
    return this.#parts.length === 1 && this.#parts[0] === ANY;
  }

  /** Whether matching exceeded its work limit. If so, the results of `matches` are invalid. */
  get isTooSlow(): boolean {
    return this.#stepsLeft < 0;
  }

  matches(key: ByteString): boolean {
    let steps = 0;
    const parts = this.#parts;
    let part = 0;
    let at = 0;
    // After a mismatch only the last star has to take one more byte. For earlier stars, which match as early as they can,
    // that could not help.
    let starPart = -1;
    let starAt = 0;
    while (at < key.length) {
      const wanted = parts[part];
      if (wanted === ANY) {
        starPart = part++;
        starAt = at;
      } else if (wanted !== undefined && matchesOne(wanted, key.charCodeAt(at))) {
        part++;
        at++;
      } else if (starPart !== -1) {
        steps += at - starAt;
        if (steps > key.length * 4) this.#stepsLeft -= at - starAt;
        if (this.#stepsLeft < 0) return false;
        part = starPart + 1;
        at = ++starAt;
      } else {
        return false;
      }
    }
    while (parts[part] === ANY) part++;
    return part === parts.length;
  }
}

/** All of one shape, which makes matching several times as fast. */
interface Part {
  /** The one byte that fits, or NO_BYTE when there are several. */
  byte: number;
  /** For a class such as [a-z]: 1 for each byte that fits. */
  fits: Uint8Array | null;
}

const NO_BYTE = -1;
/** `*` */
const ANY: Part = { byte: NO_BYTE, fits: null };
const QUESTION: Part = { byte: NO_BYTE, fits: null };

function matchesOne({ byte, fits }: Part, found: number): boolean {
  return byte === NO_BYTE ? fits === null || fits[found] === 1 : byte === found;
}

function parse(pattern: ByteString): Part[] {
  const parts: Part[] = [];
  let at = 0;
  while (at < pattern.length) {
    const character = pattern[at] as string;
    if (character === '*') {
      if (parts[parts.length - 1] !== ANY) parts.push(ANY);
      at++;
    } else if (character === '?') {
      parts.push(QUESTION);
      at++;
    } else if (character === '[') {
      at = parseClass(pattern, at + 1, parts);
    } else {
      if (character === '\\' && at + 1 < pattern.length) at++;
      parts.push({ byte: pattern.charCodeAt(at), fits: null });
      at++;
    }
  }
  return parts;
}

/** As in Redis, a class without `]` ends with the pattern. Returns the position after the class. */
function parseClass(pattern: ByteString, begin: number, parts: Part[]): number {
  let at = begin;
  const negated = pattern[at] === '^';
  if (negated) at++;
  const fits = new Uint8Array(256);
  for (; at < pattern.length && pattern[at] !== ']'; at++) {
    if (pattern[at] === '\\' && at + 1 < pattern.length) {
      at++;
      fits[pattern.charCodeAt(at)] = 1;
    } else if (pattern[at + 1] === '-' && at + 2 < pattern.length) {
      const from = pattern.charCodeAt(at);
      const to = pattern.charCodeAt(at + 2);
      fits.fill(1, Math.min(from, to), Math.max(from, to) + 1);
      at += 2;
    } else {
      fits[pattern.charCodeAt(at)] = 1;
    }
  }
  if (negated) for (let byte = 0; byte < 256; byte++) fits[byte] = 1 - (fits[byte] as number);
  parts.push({ byte: NO_BYTE, fits });
  return at + 1;
}
