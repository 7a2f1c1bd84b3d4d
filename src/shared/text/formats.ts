// The kinds of text that Quorumlab reads, with their limits. docs/reference/input-files.md documents them.
import { asJsonLines } from './json-lines.ts';
import { type Chunks, eachLine, type LineBatches, splitLines, type TextOptions } from './read-text.ts';

const MIB = 1024 * 1024;

export const TEXT_FORMATS = {
  recording: { lineCharactersMax: 16 * MIB, bytesMax: 2048 * MIB, isJsonLines: true, mayBeCutOff: true },
  history: { lineCharactersMax: 64 * MIB, bytesMax: 2048 * MIB, isJsonLines: true, mayBeCutOff: true },
  // A backup is streamed and is as large as the data set. The largest value, 32 MiB, fits in a line as base64.
  backup: { lineCharactersMax: 64 * MIB, bytesMax: 1024 * 1024 * MIB, isJsonLines: true },
  /** The lines of bulk-set input as they are written. */
  rows: { lineCharactersMax: 64 * MIB, bytesMax: 256 * MIB, isJsonLines: false },
  /** The same with --batches, which streams them. */
  batchedRows: { lineCharactersMax: 64 * MIB, bytesMax: 1024 * 1024 * MIB, isJsonLines: false },
  transaction: { lineCharactersMax: 64 * MIB, bytesMax: 256 * MIB, isJsonLines: false },
  /** Certificates and keys. */
  document: { lineCharactersMax: 4 * MIB, bytesMax: 4 * MIB, isJsonLines: false },
  /** Lessons and configuration files. A lesson of this length is parsed in half a second. */
  shortDocument: {
    lineCharactersMax: 4 * MIB,
    bytesMax: 4 * MIB,
    charactersMax: 100_000,
    isJsonLines: false,
  },
} as const satisfies Record<string, Omit<TextOptions, 'gunzip'> & { isJsonLines: boolean }>;

export type TextFormat = keyof typeof TEXT_FORMATS;

/** Yields the lines of a file of this format: see `splitLines` and `asJsonLines`. */
export function lineBatchesOf(
  source: Chunks,
  format: TextFormat,
  gunzip: TextOptions['gunzip'],
): LineBatches {
  const { isJsonLines, ...options } = TEXT_FORMATS[format];
  const lines = splitLines(source, { ...options, gunzip });
  return isJsonLines ? asJsonLines(lines, options.lineCharactersMax) : lines;
}

/** Yields the same lines one by one. */
export function linesOf(
  source: Chunks,
  format: TextFormat,
  gunzip: TextOptions['gunzip'],
): AsyncGenerator<string, void, undefined> {
  return eachLine(lineBatchesOf(source, format, gunzip));
}
