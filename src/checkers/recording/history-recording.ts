// Makes a tape of a history that was checked: with the verdict, and with marks on the operations that show a violation.

import { TAPE_VERSION, type TapeHeader, type TapeVerdict } from '../../analysis/model/recording-line.ts';
import { isHeader } from '../../analysis/recording/parse-line.ts';
import { objectIn } from '../../analysis/recording/row-object.ts';
import type { CheckedText } from '../linearizability/check-text.ts';
import type { Operation } from '../linearizability/history.ts';

type Entry = Readonly<Record<string, unknown>>;

/** `rows`: of a history or of a tape. Null when nothing was judged. Yields rows with their line ends. */
export function checkedTape(
  rows: readonly string[],
  { result, reason, verdict, history }: CheckedText,
  title: string,
): Iterable<string> | null {
  if (verdict === null || history === null) return null;
  const witnesses = verdict.violation?.operations ?? [];
  const lines = new Set(witnesses.map(({ callLine }) => callLine));
  const [firstRow = '', ...rest] = rows;
  const first = objectIn(firstRow)?.text ?? firstRow;
  const says = { result, reason };
  if (!isHeader(first)) return textOf(historyTape(rows, { says, lines, isTimed: history.isTimed, title }));
  const header = JSON.parse(first) as TapeHeader;
  const hasNodes = (header.nodes ?? []).length > 0;
  const shows = stretchOf(hasNodes || witnesses.length > 0 ? witnesses : history.operations);
  const whole: TapeHeader = { ...header, verdict: { ...says, ...shows, isTimed: true } };
  const marked = rest.map((row, position) =>
    lines.has(position + 2) ? { ...JSON.parse(objectIn(row)?.text ?? row), witness: true } : row,
  );
  return textOf([whole, ...marked]);
}

function* textOf(rows: Iterable<object | string>): Iterable<string> {
  for (const row of rows) yield `${typeof row === 'string' ? row : JSON.stringify(row)}\n`;
}

function stretchOf(operations: readonly Operation[]): Pick<TapeVerdict, 'shows'> {
  let [from, to] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const { callTime, returnTime } of operations) {
    from = Math.min(from, callTime ?? from);
    to = Math.max(to, returnTime ?? callTime ?? to);
  }
  return from <= to ? { shows: { from, to } } : {};
}

interface HistoryOptions {
  says: Pick<TapeVerdict, 'result' | 'reason'>;
  /** Of the calls that show a violation. */
  lines: ReadonlySet<number>;
  isTimed: boolean;
  title: string;
}

/** The times of a history have any unit, so only their order counts. Witnesses have room for their words. */
function historyTape(rows: readonly string[], { says, lines, isTimed, title }: HistoryOptions): object[] {
  const entries = rows.flatMap((row, position) => {
    const text = row.replace(/^\uFEFF/, '').trim();
    return text === '' ? [] : tapeLines(JSON.parse(text) as Entry, lines.has(position + 1));
  });
  let latest = Number.NEGATIVE_INFINITY;
  const timed = entries.map((entry) => {
    latest = typeof entry.time === 'number' ? entry.time : latest;
    return { entry, time: latest };
  });
  if (isTimed) timed.sort((left, right) => (left.time === right.time ? 0 : left.time - right.time));
  const room = Math.max(1, entries.length / Math.max(1, lines.size));
  let t = 0;
  const shown: number[] = [];
  const placed = timed.map(({ entry }) => {
    const line = { ...entry, t };
    if (lines.size === 0 || entry.witness === true) shown.push(t);
    t += entry.witness === true ? room : 1;
    return line;
  });
  const shows = { from: shown[0] ?? 0, to: lines.size === 0 ? t : (shown.at(-1) ?? 0) + room };
  const header = { tape: TAPE_VERSION, title, nodes: [], startedAt: 0 } satisfies TapeHeader;
  return [{ ...header, verdict: { ...says, shows, isTimed: false } }, ...placed];
}

/** Other members of a history's line may mean something else on a tape. A fault with an end is two lines. */
function tapeLines(entry: Entry, isWitness: boolean): Entry[] {
  if (entry.type !== 'fault') {
    const { process, type, f, key, value, time } = entry;
    return [{ process, type, f, key, value, time, ...(isWitness && { witness: true }) }];
  }
  const { name, target, time, until } = entry;
  const fault = [name, target].filter((part) => part !== undefined && part !== null).join(' ');
  return [{ fault, time }, ...(typeof until === 'number' ? [{ fault, over: true, time: until }] : [])];
}
