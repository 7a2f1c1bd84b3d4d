// Measures whether a load falls short of its rate, and what limits it.

import type { LoadShortfall } from '../../analysis/model/cluster-view.ts';
import type { WorkloadRequest } from '../../shared/contract.ts';

const SAMPLE_MS = 1000;
/** A shortfall must last this many samples, so a brief outage does not count. */
const SAMPLE_COUNT = 4;
/** This many of the latest samples give its values, and suffice to withdraw it. */
const RECENT_COUNT = 2;
const RATE_SHARE_MIN = 0.9;
const EMPTY_SAMPLE = { elapsedMs: 0, busyMs: 0, acknowledged: 0, errors: 0 };
type Sample = typeof EMPTY_SAMPLE;

export class ShortfallMeter {
  readonly #request: WorkloadRequest;
  #samples: Sample[] = [];
  #current = { ...EMPTY_SAMPLE };
  #inFlight = 0;
  #advancedAt = performance.now();
  #result: { shortfall?: LoadShortfall } = {};

  constructor(request: WorkloadRequest) {
    this.#request = request;
  }

  sent(): void {
    this.#advance();
    this.#inFlight += 1;
  }

  ended(isAcknowledged: boolean): void {
    this.#advance();
    this.#inFlight -= 1;
    this.#current[isAcknowledged ? 'acknowledged' : 'errors'] += 1;
  }

  report(): { shortfall?: LoadShortfall } {
    this.#advance();
    if (this.#current.elapsedMs < SAMPLE_MS) return this.#result;
    this.#samples = [...this.#samples, this.#current].slice(-SAMPLE_COUNT);
    this.#current = { ...EMPTY_SAMPLE };
    const ratePerMsMin = (RATE_SHARE_MIN * this.#request.ratePerSecond) / 1000;
    const short = this.#samples.filter((sample) => sample.acknowledged < ratePerMsMin * sample.elapsedMs);
    if (short.length === SAMPLE_COUNT) this.#result = { shortfall: this.#measure() };
    else if (!this.#samples.slice(-RECENT_COUNT).some((sample) => short.includes(sample))) this.#result = {};
    return this.#result;
  }

  #advance(): void {
    const elapsedMs = performance.now() - this.#advancedAt;
    this.#advancedAt += elapsedMs;
    this.#current.elapsedMs += elapsedMs;
    this.#current.busyMs += elapsedMs * this.#inFlight;
  }

  #measure(): LoadShortfall {
    const sum = (field: keyof Sample): number =>
      this.#samples.slice(-RECENT_COUNT).reduce((total, each) => total + each[field], 0);
    const acknowledged = sum('acknowledged');
    const ratePerSecond = Math.round((1000 * acknowledged) / sum('elapsedMs'));
    if (acknowledged === 0) return { ratePerSecond, limit: 'stalled' };
    if (sum('errors') > acknowledged * (1 - RATE_SHARE_MIN)) return { ratePerSecond, limit: 'errors' };
    const isMostlyIdle = sum('busyMs') < (this.#request.clients * sum('elapsedMs')) / 2;
    if (isMostlyIdle) return { ratePerSecond, limit: 'pacing' };
    return { ratePerSecond, limit: 'latency', latencyMs: sum('busyMs') / acknowledged };
  }
}
