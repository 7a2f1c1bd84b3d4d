// Learns which saved values are the term, the vote and the log. Saved values have no names and come in any order.

import { isRecord } from '../../../analysis/model/message-body.ts';
import type { Sample, TestSamples } from './save-samples.ts';
import { asInteger, isList, type Leaves, lengthOf, tailOf } from './values.ts';

/** Computes the last index from the index in the last entry, or from the length and an optional saved offset. */
interface LogEnd {
  list: string;
  indexField?: string;
  offset?: string;
  shift: number;
}

/** The paths of the saved values. */
export interface SavedLayout {
  term: string;
  /** Null if no saved value can be the vote; undefined if the vote was not identified. */
  vote: string | null | undefined;
  log: LogEnd | undefined;
}

const PATHS_MAX = 48;
const SAMPLES_PER_TEST = 100;
const SHIFTS = [0, -1, 1];

/** Returns undefined unless exactly one reading of the term fits. An ambiguous vote or log is undefined too. */
export function learnLayout(tests: readonly TestSamples[]): SavedLayout | undefined {
  const all: TestSamples = {
    campaigns: tests.flatMap(({ campaigns }) => campaigns),
    grants: tests.flatMap(({ grants }) => grants),
    hasGrants: tests.some(({ hasGrants }) => hasGrants),
    afterVotes: tests.flatMap(({ afterVotes }) => thin(afterVotes)),
    appends: tests.flatMap(({ appends }) => thin(appends)),
    accepts: tests.flatMap(({ accepts }) => thin(accepts)),
    saves: tests.flatMap(({ saves }) => saves),
  };
  const { numbers, lists } = surveyPaths(tests.flatMap(({ saves }) => thin(saves)));
  const term = learnTerm(all, numbers);
  if (term === undefined) return undefined;
  const current = inSavedTerm(all, term);
  const others = numbers.filter((path) => path !== term);
  const vote = learnVote(current, others) ?? learnUnsavedVote(all, term);
  const offsets = others.filter((path) => path !== vote);
  return { term, vote, log: learnLogEnd(current, lists, offsets) };
}

export function lastIndexOf(
  saved: Leaves,
  { list: path, indexField, offset, shift }: LogEnd,
): number | undefined {
  const list = saved.get(path);
  if (!isList(list)) return undefined;
  if (indexField !== undefined && lengthOf(list) === 0) return 0;
  const entry = tailOf(list).at(-1);
  let index: number | undefined;
  if (indexField !== undefined) index = isRecord(entry) ? asInteger(entry[indexField]) : undefined;
  else index = offset === undefined ? 0 : asInteger(saved.get(offset));
  if (index === undefined) return undefined;
  return Math.max(0, index + shift + (indexField === undefined ? lengthOf(list) : 0));
}

/**
 * Returns whether the learned end of the log holds in one test. A program that saves too little does so as leader or as
 * follower. If both seem to, or if a leader's log shrinks, the saves were probably misread after a snapshot.
 */
export function isLogReadable(test: TestSamples, { term, log }: SavedLayout): boolean {
  if (log === undefined || test.saves.length === 0) return false;
  const { appends, accepts, saves } = inSavedTerm(test, term);
  // Without an offset, a log that a snapshot has emptied cannot be told from a new one.
  const mayHideSnapshot =
    log.indexField !== undefined && saves.some(({ saved }) => lengthIn(saved, log.list) === 0);
  if (
    mayHideSnapshot &&
    saves.some(({ saved }) => (lastIndexOf(saved, log) ?? 0) > lengthIn(saved, log.list))
  )
    return false;
  // A length alone does not locate the entries that remain after a snapshot.
  const isUnanchored = log.offset === undefined && log.indexField === undefined;
  if (isUnanchored && saves.some((save) => save.hasSnapshot && shrinks(save, log))) return false;
  const isShort = ({ saved, last = 0 }: Sample): boolean => (lastIndexOf(saved, log) ?? -1) < last;
  if (appends.some(isShort) && accepts.some(isShort)) return false;
  return !saves.some((save) => save.saved.get(term) === save.ledTerm && shrinks(save, log));
}

function lengthIn(saved: Leaves | undefined, path: string): number {
  const list = saved?.get(path);
  return isList(list) ? lengthOf(list) : 0;
}

function shrinks({ saved, previous }: TestSamples['saves'][number], end: LogEnd): boolean {
  return previous !== undefined && (lastIndexOf(saved, end) ?? 0) < (lastIndexOf(previous, end) ?? 0);
}

/** Returns the paths of numbers, and for each list the fields that may hold an entry's index. */
function surveyPaths(saves: TestSamples['saves']): { numbers: string[]; lists: Map<string, string[]> } {
  const numbers = new Set<string>();
  const lists = new Map<string, string[]>();
  for (const { saved } of saves) {
    for (const [path, value] of saved) {
      if (numbers.size + lists.size >= PATHS_MAX) break;
      if (typeof value === 'number') numbers.add(path);
      else if (isList(value) && !lists.get(path)?.length) {
        const entry = tailOf(value).at(-1);
        const names = isRecord(entry) ? Object.keys(entry) : [];
        // In a short test, the term or the command of an entry can equal its index by chance.
        lists.set(
          path,
          names.filter((name) => /index|idx/i.test(name) && !/term/i.test(name)),
        );
      }
    }
  }
  return { numbers: [...numbers], lists };
}

function learnTerm(
  { campaigns, grants, accepts, saves }: TestSamples,
  numbers: string[],
): string | undefined {
  const groups = [campaigns, grants, accepts];
  const fits = (samples: Sample[], path: string): number =>
    count(samples, ({ saved, term }) => saved.get(path) === term);
  const plausible = numbers.filter((path) => groups.some((group) => fits(group, path) * 2 > group.length));
  const valuesAt = (path: string): number[] => saves.map(({ saved }) => asInteger(saved.get(path)) ?? 0);
  const termMax = groups.flat().reduce((highest, { term }) => Math.max(highest, term), 0);
  const tied = best(
    plausible.filter((path) => valuesAt(path).every((value) => value >= 0)),
    (path) => groups.reduce((sum, group) => sum + fits(group, path), 0),
  );
  // The term of a vote or of a snapshot never exceeds the current term. A value above every known term may be an index.
  const highest = tied.find((path) =>
    valuesAt(path).every(
      (value, at) =>
        value <= termMax && tied.every((other) => (asInteger(saves[at]?.saved.get(other)) ?? 0) <= value),
    ),
  );
  return highest ?? unambiguous(tied, saves, (saved, path) => saved.get(path));
}

/** Voters are the better witnesses, because a candidate may save a wrong vote. Candidates serve if voters do not save. */
function learnVote({ grants, campaigns, saves }: TestSamples, numbers: string[]): string | undefined {
  const fits = (samples: Sample[], path: string): number =>
    count(samples, ({ saved, vote }) => vote !== undefined && saved.get(path) === vote);
  for (const samples of [grants, campaigns]) {
    // A constant must not pass for the vote because one candidate won most elections.
    const byCandidate = [...new Set(samples.map(({ vote }) => vote))].map((candidate) =>
      samples.filter(({ vote }) => vote === candidate),
    );
    const plausible = numbers.filter(
      (path) => samples.length > 0 && byCandidate.every((own) => fits(own, path) * 2 > own.length),
    );
    const tied = best(plausible, (path) => fits(grants, path) + fits(campaigns, path));
    // An index can equal the vote for a while, but only the vote is negative when it is cleared.
    const votes = best(tied, (path) => Number(saves.some(({ saved }) => Number(saved.get(path)) < 0)));
    if (tied.length > 0) return unambiguous(votes, saves, (saved, path) => saved.get(path));
  }
  return undefined;
}

/**
 * Handles a program whose saves do not hold a vote when it is cast. Returns null if no saved value could be the vote, and
 * a path if only that value could and later saves confirm it.
 */
function learnUnsavedVote(samples: TestSamples, term: string): string | null | undefined {
  const values = new Map<string, unknown>();
  const variables = new Set<string>();
  const lists = new Set<string>();
  for (const { saved } of samples.saves) {
    for (const [path, value] of saved) {
      if (isList(value)) lists.add(path);
      if (path === term || isList(value)) continue;
      if (values.has(path) && values.get(path) !== value) variables.add(path);
      values.set(path, value);
    }
  }
  const [path, ...others] = variables;
  const later = inSavedTerm(samples, term).afterVotes;
  const candidates = new Set((path === undefined ? samples.grants : later).map(({ vote }) => vote));
  // While one candidate has won every vote, a constant may stand for that candidate.
  const hasConstants = values.size > variables.size;
  if (lists.size !== 1 || others.length > 0 || candidates.size <= (hasConstants ? 1 : 0)) return undefined;
  if (path === undefined) return null;
  return count(later, ({ saved, vote }) => saved.get(path) === vote) >= later.length * 0.9 ? path : undefined;
}

function learnLogEnd(
  samples: TestSamples,
  lists: Map<string, string[]>,
  offsets: string[],
): LogEnd | undefined {
  const ends = [...lists].flatMap(([list, indexFields]) =>
    [
      {},
      ...offsets.map((offset) => ({ offset })),
      ...indexFields.map((indexField) => ({ indexField })),
    ].flatMap((source) => SHIFTS.map((shift): LogEnd => ({ list, ...source, shift }))),
  );
  const fits = (group: Sample[], end: LogEnd): number =>
    count(group, ({ saved, last }) => lastIndexOf(saved, end) === last);
  const requests = [...samples.appends, ...samples.accepts];
  const stated = samples.campaigns.filter(({ last }) => last !== undefined);
  // A program may leave the last index at 0 in every request for votes.
  const isUnfilled =
    requests.length > 0 &&
    stated.every(({ last }) => last === 0) &&
    !ends.some((end) => fits(stated, end) === stated.length);
  const campaigns = isUnfilled ? [] : stated;
  const paths = [...lists.keys()];
  const trims = samples.saves.filter(({ saved, previous }) =>
    paths.some((path) => lengthIn(saved, path) < lengthIn(previous, path)),
  );
  // Only a candidate states exactly where its log ends. A request may cover less than the log.
  const plausible = ends.filter((end) =>
    campaigns.length > 0
      ? fits(campaigns, end) >= campaigns.length * 0.9
      : fits(requests, end) * 2 > requests.length,
  );
  const tied = best(
    plausible,
    (end) => fits(campaigns, end) + fits(requests, end) - count(trims, (save) => shrinks(save, end)),
  );
  return unambiguous(tied, samples.saves, lastIndexOf);
}

/** Omits the samples whose save belongs to another term than their message. */
function inSavedTerm(samples: TestSamples, path: string): TestSamples {
  const isCurrent = ({ saved, term }: Sample): boolean => saved.get(path) === term;
  return {
    campaigns: samples.campaigns.filter(isCurrent),
    grants: samples.grants.filter(isCurrent),
    hasGrants: samples.hasGrants,
    afterVotes: samples.afterVotes.filter(isCurrent),
    appends: samples.appends.filter(isCurrent),
    accepts: samples.accepts.filter(isCurrent),
    saves: samples.saves,
  };
}

/** Returns evenly spaced items, including the last one. */
function thin<T>(items: readonly T[]): T[] {
  const step = Math.ceil(items.length / SAMPLES_PER_TEST);
  return items.filter((_item, at) => (items.length - 1 - at) % step === 0);
}

function count<T>(items: readonly T[], matches: (item: T) => boolean): number {
  let total = 0;
  for (const item of items) if (matches(item)) total += 1;
  return total;
}

/** Returns the items with the highest score. */
function best<T>(items: readonly T[], scoreOf: (item: T) => number): T[] {
  if (items.length < 2) return [...items];
  const scores = items.map(scoreOf);
  const highest = Math.max(...scores);
  return items.filter((_item, at) => scores[at] === highest);
}

/** Returns the first of equally good readings, or undefined if they disagree about a save. */
function unambiguous<T>(
  [first, ...others]: readonly T[],
  saves: TestSamples['saves'],
  read: (saved: Leaves, reading: T) => unknown,
): T | undefined {
  if (first === undefined) return undefined;
  return others.every((other) => saves.every(({ saved }) => read(saved, other) === read(saved, first)))
    ? first
    : undefined;
}
