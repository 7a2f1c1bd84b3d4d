// Byte order, and sorted sets from the package sorted-btree.
import type BTree from 'sorted-btree';
import imported from 'sorted-btree';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';

// The package is CommonJS. Importing it gives its `exports` in Node.js, but its default export in a bundler.
const Tree = (imported as unknown as { default?: typeof imported }).default ?? imported;

/** Below 0, 0 or above, as `left` comes before, equals or comes after `right` in byte order. */
export function compareBytes(left: ByteString, right: ByteString): number {
  if (left < right) return -1;
  return left === right ? 0 : 1;
}

export function createSet<Value>(compare: (left: Value, right: Value) => number): BTree<Value, undefined> {
  return new Tree<Value, undefined>(undefined, compare);
}
