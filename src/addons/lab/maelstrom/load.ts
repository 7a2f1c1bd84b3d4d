// Generates reads, writes and cas operations at a given rate.
//
// Every written value is unique, so a read identifies its write. Keys are retired after a fixed number of operations and
// have few concurrent ones, which bounds the search of the linearizability checker.
import type { Random } from '../../../../engine/platform/random.ts';
import type { ClientRequest, ClientResult } from './types.ts';

const OPERATIONS_PER_KEY = 80;
const PENDING_PER_KEY = 5;
const TICK_MS = 10;
/** After a stall, the load catches up on at most this much time. */
const BACKLOG_MS = 100;

interface Key {
  key: number;
  started: number;
  pending: number;
  /** The value that was last read or written successfully. */
  value: number;
}

export class Load {
  readonly #random: Random;
  readonly #call: (request: ClientRequest) => Promise<ClientResult>;
  readonly #keys: Key[] = [];
  #timer: NodeJS.Timeout | undefined;
  #nextKey = 0;
  #lastValue = 0;

  constructor(random: Random, call: (request: ClientRequest) => Promise<ClientResult>) {
    this.#random = random;
    this.#call = call;
  }

  /** `rate` is in operations per second. 0 stops the load. */
  setRate(rate: number): void {
    clearInterval(this.#timer);
    if (rate <= 0) return;
    const keyCount = Math.min(100, Math.max(4, Math.ceil(rate / PENDING_PER_KEY)));
    let due = 1;
    let tickAt = performance.now();
    this.#timer = setInterval(() => {
      const now = performance.now();
      due += (Math.min(now - tickAt, BACKLOG_MS) * rate) / 1000;
      tickAt = now;
      for (; due >= 1; due -= 1) void this.#operate(this.#random.below(keyCount));
    }, TICK_MS);
  }

  async #operate(slot: number): Promise<void> {
    let key = this.#keys[slot];
    if (key === undefined || key.started >= OPERATIONS_PER_KEY) {
      key = { key: this.#nextKey++, started: 0, pending: 0, value: 0 };
      this.#keys[slot] = key;
    }
    if (key.pending >= PENDING_PER_KEY) return;
    const value = ++this.#lastValue;
    const request = this.#requestFor(key, value);
    key.started += 1;
    key.pending += 1;
    // The call is rejected while no node is running.
    const result = await this.#call(request).catch(() => null);
    key.pending -= 1;
    if (result?.type !== 'ok') return;
    if (request.f !== 'read') key.value = value;
    else if (typeof result.value === 'number') key.value = result.value;
  }

  #requestFor({ key, value: known }: Key, value: number): ClientRequest {
    const choice = this.#random.next();
    if (choice < 0.4) return { f: 'read', key };
    return choice < 0.75 || known === 0
      ? { f: 'write', key, value }
      : { f: 'cas', key, from: known, to: value };
  }
}
