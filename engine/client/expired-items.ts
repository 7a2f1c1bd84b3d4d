// Filters the items of a restore or a bulk write. Writing an expired item would delete a live key of the same name.
import type { BulkItem, Client } from './client-api.ts';

/** Omits the items that have expired by the cluster's clock, which can differ from the local one. */
export async function withoutExpired(
  client: Pick<Client, 'run'>,
  items: readonly BulkItem[],
): Promise<readonly BulkItem[]> {
  if (items.every(([, , expiry]) => expiry?.expiresAt === undefined)) return items;
  // The reply has the time whether or not the key exists.
  const { time } = await client.run({ command: 'ttl', key: 'quorumlab:time' });
  if (time === null)
    throw new Error(
      'the node does not report its time, so expired items cannot be skipped. Upgrade the node',
    );
  return items.filter(([, , expiry]) => (expiry?.expiresAt ?? Infinity) > time);
}
