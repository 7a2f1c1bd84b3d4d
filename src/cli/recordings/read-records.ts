// Reads all records of a recording into memory, within the limits.
import { getHeapStatistics } from 'node:v8';
import type { TapeLine } from '../../../engine/analysis/model/recording-line.ts';
import type { NumberedLine, Tape, TapeParser } from '../../../engine/analysis/recording/reader.ts';
import {
  pastLimit,
  RECORDING_LIMITS,
  TapeError,
} from '../../../engine/analysis/recording/recording-error.ts';

/** The rest of the heap is needed to sort and check the records. */
const HEAP_SHARE_MAX = 0.55;
const HEAP_CHECK_CHARACTERS = 1024 * 1024;

/** `keep` returns the part of a record that is needed. Throws a TapeError. */
export async function readRecords(
  rows: AsyncIterable<string>,
  parser: TapeParser,
  keep: (line: TapeLine) => TapeLine = (line) => line,
): Promise<Tape> {
  const lines: NumberedLine[] = [];
  let characters = 0;
  for await (const row of rows) {
    const parsed = parser.parse(row);
    if (parsed === null) continue;
    const { number, line } = parsed;
    if (lines.push({ number, line: keep(line) }) > RECORDING_LIMITS.records)
      throw pastLimit(number, 'records');
    characters += row.length;
    if (characters < HEAP_CHECK_CHARACTERS) continue;
    characters = 0;
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    if (used > limit * HEAP_SHARE_MAX)
      throw new TapeError(
        number,
        'the recording does not fit in memory. Split it, or raise the limit with NODE_OPTIONS=--max-old-space-size=8192',
      );
  }
  return parser.tapeOf(lines);
}
