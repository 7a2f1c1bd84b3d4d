// Determines the format of a bulk-set file and reads its items. docs/reference/bulk-input.md describes the rules.
import { basename } from 'node:path';
import type { BulkItem } from '../../../../engine/client/client.ts';
import { readItem } from '../../../../engine/client/item-line.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { readLineBatches } from '../../../backend/read-lines.ts';
import { TEXT_FORMATS } from '../../../shared/text/formats.ts';
import { asJsonLines } from '../../../shared/text/json-lines.ts';
import type { Chunks, LineBatches } from '../../../shared/text/read-text.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import type { ValueFlags } from '../../common/values.ts';
import { CsvItems } from './csv-items.ts';
import { DELIMITERS, findLayout } from './csv-layout.ts';
import { ASSIGNMENT, BLANK_OR_COMMENT, EnvItems } from './env-items.ts';
import { failAt, HELD_CHARACTERS_MAX, type ItemList, type ItemReader, quoted } from './item-list.ts';
import { JsonItems } from './json-items.ts';
import { withoutLargeObject } from './object-of-keys.ts';

const CSV_FORMATS = ['csv', 'csv-semicolon', 'tsv'] as const;
export const ITEM_FORMATS = ['json', ...CSV_FORMATS, 'env'] as const;
type ItemFormat = (typeof ITEM_FORMATS)[number];

/** An input that has more lines without an item may have no end. */
const LINES_WITHOUT_ITEM_MAX = 5_000_000;
/** Items are yielded when there are this many, or after this much text. */
const CHUNK_ITEMS = 1000;
const CHUNK_CHARACTERS = 1024 * 1024;
/** The delimiter is determined from this much of the file. */
const SAMPLE_LINES = 1000;
const SAMPLE_LINE_CHARACTERS = 65_536;
const SAMPLE_CHARACTERS = 16 * SAMPLE_LINE_CHARACTERS;

const CSV_NAME = /\.(csv|tsv)$/;
const JSON_LINES_NAME = /\.(jsonl|ndjson)$/;
/** A JSON item that starts in what would be the key of a CSV row. Its comma must not be taken for a delimiter. */
const JSON_ITEM = /^[^,;\t="]*(\{\s*"(key|value)"\s*:|\[\s*"[^"]*"\s*,)/;

export interface InputFlags extends ValueFlags {
  format?: ItemFormat;
  header?: boolean;
  /** The user's answer to whether an ambiguous first CSV row is a header. */
  isFirstRowHeader?: boolean | undefined;
  batches?: true;
}

/**
 * Yields the items in chunks, and leaves the notices in `list`. Throws a UsageError that names the first invalid line.
 * `file` is the file's name, or `-`.
 */
export async function* readItems(
  source: Chunks,
  file: string,
  flags: InputFlags,
  list: ItemList,
): AsyncGenerator<BulkItem[], void, undefined> {
  const name = basename(file).toLowerCase().replace(/\.gz$/, '');
  let firstCharacter: string | undefined;
  async function* sourceLines(): LineBatches {
    for await (const lines of readLineBatches(source, flags.batches ? 'batchedRows' : 'rows')) {
      if (lines.some((line) => line.includes('\0')))
        throw new UsageError(
          'the input contains a NUL character, so it is binary, or UTF-16 without a byte order mark. Save it as UTF-8 text',
        );
      firstCharacter ??= lines.find((line) => line.trim() !== '')?.trimStart()[0];
      yield lines;
    }
  }
  const mayBeJson = (flags.format ?? 'json') === 'json';
  const mayBeObject = flags.format === 'json' || (mayBeJson && !CSV_NAME.test(name));
  const rows = mayBeObject ? withoutLargeObject(sourceLines(), list) : sourceLines();
  const input = mayBeJson ? asJsonLines(rows, TEXT_FORMATS.rows.lineCharactersMax) : rows;
  const reader = new HeldLines((head) => {
    const first = head.find((line) => line.trim() !== '') ?? '';
    const isJson = flags.format === 'json' || (mayBeJson && startsJson(first, name));
    if (!isJson) return rowReader(head, name, flags, list);
    return new JsonItems(list, { isArray: firstCharacter === '[', isJsonLines: JSON_LINES_NAME.test(name) });
  });
  let [number, lastItemLine, count, characters] = [0, 0, 0, 0];
  for await (const lines of input) {
    if (lines.length === 0) yield list.items.splice(0);
    for (const line of lines) {
      reader.push(line, ++number);
      characters += line.length;
      if (list.count > count) [count, lastItemLine] = [list.count, number];
      if (number - lastItemLine > LINES_WITHOUT_ITEM_MAX)
        throw new UsageError(
          `the input exceeds the limit of ${counted(LINES_WITHOUT_ITEM_MAX, 'line')} without an item`,
        );
      if (list.items.length < CHUNK_ITEMS && characters < CHUNK_CHARACTERS) continue;
      characters = 0;
      yield list.items.splice(0);
    }
  }
  reader.finish();
  yield list.items.splice(0);
}

/** Holds the first lines until they suffice to choose a reader. */
class HeldLines implements ItemReader {
  readonly #choose: (head: readonly string[]) => ItemReader;
  readonly #head: string[] = [];
  #rows = 0;
  #characters = 0;
  #reader: ItemReader | undefined;

  constructor(choose: (head: readonly string[]) => ItemReader) {
    this.#choose = choose;
  }

  push(text: string, line: number): void {
    if (this.#reader !== undefined) {
      this.#reader.push(text, line);
      return;
    }
    this.#head.push(text);
    this.#characters += text.length;
    if (!BLANK_OR_COMMENT.test(text)) this.#rows++;
    const charactersMax = this.#rows > 1 ? SAMPLE_CHARACTERS : HELD_CHARACTERS_MAX;
    if (this.#rows > 2 * SAMPLE_LINES || this.#characters > charactersMax) this.#release();
  }

  finish(): void {
    (this.#reader ?? this.#release()).finish();
  }

  #release(): ItemReader {
    const reader = this.#choose(this.#head);
    for (const [at, text] of this.#head.splice(0).entries()) reader.push(text, at + 1);
    this.#reader = reader;
    return reader;
  }
}

function rowReader(
  head: readonly string[],
  name: string,
  { format, header, isFirstRowHeader, parse }: InputFlags,
  list: ItemList,
): ItemReader {
  const isCsv = format === undefined ? CSV_NAME.test(name) : format !== 'env';
  if (!isCsv && (format === 'env' || /^\.env\.|\.env$/.test(name))) return new EnvItems(list);
  const layout = findLayout(head, { isCsv, header });
  // "--format csv" does not contradict a file that declares another delimiter.
  const isDeclared = layout.delimiter !== undefined && (format === undefined || format === 'csv');
  const chosen = isDeclared ? 'csv' : (format ?? detectFormat(head, layout.start, name));
  if (chosen === 'env' || chosen === 'json') return new EnvItems(list);
  const delimiter = (isDeclared ? layout.delimiter : undefined) ?? DELIMITERS[chosen];
  return new CsvItems(list, { ...layout, delimiter, header, isFirstRowHeader, parse });
}

function startsJson(line: string, name: string): boolean {
  if (!/^\s*[[{]/.test(line)) return false;
  return !CSV_NAME.test(name) || typeof readItem(line) !== 'string';
}

function detectFormat(lines: readonly string[], from: number, name: string): ItemFormat {
  if (name.endsWith('.tsv')) return 'tsv';
  const isCsv = name.endsWith('.csv');
  const json = lines.slice(0, SAMPLE_LINES).findIndex((line) => JSON_ITEM.test(line.slice(0, 1000)));
  if (json >= 0 && !isCsv)
    failAt(
      json + 1,
      'other text precedes this JSON item. Remove that text, or pass --format if the input is not JSON',
    );
  const start = lines.findIndex((line, at) => at >= from && !BLANK_OR_COMMENT.test(line));
  const first = lines[start] ?? '';
  const rows = sampleRows(lines.slice(Math.max(from, start)));
  if (rows.length === 0) return 'env';
  const formats: ItemFormat[] = CSV_FORMATS.filter((format) =>
    rows.every((row) => row.includes(DELIMITERS[format])),
  );
  if (!isCsv && ASSIGNMENT.test(first)) formats.push('env');
  if (formats.length > 1) {
    const options = formats.map((format) => `--format ${format}`).join(' or ');
    throw new UsageError(`the format of the input is ambiguous. Pass ${options}`);
  }
  // If no delimiter is in every row, the CSV reader reports the row that lacks the delimiter of the first rows.
  const format = formats[0] ?? CSV_FORMATS.find((each) => rows[0]?.includes(DELIMITERS[each]));
  if (format !== undefined) return format;
  if (start < 0) return 'env';
  return failAt(
    start + 1,
    `expected {"key":"a","value":1} (JSON), a,1 (CSV) or a=1 (.env), but found ${quoted(first)}. Remove the line if it is a title`,
  );
}

/** Returns the first rows that are not blank, without their quoted text. */
function sampleRows(lines: readonly string[]): string[] {
  const sample = lines.slice(0, SAMPLE_LINES).map((line) => line.slice(0, SAMPLE_LINE_CHARACTERS));
  const outsideQuotes = sample
    .join('\n')
    .slice(0, SAMPLE_CHARACTERS)
    .replaceAll(/"[^"]*("|$)/g, '""');
  return outsideQuotes.split('\n').filter((row) => row.trim() !== '' && !/^\s*#[^,;\t]*$/.test(row));
}
