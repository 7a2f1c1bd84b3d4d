// A chaos client that overwrites a few keys with large values. Its batches make nodes prepare sparse segments, and its keys
// make snapshots large enough to be deferred.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { Random } from '../../../engine/platform/random.ts';

/** Each value needs a segment of its own, whose average batch is then large enough for the next one to be sparse. */
export const LARGE_VALUE_SETTINGS = { logSegmentBytes: 128 * 1024 };
const VALUE_BYTES = 160 * 1024;
const KEYS = 6;
const PAUSE_MS = [200, 600] as const;
const DEADLINE_MS = 3000;

export class LargeValues {
  readonly #client: Client;
  readonly #random: Random;
  /** For each key, the number of its last acknowledged write. */
  readonly #acknowledged = new Map<string, number>();
  /** The numbers of the writes with an unknown outcome, which may take effect at any later time. */
  readonly #unknown = new Set<number>();
  readonly #stopping = new AbortController();
  #writes = 0;

  constructor(addresses: readonly string[], random: Random) {
    this.#client = createClient({ addresses, random: random.fork('retries').next });
    this.#random = random;
  }

  /** Writes every key, and then one or two at a time. Resolves after `stop`, when the last write has ended. */
  async run(): Promise<void> {
    const { signal } = this.#stopping;
    try {
      for (let count = KEYS; !signal.aborted; count = this.#random.pick([1, 2])) {
        for (let done = 0; done < count && !signal.aborted; done++) await this.#write();
        await sleep(this.#random.within(PAUSE_MS), undefined, { signal }).catch(() => {});
      }
    } finally {
      this.#client.close();
    }
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Returns the keys whose final value is neither their last acknowledged write nor a write with an unknown outcome. */
  lostKeys(state: ReadonlyMap<string, string>): string[] {
    const lost: string[] = [];
    for (const [key, last] of this.#acknowledged) {
      const possible = [last, ...this.#unknown].filter((write) => keyOf(write) === key);
      if (!possible.some((write) => state.get(key) === largeValueOf(write))) lost.push(key);
    }
    return lost;
  }

  async #write(): Promise<void> {
    const write = this.#writes++;
    try {
      await this.#client.set(keyOf(write), largeValueOf(write), { deadlineMs: DEADLINE_MS });
      this.#acknowledged.set(keyOf(write), write);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (error.outcome === 'unknown') this.#unknown.add(write);
    }
  }
}

function keyOf(write: number): string {
  return `large/${write % KEYS}`;
}

function largeValueOf(write: number): string {
  return ''.padEnd(VALUE_BYTES, `${write}.`);
}
