// A process of a memory host. It has no scheduling jitter, and it releases its resources when it ends.
import { SimulatedProcess } from './process.ts';
import type { World } from './world.ts';

/** Replaces the simulator's random delays and splits. */
export const NO_JITTER = { below: (): number => 0 };

export class MemoryProcess extends SimulatedProcess {
  readonly #onError: (error: unknown) => void;
  readonly #resources = new Set<() => void>();

  /** `onError` receives the uncaught exceptions of the process. */
  constructor(world: World, onError: (error: unknown) => void) {
    super(world, NO_JITTER, 0);
    this.#onError = onError;
  }

  override enter(run: () => void): void {
    super.enter(() => {
      try {
        run();
      } catch (error) {
        this.#onError(error);
      }
    });
  }

  /** Runs `run` after the events that are already due. It waits during a pause, and is discarded if the process ends. */
  post(run: () => void): void {
    this.later(0, 'posted', run);
  }

  /** Calls `release` when the process ends. Returns a function that cancels the call. */
  onEnd(release: () => void): () => void {
    if (this.isOver) release();
    else this.#resources.add(release);
    return () => void this.#resources.delete(release);
  }

  override end(): void {
    super.end();
    for (const release of [...this.#resources]) release();
    this.#resources.clear();
  }
}
