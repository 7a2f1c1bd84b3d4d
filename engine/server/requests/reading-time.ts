// Limits for how long a node parses what clients send before anything else has its turn. Many connections may each bring
// thousands of requests at once, and the loop would read them all before it sends a heartbeat.

const READING_MS_MAX = 25;

export class ReadingTime {
  readonly #later: (run: () => void) => void;
  #spentMs = 0;
  /** Oldest first. */
  readonly #waiting: (() => void)[] = [];
  /** Those that have had some of this turn's time. */
  readonly #served: (() => void)[] = [];

  /** `later`: runs a function in the next turn of the event loop. */
  constructor(later: (run: () => void) => void) {
    this.#later = later;
  }

  /** Then nothing is to be parsed: see `wait`. */
  get isUp(): boolean {
    return this.#spentMs >= READING_MS_MAX;
  }

  spend(ms: number): void {
    const wasUp = this.isUp;
    this.#spentMs += ms;
    if (this.isUp && !wasUp) this.#later(() => this.#renew());
  }

  /** `goOn` is called when there is time again: first for those that had none. */
  wait(goOn: () => void, wasServed: boolean): void {
    (wasServed ? this.#served : this.#waiting).push(goOn);
  }

  #renew(): void {
    this.#spentMs = 0;
    for (const goOn of [...this.#waiting.splice(0), ...this.#served.splice(0)]) goOn();
  }
}
