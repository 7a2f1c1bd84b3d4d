// Splits a JSON object into its fields without parsing it, so that no number is rounded and any size can be read.

export interface JsonField {
  /** The number of the line on which the field starts. */
  line: number;
  /** The source text of the name, with its quotes. */
  name: string;
  /** The source text of the value. It is empty if the field has no colon. */
  value: string;
}

/** What a held line costs beside its characters. */
export const LINE_OVERHEAD_CHARACTERS = 16;

/** Receives the lines of a text whose first character, apart from white space, is `{`. */
export class FieldSplitter {
  /** `broken`: a string or the object is not closed properly. `followed`: other text follows the object. */
  state: 'open' | 'closed' | 'broken' | 'followed' = 'open';
  /** The line on which the incomplete field starts, or 0. */
  fieldLine = 0;
  /** The size of the incomplete field. */
  heldCharacters = 0;
  #depth = 0;
  #held: string[] = [];
  #name: string | null = null;
  #hasFields = false;

  /** Yields the fields that end in this line. */
  *push(text: string, line: number): Generator<JsonField, void, undefined> {
    let from = 0;
    for (let at = 0; at < text.length; at++) {
      const character = text.charAt(at);
      if (character <= ' ') continue;
      if (this.state === 'closed') this.state = 'followed';
      if (this.state !== 'open') return;
      if (this.#depth === 0) [this.#depth, from] = [1, at + 1];
      else if (this.#depth === 1 && character === ':' && this.#name === null) {
        this.#name = this.#take(text.slice(from, at));
        from = at + 1;
      } else if (this.#depth === 1 && ',}]'.includes(character)) {
        if (character !== ',') this.state = character === '}' ? 'closed' : 'broken';
        if (character === ',' || this.#hasFields || this.fieldLine > 0)
          yield this.#endField(text.slice(from, at), line);
        from = at + 1;
      } else {
        this.fieldLine ||= line;
        at = this.#skipToken(text, at);
      }
    }
    if (this.fieldLine === 0) return;
    this.#held.push(text.slice(from));
    this.heldCharacters += text.length - from + LINE_OVERHEAD_CHARACTERS;
  }

  /** Returns the offset of the last character of the string, or other single character, that starts at `start`. */
  #skipToken(text: string, start: number): number {
    const character = text[start];
    if (character === '{' || character === '[') this.#depth++;
    else if (character === '}' || character === ']') this.#depth--;
    if (character !== '"') return start;
    const end = endOfString(text, start);
    if (end >= text.length) this.state = 'broken';
    return end;
  }

  #endField(tail: string, line: number): JsonField {
    const text = this.#take(tail);
    const [name, value] = this.#name === null ? [text, ''] : [this.#name, text];
    const field = { line: this.fieldLine || line, name, value };
    [this.#name, this.fieldLine, this.heldCharacters, this.#hasFields] = [null, 0, 0, true];
    return field;
  }

  #take(tail: string): string {
    return (this.#held.length === 0 ? tail : [...this.#held.splice(0), tail].join('\n')).trim();
  }
}

/** Returns the offset of the quote that closes the string at `start`, or an offset past the text if there is none. */
export function endOfString(text: string, start: number): number {
  const quote = text.indexOf('"', start + 1);
  if (quote >= 0 && text[quote - 1] !== '\\') return quote;
  let at = start + 1;
  for (; at < text.length && text[at] !== '"'; at++) if (text[at] === '\\') at++;
  return at;
}
