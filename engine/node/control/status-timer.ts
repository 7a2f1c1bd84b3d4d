// When a node reports its status: whenever the time is a multiple of the interval, so that all nodes do at the same moments and
// their figures can be compared. Under heavy load less often, since each report takes the time of dozens of writes.
import { profileOf } from '../../protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../protocol/control/node-status.ts';

const INTERVAL_MS_MIN = 20;
/** Entries applied and reads served. Nobody can follow figures that change so fast. */
const BUSY_PER_SECOND = 2000;
/** Still twice for each point of the charts. */
const BUSY_INTERVAL_MS = 250;

export class StatusTimer {
  readonly #tell: () => NodeStatus | null;
  #timer: NodeJS.Timeout | null = null;

  /** `tell` reports the status and returns it; null when there was nothing new. */
  constructor(tell: () => NodeStatus | null) {
    this.#tell = tell;
  }

  get isRunning(): boolean {
    return this.#timer !== null;
  }

  /** 0: no reports. */
  set(intervalMs: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    if (intervalMs === 0) return;
    const calmMs = Math.max(INTERVAL_MS_MIN, intervalMs);
    let before: NodeStatus | null = null;
    const tell = (): void => {
      const status = this.#tell();
      this.#atNext(isBusy(before, status) ? Math.max(calmMs, BUSY_INTERVAL_MS) : calmMs, tell);
      before = status;
    };
    this.#atNext(calmMs, tell);
  }

  #atNext(intervalMs: number, run: () => void): void {
    const now = Date.now();
    // Timers may be a little early, and half an interval is no new one.
    this.#timer = setTimeout(run, Math.round(now / intervalMs + 1) * intervalMs - now);
  }
}

function isBusy(before: NodeStatus | null, status: NodeStatus | null): boolean {
  // The status of an etcd member is sent by a process of its own, and costs the member nothing.
  if (before === null || status === null || profileOf(status).isPolled) return false;
  const done = ({ raft, clients }: NodeStatus): number => raft.lastApplied + clients.readsTotal;
  const seconds = (status.process.uptimeMs - before.process.uptimeMs) / 1000;
  return done(status) - done(before) > BUSY_PER_SECOND * seconds;
}
