// Lays out the logs as runs of entries, in columns that all nodes share. A column ends where something differs.

import type { IndexRange } from '../../../engine/protocol/control/node-status.ts';
import type { RiskKind } from './durability.ts';
import {
  contains,
  type LogComparison,
  type LogDifference,
  type NamedEntry,
  type Replacement,
  rangeOf,
} from './log-differences.ts';
import { firstConflict } from './node-logs.ts';

export interface LogColumn extends IndexRange {
  /** The relative width, which depends on the labels and not on the number of entries. */
  width: number;
}

/** The entries that a node holds in one column, or in adjacent columns in which they look alike. */
export interface LogRun extends IndexRange {
  /** The position of its first column. The position after the last column is for the entries in flight. */
  column: number;
  span: number;
  /** `uncommitted`: not all of its entries are known to be committed. */
  state: 'snapshot' | 'committed' | 'uncommitted' | 'doomed';
  /** Ascending, with 0 for an unknown term. A folded column can have several. */
  terms: readonly number[];
  /** At least its first entry is compacted. */
  hasSnapshot: boolean;
  risk: RiskKind | undefined;
  write: NamedEntry | undefined;
  replaced: Replacement | undefined;
}

export interface LogRow extends LogDifference {
  runs: readonly LogRun[];
}

export interface LogLayout {
  columns: readonly LogColumn[];
  /** The number of columns up to the commit index. */
  committedColumns: number;
  rows: readonly LogRow[];
}

const HISTORY_COLUMNS_MAX = 12;
const WIDTHS = { plain: 1, marked: 1.35, long: 1.8, replaced: 2.2, replacedWrite: 3.4 } as const;

type LabelWidth = (range: IndexRange) => number;

/**
 * Folds columns until their widths add up to at most `widthMax`. The entry `focus` gets a column of its own. A column is at
 * least as wide as the label of its range.
 */
export function layOutLogs(
  logs: LogComparison,
  widthMax: number,
  focus: number | null = null,
  labelWidth: LabelWidth = () => 0,
): LogLayout {
  const kept = columnEnds(logs, focus);
  const lastIndex = Math.max(logs.commitIndex, ...kept.flat());
  let columns: LogColumn[];
  do {
    columns = columnsEndingAt([...kept.flat(), logs.commitIndex, lastIndex], logs, labelWidth);
  } while (columns.reduce((sum, { width }) => sum + width, 0) > widthMax && kept.shift() !== undefined);
  const inFlight = { first: lastIndex + 1, last: Number.POSITIVE_INFINITY };
  const rows = logs.differences.map((own) => {
    const drawn = withoutLoneAttempts(own, logs, columns);
    const settled = mergeAlike(columns.flatMap((column, position) => runIn(drawn, column, position)));
    return { ...own, runs: [...settled, ...runIn(drawn, inFlight, columns.length)] };
  });
  return { columns, rows, committedColumns: columns.filter(({ last }) => last <= logs.commitIndex).length };
}

/** Omits the name of a failed attempt if its committed retry is folded or compacted, so that the write does not look lost. */
function withoutLoneAttempts(
  own: LogDifference,
  logs: LogComparison,
  columns: readonly LogColumn[],
): LogDifference {
  const isNamed = ({ isCommitted, retryIndex }: NamedEntry): boolean =>
    isCommitted ||
    retryIndex === undefined ||
    (columns.some(({ first, last }) => first === retryIndex && last === retryIndex) &&
      logs.differences.some(({ writes }) =>
        writes.some((write) => write.isCommitted && write.index === retryIndex),
      ));
  const replaced = own.replaced && { ...own.replaced, writes: own.replaced.writes.filter(isNamed) };
  return { ...own, writes: own.writes.filter(isNamed), replaced };
}

/**
 * Returns the last indexes of the columns in the order of folding: shared history before differences, oldest first.
 * Each group is folded as a whole, such as both ends of a typed write.
 */
function columnEnds(logs: LogComparison, focus: number | null): number[][] {
  const { nodes, differences, commitIndex } = logs;
  const around = (range: IndexRange | null): number[] => (range ? [range.first - 1, range.last] : []);
  // Nodes compact at different times. One column for all snapshots keeps the others in place.
  const compacted = Math.max(0, ...nodes.map(({ firstIndex }) => firstIndex - 1));
  const termEnds = nodes.flatMap(({ runs }) => runs.map(({ first }) => first - 1));
  const writes = differences.flatMap((own) =>
    own.writes.map(({ index }) => ({ index, isDoomed: contains(own.doomed, index) })),
  );
  const history = [
    ...ascending([compacted, ...termEnds.filter((end) => end > compacted)])
      // Only a typed write splits the column of replaced entries.
      .filter(
        (end) => !differences.some(({ replaced }) => contains(replaced, end) && contains(replaced, end + 1)),
      )
      .map((end) => [end]),
    ...ascending(writes.map(({ index }) => index)).map((index) => [index - 1, index]),
  ].sort(([left = 0], [right = 0]) => left - right);
  const retries = differences
    .flatMap((own) => [...own.writes, ...(own.replaced?.writes ?? [])])
    .flatMap(({ isCommitted, retryIndex }) => (isCommitted ? [] : (retryIndex ?? [])));
  const differing = differences.flatMap(({ log, gap, stalled, doomed, replaced, snapshotSender }) => [
    ...[gap, stalled, doomed].flatMap(around),
    ...around(replaced && rangeOf(replaced.first, Math.min(replaced.last, commitIndex))),
    ...log.risks.flatMap((risk) =>
      risk.kind === 'damaged' ? around(risk) : Math.min(risk.first - 1, commitIndex),
    ),
    snapshotSender === null ? 0 : log.firstIndex - 1,
  ]);
  const conflict = firstConflict(logs) ?? 0;
  const lastIndex = Math.max(0, ...nodes.map((log) => log.lastIndex));
  return [
    ...history.slice(-HISTORY_COLUMNS_MAX),
    ...writes.filter(({ isDoomed }) => isDoomed).map(({ index }) => [index - 1, index]),
    ...ascending(differing).map((end) => [end]),
    [conflict - 1],
    ...ascending(retries.filter((retry) => writes.some(({ index }) => index === retry))).map((index) => [
      index - 1,
      index,
    ]),
    focus === null ? [] : [focus - 1, focus],
  ].filter((ends) => ends.every((end) => end <= lastIndex));
}

function ascending(indexes: readonly number[]): number[] {
  return [...new Set(indexes)].filter((index) => index > 0).sort((left, right) => left - right);
}

function columnsEndingAt(
  ends: readonly number[],
  { differences }: LogComparison,
  labelWidth: LabelWidth,
): LogColumn[] {
  return ascending(ends).map((last, position, sorted) => {
    const range = { first: (sorted[position - 1] ?? 0) + 1, last };
    const widths = differences.map((own) => {
      const [run] = runIn(own, range, position);
      if (run?.replaced) return run.replaced.writes.length > 0 ? WIDTHS.replacedWrite : WIDTHS.replaced;
      if (position === 0 && own.snapshotSender !== null) return WIDTHS.long;
      const isWholeGap = own.gap?.first === range.first && own.gap.last === last;
      if (isWholeGap && own.log.risks.some(({ kind }) => kind === 'repairing')) return WIDTHS.long;
      return isWholeGap || run?.write || run?.risk || run?.hasSnapshot ? WIDTHS.marked : WIDTHS.plain;
    });
    return { ...range, width: Math.max(labelWidth(range), ...widths) };
  });
}

/** Returns the part of the log in a column, or nothing if the log ends before it. */
function runIn(own: LogDifference, range: IndexRange, column: number): LogRun[] {
  const { log, replaced, writes } = own;
  const held = rangeOf(range.first, Math.min(range.last, log.lastIndex));
  if (held === null) return [];
  const overlaps = ({ first, last }: IndexRange): boolean => first <= held.last && held.first <= last;
  const run: LogRun = {
    ...held,
    column,
    span: 1,
    state: stateOf(own, held),
    terms: log.runs.filter(overlaps).map(({ term }) => term),
    hasSnapshot: held.first < log.firstIndex,
    // The entries that await repair are those that the log still lacks.
    risk: log.risks.find((risk) => risk.kind !== 'repairing' && overlaps(risk))?.kind,
    write: writes.find(({ index }) => index === range.first && index === range.last),
    replaced: replaced !== null && contains(held, replaced.first) ? replaced : undefined,
  };
  return [run];
}

function stateOf({ log, doomed }: LogDifference, { first, last }: IndexRange): LogRun['state'] {
  if (last < log.firstIndex) return 'snapshot';
  if (last <= log.committedUpTo) return 'committed';
  return contains(doomed, first) ? 'doomed' : 'uncommitted';
}

function mergeAlike(runs: readonly LogRun[]): LogRun[] {
  const lookOf = ({ state, terms, hasSnapshot, risk, write, replaced }: LogRun): string =>
    [state, terms, hasSnapshot, risk, write?.index, replaced?.first].join(' ');
  const merged: LogRun[] = [];
  for (const run of runs) {
    const previous = merged.at(-1);
    if (previous === undefined || lookOf(previous) !== lookOf(run)) merged.push(run);
    else merged[merged.length - 1] = { ...previous, last: run.last, span: previous.span + 1 };
  }
  return merged;
}
