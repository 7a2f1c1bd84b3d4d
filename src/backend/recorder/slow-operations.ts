// Chooses which operations of the panel's clients are recorded: the slowest of each tenth of a second, which tell most.
import type { ClientOperation } from '../../analysis/model/cluster-view.ts';

const INTERVAL_MS = 100;
const CHOSEN_MAX = 3;

/** Times are milliseconds since 1970. */
export interface EndedOperation extends Pick<ClientOperation, 'from' | 'outcome'> {
  to: number;
  isRead?: boolean;
  /** `get`, `set` and so on, and the key. */
  words: () => string;
}

export class SlowOperations {
  #interval = 0;
  #count = 0;
  /** Of the present interval. */
  #slowest: EndedOperation[] = [];
  #chosen: ClientOperation[] = [];
  /** When each row of the drawing is free again. */
  readonly #rows: number[] = [];

  add(operation: EndedOperation): void {
    const interval = Math.floor(operation.to / INTERVAL_MS);
    if (interval !== this.#interval) this.#choose();
    this.#interval = interval;
    this.#count += 1;
    const faster = this.#slowest.findIndex((other) => weightOf(other) < weightOf(operation));
    if (faster < 0 && this.#slowest.length >= CHOSEN_MAX) return;
    this.#slowest.splice(faster < 0 ? this.#slowest.length : faster, 0, operation);
    this.#slowest.length = Math.min(this.#slowest.length, CHOSEN_MAX);
  }

  /** Those since the last call. */
  take(): readonly ClientOperation[] {
    this.#choose();
    const taken = this.#chosen;
    this.#chosen = [];
    return taken;
  }

  #choose(): void {
    const untold = this.#count / Math.max(1, this.#slowest.length) - 1;
    for (const { words, from, to, outcome } of this.#slowest.sort((left, right) => left.from - right.from)) {
      const free = this.#rows.findIndex((end) => end <= from);
      const row = free < 0 ? this.#rows.length : free;
      this.#rows[row] = to;
      this.#chosen.push({
        client: `c${row + 1}`,
        words: words(),
        from,
        to,
        outcome,
        isWitness: false,
        untold,
      });
    }
    this.#slowest = [];
    this.#count = 0;
  }
}

/** Of those that have waited through the same failover, the writes tell more. */
function weightOf({ from, to, isRead }: EndedOperation): number {
  return (to - from) * (isRead ? 0.5 : 1);
}
