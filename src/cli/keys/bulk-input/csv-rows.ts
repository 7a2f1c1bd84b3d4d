// Splits CSV into rows. A quoted field must close properly (RFC 4180), but an unquoted field may contain quotes, as in
// 5" or {"n":1}. csv-parse has a single option for both rules, and it creates an Error for every ragged row.
import { failAt, type ItemList, quoted } from './item-list.ts';

/** Of further fields, only the first that is not blank is kept, so that one row cannot exhaust the memory. */
const FIELDS_MAX = 256;
/** The pieces of a quoted field are joined in batches, because each piece takes far more memory than its text. */
const PIECES_MAX = 4096;
const QUOTING_ADVICE = 'Enclose the whole field in quotes, and write each quote inside it as ""';

interface Position {
  /** The index of the line. */
  at: number;
  offset: number;
}

interface Field extends Position {
  text: string;
}

/** Whether a field that has spaces outside its quotes keeps both. `text` is the part between the quotes. */
type KeepsQuotes = (column: number, text: string) => boolean;

export class CsvRows {
  readonly #lines: readonly string[];
  readonly #delimiter: string;
  readonly #list: ItemList;
  readonly #keepsQuotes: KeepsQuotes;

  constructor(lines: readonly string[], delimiter: string, list: ItemList, keepsQuotes: KeepsQuotes) {
    this.#lines = lines;
    this.#delimiter = delimiter;
    this.#list = list;
    this.#keepsQuotes = keepsQuotes;
  }

  /** Calls `visit` with every row from `lines[start]` on that is not blank, and the number of its first line. */
  forEach(start: number, visit: (row: string[], line: number) => void): void {
    for (let at = start; at < this.#lines.length; at++) {
      const [row, line]: [string[], number] = [[], at + 1];
      for (let offset = 0; offset <= this.#line(at).length; offset++) {
        const field = this.#field(at, offset, row.length);
        ({ at, offset } = field);
        if (row.length < FIELDS_MAX || (row.length === FIELDS_MAX && field.text.trim() !== ''))
          row.push(field.text);
      }
      if (this.#lines[at]?.endsWith('\r'))
        this.#list.notice(
          at + 1,
          'CR CR LF was read as a line end. If Python wrote the file, open it with newline=""',
        );
      if (row.some((text) => text.trim() !== '')) visit(row, line);
    }
  }

  /** Returns a line without the additional CR that Python's csv module writes to a text file on Windows. */
  #line(at: number): string {
    const line = this.#lines[at] ?? '';
    return line.endsWith('\r') ? line.slice(0, -1) : line;
  }

  /** Returns the field that starts here, with the position of the delimiter or line end after it. */
  #field(at: number, offset: number, column: number): Field {
    const line = this.#line(at);
    const opening = this.#skipSpaces(line, offset);
    const field = line[opening] === '"' ? this.#quotedField({ at, offset }, opening, column) : null;
    if (field !== null) return field;
    const end = this.#fieldEnd(line, offset);
    return { text: line.slice(offset, end), at, offset: end };
  }

  #fieldEnd(line: string, from: number): number {
    const delimiter = line.indexOf(this.#delimiter, from);
    return delimiter < 0 ? line.length : delimiter;
  }

  /** Returns null if the quote is part of an unquoted field. */
  #quotedField({ at, offset }: Position, opening: number, column: number): Field | null {
    const isIndented = opening > offset;
    const field = this.#upToClosingQuote(
      { at, offset: opening + 1 },
      isIndented ? at : this.#lines.length - 1,
    );
    if (field === null)
      return isIndented ? null : failAt(at + 1, `a field has no closing quote. ${QUOTING_ADVICE}`);
    const line = this.#line(field.at);
    const end = this.#skipSpaces(line, field.offset);
    if (end === line.length || line[end] === this.#delimiter) {
      if (isIndented || end > field.offset) {
        const needsQuotes = field.at > at || (isIndented && field.text.includes(this.#delimiter));
        if (!needsQuotes && this.#keepsQuotes(column, field.text)) {
          this.#list.notice(
            at + 1,
            'spaces are outside the quotes, so the quotes were read as part of the field',
          );
          return { text: line.slice(offset, end), at, offset: end };
        }
        this.#list.notice(at + 1, 'the quotes of a field and the spaces outside them were removed');
      }
      if (field.at > at)
        this.#list.notice(
          at + 1,
          'a quoted field spans several lines and was read as one text. If these lines are separate rows, check their quotes',
        );
      return { text: field.text, at: field.at, offset: end };
    }
    if (isIndented) return null;
    if (field.at === at) {
      // Many programs write TSV without any quoting, so its quotes need not be paired, and the first tab ends the key.
      const isTsv = this.#delimiter === '\t';
      const textEnd = this.#fieldEnd(line, isTsv && column === 0 ? offset : end);
      const text = isTsv
        ? line.slice(offset, textEnd)
        : `"${field.text}"${line.slice(field.offset, textEnd)}`;
      if (isTsv || hasPairedQuotes(line.slice(offset, textEnd))) {
        this.#list.notice(at + 1, 'text follows a closing quote, so the quotes were stored as text');
        return { text, at, offset: textEnd };
      }
    }
    const where = field.at === at ? '' : ` on line ${field.at + 1}`;
    return failAt(
      at + 1,
      `a quote is not closed properly: ${quoted(line.slice(field.offset))} follows the next quote${where}. ${QUOTING_ADVICE}`,
    );
  }

  /** Returns the text and the position after the closing quote, or null if there is none up to `lines[last]`. */
  #upToClosingQuote(start: Position, last: number): Field | null {
    let [text, pieces]: [string, string[]] = ['', []];
    for (let { at, offset } = start; at <= last; ) {
      const line = this.#lines[at] ?? '';
      const quote = line.indexOf('"', offset);
      if (quote < 0) {
        pieces.push(line.slice(offset), '\n');
        [at, offset] = [at + 1, 0];
      } else if (line[quote + 1] === '"') {
        pieces.push(line.slice(offset, quote + 1));
        offset = quote + 2;
      } else return { text: text + pieces.join('') + line.slice(offset, quote), at, offset: quote + 1 };
      if (pieces.length >= PIECES_MAX) [text, pieces] = [text + pieces.join(''), []];
    }
    return null;
  }

  #skipSpaces(line: string, start: number): number {
    let offset = start;
    while (line[offset] === ' ' && this.#delimiter !== ' ') offset++;
    return offset;
  }
}

function hasPairedQuotes(text: string): boolean {
  let isPaired = true;
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) isPaired = !isPaired;
  return isPaired;
}
