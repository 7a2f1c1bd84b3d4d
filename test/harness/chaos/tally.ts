// Counts the operations of a run by kind and outcome, measures throughput and latency for each second, and finds pauses in
// which no write was acknowledged.

export const OPERATION_KINDS = [
  'read',
  'stale read',
  'scan',
  'set',
  'delete',
  'cas',
  'bulk',
  'incr',
] as const;
export type OperationKind = (typeof OPERATION_KINDS)[number];
/** `failed`: it was certainly not applied. */
export type OperationOutcome = 'ok' | 'failed' | 'unknown';

export interface Second {
  /** Operations that ended in this second. */
  ok: number;
  failed: number;
  unknown: number;
  /** Latency of those that succeeded; 0 when none did. */
  p50Ms: number;
  p99Ms: number;
}

export interface Pause {
  /** From the last acknowledged write before the pause to the first one after it. */
  fromMs: number;
  untilMs: number;
  /** For how much of the pause the faults left a majority that works, so that writes should have gone on. */
  wellMs: number;
}

/** Shorter pauses are not listed. */
const PAUSE_MS_MIN = 250;
const PAUSES_KEPT_MAX = 500;
const LATENCIES_A_SECOND_MAX = 5000;

export const READS: ReadonlySet<OperationKind> = new Set(['read', 'stale read', 'scan']);

export class Tally {
  readonly operations = new Map<OperationKind, Record<OperationOutcome, number>>();
  readonly seconds: Second[] = [];
  readonly pauses: Pause[] = [];
  longestPause: Pause | null = null;
  longestWellMs = 0;
  /** How often a write was sent again after an unknown outcome. */
  repeats = 0;
  acknowledgedWrites = 0;
  #latencies: number[] = [];
  #lastWriteMs = 0;
  #wellMs = 0;

  constructor() {
    for (const kind of OPERATION_KINDS) this.operations.set(kind, { ok: 0, failed: 0, unknown: 0 });
  }

  get total(): number {
    let total = 0;
    for (const { ok, failed, unknown } of this.operations.values()) total += ok + failed + unknown;
    return total;
  }

  /** Counts an operation that took `latencyMs` and ended `atMs` after the beginning of the run. */
  ended(
    kind: OperationKind,
    outcome: OperationOutcome,
    { atMs, latencyMs }: { atMs: number; latencyMs: number },
  ): void {
    const counts = this.operations.get(kind);
    if (counts !== undefined) counts[outcome] += 1;
    const second = this.#secondAt(atMs);
    second[outcome] += 1;
    if (outcome !== 'ok') return;
    if (this.#latencies.length < LATENCIES_A_SECOND_MAX) this.#latencies.push(latencyMs);
    if (READS.has(kind)) return;
    this.acknowledgedWrites += 1;
    this.#endPause(atMs);
  }

  /** Call this often, with whether a majority has worked in the `elapsedMs` before `atMs`. */
  watched(atMs: number, { elapsedMs, isMajorityWell }: { elapsedMs: number; isMajorityWell: boolean }): void {
    if (isMajorityWell) this.#wellMs += elapsedMs;
    this.#measurePause(atMs);
  }

  /** How long a majority has worked since the last acknowledged write. */
  get missingMs(): number {
    return this.#wellMs;
  }

  /** Closes the last second. */
  finish(): void {
    this.#closeSecond();
  }

  /** Returns the pause since the last acknowledged write, or null before the first. */
  #measurePause(atMs: number): Pause | null {
    if (this.#lastWriteMs === 0) return null;
    const lengthMs = atMs - this.#lastWriteMs;
    const pause = { fromMs: this.#lastWriteMs, untilMs: atMs, wellMs: Math.min(this.#wellMs, lengthMs) };
    const longest = this.longestPause;
    if (longest === null || lengthMs > longest.untilMs - longest.fromMs) this.longestPause = pause;
    this.longestWellMs = Math.max(this.longestWellMs, pause.wellMs);
    return pause;
  }

  #endPause(atMs: number): void {
    const pause = this.#measurePause(atMs);
    const isListed = pause !== null && atMs - pause.fromMs >= PAUSE_MS_MIN;
    if (isListed && this.pauses.length < PAUSES_KEPT_MAX) this.pauses.push(pause);
    this.#lastWriteMs = atMs;
    this.#wellMs = 0;
  }

  #secondAt(atMs: number): Second {
    const at = Math.floor(atMs / 1000);
    while (this.seconds.length <= at) {
      this.#closeSecond();
      this.seconds.push({ ok: 0, failed: 0, unknown: 0, p50Ms: 0, p99Ms: 0 });
    }
    return this.seconds[this.seconds.length - 1] as Second;
  }

  #closeSecond(): void {
    const second = this.seconds.at(-1);
    const sorted = this.#latencies.sort((a, b) => a - b);
    this.#latencies = [];
    if (second === undefined || sorted.length === 0) return;
    second.p50Ms = sorted[Math.floor(sorted.length / 2)] ?? 0;
    second.p99Ms = sorted[Math.floor(sorted.length * 0.99)] ?? 0;
  }
}
