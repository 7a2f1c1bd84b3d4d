// When a node reports its status: whenever the time is a multiple of the interval, so that all nodes do at the same moments and
// their figures can be compared. Under heavy load less often, since each report takes the time of dozens of writes.
// An idle node also reports less often.

import type { Clock } from '../../platform/clock.ts';
import { profileOf } from '../../protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../protocol/control/node-status.ts';

const INTERVAL_MS_MIN = 20;
/** Entries applied and reads served. Nobody can follow figures that change so fast. */
const BUSY_PER_SECOND = 2000;
/** Still twice for each point of the charts. */
const BUSY_INTERVAL_MS = 250;
/** An idle node's interval is this many times as long, but it reports at least once for each point of the charts. */
const IDLE_FACTOR = 5;
const IDLE_INTERVAL_MS_MAX = 500;

export class StatusTimer {
  readonly #report: () => NodeStatus | null;
  readonly #isIdle: () => boolean;
  readonly #clock: Pick<Clock, 'after' | 'wallTime'>;
  #cancel: (() => void) | undefined;
  /** 0 while reports are off. */
  #intervalMs = 0;
  #wasIdle = false;
  #previous: NodeStatus | null = null;

  /** `report` sends the status and returns it, or null if there was nothing new. */
  constructor(
    report: () => NodeStatus | null,
    isIdle: () => boolean,
    clock: Pick<Clock, 'after' | 'wallTime'>,
  ) {
    this.#clock = clock;
    this.#report = report;
    this.#isIdle = isIdle;
  }

  /** 0: no reports. */
  set(intervalMs: number): void {
    this.#cancel?.();
    this.#intervalMs = intervalMs === 0 ? 0 : Math.max(INTERVAL_MS_MIN, intervalMs);
    this.#wasIdle = false;
    this.#previous = null;
    if (intervalMs !== 0) this.#schedule(this.#intervalMs);
  }

  /** Reports immediately, unless reports are off, and ends the longer interval of an idle node. */
  reportNow(): void {
    if (this.#intervalMs === 0) return;
    this.#report();
    if (this.#wasIdle) this.set(this.#intervalMs);
  }

  #schedule(slowedMs: number): void {
    const intervalMs = Math.max(this.#intervalMs, slowedMs);
    const now = this.#clock.wallTime();
    // A timer may fire a little early, and must not then report twice for one multiple.
    const nextAt = Math.floor((now + this.#intervalMs / 2) / intervalMs + 1) * intervalMs;
    this.#cancel = this.#clock.after(nextAt - now, this.#fire);
  }

  readonly #fire = (): void => {
    const status = this.#report();
    this.#wasIdle = this.#isIdle();
    if (this.#wasIdle) this.#schedule(Math.min(IDLE_INTERVAL_MS_MAX, IDLE_FACTOR * this.#intervalMs));
    else this.#schedule(isBusy(this.#previous, status) ? BUSY_INTERVAL_MS : 0);
    this.#previous = status;
  };
}

function isBusy(before: NodeStatus | null, status: NodeStatus | null): boolean {
  // The status of an etcd member is sent by a process of its own, and costs the member nothing.
  if (before === null || status === null || profileOf(status).isPolled) return false;
  const done = ({ raft, clients }: NodeStatus): number => raft.lastApplied + clients.readsTotal;
  const seconds = (status.process.uptimeMs - before.process.uptimeMs) / 1000;
  return done(status) - done(before) > BUSY_PER_SECOND * seconds;
}
