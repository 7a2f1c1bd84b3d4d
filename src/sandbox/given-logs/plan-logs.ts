// Decides whether Raft can produce given logs with a fixed membership and no loss of synced data.
import { HistorySearch, type Leadership, type SearchResult } from './history-search.ts';
import { longestOfTerm, type TermLog, termLog } from './term-log.ts';

/** The number of terms after the newest entry in which leaders may still copy entries. */
const EXTRA_TERMS_MAX = 3;

/** Nodes are positions in the list of given logs. */
export type Impossibility =
  | { kind: 'decreasing'; node: number; index: number }
  /** Both nodes have an entry of `term` at or after `index`, where they differ. */
  | { kind: 'prefix'; nodes: readonly [number, number]; term: number; index: number }
  /** No sequence of elections creates and retains the entries up to `term`. */
  | { kind: 'election'; term: number }
  | { kind: 'tooEarly'; lastTerm: number };

export interface BuiltPlan {
  verdict: 'built';
  lastTerm: number;
  history: readonly Leadership[];
}

/** Called before each search, so that the caller's thread can do other work. */
type Pause = () => Promise<unknown>;

export type LogsPlan =
  | BuiltPlan
  | { verdict: 'impossible'; reason: Impossibility }
  /** `possibleTerm` has a history, but is not proven to be the earliest such term. */
  | { verdict: 'notFound'; lastTerm: number; possibleTerm?: number };

/** Without `lastTerm`, the history ends in the earliest possible term, which does not depend on the search. */
export async function planLogs(
  logs: readonly (readonly number[])[],
  lastTerm: number | null,
  pause: Pause,
): Promise<LogsPlan> {
  const goals = logs.map(termLog);
  const terms = [...new Set(logs.flat())].sort((a, b) => a - b);
  const newest = terms.at(-1) ?? 0;
  const malformed = findDecrease(logs) ?? findPrefixConflict(goals, terms);
  if (malformed !== null) return { verdict: 'impossible', reason: malformed };
  const [first, last] = [lastTerm ?? newest, lastTerm ?? newest + EXTRA_TERMS_MAX];
  let isExcluded = true;
  for (let term = Math.max(first, newest); term <= last; term++) {
    const history = await search(goals, term, false, pause);
    if (typeof history !== 'string')
      return isExcluded
        ? { verdict: 'built', lastTerm: term, history }
        : { verdict: 'notFound', lastTerm: term - 1, possibleTerm: term };
    isExcluded &&= history === 'none';
    const reason = term === first ? await findLostElection(goals, terms, pause) : null;
    if (reason !== null) return { verdict: 'impossible', reason };
  }
  if (lastTerm !== null && isExcluded)
    return { verdict: 'impossible', reason: { kind: 'tooEarly', lastTerm } };
  return { verdict: 'notFound', lastTerm: last };
}

/** Most logs need no lost entries, and the search without them is much smaller. */
async function search(
  goals: readonly TermLog[],
  lastTerm: number,
  isOpenEnded: boolean,
  pause: Pause,
): Promise<SearchResult> {
  const run = (hasLostEntries: boolean): SearchResult =>
    new HistorySearch(goals, { lastTerm, hasLostEntries, isOpenEnded }).run();
  await pause();
  const result = run(false);
  if (typeof result !== 'string') return result;
  await pause();
  return run(true);
}

function findDecrease(logs: readonly (readonly number[])[]): Impossibility | null {
  for (const [node, log] of logs.entries()) {
    const position = log.findIndex((term, at) => term < (log[at - 1] ?? 0));
    if (position >= 0) return { kind: 'decreasing', node, index: position + 1 };
  }
  return null;
}

function findPrefixConflict(goals: readonly TermLog[], terms: readonly number[]): Impossibility | null {
  for (const term of terms) {
    const longest = longestOfTerm(goals, term);
    const holder = goals.findIndex((log) => log.startsWith(longest));
    for (const [node, log] of goals.entries()) {
      const position = [...longestOfTerm([log], term)].findIndex((entry, at) => entry !== longest[at]);
      if (position >= 0)
        return {
          kind: 'prefix',
          nodes: [Math.min(holder, node), Math.max(holder, node)],
          term,
          index: position + 1,
        };
    }
  }
  return null;
}

async function findLostElection(
  goals: readonly TermLog[],
  terms: readonly number[],
  pause: Pause,
): Promise<Impossibility | null> {
  for (const term of terms) {
    const result = await search(goals, term, true, pause);
    if (result === 'none') return { kind: 'election', term };
    if (result === 'unknown') break;
  }
  return null;
}
