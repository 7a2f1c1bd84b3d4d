// The errors and limits of reading a recording. docs/reference/recording-format.md states the limits.
import { printable, shortened } from '../../../engine/protocol/bytes/printable.ts';

export const RECORDING_LIMITS = {
  lines: 20_000_000,
  /** Applies where all records are held in memory, to check or to sort them. */
  records: 4_000_000,
  nodes: 1000,
  depth: 200,
} as const;

/** Its message is safe to print in a terminal. */
export class TapeError extends Error {
  override readonly name = 'TapeError';
  /** Counted from 1. */
  readonly line: number;
  /** The message without the line. */
  readonly reason: string;
  /** The line is not valid JSON, for example because it was cut off. */
  readonly isSyntax: boolean;

  constructor(line: number, reason: string, isSyntax = false) {
    super(`line ${line}: ${printable(reason)}`);
    this.line = line;
    this.reason = printable(reason);
    this.isSyntax = isSyntax;
  }
}

export function pastLimit(line: number, what: 'lines' | 'records' | 'nodes'): TapeError {
  const limit = RECORDING_LIMITS[what].toLocaleString('en-US');
  return new TapeError(line, `the recording exceeds the limit of ${limit} ${what}`);
}

/** A TypeError comes from a field that the parser does not validate, and a later line can be the first to use it. */
export function unreadableLine(line: number, error: unknown): TapeError {
  const cause = error instanceof Error ? error.message : String(error);
  if (!(error instanceof TypeError)) return new TapeError(line, cause);
  return new TapeError(line, `this line or an earlier one is damaged (${cause}); use an intact copy`);
}

const QUOTED_MAX = 60;

/** Formats a value from the file for a message. */
export function quoted(value: unknown): string {
  return shortened(printable(JSON.stringify(value)), QUOTED_MAX);
}
