// One client of a chaos run. Makes random calls, one at a time, and records when each began and ended. A write with an unknown
// outcome is sent again in its session, which must not apply it twice.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client.ts';
import { ClientError, type WriteSession } from '../../../engine/client/client-error.ts';
import type { WriteOptions } from '../../../engine/client/options.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { WriteAttempt } from '../../../src/analysis/incident/reports.ts';
import type { CounterChecker } from '../simulator/checkers/counters.ts';
import { type Generation, REGISTERS, type RecordedCall } from './generation.ts';
import { type OperationKind, type OperationOutcome, READS, type Tally } from './tally.ts';

export interface RecordingClientOptions {
  id: number;
  client: Client;
  random: Random;
  tally: Tally;
  counters: CounterChecker;
  /** Milliseconds since the run began. */
  now: () => number;
  /** Returns the generation whose keys the next call uses. */
  generation: () => Generation;
  /** For errors that need no history: two increments with the same result, or keys written together that differ. */
  onViolation: (message: string) => void;
  /** Called when a write is sent, and when that attempt has ended. */
  onWrite: (attempt: WriteAttempt) => void;
}

/** One call, with its records in the history. A call on several keys has a record for each. */
interface Call {
  kind: OperationKind;
  /** Resolves to the receipt of a write. */
  run: (options: WriteOptions) => Promise<Receipt | null>;
  records: RecordedCall[];
  /** Only for an increment. */
  counter: { key: string; call: number } | null;
}

/** Short deadlines end during a failover, so that outcomes are unknown and writes are sent again. */
const DEADLINES_MS = [60, 200, 600, 3000, 3000];
const REPEATS_MAX = 4;
/** The share of writes with an unknown outcome that are sent again. */
const REPEATED_SHARE = 0.8;
const THINK_MS_MAX = 25;
const TWIN_NAMES = ['a', 'b', 'c'];

export class RecordingClient {
  readonly #options: RecordingClientOptions;
  /** The value of each key that this client saw last, for compare-and-swap. */
  #seen = new Map<string, string | null>();
  #seenGeneration = 0;
  #values = 0;
  #isStopping = false;

  constructor(options: RecordingClientOptions) {
    this.#options = options;
  }

  /** Resolves after `stop`, when the last call has ended. */
  async run(): Promise<void> {
    const { random, generation } = this.#options;
    while (!this.#isStopping) {
      await sleep(random.below(THINK_MS_MAX));
      if (this.#isStopping) return;
      const keys = generation();
      if (keys.number !== this.#seenGeneration) this.#seen = new Map();
      this.#seenGeneration = keys.number;
      keys.open += 1;
      keys.used += 1;
      try {
        await this.#carryOut(this.#draw(keys));
      } finally {
        keys.open -= 1;
      }
    }
  }

  /** Makes no further calls. */
  stop(): void {
    this.#isStopping = true;
  }

  #newValue(): string {
    this.#values += 1;
    const value = `c${this.#options.id}.${this.#values}`;
    // Some values are long, so that snapshots are needed and messages come in several pieces.
    return this.#options.random.chance(0.1) ? value.padEnd(400, '.') : value;
  }

  #record(keys: Generation, call: Pick<RecordedCall, 'f' | 'key' | 'value'>, lane = 0): RecordedCall {
    const { id, now } = this.#options;
    // In the history, a bulk write or a scan is one call for each key, made by several processes at the same time.
    const process = lane === 0 ? `c${id}` : `c${id}/${lane}`;
    return keys.invoke({ process, ...call, callMs: now() });
  }

  #draw(keys: Generation): Call {
    const { random } = this.#options;
    const key = keys.register(random.below(REGISTERS));
    const draw = random.below(100);
    if (draw < 27) return this.#read(keys, key);
    if (draw < 32) return this.#staleRead(key);
    if (draw < 37) return this.#readTwins(keys);
    if (draw < 57) return this.#set(keys, key);
    if (draw < 61) return this.#delete(keys, key);
    if (draw < 76) return this.#cas(keys, key);
    if (draw < 82) return this.#bulk(keys);
    if (draw < 86) return this.#writeTwins(keys);
    return this.#increment(keys);
  }

  #read(keys: Generation, key: string): Call {
    const { client } = this.#options;
    const record = this.#record(keys, { f: 'read', key, value: null });
    const run = async ({ deadlineMs }: WriteOptions) => {
      const { found, value } = await client.get(key, { deadlineMs });
      record.value = found ? String(value) : null;
      this.#seen.set(key, record.value);
      return null;
    };
    return { kind: 'read', run, records: [record], counter: null };
  }

  /** Not recorded, because a stale read need not be linearizable. */
  #staleRead(key: string): Call {
    const { client } = this.#options;
    const run = async ({ deadlineMs }: WriteOptions) => {
      await client.get(key, { deadlineMs, consistency: 'stale' });
      return null;
    };
    return { kind: 'stale read', run, records: [], counter: null };
  }

  #set(keys: Generation, key: string): Call {
    const { client } = this.#options;
    const value = this.#newValue();
    const record = this.#record(keys, { f: 'write', key, value });
    const run = async (options: WriteOptions) => (await client.set(key, value, options)).receipt;
    return { kind: 'set', run, records: [record], counter: null };
  }

  #delete(keys: Generation, key: string): Call {
    const { client } = this.#options;
    const record = this.#record(keys, { f: 'write', key, value: null });
    const run = async (options: WriteOptions) => (await client.delete(key, options)).receipt;
    return { kind: 'delete', run, records: [record], counter: null };
  }

  #cas(keys: Generation, key: string): Call {
    const { client } = this.#options;
    const expected = this.#seen.get(key) ?? null;
    const value = this.#newValue();
    const record = this.#record(keys, { f: 'cas', key, value: [expected, value] });
    const run = async (options: WriteOptions) => {
      const { swapped, current, receipt } = await client.cas(key, expected, value, options);
      const seen = current === null ? null : String(current);
      this.#seen.set(key, swapped ? value : seen);
      if (swapped) return receipt;
      record.f = 'read';
      record.value = seen;
      return receipt;
    };
    return { kind: 'cas', run, records: [record], counter: null };
  }

  #bulk(keys: Generation): Call {
    const { random } = this.#options;
    const value = this.#newValue();
    const first = random.below(REGISTERS);
    const names = Array.from({ length: 2 + random.below(3) }, (_, at) => keys.register(first + at));
    return this.#bulkOf(keys, names, value);
  }

  /** Writes all keys of one group. A scan must never see only some of them changed. */
  #writeTwins(keys: Generation): Call {
    const { random } = this.#options;
    const value = this.#newValue();
    const prefix = keys.twins(random.below(8));
    const names = TWIN_NAMES.map((name) => prefix + name);
    return this.#bulkOf(keys, names, value);
  }

  #bulkOf(keys: Generation, names: readonly string[], value: string): Call {
    const { client } = this.#options;
    const items = names.map((key) => [key, value] as const);
    const records = names.map((key, at) => this.#record(keys, { f: 'write', key, value }, at + 1));
    const run = async (options: WriteOptions) => (await client.bulkSet(items, options)).receipt;
    return { kind: 'bulk', run, records, counter: null };
  }

  #readTwins(keys: Generation): Call {
    const { client, random, onViolation } = this.#options;
    const prefix = keys.twins(random.below(8));
    const names = TWIN_NAMES.map((name) => prefix + name);
    const records = names.map((key, at) => this.#record(keys, { f: 'read', key, value: null }, at + 1));
    const run = async ({ deadlineMs }: WriteOptions) => {
      const { items } = await client.scanPage({ prefix, deadlineMs });
      const values = new Map(items.map(({ key, value }) => [String(key), String(value)]));
      for (const record of records) record.value = values.get(record.key) ?? null;
      const [first] = records;
      if (records.some(({ value }) => value !== first?.value)) {
        const seen = records.map(({ key, value }) => `${key} ${value}`).join(', ');
        onViolation(`keys of an atomic bulk write differ: ${seen}`);
      }
      return null;
    };
    return { kind: 'scan', run, records, counter: null };
  }

  #increment(keys: Generation): Call {
    const { client, random, counters } = this.#options;
    const key = keys.counter(random.below(8));
    const counter = { key, call: counters.call(key) };
    const run = async (options: WriteOptions) => {
      const { value, receipt } = await client.incr(key, 1, options);
      this.#guard(() => counters.answered(counter, String(value)));
      return receipt;
    };
    return { kind: 'incr', run, records: [], counter };
  }

  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#options.onViolation(error instanceof Error ? error.message : String(error));
    }
  }

  async #carryOut(call: Call): Promise<void> {
    const { tally, now, counters } = this.#options;
    const calledMs = now();
    const outcome = await this.#attempt(call);
    const atMs = now();
    // `info` is the history's word for an unknown outcome.
    const reply = outcome === 'ok' ? 'ok' : outcome === 'failed' ? 'fail' : 'info';
    for (const record of call.records) record.reply = { type: reply, atMs };
    if (outcome !== 'ok' && call.counter !== null) counters.unanswered(call.counter, outcome === 'unknown');
    tally.ended(call.kind, outcome, { atMs, latencyMs: atMs - calledMs });
  }

  async #attempt(call: Call): Promise<OperationOutcome> {
    const { random, tally, now } = this.#options;
    const onWrite = READS.has(call.kind) ? undefined : this.#options.onWrite;
    let session: WriteSession | null = null;
    let isInDoubt = false;
    for (let attempt = 0; ; attempt++) {
      const sentMs = now();
      onWrite?.({ stage: 'sent' });
      try {
        const receipt = await call.run({
          deadlineMs: random.pick(DEADLINES_MS),
          ...(session !== null && { session }),
        });
        onWrite?.(
          receipt ? { stage: 'acknowledged', latencyMs: now() - sentMs, receipt } : { stage: 'dropped' },
        );
        return 'ok';
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        onWrite?.({ stage: error.outcome === 'unknown' ? 'unknown' : 'failed', latencyMs: now() - sentMs });
        // When a later try fails for certain, the first one may still have been applied.
        if (error.outcome === 'unknown') isInDoubt = true;
        session = error.session ?? session;
        const mayRepeat = isInDoubt && session !== null && attempt < REPEATS_MAX && !this.#isStopping;
        if (!mayRepeat || !random.chance(REPEATED_SHARE)) return isInDoubt ? 'unknown' : 'failed';
        tally.repeats += 1;
      }
    }
  }
}
