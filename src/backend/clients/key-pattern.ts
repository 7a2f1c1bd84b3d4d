// The patterns of the Keys tab, in which `*` matches any text and `?` one character. A node's patterns match bytes.
import { byteStringFromText, readByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { ClientKey } from '../../../engine/protocol/json-lines/client-value.ts';

export class KeyPattern {
  /** The pattern for a node. It also matches keys that have more characters in the place of a `?`. */
  readonly glob: string;
  readonly #inText: readonly RegExp[];
  readonly #inBytes: readonly RegExp[];

  constructor(filter: string) {
    this.glob = filter.replace(/[\\[]/g, '\\$&').replace(/\?+/g, '$&*');
    this.#inText = segmentsOf(filter);
    this.#inBytes = segmentsOf(byteStringFromText(filter));
  }

  /** In a key that is not UTF-8, `?` matches one byte. */
  matches(key: ClientKey): boolean {
    const [text, segments] =
      typeof key === 'string' ? [key, this.#inText] : [readByteString(key), this.#inBytes];
    let position = 0;
    return segments.every((segment) => {
      segment.lastIndex = position;
      const isFound = segment.test(text);
      position = segment.lastIndex;
      return isFound;
    });
  }
}

/** Returns an expression for each part between stars. One expression with several `.*` could backtrack for minutes. */
function segmentsOf(filter: string): RegExp[] {
  return filter.split('*').map((part, at, parts) => {
    const source = part.replace(/[\\^$.+()[\]{}|/]/g, '\\$&').replaceAll('?', '.');
    return new RegExp(at === parts.length - 1 ? `${source}$` : source, at === 0 ? 'suy' : 'gsu');
  });
}
