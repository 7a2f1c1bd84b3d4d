// Bounds the outages of one launch by the witness's writes, and checks properties 4 and 8.
import { outagesOf } from '../../../src/analysis/model/cluster-view.ts';
import type { Outage } from '../../../src/analysis/model/fault-result.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import type { HeadlessWindow } from './headless-window.ts';

interface Period {
  from: number;
  to: number;
}

/** The app's clients notice the start and the end of an outage at other moments than the witness. */
const TOLERANCE_MS = 500;

export class OutageBounds {
  readonly #launchedAt = wallClockMs();
  /** The successful writes of the witness, from request to reply. */
  readonly #successes: Period[] = [];
  /** The periods in which writes of both the console and the witness failed. */
  readonly #failures: Period[] = [];
  /** Every write of the witness has succeeded in `term` during this period. */
  #working: (Period & { term: number }) | null = null;

  get isWorking(): boolean {
    return this.#working !== null;
  }

  /** A write shows that the leader accepted writes when it was sent, but not while it waited. */
  succeeded(sentAt: number, term: number): void {
    const now = wallClockMs();
    this.#successes.push({ from: sentAt, to: now });
    this.#working = { from: this.#working?.term === term ? this.#working.from : now, to: sentAt, term };
  }

  failed(period: Period): void {
    this.#failures.push(period);
  }

  /** Call this when the quorum may have stopped working. */
  interrupt(): void {
    this.#working = null;
  }

  check(window: HeadlessWindow): void {
    const outages = outagesOf(window.view).map(untilNow);
    for (const failure of this.#failures) {
      const [reportedMs, failedMs] = [overlapMs(outages, failure), failure.to - failure.from];
      const isReported = overlapMs(outages, { ...failure, to: failure.to + TOLERANCE_MS }) > 0;
      window.assert(4, isReported, 'writes failed, but no outage is reported');
      const isCovered = reportedMs >= failedMs - TOLERANCE_MS;
      window.assert(8, isCovered, `writes failed for ${failedMs} ms, but outages cover ${reportedMs} ms`);
    }
    if (this.#working !== null) {
      const reportedMs = overlapMs(outages, { ...this.#working, from: this.#working.from + TOLERANCE_MS });
      window.assert(4, reportedMs === 0, 'an outage is reported, but a quorum worked throughout');
    }
    for (const { from, to } of outages) {
      const hasSuccess = this.#successes.some(
        (write) => write.from > from + TOLERANCE_MS && write.to < to - TOLERANCE_MS,
      );
      window.assert(8, !hasSuccess, `a write succeeded within an outage of ${to - from} ms`);
    }
    this.#checkVerdict(window);
  }

  #checkVerdict(window: HeadlessWindow): void {
    const { faultResult, failovers } = window.view;
    if (faultResult === undefined) return;
    const { startedAt, endedAt, verdict } = faultResult;
    const { availability } = verdict;
    const isOpen = availability.kind === 'unavailable' || outagesOf(window.view).at(-1)?.to === null;
    window.assert(8, !isOpen || stripOf(window.view).tone !== 'good', 'Recovered beside an open outage');
    if (availability.kind === 'unavailable') return;
    const failures = this.#failures.filter(({ from, to }) => from >= startedAt && to < (endedAt ?? Infinity));
    if (availability.kind !== 'gap') {
      window.assert(4, failures.length === 0, `writes failed, but the verdict is ${availability.kind}`);
      return;
    }
    const { totalMs } = availability;
    const minMs = sum(failures.map(({ from, to }) => Math.max(0, to - from - TOLERANCE_MS)));
    const periods = [...outagesOf(window.view), ...outagesOf({ failovers })].map(untilNow);
    const maxMs = this.#unprovenMs(periods.filter(({ to }) => to > startedAt));
    const isWithin = minMs <= totalMs && totalMs <= maxMs;
    window.assert(
      8,
      isWithin,
      `the verdict is ${totalMs} ms, but the witness allows ${minMs} to ${maxMs} ms`,
    );
  }

  /** Adds up the intervals between successive successful writes that overlap one of the periods. */
  #unprovenMs(periods: readonly Period[]): number {
    const intervals = [this.#launchedAt, ...this.#successes.map(({ from }) => from)].map((from, next) => ({
      from,
      to: this.#successes[next]?.to ?? wallClockMs(),
    }));
    return sum(intervals.filter((each) => overlapMs(periods, each) > 0).map(({ from, to }) => to - from));
  }
}

function untilNow({ from, to }: Outage): Period {
  return { from, to: to ?? wallClockMs() };
}

function overlapMs(periods: readonly Period[], { from, to }: Period): number {
  return sum(periods.map((period) => Math.max(0, Math.min(period.to, to) - Math.max(period.from, from))));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
