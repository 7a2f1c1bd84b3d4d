// The keys that a load writes.
import type { Client } from '../../../engine/client/client-api.ts';
import { deleteKeys } from './write-checker.ts';

const KEYS_MAX = 10_000;
/** Of all values of a load together, which every node keeps in memory. */
const STORED_BYTES_MAX = 32 * 1024 * 1024;

export function loadKey(appPrefix: string, number: number | ''): string {
  return `${appPrefix}load:${number}`;
}

export async function removeLoadKeys(client: Pick<Client, 'scan' | 'txn'>, appPrefix: string): Promise<void> {
  const prefix = loadKey(appPrefix, '');
  const keys: string[] = [];
  for await (const { key } of client.scan({ prefix }))
    if (typeof key === 'string' && /^\d+$/.test(key.slice(prefix.length))) keys.push(key);
  await deleteKeys(client, keys);
}

/** How many keys a load writes to: fewer when its values are large. */
export function loadKeysCount(valueBytes: number): number {
  return Math.min(KEYS_MAX, Math.floor(STORED_BYTES_MAX / valueBytes));
}
