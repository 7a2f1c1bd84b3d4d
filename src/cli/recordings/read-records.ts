// Reads all records of a recording into memory, within the limits.
import type { TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine, Tape, TapeParser } from '../../analysis/recording/reader.ts';
import { pastLimit, RECORDING_LIMITS, TapeError } from '../../analysis/recording/recording-error.ts';
import { doesNotFit, HeapGuard } from './heap-guard.ts';

/** `keep` returns the part of a record that is needed. Throws a TapeError. */
export async function readRecords(
  rows: AsyncIterable<string>,
  parser: TapeParser,
  keep: (line: TapeLine) => TapeLine = (line) => line,
): Promise<Tape> {
  const lines: NumberedLine[] = [];
  const heap = new HeapGuard();
  for await (const row of rows) {
    const parsed = parser.parse(row);
    if (parsed === null) continue;
    const { number, line } = parsed;
    if (lines.push({ number, line: keep(line) }) > RECORDING_LIMITS.records)
      throw pastLimit(number, 'records');
    if (heap.isFullAfter(row)) throw new TapeError(number, doesNotFit('recording'));
  }
  return parser.tapeOf(lines);
}
