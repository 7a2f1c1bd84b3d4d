// Reads CSV: a key and a value in each row, and an expiry if the header names such a column.
import { CsvError, parse } from 'csv-parse/sync';
import type { BulkItem } from '../../../../engine/client/client.ts';
import { U48_MAX } from '../../../../engine/protocol/bytes/little-endian.ts';
import { counted } from '../../../shared/console/counted.ts';
import { failAt, type ItemList, quoted } from './item-list.ts';

/** The first line with which Excel declares the delimiter. */
export const DELIMITER_LINE = /^sep=([,;\t])$/;
const PLAIN_COLUMNS = ['key', 'value'];
const COLUMNS = [...PLAIN_COLUMNS, 'expires_at', 'ttl_ms'];
/** Further delimiters become part of the last field, so that a row of delimiters cannot exhaust the memory. */
const FIELDS_MAX = 256;

export interface CsvOptions {
  delimiter: string;
  /** Whether the first row is a header. By default, it is one if it names the columns `key` and `value`. */
  header: boolean | undefined;
}

export function readCsv(lines: readonly string[], list: ItemList, { delimiter, header }: CsvOptions): void {
  let columns: readonly string[] | undefined;
  forEachRow(lines, delimiter, (row, line) => {
    if (columns === undefined) {
      const named = header === false ? null : readHeader(row, line, header === true);
      columns = named ?? PLAIN_COLUMNS;
      if (named !== null) return;
      if (header === undefined)
        list.notice(
          line,
          `${quoted(row[0] ?? '')} was read as a key. If this row is a header, pass --header`,
        );
    } else if (header === undefined && isHeader(row)) {
      failAt(
        line,
        'a header must be the first row. Remove it or the rows above it, or pass --header or --no-header',
      );
    }
    addRow(row, line, columns, list);
  });
}

/** Calls `visit` with every row that is not blank, and the number of its first line. */
function forEachRow(
  lines: readonly string[],
  delimiter: string,
  visit: (row: string[], line: number) => void,
): void {
  const skipped = DELIMITER_LINE.test(lines[0] ?? '') ? 1 : 0;
  // The index of the line after the previous row.
  let next = skipped;
  const startOfRow = (): number => {
    while (lines[next] === '') next++;
    return next + 1;
  };
  try {
    parse(lines.slice(skipped).join('\n'), {
      delimiter,
      record_delimiter: '\n',
      ignore_last_delimiters: FIELDS_MAX,
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
      on_record(row: string[], context) {
        const line = startOfRow();
        next = context.lines + skipped;
        if (row.some((field) => field.trim() !== '')) visit(row, line);
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const isOpen = error.code === 'CSV_QUOTE_NOT_CLOSED';
    failAt(startOfRow(), isOpen ? 'a field has no closing quote' : `invalid CSV (${error.code})`);
  }
}

function namesOf(row: readonly string[]): string[] {
  return row.map((field) => field.trim().toLowerCase());
}

function isHeader(row: readonly string[]): boolean {
  const names = namesOf(row);
  return PLAIN_COLUMNS.every((name) => names.includes(name));
}

/** Returns the column names, or null if the row is an item. */
function readHeader(row: readonly string[], line: number, isDeclared: boolean): readonly string[] | null {
  const names = namesOf(row);
  if (isHeader(row)) {
    for (const [at, name] of names.entries()) {
      if (name === '' || (COLUMNS.includes(name) && names.indexOf(name) === at)) continue;
      failAt(
        line,
        `the column ${quoted(name)} is unknown or repeated. The columns are ${COLUMNS.join(', ')}`,
      );
    }
    return names;
  }
  if (isDeclared) return PLAIN_COLUMNS;
  if (/^keys?$/.test(names[0] ?? '') || /^val(ues?)?$/.test(names[1] ?? ''))
    failAt(line, 'this row may be a header. Pass --header to skip it, or --no-header to store it');
  return null;
}

function addRow(row: readonly string[], line: number, columns: readonly string[], list: ItemList): void {
  const field = (name: string): string | undefined => row[columns.indexOf(name)];
  const [key, value] = [field('key'), field('value')];
  if (key === undefined || value === undefined)
    failAt(
      line,
      `expected a key and a value, but found ${counted(row.length, 'field')}: ${quoted(row[0] ?? '')}`,
    );
  const extra = row.find((text, at) => text.trim() !== '' && !columns[at]);
  if (extra !== undefined) {
    failAt(
      line,
      `unexpected field ${quoted(extra)}. Quote a value that contains the delimiter; an expiry column needs a header such as key,value,ttl_ms`,
    );
  }
  if (key === '') failAt(line, 'the key is empty');
  if (key !== key.trim() || value !== value.trim())
    list.notice(line, 'white space around a key or value was kept');
  const [expiresAt, ttlMs] = ['expires_at', 'ttl_ms'].map((name) => milliseconds(field(name), name, line));
  if (expiresAt !== undefined && ttlMs !== undefined)
    failAt(line, 'specify only one of "ttl_ms" and "expires_at"');
  if (ttlMs === 0) failAt(line, '"ttl_ms" is 0. Leave it empty for a key that does not expire');
  const expiry: BulkItem[2] = { expiresAt, ttlMs };
  list.addText(line, key, value, expiry);
}

function milliseconds(field: string | undefined, name: string, line: number): number | undefined {
  const text = field?.trim() ?? '';
  if (text === '') return undefined;
  if (/^\d+$/.test(text) && Number(text) <= U48_MAX) return Number(text);
  return failAt(
    line,
    `"${name}" must be an integer number of milliseconds below 2^48, but is ${quoted(text)}`,
  );
}
