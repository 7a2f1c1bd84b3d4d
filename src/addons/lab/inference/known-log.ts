// The terms of one node's log, as far as they are known. Each change returns the fields for a recording line.

import { firstWhere } from '../../../analysis/model/first-where.ts';
import { TERM_UNTOLD } from '../../../analysis/model/log-runs.ts';
import type { NodeState } from '../../../analysis/model/recording-line.ts';
import type { TermRun } from './values.ts';

/** Consecutive entries that end at `last`. `runs` is empty if their terms are unknown. */
export interface Segment {
  runs: readonly TermRun[];
  last: number;
}

type Change = Pick<NodeState, 'log' | 'first' | 'last'>;

export class KnownLog {
  readonly #runs: TermRun[] = [];
  #first = 1;
  #last = 0;

  get last(): number {
    return this.#last;
  }

  /** Whether the log is known to contain this entry, and therefore everything before it in the leader's log. */
  has(index: number, term: number): boolean {
    return index === 0 || this.#termAt(index) === term;
  }

  /** Replaces the log with a saved one. The entries before its first run are in a snapshot. */
  replace(saved: Segment): Change {
    const first = saved.runs[0]?.[0] ?? saved.last + 1;
    const from = first < this.#first ? first : this.#firstDifference(saved, true);
    const isMoved = first !== this.#first;
    if (from > saved.last && saved.last === this.#last && !isMoved) return {};
    this.#first = first;
    // Readers discard the runs of a log that is entirely in a snapshot.
    if (first > saved.last) this.#runs.length = 0;
    const change = this.#write(from, saved);
    return isMoved ? { ...change, first } : change;
  }

  /** Adds entries that the node is known to have. Later entries stay unless there is a conflict. */
  include(segment: Segment, commit: number): Change {
    if (segment.last <= this.#last && this.#firstDifference(segment, false) > segment.last) return {};
    return this.endWith(segment, commit);
  }

  /** Makes the log end with these entries. */
  endWith(segment: Segment, commit: number): Change {
    const [index = 1, term = TERM_UNTOLD] = segment.runs[0] ?? [];
    if (index === 1 || this.has(index, term)) {
      const from = this.#firstDifference(segment, true);
      return from > segment.last && segment.last === this.#last ? {} : this.#write(from, segment);
    }
    // The node obtained its log in a way that was not seen, so only its committed entries are still certain.
    const from = Math.min(commit, this.#last, index - 1) + 1;
    const gap: TermRun[] = from < index ? [[from, TERM_UNTOLD]] : [];
    return this.#write(from, { runs: [...gap, ...segment.runs], last: segment.last });
  }

  #termAt(index: number): number {
    if (index < this.#first || index > this.#last) return TERM_UNTOLD;
    return this.#runs[firstWhere(this.#runs, ([from]) => from > index) - 1]?.[1] ?? TERM_UNTOLD;
  }

  /** Returns the first index at which the segment differs from the log or extends it, or else the index after it. */
  #firstDifference({ runs, last }: Segment, isUnknownDifferent: boolean): number {
    const start = runs[0]?.[0] ?? last + 1;
    let own = firstWhere(this.#runs, ([from]) => from > start) - 1;
    let other = 0;
    let index = start;
    while (index <= last && index <= this.#last) {
      const term = this.#runs[own]?.[1] ?? TERM_UNTOLD;
      if (term !== runs[other]?.[1] && (isUnknownDifferent || term !== TERM_UNTOLD)) return index;
      const ownEnd = this.#runs[own + 1]?.[0] ?? this.#last + 1;
      const otherEnd = runs[other + 1]?.[0] ?? last + 1;
      index = Math.min(ownEnd, otherEnd);
      if (index === ownEnd) own += 1;
      if (index === otherEnd) other += 1;
    }
    return index;
  }

  #write(from: number, { runs, last }: Segment): Change {
    while ((this.#runs.at(-1)?.[0] ?? 0) >= Math.max(1, from)) this.#runs.pop();
    this.#last = last;
    if (from > last) return { last };
    const log = runs
      .slice(Math.max(0, firstWhere(runs, ([index]) => index > from) - 1))
      .map(([index, term]): TermRun => [Math.max(index, from), term]);
    for (const run of log) if (this.#runs.at(-1)?.[1] !== run[1]) this.#runs.push(run);
    return { log, last };
  }
}
