// Judges the lines of a tape that is read once, in order of time, though they may stand a little out of it: each is kept
// until no earlier one can come any more.
import type { Judgement } from '../../analysis/model/cluster-view.ts';
import { CLOCKS_APART_MS, type TapeHeader, type TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { TapeError } from '../../analysis/recording/recording-error.ts';
import { gapOf, partForJudges, RecordingChecker } from './check-recording.ts';
import type { NodeJudges } from './node-judges.ts';

/** Lines are sorted and judged in batches of at least so many. */
const LINES_AT_ONCE = 10_000;

export class JudgesInOrder {
  readonly #checker: RecordingChecker;
  readonly #onBatch: (judges: NodeJudges) => void;
  /** The time of each line, by its number. */
  readonly #times: number[] = [];
  #kept: (NumberedLine & { at: number })[] = [];
  #sortAt = LINES_AT_ONCE;
  /** Why the recording cannot be checked, if it cannot. */
  #invalid: string | null = null;

  /** `onBatch` is called after each batch of lines has been checked. */
  constructor(header: TapeHeader, onBatch: (judges: NodeJudges) => void) {
    // A lab's header lists exactly the voters.
    this.#checker = new RecordingChecker(header, header.source === 'quorumlab lab' ? false : undefined);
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
    const { first } = this.#checker;
    if (first === null || this.#invalid !== null) return null;
    const { rule, message, witnesses } = first.finding;
    const to = this.#times[first.number] ?? 0;
    return { rule, message, from: this.#times[witnesses[0] ?? first.number] ?? to, to };
  }

  get isInvalid(): boolean {
    return this.#invalid !== null;
  }

  /** After the last line: why the verdict is undecided, or null if it is not. */
  doubt(hasClients: boolean): string | null {
    return this.end() === null ? (this.#invalid ?? gapOf(this.#checker.judges, hasClients)) : null;
  }

  #judgeBefore(limit: number): void {
    const due = this.#kept.filter(({ at }) => at < limit).sort((left, right) => left.at - right.at);
    try {
      if (this.#invalid === null) for (const numbered of due) this.#checker.check(numbered);
    } catch (error) {
      if (!(error instanceof TapeError)) throw error;
      this.#invalid = error.reason;
    }
    this.#kept = this.#kept.filter(({ at }) => at >= limit);
    this.#sortAt = 2 * this.#kept.length + LINES_AT_ONCE;
    this.#onBatch(this.#checker.judges);
  }
}
