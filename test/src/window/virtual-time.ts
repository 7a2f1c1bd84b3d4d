// Replaces the global clocks, timers and Math.random, so that a whole backend runs deterministically and without waiting.
// Vitest's asynchronous fake timers take an event-loop iteration for each timer, and a run has thousands.

import { Random } from '../../../engine/platform/random.ts';
import { EventQueue } from '../../../src/sandbox/memory/event-queue.ts';

const EPOCH_MS = Date.UTC(2025, 0, 1);
const DURATION_MS_MAX = 900_000;

/** Returns a function that restores the property. */
function replace(owner: object, name: string, value: unknown): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, { value, configurable: true, writable: true });
  return () => {
    if (original === undefined) Reflect.deleteProperty(owner, name);
    else Object.defineProperty(owner, name, original);
  };
}

/** Runs `work`, which must not wait for I/O. Time jumps to the next timer whenever no microtask is pending. */
export async function inVirtualTime<Result>(seed: number, work: () => Promise<Result>): Promise<Result> {
  // The test runner needs the event loop between runs.
  await new Promise(setImmediate);
  const queue = new EventQueue();
  const active = new Set<number>();
  let nowMs = 0;
  let lastId = 0;
  const start = (run: () => void, ms: number, repeats: boolean, id = ++lastId): number => {
    active.add(id);
    queue.push(nowMs + Math.max(1, Math.ceil(ms)), 'timer', () => {
      if (!active.delete(id)) return;
      if (repeats) start(run, ms, repeats, id);
      run();
    });
    return id;
  };
  const restorers = [
    replace(globalThis, 'setTimeout', (run: () => void, ms = 0) => start(run, ms, false)),
    replace(globalThis, 'setInterval', (run: () => void, ms = 0) => start(run, ms, true)),
    replace(globalThis, 'clearTimeout', (id: number) => active.delete(id)),
    replace(globalThis, 'clearInterval', (id: number) => active.delete(id)),
    replace(globalThis, 'performance', { timeOrigin: EPOCH_MS, now: () => nowMs }),
    replace(Date, 'now', () => EPOCH_MS + nowMs),
    replace(Math, 'random', new Random(seed).next),
  ];
  try {
    let isDone = false;
    const result = work();
    void Promise.allSettled([result]).then(() => {
      isDone = true;
    });
    for (;;) {
      // A tick that is requested from a microtask runs after all microtasks.
      await new Promise((resolve) => process.nextTick(resolve));
      if (isDone) return await result;
      if (queue.nextTime > DURATION_MS_MAX)
        throw new Error(`The run did not end within ${DURATION_MS_MAX / 1000} s of virtual time.`);
      nowMs = queue.nextTime;
      queue.pop()?.run();
    }
  } finally {
    for (const restore of restorers) restore();
  }
}
