// Reads and checks the operations of clients, from a history in any supported format or from a recording.

import { TapeError } from '../../analysis/recording/parse-line.ts';
import { type NumberedLine, startsRecording, TapeParser } from '../../analysis/recording/reader.ts';
import type { CheckOptions } from '../../checkers/linearizability/check.ts';
import { type CheckedText, checkParsed } from '../../checkers/linearizability/check-text.ts';
import type { HistoryError } from '../../checkers/linearizability/history.ts';
import { historyFromLines, type ParsedHistory } from '../../checkers/linearizability/parse-history.ts';
import { type ClientHistory, clientHistory, HAS_GAPS } from '../../checkers/recording/clients.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { checkByConvention, undecided } from './history/conventions.ts';
import { type Entry, LineError, SizeLimit, type Source } from './history/entries.ts';
import { detectFormat, HistoryCollector, type HistoryFormat } from './history/history-file.ts';
import { findKeyCandidates } from './history/spelling.ts';
import { detectValues, splitTuples, type ValueConvention } from './history/tuples.ts';

export interface ReadOptions {
  values?: ValueConvention;
  /** Keeps the rows that the HTML page needs. */
  keepsRows?: boolean;
}

export interface ReadHistory extends ClientHistory {
  format: HistoryFormat | 'recording';
  notices: readonly string[];
  /** With `keepsRows`: the input of `checkedTape`, in which each entry is at the index of its line. */
  rows: readonly string[];
  /** What was not understood, if any verdict would depend on it. */
  doubt?: string | null;
  /** Other interpretations that the file leaves open. The verdict must hold under each, or `reason` is reported. */
  alternatives?: readonly Alternative[];
}

interface Alternative {
  read: () => ParsedHistory;
  reason: string;
}

const AMBIGUOUS_PAIRS =
  'every value is a pair, and the verdict depends on its meaning. Pass --values keyed for [key, value] tuples, or --values plain for a single register';

/** The part of a file in which EDN is recognized. */
const START_CHARACTERS = 16 * 1024;

/** `rows`: of the file, as `readLines` gives them. Throws a UsageError past a limit. */
export async function readHistory(
  rows: AsyncGenerator<string, void>,
  options: ReadOptions = {},
): Promise<ReadHistory> {
  const head: Source[] = [];
  const limit = new SizeLimit();
  let start = '';
  let line = 0;
  let format: ReadHistory['format'] | null = null;
  while (format === null) {
    const { value: text, done } = await rows.next();
    if (done) break;
    line++;
    if (text.trim() === '') continue;
    limit.count(text);
    head.push({ line, text });
    const isAtStart = start.length < START_CHARACTERS;
    if (isAtStart) start += `${text.slice(0, START_CHARACTERS)}\n`;
    format = startsRecording(text) ? 'recording' : detectFormat(text, isAtStart ? start : '');
  }
  const forEachRow: ForEachRow = async (visit) => {
    for (const source of head.splice(0)) visit(source.text, source.line);
    for await (const text of rows) visit(text, ++line);
  };
  if (format === 'recording') return readRecording(forEachRow, options);
  return readEntries(forEachRow, format ?? 'json', options);
}

export function checkClients(read: ReadHistory, options: CheckOptions = {}): CheckedText {
  const { parsed, hasGaps, format, doubt, alternatives = [] } = read;
  if (doubt && parsed.ok) return undecided(doubt);
  const check = (each: ParsedHistory): CheckedText =>
    each.ok
      ? checkByConvention(each.history, options, format === 'edn' || format === 'log')
      : checkParsed(each);
  const checked = check(parsed);
  if (hasGaps && checked.result !== 'ok' && checked.result !== 'undecided') return undecided(HAS_GAPS);
  if (checked.verdict?.counts.operations === 0) {
    const reason = `the ${format === 'recording' ? 'recording' : 'history'} has no client operations`;
    const verdict = { ...checked.verdict, result: 'undecided', reason } as const;
    return { ...checked, result: 'undecided', exitCode: 2, reason, verdict };
  }
  if (checked.result !== 'violation' && checked.result !== 'ok') return checked;
  const open = alternatives.find((alternative) => {
    const other = alternative.read();
    return other.ok && check(other).result !== checked.result;
  });
  return open === undefined ? checked : undecided(open.reason);
}

/** Visits the rows in order. It may omit blank rows. */
type ForEachRow = (visit: (text: string, line: number) => void) => Promise<void>;

async function readEntries(
  forEachRow: ForEachRow,
  format: HistoryFormat,
  options: ReadOptions,
): Promise<ReadHistory> {
  const collector = new HistoryCollector(format);
  try {
    await forEachRow((text, line) => collector.push(text, line));
    const { entries: plain, errors, errorCount, notices, doubt } = collector.finish();
    if (errorCount > 0) return invalid(format, errors, errorCount);
    const values = options.values ?? detectValues(plain);
    const entries = values === 'keyed' ? splitTuples(plain) : plain;
    const candidates = findKeyCandidates(entries);
    const [key] = candidates;
    const parsed = historyFromLines(entries);
    const rows: string[] = [];
    if (options.keepsRows && parsed.ok) {
      const limit = new SizeLimit();
      const origin = entries.map(({ fields }) => fields.time).find((time) => typeof time === 'bigint');
      for (const entry of entries) {
        const row = rowOf(entry, origin);
        rows[entry.line - 1] = row;
        limit.checkHeap(row);
      }
    }
    const alternatives = candidates.map(
      ({ name, text }): Alternative => ({ read: () => readWithKey(entries, name), reason: text }),
    );
    if (values === 'ambiguous') alternatives.push({ read: () => readTuples(plain), reason: AMBIGUOUS_PAIRS });
    const unread = doubt ?? (key?.isLikely ? key.text : null);
    return { parsed, hasGaps: false, format, notices, rows, doubt: unread, alternatives };
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    return invalid(format, [error]);
  }
}

/** The page needs only the order of the times. They count from `origin`, so that a number holds them exactly. */
function rowOf({ fields }: Entry, origin = 0n): string {
  const { process, type, f, key, value, name, target } = fields;
  const [time, until] = [fields.time, fields.until].map((each) => {
    if (typeof each === 'bigint') return Number(each - origin);
    return typeof each === 'number' ? each - Number(origin) : each;
  });
  return JSON.stringify(
    type === 'fault' ? { type, name, target, time, until } : { process, type, f, key, value, time },
  );
}

function readWithKey(entries: readonly Entry[], name: string): ParsedHistory {
  return historyFromLines(
    entries.map(({ line, fields }) => ({
      line,
      fields: { ...fields, key: fields.key ?? (fields.type === 'invoke' ? fields[name] : undefined) },
    })),
  );
}

/** Changes the entries, so it must be their last use. */
function readTuples(entries: readonly Entry[]): ParsedHistory {
  try {
    return historyFromLines(splitTuples(entries));
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    return { ok: false, errors: [error], errorCount: 1 };
  }
}

async function readRecording(forEachRow: ForEachRow, options: ReadOptions): Promise<ReadHistory> {
  if (options.values === 'keyed')
    throw new UsageError('--values keyed applies to histories, and this is a recording');
  const parser = new TapeParser();
  const limit = new SizeLimit();
  // Only lines about clients, and those that report missing lines.
  const lines: NumberedLine[] = [];
  const rows: string[] = [];
  let parsedRows = 0;
  let hasHeader = false;
  try {
    await forEachRow((text, line) => {
      while (++parsedRows < line) parser.parse('');
      const parsed = parser.parse(text);
      const isKept = parsed?.line.process !== undefined || parsed?.line.dropped !== undefined;
      if (isKept) {
        limit.count(text);
        lines.push(parsed);
      }
      if (!options.keepsRows) return;
      limit.checkHeap(text);
      // `checkedTape` needs the header in the first row, and no prefix before the header or a client's line.
      const isHeader = !hasHeader && startsRecording(text);
      hasHeader ||= isHeader;
      if (hasHeader)
        rows[isHeader ? 0 : line - 1] = isHeader || isKept ? text.slice(text.search(/\{\s*"/)) : text;
    });
    const history = clientHistory(parser.tapeOf(lines));
    return {
      ...history,
      format: 'recording',
      notices: parser.notices(),
      doubt: parser.doubt,
      rows: Array.from(rows, (row) => row ?? ''),
    };
  } catch (error) {
    if (!(error instanceof TapeError)) throw error;
    return invalid('recording', [{ line: error.line, message: error.reason }]);
  }
}

function invalid(format: ReadHistory['format'], found: readonly HistoryError[], errorCount = 1): ReadHistory {
  const errors = found.map(({ line, message }) => ({ line, message }));
  return { parsed: { ok: false, errors, errorCount }, hasGaps: false, format, notices: [], rows: [] };
}
