// Writes to a cluster, and checks its nodes against the replies. Every write has its own keys, so none hides a lost one.
import assert from 'node:assert/strict';
import { type Client, createClient } from '../../engine/client/client.ts';
import { ClientError } from '../../engine/client/client-error.ts';
import type { Random } from '../../engine/platform/random.ts';
import { staleScan } from '../../test/harness/chaos/stale-scan.ts';
import { waitFor } from '../windows/support.mjs';

const WRITERS = 4;
const DEADLINE_MS = 60_000;

interface Write {
  keys: string[];
  value: string;
  /** Whether the write was acknowledged or has been read. */
  mustExist: boolean;
}

export class Workload {
  acknowledged = 0;
  readonly #writes: Write[] = [];
  readonly #addresses: string[];
  readonly #random: Random;

  constructor(addresses: string[], random: Random) {
    this.#addresses = addresses;
    this.#random = random;
  }

  /** Runs the writers until `action` ends. A bulk write has up to `paddingBytesMax` between its two checked keys. */
  async during(paddingBytesMax: number, action: () => Promise<void>): Promise<void> {
    const client = createClient({ addresses: this.#addresses, deadlineMs: DEADLINE_MS });
    const writers = Array.from({ length: WRITERS }, async () => {
      try {
        for (;;) await this.#write(client, paddingBytesMax);
      } catch (error) {
        if (!(error instanceof ClientError && error.code === 'CLOSED')) throw error;
      }
    });
    await Promise.all([...writers, action().finally(() => client.close())]);
  }

  waitForWrites(count: number): Promise<void> {
    const goal = this.acknowledged + count;
    return waitFor(`${count} acknowledged writes`, () => this.acknowledged >= goal);
  }

  /** Checks that each node has every acknowledged write, and all or nothing of every other write. */
  async verify(): Promise<void> {
    const client = createClient({ addresses: this.#addresses, deadlineMs: DEADLINE_MS });
    const barrier = `after ${this.#writes.length} writes`;
    await client.set('barrier', barrier).finally(() => client.close());
    await Promise.all(this.#addresses.map((address) => this.#verifyNode(address, barrier)));
  }

  async #verifyNode(address: string, barrier: string): Promise<void> {
    const client = createClient({ addresses: [address], stay: true, deadlineMs: DEADLINE_MS });
    const isCaughtUp = async () => (await client.get('barrier', { consistency: 'stale' })).value === barrier;
    await waitFor(`${address} to catch up`, isCaughtUp).finally(() => client.close());
    const state = await staleScan(address);
    for (const write of this.#writes) {
      const found = write.keys.filter((key) => state.get(key) === write.value).length;
      if (found === write.keys.length) write.mustExist = true;
      else if (found > 0) assert.fail(`${address} has only a part of the bulk write ${write.keys}`);
      else if (write.mustExist) assert.fail(`${address} lost the write ${write.keys}`);
    }
  }

  async #write(client: Client, paddingBytesMax: number): Promise<void> {
    const value = `v${this.#writes.length}`;
    const [first, last] = [`first:${value}`, `last:${value}`];
    const isBulk = this.#random.chance(0.5);
    const write = { keys: isBulk ? [first, last] : [first], value, mustExist: false };
    this.#writes.push(write);
    if (isBulk) {
      const padding = 'x'.repeat(this.#random.below(paddingBytesMax));
      await client.bulkSet(Object.entries({ [first]: value, padding, [last]: value }));
    } else {
      await client.set(first, value);
    }
    write.mustExist = true;
    this.acknowledged++;
  }
}
