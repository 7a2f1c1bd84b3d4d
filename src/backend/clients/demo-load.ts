// The light load that keeps the charts moving. It runs only while it is switched on, a window is visible and no lesson
// is open. Its state is stored in the cluster's directory, so it resumes at the next launch.
// It sends its writes in groups to save CPU time, and evenly around faults, because outages are measured between writes.

import type { Client } from '../../../engine/client/client-api.ts';
import { sleep } from '../../../engine/client/timer.ts';
import type { WorkloadRequest } from '../../shared/contract.ts';
import type { StateMarker } from '../state-marker.ts';
import { Workload, type WorkloadOptions } from './workload.ts';
import { deleteKeys } from './write-checker.ts';

export const DEMO_RATE_PER_SECOND = 100;
const REQUEST: WorkloadRequest = {
  ratePerSecond: DEMO_RATE_PER_SECOND,
  valueBytes: 32,
  clients: 8,
  writeRatio: 1,
};
/** Few keys, so that they do not bury the user's keys in a scan. */
const KEYS = Array.from({ length: 10 }, (_, number) => `quorumlab:demo:${number}`);
const RETRY_MS = 1000;
const STOPPED = { ...REQUEST, running: false, acknowledged: 0, failed: 0, unknown: 0 };
/** How long writes are evenly spaced before a command runs. */
const LEAD_IN_MS = 50;
/** How long the cluster must be healthy before writes are grouped again. The effect of a fault can appear late. */
const RECOVERY_MS = 2000;

/** `cleaning`: the load is off, but its keys may still exist. */
type State = 'on' | 'cleaning' | 'off';

export interface DemoLoadOptions extends WorkloadOptions {
  marker: StateMarker;
  /** Whether the cluster was created by this launch. Only then does the load switch itself on. */
  isNewCluster: boolean;
  client: () => Client;
}

export class DemoLoad {
  readonly #options: DemoLoadOptions;
  readonly #workload: Workload;
  readonly #visibleWindows = new Set<string>();
  readonly #pauses = new Set<string>();
  #state: State = 'off';
  /** Whether the demo load, and not a load of the user, owns the status that the window shows. */
  #ownsStatus = false;
  #cleaning: AbortController | null = null;
  #leadIn: Promise<void> | null = null;
  #pendingCommands = 0;
  #evenUntil = 0;
  #writeCount = 0;

  constructor(options: DemoLoadOptions) {
    this.#options = options;
    this.#workload = new Workload({
      ...options,
      keys: KEYS,
      nextValue: () => `write ${++this.#writeCount} `.padEnd(REQUEST.valueBytes, '.'),
      // A group reaches the leader in one read, and so in one batch.
      connections: 1,
      onStatus: (status) => {
        if (this.#ownsStatus && this.#state === 'on') options.onStatus({ ...status, isDemo: true });
      },
    });
    this.#store(options.isNewCluster ? 'on' : this.#stored());
  }

  switchOn(): void {
    this.#store('on');
    this.#update();
  }

  /** Stops the load and deletes its keys as soon as the cluster accepts writes. */
  switchOff(): void {
    if (this.#state !== 'on') return;
    this.#store('cleaning');
    this.#options.onStatus(STOPPED);
    this.#update();
  }

  /** Runs a command that may interrupt writes, once they are evenly spaced. Commands start in the order of the calls. */
  async withEvenWrites<Result>(perform: () => Promise<Result>): Promise<Result> {
    if (this.#workload.isGrouped && this.#workload.current !== null) this.#leadIn = sleep(LEAD_IN_MS);
    this.#spaceEvenly();
    this.#pendingCommands += 1;
    try {
      if (this.#leadIn !== null) {
        await this.#leadIn;
        this.#leadIn = null;
        if (this.#pauses.has('closing')) throw new Error('Quorumlab is closing.');
      }
      return await perform();
    } finally {
      this.#pendingCommands -= 1;
      this.#spaceEvenly();
    }
  }

  /** Call this with each new view of the cluster. */
  reportHealth(isHealthy: boolean): void {
    if (!isHealthy || this.#pendingCommands > 0) this.#spaceEvenly();
    else if (performance.now() >= this.#evenUntil) this.#workload.isGrouped = true;
  }

  #spaceEvenly(): void {
    this.#workload.isGrouped = false;
    this.#evenUntil = performance.now() + RECOVERY_MS;
  }

  setWindowVisible(windowId: string, isVisible: boolean): void {
    // A window that is still waiting for the first leader shows the load as switched on.
    if (!isVisible && this.#state === 'on' && !this.#ownsStatus && this.#pauses.size === 0)
      this.#options.onStatus({ ...STOPPED, isDemo: true });
    if (isVisible) this.#visibleWindows.add(windowId);
    else this.#visibleWindows.delete(windowId);
    this.#update();
  }

  /** Call this when the last window has disconnected. */
  forgetWindows(): void {
    this.#visibleWindows.clear();
    this.#update();
  }

  /** Suspends the load, and the deletion of its keys, until every reason has been lifted. */
  setPaused(reason: 'experiment' | 'lesson' | 'step' | 'reset' | 'closing', isPaused: boolean): void {
    if (this.#pauses.has(reason) === isPaused) return;
    if (isPaused) this.#pauses.add(reason);
    else this.#pauses.delete(reason);
    // The experiment writes at the same rate in its place, so the window keeps showing the load as running.
    if (isPaused && reason === 'experiment') this.#ownsStatus = false;
    this.#update();
    if (!isPaused) return;
    // A lesson may start a load of its own, and no write may reach the cluster that follows a reset.
    this.#ownsStatus = false;
    if (reason !== 'experiment' && reason !== 'lesson') this.#workload.abandon();
  }

  #update(): void {
    const isActive = this.#pauses.size === 0 && this.#visibleWindows.size > 0;
    if (!isActive || this.#state !== 'on') this.#workload.stop();
    else if (this.#workload.current === null) {
      this.#ownsStatus = true;
      this.#workload.start(REQUEST);
    }
    if (isActive && this.#state === 'cleaning') {
      if (this.#cleaning === null) void this.#clean();
    } else {
      this.#cleaning?.abort();
      this.#cleaning = null;
    }
  }

  async #clean(): Promise<void> {
    this.#cleaning = new AbortController();
    const { signal } = this.#cleaning;
    await this.#workload.ended;
    while (!signal.aborted) {
      try {
        await deleteKeys(this.#options.client(), KEYS);
        if (!signal.aborted) this.#store('off');
        return;
      } catch {
        await sleep(RETRY_MS, { ref: false });
      }
    }
  }

  #stored(): State {
    const text = this.#options.marker.read();
    if (text === null) return 'off';
    return text === 'on' ? 'on' : 'cleaning';
  }

  #store(state: State): void {
    this.#state = state;
    this.#options.marker.write(state === 'off' ? null : state);
  }
}
