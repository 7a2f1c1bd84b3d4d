// Times the intervals of raft/pacing.ts. An interval starts with the first entry after the previous one has ended, so
// under light load every entry goes to all followers immediately, and no timer runs. [L13]

import type { Clock } from '../../platform/clock.ts';
import type { Raft } from '../../raft/raft.ts';

/** The longest delay of an entry to a follower that the quorum does not need. */
const INTERVAL_MS = 5;

export class Pacer {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #raft: Raft;
  readonly #onTimer: () => void;
  /** The last index of the log when the current interval started. */
  #startIndex = 0;
  #endsAt = Number.NEGATIVE_INFINITY;
  #hasTimer = false;

  /** `wake` must cause a call of `pace`. */
  constructor(clock: Pick<Clock, 'after'>, raft: Raft, wake: () => void) {
    this.#clock = clock;
    this.#raft = raft;
    this.#onTimer = () => {
      this.#hasTimer = false;
      wake();
    };
  }

  /** Starts an interval if one is due. Called in every event-loop iteration, after its proposals. */
  pace(now: number): void {
    const { role, log } = this.#raft;
    if (role !== 'leader' || log.lastIndex === this.#startIndex) return;
    if (now >= this.#endsAt) {
      this.#raft.startPacingInterval(this.#startIndex);
      this.#startIndex = log.lastIndex;
      this.#endsAt = now + INTERVAL_MS;
    } else if (!this.#hasTimer) {
      this.#hasTimer = true;
      this.#clock.after(Math.ceil(this.#endsAt - now), this.#onTimer);
    }
  }
}
