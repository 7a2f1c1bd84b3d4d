// Numbers the writes of a run among those of their kind. The nodes and their parent both use it.

import { type Attempt, type Attempts, hasChanged } from './attempts.ts';

/** Returns the name that equal writes share, or null if the write is of no interest. */
export type KindOf = (attempt: Attempt) => string | null;

/**
 * Before the execution, writes count at their arrival, and a resend or a poll has the number of the write that it
 * repeats. After it, they count in the order of their results, and a poll counts only if it has changed a key.
 */
export class WriteNumbers {
  readonly #sequence: readonly Attempt[];
  readonly #isAfterExecution: boolean;
  readonly #kindOf: KindOf;
  readonly #numbers = new Map<Attempt, number>();
  readonly #counts = new Map<string, number>();
  #next = 0;

  /** It follows the records that are added to `attempts` later. */
  constructor(attempts: Attempts, isAfterExecution: boolean, kindOf: KindOf) {
    this.#sequence = isAfterExecution ? attempts.results : attempts.all;
    this.#isAfterExecution = isAfterExecution;
    this.#kindOf = kindOf;
  }

  /** Returns the attempt's number from 1, or undefined if it does not count. */
  numberOf(attempt: Attempt): number | undefined {
    this.#update();
    return this.#numbers.get(attempt);
  }

  countOf(kind: string): number {
    this.#update();
    return this.#counts.get(kind) ?? 0;
  }

  #update(): void {
    for (; this.#next < this.#sequence.length; this.#next++) {
      const attempt = this.#sequence[this.#next] as Attempt;
      const number = this.#count(attempt);
      if (number !== undefined) this.#numbers.set(attempt, number);
    }
  }

  #count(attempt: Attempt): number | undefined {
    const { isSelected, repeats, isPoll } = attempt;
    if (!isSelected) return undefined;
    if (!this.#isAfterExecution && repeats !== undefined) return this.#numbers.get(repeats);
    if (this.#isAfterExecution && isPoll && !hasChanged(attempt)) return undefined;
    const kind = this.#kindOf(attempt);
    if (kind === null) return undefined;
    const number = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, number);
    return number;
  }
}
