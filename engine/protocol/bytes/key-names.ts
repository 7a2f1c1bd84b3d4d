// Names for keys in a Map or a Set. V8 hashes a string of more than 16,383 characters by its length alone, so a thousand such
// keys of one length would all be compared with each other.
import type { ByteString } from './byte-string.ts';

/** The maximum length of a string that V8 hashes by its content. */
export const HASHED_CHARS_MAX = 16_000;

export class KeyNames {
  #parts: Map<string, number> | null = null;

  /** Returns a name that uniquely identifies `key` until `clear` is called. */
  of(key: ByteString): string {
    if (key.length <= HASHED_CHARS_MAX) return key;
    this.#parts ??= new Map();
    // No byte is this character.
    let name = '\u0100';
    for (let at = 0; at < key.length; at += HASHED_CHARS_MAX) {
      const part = key.slice(at, at + HASHED_CHARS_MAX);
      if (!this.#parts.has(part)) this.#parts.set(part, this.#parts.size);
      name += ` ${this.#parts.get(part)}`;
    }
    return name;
  }

  clear(): void {
    this.#parts = null;
  }
}
