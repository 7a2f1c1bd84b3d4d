// Runs the window's durability comparison, one at a time, and keeps its latest results.
import type { ComparisonProgress } from '../../shared/durability-comparison.ts';
import type { CallHandlers, WindowHost } from '../backend.ts';

export class ComparisonRunner {
  readonly handlers: CallHandlers<'durability:start' | 'durability:progress' | 'durability:cancel'> = {
    'durability:start': () => this.#startAfterCancel(),
    'durability:progress': () => this.#progress,
    'durability:cancel': () => this.cancel(),
  };
  readonly #compare: WindowHost['compareDurability'];
  #progress: ComparisonProgress = { results: [], stage: null };
  #running: { controller: AbortController; ended: Promise<void> } | null = null;

  constructor(compare: WindowHost['compareDurability']) {
    this.#compare = compare;
  }

  /** Resolves when the temporary cluster is gone. */
  async cancel(): Promise<undefined> {
    this.#running?.controller.abort();
    await this.#running?.ended;
  }

  /** A canceled comparison counts as running until its cluster is gone. */
  #startAfterCancel(): Promise<undefined> | undefined {
    if (!this.#running?.controller.signal.aborted) return this.#start();
    return this.#running.ended.then(() => this.#start());
  }

  #start(): undefined {
    if (this.#compare === undefined)
      throw new Error('This window cannot start node processes. Run "quorumlab bench durability" instead.');
    if (this.#running !== null) return;
    const controller = new AbortController();
    this.#progress = { results: [], stage: 'starting' };
    const ended = this.#compare(controller.signal, (progress) => {
      this.#progress = progress;
    })
      .then(
        (results) => ({ results }),
        ({ message }: Error) => ({
          results: this.#progress.results,
          failure: controller.signal.aborted
            ? 'The comparison was canceled.'
            : `The comparison failed: ${message.replace(/\.$/, '')}.`,
        }),
      )
      .then((outcome) => {
        this.#progress = { ...outcome, stage: null };
        this.#running = null;
      });
    this.#running = { controller, ended };
  }
}
