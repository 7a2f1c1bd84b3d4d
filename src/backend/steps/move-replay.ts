// Executes many moves of a sandbox while the windows keep one view, and yields to the event loop between moves.

import { sleep } from '../../../engine/client/timer.ts';
import type { ReplayProgress } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { Recorder } from '../recorder/recorder.ts';
import type { PendingRequests } from './pending-requests.ts';

const BUSY_MS_MAX = 40;

export interface MoveReplayOptions {
  recorder: Pick<Recorder, 'view' | 'windowView' | 'hold' | 'release' | 'notice'>;
  requests: Pick<PendingRequests, 'duringReplay'>;
  /** Updates `step` in the view. */
  publish: () => void;
}

export interface ReplayTask {
  /** Returns null when no move is left. */
  progress: () => ReplayProgress | null;
  advance: () => Promise<void>;
  /** Returns the fields to replace in the resulting view. */
  changes?: () => Partial<ClusterView>;
}

export class MoveReplay {
  readonly #options: MoveReplayOptions;
  #task: ReplayTask | null = null;
  #finished: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: MoveReplayOptions) {
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#task !== null;
  }

  get progress(): ReplayProgress | null {
    return this.#task?.progress() ?? null;
  }

  /** Resolves when no replay is running. Rejects if the running replay fails. */
  async idle(): Promise<void> {
    while (this.isRunning) await this.#finished;
  }

  /** No other replay may be running. */
  run(task: ReplayTask): Promise<void> {
    this.#options.recorder.hold();
    this.#task = task;
    this.#finished = this.#options.requests.duringReplay(() => this.#execute(task));
    return this.#finished;
  }

  /** Aborts a replay before its next move. */
  close(): void {
    this.#isClosed = true;
  }

  async #execute(task: ReplayTask): Promise<void> {
    const { recorder, publish } = this.#options;
    // It yields first, so that the reply to a jump is sent before the work begins.
    let yieldAt = Number.NEGATIVE_INFINITY;
    try {
      while (task.progress() !== null) {
        if (this.#isClosed) throw new Error('The sandbox was closed.');
        if (performance.now() < yieldAt) await task.advance();
        else {
          await sleep(0);
          yieldAt = performance.now() + BUSY_MS_MAX;
        }
      }
    } finally {
      this.#task = null;
      publish();
      recorder.release(task.changes?.());
    }
  }
}
