// The load of a chaos run. Its clients all use the same group of keys, a generation, and after some seconds the next one.
// When no call on an old generation is under way any more, its history is checked and written to the history file.
import { createClient } from '../../../engine/client/client.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { CounterChecker } from '../simulator/checkers/counters.ts';
import { Generation, judge } from './generation.ts';
import type { HistoryFile } from './history-file.ts';
import type { LargeValues } from './large-values.ts';
import { RecordingClient, type RecordingClientOptions } from './recording-client.ts';
import type { Tally } from './tally.ts';

export interface ChaosWorkloadOptions {
  clients: number;
  /** An additional client, in runs with large values. */
  largeValues: LargeValues | null;
  addresses: readonly string[];
  random: Random;
  tally: Tally;
  onWrite: RecordingClientOptions['onWrite'];
  counters: CounterChecker;
  history: HistoryFile;
  now: () => number;
  onViolation: (message: string) => void;
  /** The checker has given up before it knew whether a history is linearizable. */
  onUndecided: (message: string) => void;
}

/** After so many calls the next generation begins. Short histories can be checked quickly. */
const CALLS_MAX = 500;
const AGE_MS_MAX = 8_000;

export class ChaosWorkload {
  readonly #options: ChaosWorkloadOptions;
  readonly #clients: RecordingClient[] = [];
  readonly #closers: (() => void)[] = [];
  #running: Promise<void>[] = [];
  #current: Generation;
  /** Old generations that still have calls under way. */
  #leaving: Generation[] = [];
  #generations = 1;

  constructor(options: ChaosWorkloadOptions) {
    this.#options = options;
    this.#current = new Generation(1, options.now());
    for (let id = 1; id <= options.clients; id++) this.#addClient(id);
  }

  get generations(): number {
    return this.#generations;
  }

  #addClient(id: number): void {
    const { addresses, random, tally, counters, now, onViolation, onWrite } = this.#options;
    const own = random.fork(`client ${id}`);
    const client = createClient({ addresses, random: own.fork('retries').next });
    this.#closers.push(() => client.close());
    const generation = (): Generation => this.#generation();
    this.#clients.push(
      new RecordingClient({
        id,
        client,
        random: own,
        tally,
        counters,
        now,
        generation,
        onViolation,
        onWrite,
      }),
    );
  }

  /** `onFailure` gets errors that are no ClientError: programming errors. */
  start(onFailure: (error: unknown) => void): void {
    const { largeValues } = this.#options;
    const clients = largeValues === null ? this.#clients : [...this.#clients, largeValues];
    this.#running = clients.map((client) => client.run().catch(onFailure));
  }

  /** Resolves when no call is under way, and all of the history is on the tape. */
  async stop(): Promise<void> {
    for (const client of this.#clients) client.stop();
    this.#options.largeValues?.stop();
    await Promise.all(this.#running);
    for (const close of this.#closers) close();
    this.#leaving.push(this.#current);
    this.#storeFinished();
  }

  #generation(): Generation {
    const { now } = this.#options;
    const { used, beganAtMs } = this.#current;
    if (used >= CALLS_MAX || (used > 0 && now() - beganAtMs > AGE_MS_MAX)) {
      this.#leaving.push(this.#current);
      this.#generations += 1;
      this.#current = new Generation(this.#generations, now());
    }
    this.#storeFinished();
    return this.#current;
  }

  #storeFinished(): void {
    if (this.#leaving.every(({ open }) => open > 0)) return;
    const finished = this.#leaving.filter(({ open }) => open === 0);
    this.#leaving = this.#leaving.filter(({ open }) => open > 0);
    for (const generation of finished) this.#store(generation);
  }

  #store(generation: Generation): void {
    const { history, onViolation, onUndecided } = this.#options;
    const entries = generation.entries();
    if (entries.length === 0) return;
    const { result, reason } = judge(entries);
    if (result === 'violation') onViolation(`not linearizable: ${reason}`);
    if (result === 'undecided') onUndecided(reason);
    history.append(generation.number, entries);
  }
}
