// The shape of a write: its commands with their keys and flags, without values and numbers.

import { type ByteString, textFromByteString } from '../../protocol/bytes/byte-string.ts';
import { printable } from '../../protocol/bytes/printable.ts';
import type { WriteOperation } from '../../protocol/control/sweep.ts';

const PLAIN_KEY = /^[\w:./@#{}+=-]+$/;
const OTHER_KEY = '*';
const SEPARATOR = '; ';

/** Returns a key as a shape spells it. Different keys have different spellings, and none contains the separator. */
export function spellKey(key: ByteString): string {
  if (PLAIN_KEY.test(key)) return key;
  const text = textFromByteString(key);
  if (text !== null) return printable(JSON.stringify(text)).replaceAll(';', '\\u003b');
  return `x"${Array.from(key, (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join('')}"`;
}

export function keysOf(operations: readonly WriteOperation[]): string[] {
  return operations.flatMap(({ keys }) => keys);
}

export function hasOtherKeys(
  operations: readonly WriteOperation[],
  countedKeys: ReadonlySet<string>,
): boolean {
  return keysOf(operations).some((key) => !countedKeys.has(key));
}

/** The keys outside `countedKeys` are alike, and one `*` stands for all of an operation. Without the set, all keys count. */
export function shapeOf(operations: readonly WriteOperation[], countedKeys?: ReadonlySet<string>): string {
  const texts = operations.map(({ name, keys, flags }) => {
    const counted = keys.filter((key) => countedKeys?.has(key) ?? true);
    const others = counted.length < keys.length ? [OTHER_KEY] : [];
    const words = [name, ...counted, ...others].join(' ');
    return flags.length === 0 ? words : `${words} (${flags.join(', ')})`;
  });
  return [...new Set(texts)].join(SEPARATOR);
}

/** Returns a text that is equal for shapes that differ only in the order of their operations, as a batch's may. */
export function shapeId(shape: string): string {
  return [...new Set(shape.split(SEPARATOR))].sort().join(SEPARATOR);
}
