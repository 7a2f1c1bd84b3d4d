// The rules of `bulkLoad` that the state machine and the etcd adapter share.
import { KeyNames } from '../bytes/key-names.ts';
import type { ExpiringItem } from './command.ts';

/** A result lists the positions of this many replaced items. */
export const REPLACED_LISTED_MAX = 5;

/** Returns for each item whether it is skipped, because it or the last item for its key has expired. */
export function skippedItems(
  items: readonly ExpiringItem[],
  hasExpired: (item: ExpiringItem) => boolean,
): boolean[] {
  const expired = items.map(hasExpired);
  if (!expired.includes(true)) return expired;
  const names = new KeyNames();
  const last = new Map(items.map(({ key }, at) => [names.of(key), expired[at]]));
  return items.map(({ key }, at) => expired[at] === true || last.get(names.of(key)) === true);
}
