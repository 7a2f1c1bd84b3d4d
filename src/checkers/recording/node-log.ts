// The terms of one node's log, as its lines tell them. Changed in place: a log may have hundreds of thousands of terms.

import { firstWhere } from '../../analysis/model/first-where.ts';
import { type LogRun, TERM_UNTOLD } from '../../analysis/model/log-runs.ts';

/** The entries from `from` to `end` of a node's log, all of one term. `before`: the term of the entry before, if known. */
export interface Stretch {
  from: number;
  end: number;
  term: number;
  before: number | null;
}

export class NodeLog {
  /** Each goes up to the next one, the last one to the log's end. */
  readonly #runs: { from: number; term: number }[] = [];
  #first = 1;
  #last = 0;

  /** `changes` take the place of everything from their first index on. */
  change(changes: readonly LogRun[]): void {
    const [first] = changes;
    if (first !== undefined) this.#cut(first[0]);
    for (const [from, term] of changes) if (this.#runs.at(-1)?.term !== term) this.#runs.push({ from, term });
  }

  /** The log now has the entries from `first` to `last`. */
  setEnds(first: number, last: number): void {
    this.#first = first;
    this.#last = last;
    this.#cut(last < first ? 0 : last + 1);
  }

  /** The stretches of the log, from the one with this index on. */
  *stretchesFrom(index: number): Generator<Stretch> {
    const begin = Math.max(index, this.#first);
    if (begin > this.#last) return;
    const place = firstWhere(this.#runs, ({ from }) => from > begin) - 1;
    for (let at = Math.max(0, place); at < this.#runs.length; at++) {
      const { from, term } = this.#runs[at] as { from: number; term: number };
      const end = (this.#runs[at + 1]?.from ?? this.#last + 1) - 1;
      if (term === TERM_UNTOLD) continue;
      const former = from > this.#first ? this.#runs[at - 1]?.term : undefined;
      const known = former === TERM_UNTOLD ? null : (former ?? null);
      const start = Math.max(from, this.#first);
      yield { from: start, end, term, before: start === 1 ? 0 : known };
    }
  }

  #cut(from: number): void {
    while ((this.#runs.at(-1)?.from ?? Number.NEGATIVE_INFINITY) >= from) this.#runs.pop();
  }
}
