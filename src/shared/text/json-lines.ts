// Lets every reader of JSON Lines also accept a file that is one JSON array.
import { UsageError } from '../usage-error.ts';
import type { LineBatches } from './read-text.ts';

/** An array of objects or of arrays. `["key","value"]` is a line of JSON Lines, and `[{:a 1}]` is EDN. */
const ARRAY_START = /^\[(\{["}]|\[|\])/;
const ARRAY_START_CHARACTERS = 3;
const HELD_LINES_MAX = 100_000;
const PIECES_MAX = 4096;

/**
 * Yields the lines unchanged, unless they are one JSON array: then it yields the source text of each element as one line.
 * An element that starts on a line of its own keeps that line's number.
 */
export async function* asJsonLines(batches: LineBatches, elementCharactersMax: number): LineBatches {
  let held: string[] | null = [];
  let [start, blankLines] = ['', 0];
  let array: ArraySplitter | null = null;
  for await (const lines of batches) {
    if (lines.length === 0 || (held === null && array === null)) {
      yield lines;
      continue;
    }
    for (const line of lines) {
      if (held === null) {
        yield* converted(array, line);
        continue;
      }
      // Blank lines before the first character need no decision, so they are not held in memory.
      if (start === '' && line.trim() === '') {
        blankLines++;
        yield [line];
        continue;
      }
      if (held.push(line) > HELD_LINES_MAX)
        throw new UsageError(`more than ${HELD_LINES_MAX} blank lines follow the opening bracket`);
      start += /^\s*(\S?)\s*(\S?)\s*(\S?)/.exec(line)?.slice(1).join('');
      if (start.length < ARRAY_START_CHARACTERS && start !== '[]' && start.startsWith('[')) continue;
      if (ARRAY_START.test(start)) array = new ArraySplitter(elementCharactersMax, blankLines);
      for (const each of held) yield* converted(array, each);
      held = null;
    }
  }
  if (held !== null) yield held;
  if (array !== null) yield [array.finish()];
}

/** Each element is a batch of its own, because one line may hold millions. */
function* converted(array: ArraySplitter | null, line: string): Generator<string[], void, undefined> {
  for (const element of array?.push(line) ?? [line]) yield [element];
}

class ArraySplitter {
  readonly #charactersMax: number;
  #state: 'before' | 'inside' | 'after' = 'before';
  /** Brackets that are open inside the current element. */
  #depth = 0;
  #element = '';
  /** The element's latest lines. They are joined in batches, because each appended string costs 32 bytes. */
  #pieces: string[] = [];
  #characters = 0;
  #elementLine = 0;
  #linesRead: number;
  #linesYielded: number;

  constructor(charactersMax: number, linesBefore: number) {
    this.#linesRead = linesBefore;
    this.#linesYielded = linesBefore;
    this.#charactersMax = charactersMax;
  }

  *push(line: string): Generator<string, void, undefined> {
    this.#linesRead++;
    let from = 0;
    for (let at = 0; at < line.length; at++) {
      const character = line[at];
      if (character === ' ' || character === '\t' || character === '\r') continue;
      if (this.#state === 'after') this.#fail('text follows the end of the JSON array');
      if (this.#state === 'before') [this.#state, from] = ['inside', at + 1];
      else if (this.#depth === 0 && (character === ',' || character === ']')) {
        yield* this.#endElement(line.slice(from, at));
        from = at + 1;
        if (character === ']') this.#state = 'after';
      } else {
        this.#elementLine ||= this.#linesRead;
        if (character === '"') at = this.#endOfString(line, at);
        else if (character === '{' || character === '[') this.#depth++;
        else if (character === '}' || character === ']') this.#depth--;
      }
    }
    if (this.#elementLine !== 0) {
      this.#characters += line.length - from + 1;
      if (this.#pieces.push(`${line.slice(from)} `) === PIECES_MAX)
        this.#element += this.#pieces.splice(0).join('');
    }
    if (this.#characters > this.#charactersMax)
      this.#fail(`an element is longer than the limit of ${this.#charactersMax} characters`);
  }

  /** Returns the empty last line that marks the text as complete. */
  finish(): string {
    if (this.#state !== 'after')
      this.#fail('the JSON array has no closing bracket, so the file may be truncated');
    return '';
  }

  *#endElement(tail: string): Generator<string, void, undefined> {
    if (this.#elementLine === 0) return;
    for (this.#linesYielded++; this.#linesYielded < this.#elementLine; this.#linesYielded++) yield '';
    yield (this.#element + this.#pieces.splice(0).join('') + tail).trim();
    [this.#element, this.#characters, this.#elementLine] = ['', 0, 0];
  }

  #endOfString(line: string, start: number): number {
    for (let at = start + 1; at < line.length; at++) {
      if (line[at] === '\\') at++;
      else if (line[at] === '"') return at;
    }
    return this.#fail('a string has no closing quote');
  }

  #fail(reason: string): never {
    throw new UsageError(`line ${this.#linesRead}: ${reason}`);
  }
}
