// Judges the lines of a tape that is read once, in order of time, though they may stand a little out of it: each is kept
// until no earlier one can come any more.
import type { Judgement } from '../../model/cluster-view.ts';
import { CLOCKS_APART_MS, type TapeHeader, type TapeLine } from '../../model/recording-line.ts';
import type { NumberedLine } from '../../recording/reader.ts';
import { NodeJudges, partForJudges } from './check-recording.ts';

/** Lines are sorted and judged in batches of at least so many. */
const LINES_AT_ONCE = 10_000;

export class JudgesInOrder {
  readonly #judges: NodeJudges;
  readonly #onBatch: (judges: NodeJudges) => void;
  /** The time of each line, by its number. */
  readonly #times: number[] = [];
  #kept: (NumberedLine & { at: number })[] = [];
  #sortAt = LINES_AT_ONCE;
  #broken: Judgement['broken'] = null;

  /** `onBatch` is called after each batch of lines has been checked. */
  constructor({ continues = false, source, nodes }: TapeHeader, onBatch: (judges: NodeJudges) => void) {
    // In other recordings, a later `voters` line may show that the header also lists nodes that join.
    this.#judges = new NodeJudges({ continues, nodes: source === 'quorumlab lab' ? nodes : [] });
    this.#onBatch = onBatch;
  }

  /** The number by which findings will refer to the next line. */
  get nextNumber(): number {
    return this.#times.length;
  }

  /** `at`: milliseconds since 1970, less than CLOCKS_APART_MS before that of any line so far. */
  add(line: TapeLine, at: number): void {
    this.#kept.push({ at, number: this.nextNumber, line: partForJudges(line) });
    this.#times.push(at);
    if (this.#kept.length >= this.#sortAt) this.#judgeBefore(at - CLOCKS_APART_MS);
  }

  /** After the last line: the first rule that was broken. */
  end(): Judgement['broken'] {
    this.#judgeBefore(Number.POSITIVE_INFINITY);
    return this.#broken;
  }

  #judgeBefore(limit: number): void {
    const due = this.#kept.filter(({ at }) => at < limit).sort((left, right) => left.at - right.at);
    for (const { at, number, line } of due) {
      const found = this.#judges.check({ number, line });
      if (found === null || this.#broken !== null) continue;
      const { rule, message, witnesses } = found;
      this.#broken = { rule, message, from: this.#times[witnesses[0] ?? number] ?? at, to: at };
    }
    this.#kept = this.#kept.filter(({ at }) => at >= limit);
    this.#sortAt = 2 * this.#kept.length + LINES_AT_ONCE;
    this.#onBatch(this.#judges);
  }
}
