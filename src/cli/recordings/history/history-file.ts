// Collects the entries of a history in JSON, EDN or Jepsen's text format.
import { EdnSplitter, parseEdnOperation } from './edn.ts';
import { type Entry, type Fields, grouped, isFields, LineError, SizeLimit, type Source } from './entries.ts';
import { isLogOperation, parseLogOperation, startsLogOperation } from './jepsen-log.ts';
import { adoptTimes, normalized } from './spelling.ts';

export type HistoryFormat = 'json' | 'edn' | 'log';

export interface HistoryFile {
  entries: Entry[];
  /** The first syntax errors; `errorCount` counts all. */
  errors: LineError[];
  errorCount: number;
  notices: string[];
}

const ERRORS_MAX = 20;
/** Comments, then a map with a keyword, which may have a tag and be in a vector or list; or an empty list. */
const EDN_START = /^(?:\s|;.*\n)*(?:[[(](?:\s|;.*\n)*)?(?:(?:#[\w./-]+\s*)?\{\s*:|\))/;
const PARSERS = { json: parseJsonEntry, edn: parseEdnOperation, log: parseLogOperation };

/** Returns the format if `row` identifies it. `start`: the first lines of the file. */
export function detectFormat(row: string, start: string): HistoryFormat | null {
  if (/^\s*\{\s*"/.test(row)) return row.includes('"invoke"') ? 'json' : null;
  if (EDN_START.test(start)) return 'edn';
  return !/^\s*;/.test(row) && isLogOperation(row) ? 'log' : null;
}

/** Parses only after the last row, so that a file past the size limit is rejected quickly. */
export class HistoryCollector {
  readonly #format: HistoryFormat;
  readonly #limit = new SizeLimit();
  readonly #edn = new EdnSplitter();
  readonly #sources: Source[] = [];
  #skipped = 0;

  constructor(format: HistoryFormat) {
    this.#format = format;
  }

  /** Throws a LineError for EDN whose structure is broken, and a UsageError past a limit. */
  push(text: string, line: number): void {
    if (this.#format === 'edn') for (const source of this.#edn.push(text, line)) this.#keep(source);
    else if (text.trim() === '') return;
    else if (this.#format === 'json' || startsLogOperation(text)) this.#keep({ line, text });
    else this.#skipped++;
  }

  finish(): HistoryFile {
    this.#edn.finish();
    const file: HistoryFile = { entries: [], errors: [], errorCount: 0, notices: [] };
    // Popping releases the text of each entry once it is parsed.
    const sources = this.#sources.reverse();
    for (let source = sources.pop(); source !== undefined; source = sources.pop()) {
      const { line } = source;
      try {
        file.entries.push({ line, fields: normalized({ line, fields: PARSERS[this.#format](source) }) });
      } catch (error) {
        if (!(error instanceof LineError)) throw error;
        if (++file.errorCount <= ERRORS_MAX) file.errors.push(error);
        if (file.errorCount > 1000 * ERRORS_MAX) break;
      }
    }
    if (this.#skipped > 0)
      file.notices.push(
        `skipped ${grouped(this.#skipped)} log line${this.#skipped === 1 ? '' : 's'} without an operation`,
      );
    file.notices.push(...adoptTimes(file.entries));
    return file;
  }

  #keep(source: Source): void {
    this.#limit.count(source.text);
    this.#sources.push(source);
  }
}

function parseJsonEntry({ line, text }: Source): Fields {
  const trimmed = text.trim();
  try {
    const fields: unknown = JSON.parse(trimmed);
    if (isFields(fields)) return fields;
  } catch {
    // The error below covers invalid JSON too.
  }
  throw new LineError(
    line,
    `expected a JSON object, got ${trimmed.slice(0, 60)}${trimmed.length > 60 ? '…' : ''}`,
  );
}
