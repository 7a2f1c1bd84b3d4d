// What one node uses of a process that outlives it. Closing the scope cancels the node's timers, removes its listeners
// from the process, and verifies that it has left no file, socket or operation open.
import type { EventEmitter } from 'node:events';
import { readdirSync } from 'node:fs';
import type { Clock } from '../../platform/clock.ts';
import type { NodePlatform } from '../../replica/runtime/node-platform.ts';
import { FOREGROUND_CLOCK, PROCESS_CLOCK } from './process-clock.ts';
import { processFactsSince } from './process-facts.ts';

/** Sockets and files close asynchronously, so the check is repeated this often, a millisecond apart. */
const CHECKS_MAX = 200;

export interface ProcessParts extends Pick<NodePlatform, 'clock' | 'process'> {
  foregroundTimers: typeof FOREGROUND_CLOCK;
}

export class NodeScope implements ProcessParts {
  readonly clock: Clock = {
    ...PROCESS_CLOCK,
    after: (ms, run) => this.#once(PROCESS_CLOCK, ms, run),
    every: (ms, run) => this.#track(PROCESS_CLOCK.every(ms, run)),
  };
  readonly foregroundTimers: ProcessParts['foregroundTimers'] = {
    ...FOREGROUND_CLOCK,
    after: (ms, run) => this.#once(FOREGROUND_CLOCK, ms, run),
  };
  readonly process = processFactsSince(process.cpuUsage());
  readonly #timerCancels = new Set<() => void>();
  readonly #listenersBefore = listenersOf(process);
  readonly #descriptorsBefore = openDescriptors();
  #isClosed = false;

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Call it after the node has closed. Resolves to false if something remains, or if the system cannot show that. */
  async close(): Promise<boolean> {
    this.#isClosed = true;
    for (const cancel of this.#timerCancels) cancel();
    for (const [event, listeners] of listenersOf(process)) {
      const added = listeners.filter((listener) => !this.#listenersBefore.get(event)?.includes(listener));
      for (const listener of added) (process as EventEmitter).off(event, listener);
    }
    const before = this.#descriptorsBefore;
    if (before === null) return false;
    for (let check = 0; check < CHECKS_MAX; check++) {
      if (!hasPendingWork() && (openDescriptors() ?? Infinity) <= before) return true;
      await pause();
    }
    return false;
  }

  #once(timers: Pick<Clock, 'after'>, ms: number, run: () => void): () => void {
    const cancel = this.#track(
      timers.after(ms, () => {
        cancel();
        run();
      }),
    );
    return cancel;
  }

  #track(cancelTimer: () => void): () => void {
    const cancel = (): void => {
      this.#timerCancels.delete(cancel);
      cancelTimer();
    };
    if (this.#isClosed) cancelTimer();
    else this.#timerCancels.add(cancel);
    return cancel;
  }
}

type Listener = (...values: unknown[]) => void;

function listenersOf(emitter: EventEmitter): Map<string | symbol, Listener[]> {
  return new Map(emitter.eventNames().map((event) => [event, emitter.listeners(event) as Listener[]]));
}

/** Returns the number of open files and sockets, or null on a system that does not list them, such as Windows. */
function openDescriptors(): number | null {
  if (process.platform === 'win32') return null;
  try {
    return readdirSync('/dev/fd').length;
  } catch {
    return null;
  }
}

/** Only the pipes to the parent may keep the process alive. */
function hasPendingWork(): boolean {
  return process.getActiveResourcesInfo().some((resource) => resource !== 'PipeWrap');
}

/** Waits for a millisecond. */
function pause(): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      // Otherwise the timer would count as pending work until this callback's promises have run.
      timer.unref();
      resolve();
    }, 1);
  });
}
