// Collects the entries of a history in JSON, EDN or Jepsen's text format.

import { groupDigits } from '../../../../engine/protocol/bytes/group-digits.ts';
import { memberSource } from '../../../../engine/protocol/bytes/json-source.ts';
import { isRecord } from '../../../analysis/model/message-body.ts';
import { hasTooManyValues, TOO_MANY_VALUES } from '../../../analysis/recording/json-size.ts';
import { syntaxAdvice } from '../../../analysis/recording/row-object.ts';
import { EdnSplitter, parseEdnOperation } from './edn.ts';
import { type Entry, type Fields, LineError, SizeLimit, type Source } from './entries.ts';
import { isLogOperation, parseLogOperation, startsLogOperation } from './jepsen-log.ts';
import { adoptTimes, markTransaction, normalized, restoreExactTimes } from './spelling.ts';

export type HistoryFormat = 'json' | 'edn' | 'log';

export interface HistoryFile {
  entries: Entry[];
  /** The first syntax errors; `errorCount` counts all. */
  errors: LineError[];
  errorCount: number;
  notices: string[];
  /** What was not understood, if the verdict depends on it. */
  doubt?: string;
}

const ERRORS_MAX = 20;
/** Comments, then a map with a keyword, which may have a tag and be in a vector or list; or an empty list. */
const EDN_START = /^(?:\s|;.*\n)*(?:[[(](?:\s|;.*\n)*)?(?:(?:#[\w./-]+\s*)?\{\s*:|\))/;
const COMMENT = /^\s*(?:#|\/\/|```\w*\s*$)/;
/** Text that may be part of an operation, and is therefore not a title. */
const OPERATION_TEXT = /[{}]|^\s*\[\s*$|"\s*:|\b(?:invoke|process\W{1,3}\d)/i;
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
  /** The title and comment lines of a JSON history. */
  #remarks: { first: Source; count: number } | null = null;

  constructor(format: HistoryFormat) {
    this.#format = format;
  }

  /** Throws a LineError for EDN whose structure is broken, and a UsageError past a limit. */
  push(text: string, line: number): void {
    if (this.#format === 'edn') for (const source of this.#edn.push(text, line)) this.#keep(source);
    else if (text.trim() === '') return;
    else if (this.#format === 'json' && this.#isRemark(text)) {
      this.#remarks ??= { first: { line, text }, count: 0 };
      this.#remarks.count++;
    } else if (this.#format === 'json' || startsLogOperation(text)) this.#keep({ line, text });
    else this.#skipped++;
  }

  finish(): HistoryFile {
    this.#edn.finish();
    const file: HistoryFile = { entries: [], errors: [], errorCount: 0, notices: [] };
    const remarks = this.#remarks;
    // A file that has only text is not a history.
    if (remarks !== null && this.#sources.length === 0) this.#sources.push(remarks.first);
    else if (remarks !== null)
      file.notices.push(
        remarks.count === 1
          ? `skipped 1 title or comment line (line ${remarks.first.line})`
          : `skipped ${groupDigits(remarks.count)} title or comment lines (the first is line ${remarks.first.line})`,
      );
    const transactions = new Set<unknown>();
    // Popping releases the text of each entry once it is parsed.
    const sources = this.#sources.reverse();
    for (let source = sources.pop(); source !== undefined; source = sources.pop()) {
      const { line } = source;
      try {
        const fields = PARSERS[this.#format](source);
        markTransaction(fields, transactions);
        file.entries.push({ line, fields: normalized({ line, fields }) });
        this.#limit.checkHeap(source.text);
      } catch (error) {
        if (!(error instanceof LineError)) throw error;
        if (++file.errorCount <= ERRORS_MAX) file.errors.push(error);
        if (file.errorCount > 1000 * ERRORS_MAX) break;
      }
    }
    if (this.#skipped > 0)
      file.notices.push(
        `skipped ${groupDigits(this.#skipped)} log line${this.#skipped === 1 ? '' : 's'} without an operation`,
      );
    const times = adoptTimes(file.entries);
    if (times?.isDoubt) file.doubt = times.text;
    else if (times !== null) file.notices.push(times.text);
    return file;
  }

  #isRemark(text: string): boolean {
    return COMMENT.test(text) || (this.#sources.length === 0 && !OPERATION_TEXT.test(text));
  }

  #keep(source: Source): void {
    this.#limit.count(source.text);
    this.#sources.push(source);
  }
}

function parseJsonEntry({ line, text }: Source): Fields {
  const trimmed = text.trim();
  if (hasTooManyValues(trimmed)) throw new LineError(line, TOO_MANY_VALUES);
  try {
    const fields: unknown = JSON.parse(trimmed);
    if (isRecord(fields)) return restoreExactTimes(fields, (name) => memberSource(trimmed, name));
  } catch {
    // The error below covers invalid JSON too.
  }
  throw new LineError(
    line,
    `expected a JSON object, got ${trimmed.slice(0, 60)}${trimmed.length > 60 ? '…' : ''}${adviceFor(trimmed)}`,
  );
}

function adviceFor(text: string): string {
  if (/^[[(]?\s*\{\s*:/.test(text)) return '. If the file is EDN, remove the text above the first operation';
  return syntaxAdvice(text);
}
