// Logs rejected peer connections without flooding the log: a rejected peer tries again several times a second.
import type { Logger } from '../../platform/log.ts';

const INTERVAL_MS = 1000;
const SAME_REASON_INTERVAL_MS = 60_000;

export class RefusalLog {
  readonly #log: Logger;
  /** When each recent reason was logged. */
  readonly #loggedMs = new Map<string, number>();
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(log: Logger) {
    this.#log = log;
  }

  write(reason: string, address: string, nowMs = performance.now()): void {
    if (nowMs - this.#lastMs < INTERVAL_MS) return;
    for (const [logged, atMs] of this.#loggedMs)
      if (nowMs - atMs >= SAME_REASON_INTERVAL_MS) this.#loggedMs.delete(logged);
    if (this.#loggedMs.has(reason)) return;
    this.#loggedMs.set(reason, nowMs);
    this.#lastMs = nowMs;
    this.#log.warn({ reason, address }, `rejected a peer connection: ${reason}`);
  }
}
