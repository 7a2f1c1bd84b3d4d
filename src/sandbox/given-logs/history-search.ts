// Searches for the leaders that produce given logs. In a term, one node wins, appends entries, and sends any prefix of its
// log to each other node. Followers are independent of each other, so a state has a set of possible logs for each node.
// Nodes are interchangeable, and are matched with the given logs at the end.
import { grantsVote, longestOfTerm, type TermLog, termLog } from './term-log.ts';

/** A term with a leader. Nodes are positions in the list of given logs. */
export interface Leadership {
  term: number;
  leader: number;
  /** The other nodes of the leader's majority. */
  voters: readonly number[];
  /** The logs at the end of the term. */
  logs: readonly TermLog[];
}

export interface SearchOptions {
  lastTerm: number;
  /**
   * Whether a leader may append an entry that no given log retains. One such entry represents any number of them: this
   * keeps the order of logs in elections, and `receive` allows the truncations that more entries could cause.
   */
  hasLostEntries: boolean;
  /** Whether more terms follow. The search then only tests that the given entries can all exist after `lastTerm`. */
  isOpenEnded: boolean;
}

/** `none`: every history was excluded. */
export type SearchResult = readonly Leadership[] | 'none' | 'unknown';

interface LogSet {
  id: number;
  logs: ReadonlySet<TermLog>;
}

type State = readonly LogSet[];

interface Election extends Omit<Leadership, 'logs'> {
  before: State;
  /** The leader's log when it wins, and after its writes. */
  elected: TermLog;
  written: TermLog;
}

/** Counted in states and logs visited, so that the result is the same on every machine. */
const WORK_MAX = 400_000;
const WORK_PER_STATE = 10;

export class HistorySearch {
  readonly #goals: readonly TermLog[];
  readonly #options: SearchOptions;
  /** The part of each leader's log that the given logs show, by term. */
  readonly #known: readonly TermLog[];
  readonly #sets = new Map<string, LogSet>();
  readonly #visited = new Set<string>();
  #work = 0;
  #isExhaustive = true;

  constructor(goals: readonly TermLog[], options: SearchOptions) {
    this.#goals = goals;
    this.#options = options;
    this.#known = Array.from({ length: options.lastTerm + 1 }, (_, term) => longestOfTerm(goals, term));
  }

  run(): SearchResult {
    const empty = this.#goals.map(() => this.#setOf(['']));
    return this.#visit(empty, 1, []) ?? (this.#isExhaustive ? 'none' : 'unknown');
  }

  #visit(state: State, term: number, path: readonly Election[]): Leadership[] | null {
    this.#work += WORK_PER_STATE;
    const key = `${term} ${state.map(({ id }) => id).sort()}`;
    if (this.#visited.has(key)) return null;
    this.#visited.add(key);
    const owners = this.#match(state, term);
    if (owners === null) return null;
    if (term > this.#options.lastTerm) {
      const history = this.#options.isOpenEnded ? [] : traceBack(path, owners, this.#goals);
      if (history === null) this.#isExhaustive = false;
      return history;
    }
    const withoutLeader = this.#known[term] === '' ? this.#visit(state, term + 1, path) : null;
    if (withoutLeader !== null) return withoutLeader;
    for (const [election, after] of this.#elections(state, term)) {
      if (this.#work > WORK_MAX) {
        this.#isExhaustive = false;
        return null;
      }
      const history = this.#visit(after, term + 1, [...path, election]);
      if (history !== null) return history;
    }
    return null;
  }

  /**
   * Assigns a node to each given log that no leader from `term` on can send, and returns the log's position by node.
   * Returns null if that is impossible, or if a given entry no longer exists.
   */
  #match(state: State, term: number): number[] | null {
    const exists = (known: TermLog): boolean =>
      state.some(({ logs }) => logs.has(known) || [...logs].some((log) => log.startsWith(known)));
    if (!this.#known.slice(1, term).every(exists)) return null;
    const later = this.#known.slice(term);
    const isFree = this.#options.isOpenEnded || later.includes('');
    const owners = state.map(() => -1);
    const assign = (goal: number, tried: Set<number>): boolean =>
      state.some(({ logs }, node) => {
        if (tried.has(node) || !logs.has(this.#goals[goal] ?? '')) return false;
        tried.add(node);
        const owner = owners[node] ?? -1;
        if (owner >= 0 && !assign(owner, tried)) return false;
        owners[node] = goal;
        return true;
      });
    const canArrive = (log: TermLog): boolean =>
      log !== '' && (isFree || later.some((known) => known.startsWith(log)));
    return this.#goals.every((log, goal) => canArrive(log) || assign(goal, new Set())) ? owners : null;
  }

  *#elections(before: State, term: number): Generator<[Election, State]> {
    // Trying former leaders first leaves the most choices for the other nodes.
    const candidates = [...new Set(before)].sort((a, b) => a.logs.size - b.logs.size);
    for (const [elected, written] of this.#leaderLogs(before, term)) {
      const asFollower = before.map(({ logs }) => this.#receive([...logs], written));
      const asVoter = before.map(({ logs }) =>
        this.#receive(
          [...logs].filter((log) => grantsVote(log, elected)),
          written,
        ),
      );
      const asLeader = this.#setOf([written]);
      for (const candidate of candidates.filter(({ logs }) => logs.has(elected))) {
        const leader = before.indexOf(candidate);
        const able = [...before.keys()].filter((node) => node !== leader && asVoter[node]?.logs.size);
        const needed = before.length >> 1;
        // A vote that excludes none of the voter's logs is at least as good as any other.
        const free = able.filter((node) => asVoter[node] === asFollower[node]).slice(0, needed);
        for (const others of subsets(
          able.filter((node) => !free.includes(node)),
          needed - free.length,
        )) {
          const after = asFollower.map((set, node) => (others.includes(node) ? (asVoter[node] ?? set) : set));
          after[leader] = asLeader;
          yield [{ term, leader, voters: [...free, ...others], before, elected, written }, after];
        }
      }
    }
  }

  /** Lists the logs that the leader of `term` can have when it wins and after its writes. */
  #leaderLogs(state: State, term: number): [TermLog, TermLog][] {
    const [known = '', entry] = [this.#known[term], termLog([term])];
    const pairs: [TermLog, TermLog][] =
      known === ''
        ? [...new Set(state.flatMap(({ logs }) => [...logs]))]
            .sort((a, b) => b.length - a.length)
            .map((log) => [log, log])
        : [[known.slice(0, known.indexOf(entry)), known]];
    if (!this.#options.hasLostEntries) return pairs;
    return [...pairs, ...pairs.map(([elected, written]): [TermLog, TermLog] => [elected, written + entry])];
  }

  /** Adds the logs that AppendEntries can produce. A follower truncates its log only at a conflict. */
  #receive(logs: readonly TermLog[], leaderLog: TermLog): LogSet {
    const result = [...logs];
    for (let length = 1; length <= leaderLog.length; length++) {
      const prefix = leaderLog.slice(0, length);
      const isLost = !this.#goals.some((goal) => goal.startsWith(prefix));
      if (logs.some((log) => isLost || !log.startsWith(prefix))) result.push(prefix);
    }
    return this.#setOf(result);
  }

  #setOf(members: TermLog[]): LogSet {
    this.#work += members.length;
    const logs = new Set(members.sort());
    const key = `${logs.size} ${[...logs].join('\0')}`;
    const set = this.#sets.get(key) ?? { id: this.#sets.size, logs };
    this.#sets.set(key, set);
    return set;
  }
}

function subsets(items: readonly number[], size: number): number[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, at) => subsets(items.slice(at + 1), size - 1).map((rest) => [item, ...rest]));
}

/** Chooses each node's log in each term, from last to first. Returns null if a term needs several lost entries. */
function traceBack(
  path: readonly Election[],
  owners: readonly number[],
  goals: readonly TermLog[],
): Leadership[] | null {
  const history: Leadership[] = [];
  const ownerOf = (node: number): number => owners[node] ?? node;
  let logs = goals;
  for (const { term, leader, voters, before, elected, written } of path.toReversed()) {
    history.unshift({ term, leader: ownerOf(leader), voters: voters.map(ownerOf).sort(), logs });
    const earlier = logs.map((log, goal) => {
      const node = owners.indexOf(goal);
      if (node === leader) return elected;
      const choices = [...(before[node]?.logs ?? [])].filter(
        (each) => !voters.includes(node) || grantsVote(each, elected),
      );
      if (choices.includes(log)) return log;
      return (
        choices.findLast((each) => log.startsWith(each)) ??
        choices.find((each) => written.startsWith(log) && !each.startsWith(log))
      );
    });
    if (!earlier.every((log) => log !== undefined)) return null;
    logs = earlier;
  }
  return history;
}
