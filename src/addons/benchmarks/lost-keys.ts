// Kills all nodes during writes, and counts the acknowledged keys that are lost.
import { setTimeout as pause } from 'node:timers/promises';
import { createClient } from '../../../engine/client/client.ts';
import { READY_MS, withCluster } from './failover.ts';

export interface LostKeys {
  kills: number;
  acknowledged: number;
  lost: number;
}

const WRITERS = 16;
const LOAD_MS = 500;
const READS_IN_FLIGHT = 100;

export function measureLostKeys(
  entry: string,
  kills: number,
  onStep: (what: string) => void,
): Promise<LostKeys> {
  return withCluster('quorumlab', entry, async (cluster) => {
    const keys: string[] = [];
    for (let kill = 1; kill <= kills; kill++) {
      onStep(`SIGKILL of all nodes, ${kill} of ${kills} …`);
      await cluster.untilWhole(READY_MS);
      const client = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
      const writers = Array.from({ length: WRITERS }, async (_, writer) => {
        for (let sequence = 0; ; sequence++) {
          const key = `key-${kill}-${writer}-${sequence}`;
          await client.set(key, key);
          keys.push(key);
        }
      });
      // A write that fails before the kill fails the benchmark. Closing the client ends the writers.
      await Promise.race([pause(LOAD_MS), ...writers])
        .then(() => cluster.kill())
        .finally(() => client.close());
      await Promise.allSettled(writers);
      await cluster.startAll();
    }
    const reader = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
    try {
      return { kills, acknowledged: keys.length, lost: await countLostKeys(keys, (key) => reader.get(key)) };
    } finally {
      reader.close();
    }
  });
}

/** Counts the keys that are missing or have a wrong value. Each key was written with its name as its value. */
export async function countLostKeys(
  keys: readonly string[],
  read: (key: string) => Promise<{ value: unknown }>,
): Promise<number> {
  let lost = 0;
  for (let start = 0; start < keys.length; start += READS_IN_FLIGHT) {
    const batch = keys.slice(start, start + READS_IN_FLIGHT);
    const items = await Promise.all(batch.map(read));
    lost += batch.filter((key, index) => items[index]?.value !== key).length;
  }
  return lost;
}
