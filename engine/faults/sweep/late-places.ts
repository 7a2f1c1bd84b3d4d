// The places of a late request: the later writes after which it can be executed.

import type { JournalChanges } from '../../protocol/control/sweep.ts';
import type { Attempt, Attempts } from './attempts.ts';
import { keysOf } from './shape.ts';

/** Returns the writes that arrived after the strike and changed a key of the late request. Equal contents count once. */
export function latePlaces({ struck, results }: Attempts): Attempt[] {
  if (struck === undefined) return [];
  const byContent = new Map<number, Attempt>();
  for (const attempt of results) {
    const isPlace = attempt.isAfterStrike && overlaps(attempt.changed ?? [], namedKeys(struck));
    if (isPlace && !byContent.has(attempt.content)) byContent.set(attempt.content, attempt);
  }
  return [...byContent.values()];
}

/** Returns whether the attempt is a place of the late request if it changes its keys. */
export function mayBePlace(attempt: Attempt, { struck }: Attempts): boolean {
  return struck !== undefined && attempt.isAfterStrike && overlaps(namedKeys(attempt), namedKeys(struck));
}

/** A write that names no key, such as FLUSHALL, concerns every key. */
function namedKeys({ operations }: Attempt): JournalChanges {
  const keys = keysOf(operations);
  return keys.length === 0 ? 'all' : keys;
}

function overlaps(left: JournalChanges, right: JournalChanges): boolean {
  if (left.length === 0 || right.length === 0) return false;
  if (left === 'all' || right === 'all') return true;
  const keys = new Set(right);
  return left.some((key) => keys.has(key));
}
