// Reads CSV: a key and a value in each row, and an expiry if the header names such a column.
import type { BulkItem } from '../../../../engine/client/client.ts';
import { U48_MAX } from '../../../../engine/protocol/bytes/little-endian.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { COLUMNS, columnNames, PLAIN_COLUMNS, readHeader } from './csv-header.ts';
import { COMMENT, type CsvLayout, failBelowTop, isHeader } from './csv-layout.ts';
import { type CsvRecord, CsvRecords, rejectSwallowedRows } from './csv-records.ts';
import { failAt, HELD_CHARACTERS_MAX, type ItemList, type ItemReader, quoted } from './item-list.ts';

/** The two parts of a number that contains a comma, such as $1,250.00 or 1.250,5. */
const BEFORE_COMMA = /^[-+(\s\p{Sc}]*([A-Z]{3} )?\d+(\.\d{3})*$/u;
const AFTER_COMMA = /^\d{1,3}(?![\d/:-])/;
const PADDED_FIELD = /^ *"(.*)" *$/;
/** The keys of this many rows below the first one are examined. */
const COMPARED_ROWS = 50;
const DELIMITER_ADVICE = 'Quote a value that contains the delimiter';

export interface CsvOptions extends CsvLayout {
  delimiter: string;
  /** Whether the first row is a header. By default, it is one if it names the columns `key` and `value`. */
  header: boolean | undefined;
  /** The user's answer to whether an ambiguous first row is a header. */
  isFirstRowHeader: boolean | undefined;
  /** Whether the values are JSON. */
  parse: boolean | undefined;
}

export class CsvItems implements ItemReader {
  readonly #list: ItemList;
  readonly #options: CsvOptions;
  readonly #records: CsvRecords;
  /** The first records, while it is undecided whether they start with a header. */
  #head: CsvRecord[] | null = [];
  #headCharacters = 0;
  #titles = 0;
  #columns = PLAIN_COLUMNS;
  #headerText: string | undefined;

  constructor(list: ItemList, options: CsvOptions) {
    this.#list = list;
    this.#options = options;
    this.#records = new CsvRecords(options.delimiter, (record) => this.#take(record));
    if (options.titleLine !== undefined)
      list.notice(options.titleLine, `the text above the header on line ${options.start + 1} was skipped`);
  }

  push(text: string, line: number): void {
    if (line > this.#options.start) this.#records.push(text, line);
  }

  finish(): void {
    this.#records.finish();
    this.#readHead();
  }

  #take(record: CsvRecord): void {
    const { fields, line } = record;
    const isComment = fields.length === 1 && COMMENT.test(fields[0] ?? '');
    const mayBeTitle = this.#options.header && this.#head?.length === 0 && this.#titles === 0;
    if (isComment || (mayBeTitle && fields.slice(1).join('').trim() === '')) {
      if (this.#head?.length === 0) this.#titles++;
      this.#list.notice(line, isComment ? 'a comment was skipped' : 'a title was skipped');
    } else if (this.#head === null) this.#readLaterRow(record);
    else {
      this.#headCharacters += record.source.length;
      if (this.#head.push(record) > COMPARED_ROWS || this.#headCharacters > HELD_CHARACTERS_MAX)
        this.#readHead();
    }
  }

  #readHead(): void {
    const [first, ...others] = this.#head ?? [];
    this.#head = null;
    if (first === undefined) return;
    const row = withoutPadding(first, [], this.#options);
    const below = others.map((record) => withoutPadding(record, [], this.#options));
    const context = { ...this.#options, followsTitle: this.#titles === 1, below };
    rejectSwallowedRows(first, this.#options.delimiter, row.length);
    const named = readHeader(row, first.line, context, this.#list);
    this.#list.recordFirstRow(first.line, named === null);
    if (named === null) this.#readRow(first);
    else [this.#columns, this.#headerText] = [named, columnNames(row).join()];
    for (const record of others) this.#readLaterRow(record);
  }

  #readLaterRow(record: CsvRecord): void {
    const row = withoutPadding(record, [], this.#options);
    if (this.#options.header !== false && (isHeader(row) || columnNames(row).join() === this.#headerText))
      failBelowTop(record.line);
    rejectSwallowedRows(record, this.#options.delimiter, this.#columns.length);
    this.#readRow(record);
  }

  #readRow(record: CsvRecord): void {
    const row = withoutPadding(record, this.#columns, this.#options);
    if (row.some((text, at) => text !== record.fields[at]))
      this.#list.notice(record.line, 'the quotes of a field and the spaces outside them were removed');
    rejectCutValue(record, this.#columns, this.#options.delimiter);
    addRow(row, record.line, this.#columns, this.#list);
  }
}

/** Returns the fields, and unquotes those that have spaces outside their quotes, as in `zip, "12345"`. */
function withoutPadding(
  { fields, areQuoted }: CsvRecord,
  columns: readonly string[],
  { delimiter, parse }: CsvOptions,
): string[] {
  return fields.map((field, at) => {
    const inner = areQuoted[at] ? undefined : PADDED_FIELD.exec(field)?.[1];
    if (inner === undefined || inner.replaceAll('""', '').includes('"')) return field;
    const name = columns[at] ?? '';
    // With --parse, the quotes are those of a JSON string, unless the text has the doubled quotes of CSV.
    const keepsQuotes =
      parse && name === 'value' ? !inner.includes('"') : delimiter === '\t' && PLAIN_COLUMNS.includes(name);
    return keepsQuotes ? field : inner.replaceAll('""', '"');
  });
}

/** Throws a UsageError if the ignored column after the value may hold the rest of a value with an unquoted delimiter. */
function rejectCutValue(
  { fields, areQuoted, line }: CsvRecord,
  columns: readonly string[],
  delimiter: string,
): void {
  const at = columns.indexOf('value');
  const [value = '', next = ''] = fields.slice(at);
  const nextColumn = columns[at + 1];
  if (!nextColumn || COLUMNS.includes(nextColumn) || next.trim() === '') return;
  if (fields.length > columns.length)
    failAt(line, `the row has more fields than the header. ${DELIMITER_ADVICE}`);
  if (areQuoted[at] || areQuoted[at + 1] || PADDED_FIELD.test(value)) return;
  if (next.startsWith(' ') || (delimiter === ',' && BEFORE_COMMA.test(value) && AFTER_COMMA.test(next)))
    failAt(
      line,
      `the value may be ${quoted(value)} or ${quoted(value + delimiter + next)}. Quote the value, or remove the unused column ${quoted(nextColumn)}`,
    );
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
        : `${DELIMITER_ADVICE}; further columns need a header such as key,value,ttl_ms`;
    failAt(line, `unexpected field ${quoted(row[extra] ?? '')}. ${advice}`);
  }
  if (isComment) list.notice(line, 'a row that starts with "#" was stored. Remove it if it is a comment');
  if (/^-?\d+\.0$/.test(value))
    list.notice(line, 'a whole number was stored with its ".0". To omit that in pandas, use the type Int64');
  if (/^(Grand )?Total$/.test(key))
    list.notice(line, `${quoted(key)} was stored as a key. Remove the row if it is a spreadsheet's total`);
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
  const digits = /^(\d+)([.,]00?)?$/.exec(text)?.[1];
  // R writes 100000 as 1e+05. An `expires_at` with an exponent has usually been rounded by a spreadsheet.
  const hasExponent = name === 'ttl_ms' && /^\d+([.,]\d+)?e\+?\d+$/i.test(text);
  const number = Number(hasExponent ? text.replace(',', '.') : digits);
  if (Number.isInteger(number) && number <= U48_MAX) return number;
  return failAt(
    line,
    `"${name}" must be an integer number of milliseconds below 2^48, but is ${quoted(text)}`,
  );
}
