// Reads requests and answers from the lines of a recording, and joins the lines of one call.
import { fieldOf, hasPreVoteFlag, integerIn } from '../../analysis/model/message-body.ts';
import type { TapeLine } from '../../analysis/model/recording-line.ts';
import type { Answer, Call, EntryRun, Moment, NodeFacts } from './facts.ts';

const KINDS = new Map<unknown, Call['kind']>([
  ['RequestVote', 'vote'],
  ['AppendEntries', 'append'],
  ['InstallSnapshot', 'snapshot'],
]);
const INDEX_FIELDS = {
  vote: ['lastLogIndex', 'lastLogTerm'],
  append: ['prevLogIndex', 'prevLogTerm'],
  snapshot: ['lastIncludedIndex', 'lastIncludedTerm'],
} as const;
const PRE_VOTE = /pre.?vote/i;
/** Message types that carry neither votes nor entries. Maelstrom nodes forward the requests of clients. */
const HARMLESS_TYPE = /^(?:read|write|cas|error)(?:_ok)?$|pre.?vote|heart.?beat|timeout.?now/i;
/** How `fields` shows a list or bytes that are not empty. */
const FILLED_FIELD = /^[1-9]\d* (entry|entries|items|bytes)$/;
const OPEN_CALLS_MAX = 100_000;
const LOST_CALLS_MAX = 5000;

/** Whether a message cannot elect a leader or change a log. */
export function isHarmless({ type = '', body, fields = {}, n, to }: TapeLine): boolean {
  if (n === to || fieldOf(body, 'ignored') === true) return true;
  if (type !== 'RequestVote') return !KINDS.has(type) && HARMLESS_TYPE.test(type);
  return (
    hasPreVoteFlag(body) || Object.keys(fields).some((name) => fields[name] === true && PRE_VOTE.test(name))
  );
}

/** Returns whether a leader's request has a list or bytes besides the entries or the snapshot that its `body` describes. */
export function hasUnreadEntries({ type, body, fields = {} }: TapeLine): boolean {
  if (type !== 'AppendEntries' && type !== 'InstallSnapshot') return false;
  // The command of a single entry can be a list too.
  const units = Object.entries(fields).flatMap(([name, value]) =>
    /\.(?:command|cmd)/i.test(name) ? [] : (FILLED_FIELD.exec(String(value))?.[1] ?? []),
  );
  if (units.length !== 1) return units.length > 1;
  if (type === 'InstallSnapshot') return units[0] !== 'bytes';
  return units[0] === 'bytes' || fieldOf(body, 'entries') === undefined;
}

/** Returns null unless the line sends a request of Raft with a term. */
export function callIn(line: TapeLine, sent: Moment, nodeNamed: (name: string) => NodeFacts): Call | null {
  const { n, to } = line;
  // A partly read request counts as an AppendEntries that may have changed any part of the log.
  const isPartlyRead = hasUnreadEntries(line);
  const body = isPartlyRead ? {} : line.body;
  const [kind, term] = [isPartlyRead ? 'append' : KINDS.get(line.type), integerIn(line.body, 'term')];
  if (kind === undefined || term === undefined || n === undefined || to === undefined) return null;
  const index = integerIn(body, INDEX_FIELDS[kind][0]);
  const entries = fieldOf(body, 'entries');
  const count = Array.isArray(entries) ? entries.length : integerIn(body, 'entries');
  return {
    kind,
    isPartlyRead,
    from: nodeNamed(n),
    to: nodeNamed(to),
    term,
    sent,
    index,
    indexTerm: integerIn(body, INDEX_FIELDS[kind][1]),
    count,
    runs: count === 0 ? [] : runsIn(fieldOf(body, 'entryTerms'), index, count),
    commit: integerIn(body, 'leaderCommit'),
    arrival: null,
    answer: null,
  };
}

/** Returns undefined unless `entryTerms` describes exactly the `count` entries after `previous`. */
function runsIn(entryTerms: unknown, previous?: number, count?: number): EntryRun[] | undefined {
  if (previous === undefined || count === undefined || !Array.isArray(entryTerms)) return undefined;
  const runs: EntryRun[] = [];
  const end = previous + count;
  for (const pair of entryTerms) {
    if (!Array.isArray(pair) || !Number.isSafeInteger(pair[0]) || !Number.isSafeInteger(pair[1]))
      return undefined;
    const [from, term] = pair as [number, number];
    const before = runs.at(-1);
    if (from > end || (before === undefined ? from !== previous + 1 : from <= before.from)) return undefined;
    if (before !== undefined) before.end = from - 1;
    runs.push({ from, end, term });
  }
  return runs.length > 0 ? runs : undefined;
}

export function answerIn({ body }: TapeLine, { kind }: Call, at: Moment): Answer {
  const flag = fieldOf(body, kind === 'vote' ? 'voteGranted' : 'success');
  return { at, term: integerIn(body, 'term'), isYes: typeof flag === 'boolean' ? flag : undefined };
}

/** Returns the index up to which an AppendEntries describes the leader's log. */
export function endOf({ index, count }: Call): number | undefined {
  return index === undefined || count === undefined ? undefined : index + count;
}

/** Returns the term that an AppendEntries shows for an index. */
export function termAt(call: Call, index: number): number | undefined {
  if (index === call.index) return call.indexTerm;
  return call.runs?.findLast(({ from, end }) => from <= index && index <= end)?.term;
}

/** The calls that may still get a line. */
export class OpenCalls {
  /** Null for a message that the rules do not read. */
  #calls = new Map<string | number, Call | null>();
  /** The caller may stop waiting before the handler starts or returns, so recently lost calls are kept. */
  #lost = new Map<string | number, Call>();
  #lostEarlier = new Map<string | number, Call>();
  hasEvicted = false;

  /** Returns false if the ID is in use, so that later lines cannot be attributed to either call. */
  add(id: string | number, call: Call | null): boolean {
    if (this.#calls.get(id) != null) return !this.#calls.delete(id);
    if (this.#calls.size >= OPEN_CALLS_MAX) {
      const all = [...this.#calls];
      this.hasEvicted ||= all.slice(0, OPEN_CALLS_MAX / 2).some(([, open]) => open !== null);
      this.#calls = new Map(all.slice(OPEN_CALLS_MAX / 2));
    }
    this.#calls.set(id, call);
    return true;
  }

  get(id: string | number): Call | null | undefined {
    return this.#calls.has(id) ? this.#calls.get(id) : (this.#lost.get(id) ?? this.#lostEarlier.get(id));
  }

  lose(id: string | number): void {
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    if (call?.answer !== null) return;
    if (this.#lost.size >= LOST_CALLS_MAX) [this.#lostEarlier, this.#lost] = [this.#lost, new Map()];
    this.#lost.set(id, call);
  }

  delete(id: string | number): void {
    this.#calls.delete(id);
  }
}
