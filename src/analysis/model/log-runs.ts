// The terms of a log's entries in short form: one pair for all neighbours of the same term. A change has only what is new.

/** `[index, term]`: the entries from `index` up to the next run, or the log's end. A hash is of the one entry. */
export type LogRun = readonly [index: number, term: number, hash?: string | number];

/** In place of a term: that of these entries is not told. */
export const TERM_UNTOLD = 0;

/** So many runs, the last ones, are in a status. */
export const TERM_RUNS_MAX = 32;

/** What the log is after a change: `changes` take the place of everything from their first index on. */
export function changedLog(log: readonly LogRun[], changes: readonly LogRun[]): readonly LogRun[] {
  const [first] = changes;
  return first === undefined ? log : [...log.filter(([index]) => index < first[0]), ...changes];
}

/** A short change that leads from one log to the other. */
export function logChanges(before: readonly LogRun[], now: readonly LogRun[]): readonly LogRun[] {
  const isChanged = (at: number) => before[at]?.[0] !== now[at]?.[0] || before[at]?.[1] !== now[at]?.[1];
  let same = 0;
  while (same < now.length && !isChanged(same)) same += 1;
  const [replaced, run, next] = [before[same], now[same - 1], now[same]];
  const changes = now.slice(same);
  // When entries of another term were replaced, the run before them may have become longer.
  const goesOn = replaced !== undefined && run !== undefined && (next === undefined || replaced[0] < next[0]);
  return goesOn ? [[replaced[0], run[1]], ...changes] : changes;
}

/** Only entries from `first` to `last`, as few runs as there are terms, without hashes. */
export function termsBetween(
  log: readonly LogRun[],
  first: number,
  last: number,
): (readonly [index: number, term: number])[] {
  const terms: (readonly [number, number])[] = [];
  for (const [at, [index, term]] of log.entries()) {
    const end = Math.min(last, (log[at + 1]?.[0] ?? Number.POSITIVE_INFINITY) - 1);
    const from = Math.max(index, first);
    if (from <= end && terms.at(-1)?.[1] !== term) terms.push([from, term]);
  }
  return terms;
}
