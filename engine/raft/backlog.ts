// Whether a node is busy applying what has long been committed, as after a start with a long log. As leader it could answer nobody
// before it is through, so it lets others go first. [E15]
import type { RaftLog } from './log.ts';

export class Backlog {
  readonly #log: RaftLog;
  readonly #ticksMax: number;
  /** The commit index of `#ticks` ago. */
  #index: number;
  #ticks: number;

  /** Committed entries that wait `ticksMax` ticks to be applied count as a backlog, as do those present at startup. */
  constructor(log: RaftLog, ticksMax: number) {
    this.#log = log;
    this.#ticksMax = ticksMax;
    this.#index = log.commitIndex;
    this.#ticks = ticksMax;
  }

  get isThere(): boolean {
    return this.#ticks >= this.#ticksMax && this.#log.lastApplied < this.#index;
  }

  tick(): void {
    this.#ticks += 1;
    if (this.#log.lastApplied < this.#index) return;
    this.#index = this.#log.commitIndex;
    this.#ticks = 0;
  }
}
