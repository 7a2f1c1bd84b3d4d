// Determines the format of a bulk-set file and reads its items. docs/reference/bulk-input.md describes the rules.
import { basename } from 'node:path';
import { readItem } from '../../../../engine/client/backup-file.ts';
import { readLines } from '../../../backend/read-lines.ts';
import { counted } from '../../../shared/console/counted.ts';
import { rejectForeignBytes, rejectForeignLines } from '../../../shared/text/foreign-file.ts';
import type { Chunks } from '../../../shared/text/read-text.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import type { ValueFlags } from '../../common/values.ts';
import { DELIMITER_LINE, readCsv } from './csv-items.ts';
import { ASSIGNMENT, BLANK_OR_COMMENT, readEnv } from './env-items.ts';
import { failAt, ItemList, quoted } from './item-list.ts';

const DELIMITERS = { csv: ',', 'csv-semicolon': ';', tsv: '\t' } as const;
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
  const input = readLines(rejectForeignBytes(source), isJson === false ? 'rows' : 'items');
  for await (const line of rejectForeignLines(input, 'bulk-set')) {
    if (++number > LINES_MAX) throw overLimit(counted(LINES_MAX, 'line'));
    const isBlank = line.trim() === '';
    if (!isBlank) isJson ??= startsJson(line, name);
    if (isJson) {
      if (!isBlank) list.addJson(number, line);
      continue;
    }
    characters += line.length;
    if (characters > TEXT_CHARACTERS_MAX)
      throw overLimit(`${counted(TEXT_CHARACTERS_MAX, 'character')} for CSV and .env`);
    lines.push(line);
  }
  if (isJson !== false) return list;
  const format = flags.format ?? detectFormat(lines, name);
  if (format === 'env') readEnv(lines, list);
  else if (format !== 'json') readCsv(lines, list, { delimiter: DELIMITERS[format], header: flags.header });
  return list;
}

function overLimit(limit: string): UsageError {
  return new UsageError(`the input exceeds the limit of ${limit}. Split it`);
}

function startsJson(line: string, name: string): boolean {
  if (!/^\s*[[{]/.test(line)) return false;
  return !/\.(csv|tsv)$/.test(name) || typeof readItem(line) !== 'string';
}

function detectFormat(lines: readonly string[], name: string): ItemFormat {
  if (name.endsWith('.tsv')) return 'tsv';
  const isCsv = name.endsWith('.csv');
  if (!isCsv && /^\.env\.|\.env$/.test(name)) return 'env';
  const json = lines.slice(0, SAMPLE_LINES).findIndex((line) => JSON_ITEM.test(line.slice(0, 1000)));
  if (json >= 0 && !isCsv)
    failAt(
      json + 1,
      'other text precedes this JSON item. Remove that text, or pass --format if the input is not JSON',
    );
  const declared = DELIMITER_LINE.exec(lines[0] ?? '')?.[1];
  const start = lines.findIndex((line) => !BLANK_OR_COMMENT.test(line));
  const first = lines[start] ?? '';
  const rows = declared === undefined ? sampleRows(lines.slice(Math.max(0, start))) : [declared];
  const formats: ItemFormat[] = CSV_FORMATS.filter((format) =>
    rows.every((row) => row.includes(DELIMITERS[format])),
  );
  if (!isCsv && declared === undefined && ASSIGNMENT.test(first)) formats.push('env');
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
    `expected {"key":"a","value":1} (JSON), a,1 (CSV) or a=1 (.env), but found ${quoted(first)}`,
  );
}

/** Returns the first rows that are not blank, without their quoted text. */
function sampleRows(lines: readonly string[]): string[] {
  const sample = lines.slice(0, SAMPLE_LINES).map((line) => line.slice(0, SAMPLE_LINE_CHARACTERS));
  const outsideQuotes = sample
    .join('\n')
    .slice(0, 16 * SAMPLE_LINE_CHARACTERS)
    .replaceAll(/"[^"]*("|$)/g, '""');
  return outsideQuotes.split('\n').filter((row) => row.trim() !== '');
}
