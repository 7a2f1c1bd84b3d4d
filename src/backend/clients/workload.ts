// The load generator: clients that write and read at a given rate. Counts which operations succeeded, failed or have an
// unknown outcome.

import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { ClusterClient } from '../../../engine/client/cluster-client.ts';
import type { Dial } from '../../../engine/client/dial.ts';
import { sleep, type Timer } from '../../../engine/client/timer.ts';
import type { WorkloadStatus } from '../../analysis/model/cluster-view.ts';
import { APP_PREFIX } from '../../shared/app-prefix.ts';
import type { WorkloadRequest } from '../../shared/contract.ts';
import { loadKey, loadKeysCount } from './load-keys.ts';
import type { OwnCluster } from './panel-clients.ts';
import { RouteTracker } from './route-tracker.ts';
import { ShortfallMeter } from './shortfall-meter.ts';

/** Clients beyond so many share connections: the panel's process has one thread for all of them. */
const CONNECTIONS_MAX = 8;
/** Of the values of all clients together: that thread encodes them, and serves nobody else meanwhile. */
const MIB_UNDER_WAY_MAX = 32;
const PACE_INTERVAL_MS_MIN = 4;
const PACE_INTERVAL_MS_MAX = 20;
/** After an outage, operations that could not begin are not made up for, except those of so many milliseconds. */
const BURST_MS_MAX = 50;
/** The interval between the groups of a grouped load. */
const GROUP_INTERVAL_MS = 50;
const REPORT_INTERVAL_MS = 250;
const PAUSE_AFTER_FAILURE_MS = 50;

export interface WorkloadOptions {
  dial: Dial;
  cluster: OwnCluster;
  observe: (client: Client) => Client;
  /** Like Math.random: chooses keys, and between reading and writing. */
  random: () => number;
  /** Returns the slowdown factor of the cluster. */
  pace?: () => number;
  onStatus: (status: WorkloadStatus) => void;
  /** The keys to use instead of those of load-keys.ts. */
  keys?: readonly string[];
  /** Returns the value of the next write. By default, all values are equal. */
  nextValue?: () => string;
  /** The number of connections that the clients share. By default, each has its own, up to a limit. */
  connections?: number;
}

/** Throws if the load is too heavy for the backend. */
export function checkWorkload(request: WorkloadRequest): void {
  const clientsMax = Math.floor((MIB_UNDER_WAY_MAX * 2 ** 20) / request.valueBytes);
  if (request.clients > clientsMax) {
    throw new Error(
      `The load can have at most ${MIB_UNDER_WAY_MAX} MiB of values in flight. Use at most ${clientsMax} clients, or smaller values.`,
    );
  }
}

export class Workload {
  readonly #options: WorkloadOptions;
  #run: Run | null = null;
  /** With those that were stopped, until their last operation has ended. */
  readonly #underWay = new Set<Run>();
  #startsCount = 0;
  #isGrouped = false;
  /** The settings of the load that is running or paused. */
  #request: WorkloadRequest | null = null;
  /** Resolves when the last load was stopped and none of its operations is under way. */
  ended: Promise<void> = Promise.resolve();
  /** The prefix of the next load's keys. Only a lesson on a temporary cluster changes it. */
  appPrefix = APP_PREFIX;

  constructor(options: WorkloadOptions) {
    this.#options = options;
  }

  /** The load that is running: another object for each. */
  get current(): object | null {
    return this.#run;
  }

  /** Whether operations are sent in groups, at the same average rate. A group shares an fsync, which saves CPU time. */
  get isGrouped(): boolean {
    return this.#isGrouped;
  }

  set isGrouped(isGrouped: boolean) {
    if (isGrouped === this.#isGrouped) return;
    this.#isGrouped = isGrouped;
    this.#run?.startPacing(isGrouped);
  }

  /** Replaces a load that is running. Its counters begin at zero. Throws for one that is too heavy, and changes nothing. */
  start(request: WorkloadRequest): void {
    checkWorkload(request);
    this.stop();
    this.#request = request;
    const number = ++this.#startsCount;
    // The last operations of the load before may still end, and would tell that it has stopped.
    const onStatus = (status: WorkloadStatus) => {
      if (number === this.#startsCount) this.#options.onStatus(status);
    };
    const run = new Run({ ...this.#options, onStatus, appPrefix: this.appPrefix }, request, this.#isGrouped);
    this.#run = run;
    this.ended = run.ended;
    this.#underWay.add(run);
    void run.ended.then(() => this.#underWay.delete(run));
  }

  /** No new operation begins; those under way are still counted. */
  stop(): void {
    this.#run?.stop();
    this.#run = null;
    this.#request = null;
  }

  /** Pausing abandons the operations in flight, so that none is retried. Resuming starts the same load again. */
  setPaused(isPaused: boolean): void {
    const request = this.#request;
    if (isPaused) {
      this.abandon();
      this.#request = request;
    } else if (request !== null && this.#run === null) this.start(request);
  }

  /** To be called before a reset. Gives up operations that are under way, so that none reaches the new cluster. */
  abandon(): void {
    for (const run of this.#underWay) run.abandon();
    this.#run = null;
    this.#request = null;
  }
}

/** A slow load needs fewer timer wakeups. */
function paceIntervalMs({ ratePerSecond }: WorkloadRequest): number {
  return Math.min(PACE_INTERVAL_MS_MAX, Math.max(PACE_INTERVAL_MS_MIN, 2000 / ratePerSecond));
}

type RunOptions = WorkloadOptions & { appPrefix: string };

class Run {
  readonly #options: RunOptions;
  readonly #request: WorkloadRequest;
  readonly #clients: Client[];
  readonly #value: string;
  readonly #meter: ShortfallMeter;
  #paceTimer: Timer | undefined;
  readonly #reportTimer: Timer;
  #running = true;
  readonly ended: Promise<void>;
  readonly #counts = { acknowledged: 0, failed: 0, unknown: 0 };
  readonly #route = new RouteTracker();
  /** The highest term of an acknowledged write. */
  #term = 0;
  /** Operations that may begin now. */
  #tokens = 0;
  #pacedAt = performance.now();
  #waiting: (() => void)[] = [];

  constructor(options: RunOptions, request: WorkloadRequest, isGrouped: boolean) {
    this.#options = options;
    this.#request = request;
    this.#meter = new ShortfallMeter(request);
    this.#value = 'v'.repeat(request.valueBytes);
    this.#clients = Array.from(
      { length: options.connections ?? Math.min(request.clients, CONNECTIONS_MAX) },
      () => options.observe(new ClusterClient(options.cluster(), options.dial)),
    );
    this.startPacing(isGrouped);
    this.#reportTimer = setInterval(() => this.#report(), REPORT_INTERVAL_MS);
    this.#report();
    const loops = Array.from({ length: request.clients }, (_, position) => this.#loop(position));
    this.ended = Promise.all(loops).then(() => this.#finish());
  }

  startPacing(isGrouped: boolean): void {
    const intervalMs = isGrouped ? GROUP_INTERVAL_MS : paceIntervalMs(this.#request);
    // A group needs a margin, or every late timer would lower the rate.
    const burstMs = BURST_MS_MAX + (isGrouped ? GROUP_INTERVAL_MS : 0);
    clearInterval(this.#paceTimer);
    this.#paceTimer = setInterval(() => this.#pace(burstMs), intervalMs);
    this.#pace(burstMs);
  }

  stop(): void {
    this.#running = false;
    clearInterval(this.#paceTimer);
    clearInterval(this.#reportTimer);
    for (const wake of this.#waiting.splice(0)) wake();
    this.#report();
  }

  abandon(): void {
    this.stop();
    this.#finish();
  }

  #report(): void {
    this.#options.onStatus({
      ...this.#request,
      ...this.#counts,
      ...this.#route.report(this.#options.pace?.()),
      ...(this.#running ? this.#meter.report() : {}),
      running: this.#running,
    });
  }

  #finish(): void {
    for (const client of this.#clients) client.close();
  }

  async #loop(position: number): Promise<void> {
    const client = this.#clients[position % this.#clients.length];
    if (client === undefined) return;
    while (this.#running) {
      await this.#turn();
      if (!this.#running) return;
      try {
        await this.#operate(client);
        this.#count('acknowledged');
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (error.code === 'CLOSED') return;
        this.#count(error.outcome === 'unknown' ? 'unknown' : 'failed');
        await sleep(PAUSE_AFTER_FAILURE_MS);
      }
    }
  }

  async #operate(client: Client): Promise<void> {
    const { random, keys, appPrefix } = this.#options;
    const number = Math.floor(random() * (keys?.length ?? loadKeysCount(this.#request.valueBytes)));
    const key = keys?.[number] ?? loadKey(appPrefix, number);
    this.#route.sent();
    this.#meter.sent();
    if (random() >= this.#request.writeRatio) {
      this.#route.acknowledged((await client.get(key)).receipt.nodeId);
      return;
    }
    const { receipt } = await client.set(key, this.#options.nextValue?.() ?? this.#value);
    this.#route.acknowledged(receipt.nodeId);
    if (receipt.term !== null && receipt.term > this.#term) {
      this.#term = receipt.term;
      // Reported immediately, so that a slow replay shows when the clients reached the new leader.
      this.#report();
    }
  }

  #count(outcome: 'acknowledged' | 'failed' | 'unknown'): void {
    this.#counts[outcome] += 1;
    this.#meter.ended(outcome === 'acknowledged');
    // After the stop there are no regular reports, but operations that were under way still count.
    if (!this.#running) this.#report();
  }

  /** Resolves when this client may begin its next operation. */
  #turn(): Promise<void> | undefined {
    if (this.#request.ratePerSecond === 0) return undefined;
    if (this.#tokens >= 1) {
      this.#tokens -= 1;
      return undefined;
    }
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
    });
  }

  #pace(burstMs: number): void {
    const now = performance.now();
    const { ratePerSecond } = this.#request;
    const burstMax = Math.max(2, (ratePerSecond * burstMs) / 1000);
    this.#tokens = Math.min(burstMax, this.#tokens + (ratePerSecond * (now - this.#pacedAt)) / 1000);
    this.#pacedAt = now;
    const ready = this.#waiting.splice(0, Math.floor(this.#tokens));
    this.#tokens -= ready.length;
    for (const wake of ready) wake();
  }
}
