// What the readers of all history formats have in common: their output and their limits.

import { groupDigits } from '../../../../engine/protocol/bytes/group-digits.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { doesNotFit, HeapGuard } from '../heap-guard.ts';

export type Fields = Record<string, unknown>;

/** The text of one invocation, completion or fault. */
export interface Source {
  readonly line: number;
  readonly text: string;
}

export interface Entry {
  readonly line: number;
  readonly fields: Fields;
}

/** A syntax error in a history. */
export class LineError extends Error {
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

const OPERATIONS_MAX = 1_000_000;
const CHARACTERS_MAX = 256 * 1024 * 1024;

/** Counts the entries that a reader keeps in memory, and throws a UsageError past a limit. */
export class SizeLimit {
  #entries = 0;
  #characters = 0;
  readonly #heap = new HeapGuard();

  /** Call this after `text` was parsed or kept. */
  checkHeap(text: string): void {
    if (this.#heap.isFullAfter(text)) throw new UsageError(doesNotFit('history'));
  }

  count(text: string): void {
    this.checkHeap(text);
    this.#entries++;
    this.#characters += text.length;
    const limit =
      this.#entries > 2 * OPERATIONS_MAX
        ? `${groupDigits(OPERATIONS_MAX)} operations (${groupDigits(2 * OPERATIONS_MAX)} entries)`
        : this.#characters > CHARACTERS_MAX && `${groupDigits(CHARACTERS_MAX)} characters`;
    if (limit === false) return;
    throw new UsageError(`the history exceeds the limit of ${limit}. Split it by key and check each part`);
  }
}
