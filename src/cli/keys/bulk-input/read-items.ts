// Determines the format of a bulk-set file and reads its items. docs/reference/bulk-input.md describes the rules.
import { basename } from 'node:path';
import { readItem } from '../../../../engine/client/backup-file.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { readLines } from '../../../backend/read-lines.ts';
import { TEXT_FORMATS } from '../../../shared/text/formats.ts';
import { asJsonLines } from '../../../shared/text/json-lines.ts';
import type { Chunks } from '../../../shared/text/read-text.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import type { ValueFlags } from '../../common/values.ts';
import { readCsv } from './csv-items.ts';
import { DELIMITERS, findLayout } from './csv-layout.ts';
import { ASSIGNMENT, BLANK_OR_COMMENT, readEnv } from './env-items.ts';
import { failAt, ItemList, quoted } from './item-list.ts';
import { JsonItems } from './json-items.ts';

const CSV_FORMATS = ['csv', 'csv-semicolon', 'tsv'] as const;
export const ITEM_FORMATS = ['json', ...CSV_FORMATS, 'env'] as const;
type ItemFormat = (typeof ITEM_FORMATS)[number];

const LINES_MAX = 5_000_000;
/** CSV and .env files are held in memory. */
const TEXT_CHARACTERS_MAX = 64 * 1024 * 1024;
/** The delimiter is determined from this much of the file. */
const SAMPLE_LINES = 1000;
const SAMPLE_LINE_CHARACTERS = 65_536;

/** A JSON item that starts in what would be the key of a CSV row. Its comma must not be taken for a delimiter. */
const JSON_ITEM = /^[^,;\t="]*(\{\s*"(key|value)"\s*:|\[\s*"[^"]*"\s*,)/;

export interface InputFlags extends ValueFlags {
  format?: ItemFormat;
  header?: boolean;
}

/** Throws a UsageError that names the first invalid line. `file` is the file's name, or `-`. */
export async function readItems(source: Chunks, file: string, flags: InputFlags): Promise<ItemList> {
  const list = new ItemList(flags);
  const name = basename(file).toLowerCase().replace(/\.gz$/, '');
  const lines: string[] = [];
  let isJson = flags.format === undefined ? undefined : flags.format === 'json';
  let [number, characters] = [0, 0];
  let json: JsonItems | undefined;
  let firstCharacter: string | undefined;
  async function* sourceLines(): AsyncGenerator<string, void, undefined> {
    for await (const line of readLines(source, 'rows')) {
      if (line.includes('\0'))
        throw new UsageError(
          'the input contains a NUL character, so it is binary, or UTF-16 without a byte order mark. Save it as UTF-8 text',
        );
      firstCharacter ??= line.trimStart()[0];
      yield line;
    }
  }
  const input =
    isJson === false ? sourceLines() : asJsonLines(sourceLines(), TEXT_FORMATS.rows.lineCharactersMax);
  for await (const line of input) {
    if (++number > LINES_MAX) throw overLimit(counted(LINES_MAX, 'line'));
    const isBlank = line.trim() === '';
    if (!isBlank) isJson ??= startsJson(line, name);
    if (isJson) {
      if (isBlank && !json?.isInValue) continue;
      json ??= new JsonItems(list, firstCharacter === '[');
      json.push(line, number);
      continue;
    }
    characters += line.length;
    if (characters > TEXT_CHARACTERS_MAX)
      throw overLimit(`${counted(TEXT_CHARACTERS_MAX, 'character')} for CSV and .env`);
    lines.push(line);
  }
  json?.finish();
  if (isJson === false) readRows(lines, name, flags, list);
  return list;
}

function readRows(
  lines: readonly string[],
  name: string,
  { format, header, parse }: InputFlags,
  list: ItemList,
): void {
  const isCsv = format === undefined ? /\.(csv|tsv)$/.test(name) : format !== 'env';
  if (!isCsv && (format === 'env' || /^\.env\.|\.env$/.test(name))) {
    readEnv(lines, list);
    return;
  }
  const layout = findLayout(lines, { isCsv, header });
  // "--format csv" does not contradict a file that declares another delimiter.
  const isDeclared = layout.delimiter !== undefined && (format === undefined || format === 'csv');
  const chosen = isDeclared ? 'csv' : (format ?? detectFormat(lines, layout.start, name));
  if (chosen === 'env') readEnv(lines, list);
  else if (chosen !== 'json') {
    const delimiter = (isDeclared ? layout.delimiter : undefined) ?? DELIMITERS[chosen];
    readCsv(lines, list, { ...layout, delimiter, header, parse });
  }
}

function overLimit(limit: string): UsageError {
  return new UsageError(`the input exceeds the limit of ${limit}. Split it`);
}

function startsJson(line: string, name: string): boolean {
  if (!/^\s*[[{]/.test(line)) return false;
  return !/\.(csv|tsv)$/.test(name) || typeof readItem(line) !== 'string';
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
    .slice(0, 16 * SAMPLE_LINE_CHARACTERS)
    .replaceAll(/"[^"]*("|$)/g, '""');
  return outsideQuotes.split('\n').filter((row) => row.trim() !== '' && !/^\s*#[^,;\t]*$/.test(row));
}
