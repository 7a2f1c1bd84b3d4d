// Measures the round trip to one peer with numbered probes, whose answers carry the same number. Lost probes do not count.

/** The answers to the last so many probes count. */
const PROBES_REMEMBERED = 64;
/** Weight of a new measurement in the average: a change of the link shows within about ten probes. */
const SAMPLE_WEIGHT = 1 / 4;

/** A measurement is steady if it differs from the average by less than this. */
const STEADY_MS = 5;
const STEADY_SAMPLES_MIN = 4;

export class RoundTrip {
  readonly #sentMs = new Float64Array(PROBES_REMEMBERED).fill(Number.NaN);
  #probe = 0;
  #smoothedMs: number | null = null;
  #steadySamples = 0;

  /** Null before the first answer. */
  get smoothedMs(): number | null {
    return this.#smoothedMs;
  }

  /** True if the last probe was answered and the recent measurements agree. */
  get isSteady(): boolean {
    const isAnswered = Number.isNaN(this.#sentMs[this.#probe % PROBES_REMEMBERED]);
    return isAnswered && this.#steadySamples >= STEADY_SAMPLES_MIN;
  }

  /** Returns the number for a probe that is sent now; from 1. */
  nextProbe(nowMs: number): number {
    this.#probe++;
    this.#sentMs[this.#probe % PROBES_REMEMBERED] = nowMs;
    return this.#probe;
  }

  /** The answer to a probe. Ignored when no such probe was sent, it was answered before, or it is too old. */
  answer(probe: number, nowMs: number): void {
    if (probe > this.#probe || probe <= this.#probe - PROBES_REMEMBERED) return;
    const at = probe % PROBES_REMEMBERED;
    const sampleMs = nowMs - (this.#sentMs[at] as number);
    if (Number.isNaN(sampleMs)) return;
    this.#sentMs[at] = Number.NaN;
    const isSteady = Math.abs(sampleMs - (this.#smoothedMs ?? sampleMs)) < STEADY_MS;
    this.#steadySamples = isSteady ? this.#steadySamples + 1 : 0;
    this.#smoothedMs =
      this.#smoothedMs === null ? sampleMs : this.#smoothedMs + SAMPLE_WEIGHT * (sampleMs - this.#smoothedMs);
  }

  /** For a new connection, to which the measurements of the old one do not apply. */
  reset(): void {
    this.#sentMs.fill(Number.NaN);
    this.#smoothedMs = null;
    this.#steadySamples = 0;
  }
}
