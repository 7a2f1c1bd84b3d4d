// Draws a random key: for a read from all keys; for an entry of the log from the first ones only, because all nodes must
// draw the same key and no entry may take long.
import type { ByteString } from '../protocol/bytes/byte-string.ts';
import { NO_ADDRESS } from './records/byte-arena.ts';
import type { KeyStore } from './records/key-store.ts';

/** At most so many keys are counted off, from the first one on. */
const WALK_KEYS_MAX = 4096;
/** A key that is counted off is as much work as reading so many bytes. */
const KEY_BYTES = 64;
/** One draw in four succeeds at the least, unless keys have ended. */
const DRAWS_MAX = 64;

/** One of the first 4,096 keys, the same on every node for the same 32-bit seed. Null when there is no key. */
export function seededKey(store: KeyStore, seed: number): ByteString | null {
  const { count } = store;
  let left = count === 0 ? 0 : seed % Math.min(count, WALK_KEYS_MAX);
  const { records, time } = store;
  for (let position = records.seek(''); ; position = records.next(position)) {
    const address = records.at(position);
    if (address === NO_ADDRESS) return null;
    store.addWork(KEY_BYTES);
    if (records.hasEnded(address, time)) continue;
    if (left === 0) return records.keyAt(address);
    left--;
  }
}

/** Any key, all with the same probability. `random`: like Math.random. Null when there is no key. */
export function randomKey(store: KeyStore, random: () => number): ByteString | null {
  if (store.count <= WALK_KEYS_MAX) return seededKey(store, Math.floor(random() * WALK_KEYS_MAX * 64));
  const { records, time } = store;
  for (let draws = 0; draws < DRAWS_MAX; draws++) {
    const address = records.draw(random);
    if (address !== NO_ADDRESS && !records.hasEnded(address, time)) return records.keyAt(address);
  }
  // Nearly all keys have ended and only wait to be removed.
  return seededKey(store, Math.floor(random() * WALK_KEYS_MAX));
}
