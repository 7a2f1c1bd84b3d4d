// The future events of a simulation in order of time, as a binary heap. Events of the same time keep the order in which they
// were scheduled.

import TinyQueue from 'tinyqueue';

export interface ScheduledEvent {
  /** Simulated time, see TIME_PER_TICK. */
  time: number;
  /** Rises with each event scheduled: makes the order total. */
  order: number;
  kind: string;
  run: () => void;
}

export class EventQueue {
  readonly #heap = new TinyQueue<ScheduledEvent>([], (a, b) => a.time - b.time || a.order - b.order);
  #order = 0;

  get size(): number {
    return this.#heap.length;
  }

  /** The time of the first event; infinite if there is none. */
  get nextTime(): number {
    return this.#heap.peek()?.time ?? Number.POSITIVE_INFINITY;
  }

  push(time: number, kind: string, run: () => void): void {
    this.#heap.push({ time, order: this.#order++, kind, run });
  }

  pop(): ScheduledEvent | null {
    return this.#heap.pop() ?? null;
  }
}
