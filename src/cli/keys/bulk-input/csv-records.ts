// Splits CSV with csv-parse. An unquoted field may contain quotes, as in 5" or {"n":1}. The option for that also accepts a
// quote that is not closed and swallows the next rows, so each field is compared with its source text.
import { CsvError, type InfoRecord, parse } from 'csv-parse/sync';
import { failAt, HELD_CHARACTERS_MAX, quoted } from './item-list.ts';

/** The number of columns in a spreadsheet. Further delimiters are text, so that one row cannot exhaust the memory. */
const FIELDS_MAX = 16_384;
/** Lines are parsed in chunks of this length, or of twice the length of a record that a chunk has cut. */
const CHUNK_CHARACTERS = 256 * 1024;
const QUOTING_ADVICE =
  'Enclose the whole field in quotes, directly between the delimiters, and write each quote inside it as ""';

export interface CsvRecord {
  fields: string[];
  /** For each field, whether quotes enclosed it exactly. */
  areQuoted: boolean[];
  /** The number of the record's first line. */
  line: number;
  /** The record as it is written, with its last line ending. */
  source: string;
}

/** Calls `visit` with every record that is not blank. */
export class CsvRecords {
  readonly #delimiter: string;
  readonly #visit: (record: CsvRecord) => void;
  #lines: string[] = [];
  #characters = 0;
  #charactersMax = CHUNK_CHARACTERS;
  /** The number of the line `#lines[0]`. */
  #firstLine = 0;

  constructor(delimiter: string, visit: (record: CsvRecord) => void) {
    this.#delimiter = delimiter;
    this.#visit = visit;
  }

  push(text: string, line: number): void {
    if (this.#lines.push(text) === 1) this.#firstLine = line;
    this.#characters += text.length + 1;
    if (this.#characters < this.#charactersMax) return;
    this.#parse();
    if (this.#characters > HELD_CHARACTERS_MAX) this.finish();
    this.#charactersMax = Math.min(Math.max(CHUNK_CHARACTERS, 2 * this.#characters), HELD_CHARACTERS_MAX + 1);
  }

  finish(): void {
    this.#parse();
    if (this.#lines.length > 0) failAt(this.#firstLine, `a field has no closing quote. ${QUOTING_ADVICE}`);
  }

  /** Parses the lines, and keeps those of a last record whose quote is still open. */
  #parse(): void {
    const lines = this.#lines;
    const input = Buffer.from(`${lines.join('\n')}\n`);
    let offset = 0;
    /** The index of the next record's first line. */
    let next = 0;
    const skipEmptyLines = (): void => {
      while (lines[next] === '' || lines[next] === '\r') next++;
    };
    const onRecord = (fields: string[], { bytes }: InfoRecord): null => {
      skipEmptyLines();
      const line = this.#firstLine + next;
      const source = input.toString('utf8', offset, bytes).replace(/^(\r?\n)+/, '');
      offset = bytes;
      for (let at = source.indexOf('\n'); at >= 0; at = source.indexOf('\n', at + 1)) next++;
      if (fields.some((field) => field.trim() !== ''))
        this.#visit({ fields, areQuoted: checkQuotes(fields, source, this.#delimiter, line), line, source });
      return null;
    };
    try {
      parse(input, {
        delimiter: this.#delimiter,
        // A CR remains in a line that ended with CR CR LF, as Python's csv module writes it on Windows.
        record_delimiter: ['\r\n', '\n'],
        relax_quotes: true,
        relax_column_count: true,
        skip_empty_lines: true,
        ignore_last_delimiters: FIELDS_MAX,
        on_record: onRecord,
      });
      next = lines.length;
    } catch (error) {
      if (!(error instanceof CsvError) || error.code !== 'CSV_QUOTE_NOT_CLOSED') throw error;
      skipEmptyLines();
    }
    this.#lines = lines.slice(next);
    this.#firstLine += next;
    this.#characters = this.#lines.reduce((sum, line) => sum + line.length + 1, 0);
  }
}

/**
 * Throws a UsageError if the only two quotes of a record can belong to values in different rows, as in `size,"5 inch` above
 * `screen,27"`. Each of its lines must then be a row of at most `columns` fields. In prose, a space follows a comma or
 * semicolon.
 */
export function rejectSwallowedRows(
  { fields, source, line }: CsvRecord,
  delimiter: string,
  columns: number,
): void {
  if (source.indexOf('\n') === source.length - 1) return;
  const [, enclosed = '', ...rest] = source.split('"', 4);
  const end = enclosed.slice(enclosed.lastIndexOf('\n') + 1);
  // A stray closing quote follows the key of its row, and the start of a value.
  if (rest.length !== 1 || !end.includes(delimiter) || end.endsWith(delimiter)) return;
  const lines = source.slice(0, -1).split('\n');
  const isRow = (text: string): boolean => {
    const [key = '', ...others] = text.split(delimiter, FIELDS_MAX);
    const isProse = delimiter !== '\t' && others.some((field) => field.startsWith(' '));
    const fits = others.length > 0 && others.length < Math.max(columns, fields.length);
    return key.trim() !== '' && fits && !isProse;
  };
  if (lines.every((text) => isRow(text) || /^\s*(#[^"]*)?$/.test(text)))
    failAt(
      line,
      `the quote in ${quoted(lines[0] ?? '')} is closed only on line ${line + lines.length - 1}, so these lines would be one item. For separate rows: ${QUOTING_ADVICE.toLowerCase()}. For one value of several lines, put its key in quotes too`,
    );
}

/** Returns for each field whether it was quoted. Throws a UsageError if it is neither quoted properly nor plain text. */
function checkQuotes(fields: readonly string[], source: string, delimiter: string, line: number): boolean[] {
  let offset = 0;
  return fields.map((field) => {
    const enclosed = source[offset] === '"' ? `"${field.replaceAll('"', '""')}"` : null;
    const isQuoted = enclosed !== null && source.startsWith(enclosed, offset);
    if (!isQuoted && !(source.startsWith(field, offset) && isPlainText(field, delimiter)))
      failAt(
        line,
        `a quote is not closed properly in ${quoted(source.slice(offset).trimEnd())}. ${QUOTING_ADVICE}`,
      );
    offset += (isQuoted ? enclosed : field).length + delimiter.length;
    return isQuoted;
  });
}

function isPlainText(field: string, delimiter: string): boolean {
  if (!/^ *"/.test(field)) return true;
  if (field.includes('\n')) return false;
  // Many programs write TSV without any quoting, so its quotes need not be paired.
  if (delimiter === '\t') return !field.includes('\t');
  return (field.length - field.replaceAll('"', '').length) % 2 === 0;
}
