// Splits CSV with csv-parse. An unquoted field may contain quotes, as in 5" or {"n":1}. The option for that also accepts a
// quote that is not closed and swallows the next rows, so each field is compared with its source text.
import { CsvError, type InfoRecord, parse } from 'csv-parse/sync';
import { failAt, quoted } from './item-list.ts';

/** The number of columns in a spreadsheet. Further delimiters are text, so that one row cannot exhaust the memory. */
const FIELDS_MAX = 16_384;
const QUOTING_ADVICE =
  'Enclose the whole field in quotes, directly between the delimiters, and write each quote inside it as ""';

export interface CsvRecord {
  fields: string[];
  /** For each field, whether quotes enclosed it exactly. */
  areQuoted: boolean[];
  /** The number of the record's first line. */
  line: number;
}

/** Calls `visit` with every record from `lines[start]` on that is not blank. */
export function forEachRecord(
  lines: readonly string[],
  start: number,
  delimiter: string,
  visit: (record: CsvRecord) => void,
): void {
  const input = Buffer.from(`${lines.slice(start).join('\n')}\n`);
  let offset = 0;
  /** The index of the next record's first line. */
  let next = start;
  const skipEmptyLines = (): number => {
    while (lines[next] === '' || lines[next] === '\r') next++;
    return next + 1;
  };
  const onRecord = (fields: string[], { bytes }: InfoRecord): null => {
    const line = skipEmptyLines();
    const source = input.toString('utf8', offset, bytes).replace(/^(\r?\n)+/, '');
    offset = bytes;
    for (let at = source.indexOf('\n'); at >= 0; at = source.indexOf('\n', at + 1)) next++;
    if (fields.some((field) => field.trim() !== ''))
      visit({ fields, areQuoted: checkQuotes(fields, source, delimiter, line), line });
    return null;
  };
  try {
    parse(input, {
      delimiter,
      // A CR remains in a line that ended with CR CR LF, as Python's csv module writes it on Windows.
      record_delimiter: ['\r\n', '\n'],
      relax_quotes: true,
      relax_column_count: true,
      skip_empty_lines: true,
      ignore_last_delimiters: FIELDS_MAX,
      on_record: onRecord,
    });
  } catch (error) {
    if (!(error instanceof CsvError) || error.code !== 'CSV_QUOTE_NOT_CLOSED') throw error;
    failAt(skipEmptyLines(), `a field has no closing quote. ${QUOTING_ADVICE}`);
  }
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
