// The times of the saved parts that stand in one file. Where two overlap, the one that stands first tells.
import type { TapeLine } from '../model/recording-line.ts';

/** A part is compared with so many before it. */
const PARTS_MAX = 100;

export class SavedParts {
  #before: { from: number; to: number }[] = [];
  #present: { from: number; to: number } | null = null;

  /** Takes the lines as they stand in the file. True when a former part has told of this one's time. */
  repeats({ t, frame, isCut }: TapeLine): boolean {
    if (isCut === true && frame !== undefined) {
      if (this.#present !== null) this.#before = [...this.#before, this.#present].slice(-PARTS_MAX);
      this.#present = { from: t, to: t };
    }
    if (this.#present === null) return false;
    this.#present.to = Math.max(this.#present.to, t);
    return this.#before.some(({ from, to }) => from <= t && t <= to);
  }
}
