// Abridges the keys, values and replies of reported requests, and hashes their content.
import { type ByteString, textFromByteString } from '../../protocol/bytes/byte-string.ts';
import { printable, shortened } from '../../protocol/bytes/printable.ts';
import { quoted } from '../../protocol/operations/command-text.ts';

const KEYS_MAX = 16;
const KEY_BYTES_MAX = 256;
const TEXT_CHARS_MAX = 400;
const PLAIN_WORD = /^[\w:./@#{}*+=-]{1,80}$/;

export function reportedText(text: string): string {
  return printable(shortened(text, TEXT_CHARS_MAX));
}

/** Returns an argument as it is typed, with quotes only if it needs them. */
export function reportedWord(word: ByteString): string {
  return PLAIN_WORD.test(word) ? word : quoted(word);
}

/** Returns the text of a key or a name. One that is long or is not UTF-8 is abridged and quoted. */
export function reportedName(name: ByteString): string {
  return printable((name.length <= KEY_BYTES_MAX ? textFromByteString(name) : null) ?? quoted(name));
}

export function reportedKeys(keys: Iterable<ByteString>): string[] {
  const distinct = new Set<ByteString>();
  for (const key of keys) if (distinct.add(key).size === KEYS_MAX) break;
  return Array.from(distinct, reportedName);
}

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** Returns the FNV-1a hash of all values in a structure of lists and objects. */
export function fingerprintOf(content: unknown, seed = FNV_OFFSET): number {
  let hash = seed;
  if (typeof content === 'object' && content !== null) {
    for (const part of Object.values(content)) hash = fingerprintOf(part, hash);
    return hash;
  }
  const text = String(content);
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  return Math.imul(hash ^ text.length, FNV_PRIME);
}
