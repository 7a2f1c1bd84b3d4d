// Writes keys of its own all the time, remembers which writes were acknowledged, and reads them back to find lost ones. Its keys
// can be removed at the end.
import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { sleep } from '../../../engine/client/timer.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { RouteTracker } from './route-tracker.ts';

const WRITERS_COUNT = 4;
const WRITE_INTERVAL_MS = 15;
const DELETES_IN_ONE_MAX = 100;
const RESTS_AFTER_MS = 60_000;

export type WriteCheckerClient = Pick<Client, 'get' | 'set' | 'scan' | 'txn' | 'close'>;

export interface WriteCheckerOptions {
  client: WriteCheckerClient;
  /** All keys begin with it. */
  prefix: string;
  /** Writes at this steady rate and reads only every tenth key. By default, each writer pauses briefly and reads every key. */
  ratePerSecond?: number;
}

export class WriteChecker {
  readonly route = new RouteTracker();
  readonly #options: WriteCheckerOptions;
  readonly #acknowledged = new Map<string, string>();
  readonly #unknown = new Map<string, string>();
  /** Keys of somebody else that look like its own. They are left alone. */
  readonly #foreign = new Set<string>();
  #writesCount = 0;
  /** When writing began. */
  #startedAt = 0;
  #writers: readonly Promise<void>[] = [];
  /** When the last acknowledged write was sent and answered, in milliseconds since 1970; null before the first. */
  lastAcknowledged: { startedAt: number; at: number } | null = null;
  #isStarted = false;
  /** When the last paced write was due, by `performance.now()`. */
  #dueAt = 0;
  #rests = false;

  constructor(options: WriteCheckerOptions) {
    this.#options = options;
  }

  get isWriting(): boolean {
    return this.#isStarted && !this.#rests;
  }

  get acknowledged(): number {
    return this.#acknowledged.size;
  }

  /** The number of writes with an unknown outcome. */
  get unknown(): number {
    return this.#unknown.size;
  }

  /** In milliseconds since 1970. Infinite while it rests. */
  get writesSince(): number {
    return this.isWriting ? this.#startedAt : Number.POSITIVE_INFINITY;
  }

  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#startedAt = wallClockMs();
    this.#writers = Array.from({ length: WRITERS_COUNT }, () => this.#keepWriting());
  }

  /** Resolves when every write has its answer. */
  async stop(): Promise<void> {
    this.#isStarted = false;
    await Promise.all(this.#writers);
  }

  /** Pauses the writes if `read` takes more than a minute, because a lesson can stay open for days. */
  async restDuring(read: () => void | Promise<void>, onChange?: (isPaused: boolean) => void): Promise<void> {
    const timer = setTimeout(() => {
      this.#rests = this.#isStarted;
      if (this.#rests) onChange?.(true);
    }, RESTS_AFTER_MS);
    try {
      await read();
    } finally {
      clearTimeout(timer);
      if (this.#rests) {
        this.#rests = false;
        this.#startedAt = wallClockMs();
        onChange?.(false);
      }
    }
  }

  /** Counts the acknowledged writes that it reads back, those that are missing, and the timed-out writes that are present. */
  async readBack(): Promise<{ checked: number; lost: number; committed: number }> {
    // Copies, because the scan may miss writes that end while it runs.
    const acknowledged = [...this.#acknowledged];
    const timedOut = [...this.#unknown];
    const found = new Map<unknown, unknown>();
    for await (const { key, value } of this.#options.client.scan({ prefix: this.#options.prefix })) {
      found.set(key, value);
    }
    return {
      checked: acknowledged.length,
      lost: acknowledged.filter(([key, value]) => found.get(key) !== value).length,
      committed: timedOut.filter(([key, value]) => found.get(key) === value).length,
    };
  }

  async removeKeys(deadlineMs?: number): Promise<void> {
    const { client, prefix } = this.#options;
    const keys: string[] = [];
    for await (const { key, value } of client.scan({ prefix, deadlineMs })) {
      if (typeof key !== 'string') continue;
      const own = this.#nthWrite(Number(key.slice(prefix.length)));
      if (key !== own.key) continue;
      if (value === own.value) keys.push(key);
      else this.#foreign.add(key);
    }
    await deleteKeys(client, keys, deadlineMs);
  }

  #nthWrite(number: number): { key: string; value: string } {
    return { key: `${this.#options.prefix}${String(number).padStart(5, '0')}`, value: `write ${number}` };
  }

  async #keepWriting(): Promise<void> {
    const { ratePerSecond } = this.#options;
    while (this.#isStarted) {
      if (this.#rests) {
        await sleep(WRITE_INTERVAL_MS);
        continue;
      }
      this.#writesCount += 1;
      const { key, value } = this.#nthWrite(this.#writesCount);
      if (this.#foreign.has(key)) continue;
      const startedAt = wallClockMs();
      this.route.sent();
      try {
        const { receipt } = await this.#options.client.set(key, value);
        this.#acknowledged.set(key, value);
        this.lastAcknowledged = { startedAt, at: wallClockMs() };
        this.route.acknowledged(receipt.nodeId);
        // This read is only for LiveJudge, which checks the answer if there is one.
        if (ratePerSecond === undefined || this.acknowledged % 10 === 0)
          void this.#options.client.get(key).catch(() => {});
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (error.outcome === 'unknown') this.#unknown.set(key, value);
      }
      await sleep(ratePerSecond === undefined ? WRITE_INTERVAL_MS : this.#reserveSlotMs(ratePerSecond));
    }
  }

  /** Returns the delay until the next free slot, which all writers share. */
  #reserveSlotMs(ratePerSecond: number): number {
    const now = performance.now();
    this.#dueAt = Math.max(now, this.#dueAt + 1000 / ratePerSecond);
    return this.#dueAt - now;
  }
}

/** A hundred at a time. The deadline is that of each time. */
export async function deleteKeys(
  client: Pick<Client, 'txn'>,
  keys: readonly string[],
  deadlineMs?: number,
): Promise<void> {
  for (let from = 0; from < keys.length; from += DELETES_IN_ONE_MAX) {
    const some = keys.slice(from, from + DELETES_IN_ONE_MAX);
    const success = some.map((key) => ({ command: 'delete', key }) as const);
    await client.txn({ success }, { deadlineMs });
  }
}
