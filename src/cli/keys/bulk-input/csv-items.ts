// Reads CSV: a key and a value in each row, and an expiry if the header names such a column.
import type { BulkItem } from '../../../../engine/client/client.ts';
import { U48_MAX } from '../../../../engine/protocol/bytes/little-endian.ts';
import { counted } from '../../../shared/console/counted.ts';
import { COMMENT, type CsvLayout, failBelowTop, isHeader, namesOf } from './csv-layout.ts';
import { CsvRows } from './csv-rows.ts';
import { failAt, type ItemList, quoted } from './item-list.ts';

const PLAIN_COLUMNS = ['key', 'value'];
const COLUMNS = [...PLAIN_COLUMNS, 'expires_at', 'ttl_ms'];
/** Ignoring such a column would drop an expiry or store encoded text. */
const MISNAMED_COLUMN = /^(ttl|p?expir|time.?to.?live|(key.?|value.?)?encoding$)|[ _-]ttl/;

export interface CsvOptions extends CsvLayout {
  delimiter: string;
  /** Whether the first row is a header. By default, it is one if it names the columns `key` and `value`. */
  header: boolean | undefined;
  /** Whether the values are JSON. */
  parse: boolean | undefined;
}

export function readCsv(lines: readonly string[], list: ItemList, options: CsvOptions): void {
  const { delimiter, header, parse, start, titleLine } = options;
  if (titleLine !== undefined)
    list.notice(titleLine, `the text above the header on line ${start + 1} was skipped`);
  let columns: readonly string[] | undefined;
  let comments = 0;
  const keepsQuotes = (column: number, text: string): boolean => {
    if (columns === undefined && header !== false && COLUMNS.includes(text.toLowerCase())) return false;
    const name = (columns ?? PLAIN_COLUMNS)[column] ?? '';
    // The quotes are those of a JSON string, unless the text has the doubled quotes of CSV.
    if (parse && name === 'value') return !/(?<!\\)"/.test(text);
    return delimiter === '\t' && PLAIN_COLUMNS.includes(name);
  };
  new CsvRows(lines, delimiter, list, keepsQuotes).forEach(start, (row, line) => {
    if (row.length === 1 && COMMENT.test(row[0] ?? '')) {
      comments++;
      list.notice(line, 'a comment was skipped');
      return;
    }
    if (columns === undefined && header && comments === 1 && !mayBeHeader(row) && isItem(row, list)) {
      columns = PLAIN_COLUMNS;
      list.notice(
        line,
        `--header skipped the comment above, so ${quoted(row[0] ?? '')} was read as a key. If this row is the header, remove the comment`,
      );
    } else if (columns === undefined) {
      const named = header === false ? null : readHeader(row, line, header === true, list);
      columns = named ?? PLAIN_COLUMNS;
      if (header && (comments > 0 || start > 0))
        list.notice(line, `the row ${quoted(row.join(delimiter))} was read as the header and not stored`);
      if (named !== null) return;
    } else if (header !== false && isHeader(row)) {
      if (header === undefined) failBelowTop(line);
      list.notice(
        line,
        'this row looks like a header, but was stored. If it is one, remove the lines above it',
      );
    }
    addRow(row, line, columns, list);
  });
}

function isItem([key, value, ...others]: readonly string[], list: ItemList): boolean {
  return key !== '' && value !== undefined && others.join('').trim() === '' && list.acceptsText(value);
}

function mayBeHeader(row: readonly string[]): boolean {
  return isHeader(row) || /^\s*keys?\s*$/i.test(row[0] ?? '') || /^\s*val(ues?)?\s*$/i.test(row[1] ?? '');
}

/** Returns the column names, or null if the row is an item. */
function readHeader(
  row: readonly string[],
  line: number,
  isDeclared: boolean,
  list: ItemList,
): readonly string[] | null {
  const names = namesOf(row.map((field) => field.slice(0, 1000)));
  if (isHeader(names)) return checkedColumns(names, line, list);
  if (names[0] === '' && names[1] && names[2])
    failAt(
      line,
      'column 1 has no header. Remove it (in pandas, pass index=False), or name the other columns key and value',
    );
  const [first, mayBeTitle] = [quoted(row[0] ?? ''), !names[1]];
  if (isDeclared) {
    if (mayBeTitle) list.notice(line, `${first} was skipped as the header. If it is a title, remove it`);
    return PLAIN_COLUMNS;
  }
  if (mayBeHeader(names))
    failAt(line, 'this row may be a header. Pass --header to skip it, or --no-header to store it');
  const advice = mayBeTitle ? 'a title, remove it' : 'a header, pass --header';
  list.notice(line, `${first} was read as a key. If this row is ${advice}`);
  return null;
}

/** Returns a name for each column. The name is empty if the column must be blank. */
function checkedColumns(names: readonly string[], line: number, list: ItemList): string[] {
  const firstNamed = names.findIndex((name) => name !== '');
  if (firstNamed > 0) list.notice(line, 'column 1 has no header and was ignored as a row index');
  for (const [at, name] of names.entries()) {
    if (COLUMNS.includes(name)) {
      if (names.indexOf(name) < at)
        failAt(line, `the column ${quoted(name)} is repeated. Remove one of them`);
    } else if (MISNAMED_COLUMN.test(name)) {
      failAt(
        line,
        `the column ${quoted(name)} is unknown. Remove it, or use one of ${COLUMNS.join(', ')}; times are in milliseconds`,
      );
    } else if (name !== '') list.notice(line, `the column ${quoted(name)} was ignored`);
  }
  return names.map((name, at) => (at === 0 && firstNamed > 0 ? 'index' : name));
}

function addRow(row: readonly string[], line: number, columns: readonly string[], list: ItemList): void {
  const field = (name: string): string | undefined => row[columns.indexOf(name)];
  const [key, value] = [field('key'), field('value')];
  const isComment = COMMENT.test(row[0] ?? '');
  if (key === undefined || value === undefined)
    failAt(
      line,
      `expected a key and a value, but found ${counted(row.length, 'field')}: ${quoted(row[0] ?? '')}. Add the value, or remove the line if it is a title or comment`,
    );
  const extra = row.findIndex((text, at) => !columns[at] && text.trim() !== '');
  if (extra >= 0) {
    const advice = isComment
      ? 'Remove the line if it is a comment'
      : extra < columns.length
        ? `Column ${extra + 1} has no header. Name or remove that column, or quote a value that contains the delimiter`
        : 'Quote a value that contains the delimiter; further columns need a header such as key,value,ttl_ms';
    failAt(line, `unexpected field ${quoted(row[extra] ?? '')}. ${advice}`);
  }
  // An ignored column would otherwise absorb the rest of a value with an unquoted delimiter.
  const next = columns.indexOf('value') + 1;
  if (columns[next] && !COLUMNS.includes(columns[next]) && row[next]?.trim()) {
    const advice = 'Quote a value that contains the delimiter';
    if (row.length > columns.length) failAt(line, `the row has more fields than the header. ${advice}`);
    if (/^(?:\d{3}\b| )/.test(row[next] ?? ''))
      list.notice(
        line,
        `the field after the value was ignored, but it may be a part of the value. ${advice}`,
      );
  }
  if (isComment) list.notice(line, 'a row that starts with "#" was stored. Remove it if it is a comment');
  if (/^-?\d+\.0$/.test(value))
    list.notice(line, 'a whole number was stored with its ".0". To omit that in pandas, use the type Int64');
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
  // pandas writes 60 as 60.0 in a column that has empty cells. 60.000 may mean 60000.
  const number = Number(/^(\d+)([.,]00?)?$/.exec(text)?.[1]);
  if (number <= U48_MAX) return number;
  return failAt(
    line,
    `"${name}" must be an integer number of milliseconds below 2^48, but is ${quoted(text)}`,
  );
}
