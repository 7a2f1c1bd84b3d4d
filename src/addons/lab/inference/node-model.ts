// Infers the state of one node from its messages and saves. Requests can leave long after they were made, and answers
// can be recorded out of order, so a message from an earlier term than the node's changes nothing.
import type { NodeState, SavedState } from '../../../analysis/model/recording-line.ts';
import { KnownLog, type Segment } from './known-log.ts';
import type { ReplyBody, Request, RequestBody } from './message-reader.ts';

export interface Save {
  state: SavedState & { term: number };
  log: Segment | undefined;
}

/** Returns where the node's log is known from. */
type LogSource = () => 'saves' | 'messages' | 'nowhere';

/** Each method returns the fields of the node's state that changed. */
export class NodeModel {
  readonly #name: string;
  readonly #logSource: LogSource;
  readonly #log = new KnownLog();
  #term = 0;
  #role = 'follower';
  #vote: string | null = null;
  #commit = 0;
  /** Whether the node has campaigned, led or followed a leader in its current term. */
  #hasTakenPart = false;
  /** Whether messages have shown entries in the log since the node started. */
  #hasShownEntries = false;
  #saved: SavedState = {};
  /** The highest term that the node must remember after a restart, and its value at the last start. */
  #durableTerm = 0;
  #durableTermAtStart = 0;

  constructor(name: string, logSource: LogSource) {
    this.#name = name;
    this.#logSource = logSource;
  }

  start(): NodeState {
    this.#role = 'follower';
    this.#commit = 0;
    this.#hasShownEntries = false;
    this.#durableTermAtStart = this.#durableTerm;
    return { life: 'up', role: 'follower' };
  }

  send({ kind, body }: Request): NodeState {
    const change: NodeState = {};
    const { term } = body;
    if (term === undefined || kind === 'PreVote') return change;
    if (term > this.#term || term < this.#durableTermAtStart) this.#enterTerm(term, change);
    if (term !== this.#term) return change;
    if (kind === 'RequestVote') this.#campaign(body, change);
    else this.#lead(body, change);
    this.#hasTakenPart = true;
    return change;
  }

  answer({ kind, body }: Request, caller: string, reply: ReplyBody): NodeState {
    const change: NodeState = {};
    if (body.term === undefined || kind === 'PreVote') return change;
    const isYes = reply.voteGranted === true || reply.success === true;
    // The term in a reply may be the one before the handler raised it, or zero.
    const term = Math.max(reply.term ?? 0, isYes ? body.term : 0);
    if (term > this.#term) this.#enterTerm(term, change);
    if (body.term !== this.#term) return change;
    if (isYes) this.#durableTerm = this.#term;
    if (kind === 'RequestVote') {
      if (isYes) this.#setVote(caller, change);
      return change;
    }
    if (caller === this.#name) return change;
    if (this.#role === 'candidate') this.#setRole('follower', change);
    this.#hasTakenPart = true;
    const segment = isYes ? segmentOf(body) : undefined;
    if (segment === undefined) return change;
    this.#include(segment, change);
    if (this.#log.has(segment.last, segment.runs.at(-1)?.[1] ?? 0))
      this.#raiseCommit(Math.min(body.leaderCommit ?? 0, segment.last), change);
    return change;
  }

  /** A saved vote counts only when a message confirms it, because it may be left over from the previous term. */
  save({ state, log }: Save): NodeState {
    const change: NodeState = {};
    const { term, vote } = state;
    if (term > this.#term || term < Math.max(this.#saved.term ?? 0, this.#durableTermAtStart))
      this.#enterTerm(term, change);
    const hadSavedVote = this.#vote !== null && this.#saved.term === term && this.#saved.vote === this.#vote;
    if (term === this.#term && vote === null && hadSavedVote) this.#setVote(null, change);
    this.#saved = state;
    this.#durableTerm = Math.max(this.#durableTerm, term);
    return log === undefined ? change : Object.assign(change, this.#log.replace(log));
  }

  #campaign({ lastLogIndex, lastLogTerm }: RequestBody, change: NodeState): void {
    this.#setVote(this.#name, change);
    if (this.#hasTakenPart) return;
    this.#setRole('candidate', change);
    if (this.#logSource() !== 'messages' || lastLogIndex === undefined || lastLogTerm === undefined) return;
    // A program may leave both fields at 0, whatever its log holds.
    if (lastLogIndex === 0 && this.#hasShownEntries) return;
    const runs = lastLogIndex === 0 ? [] : [[lastLogIndex, lastLogTerm] as const];
    Object.assign(change, this.#log.endWith({ runs, last: lastLogIndex }, this.#commit));
  }

  #lead(body: RequestBody, change: NodeState): void {
    this.#durableTerm = this.#term;
    this.#setRole('leader', change);
    const segment = segmentOf(body);
    if (segment !== undefined) this.#include(segment, change);
    this.#raiseCommit(Math.min(body.leaderCommit ?? 0, this.#log.last), change);
  }

  #include(segment: Segment, change: NodeState): void {
    this.#hasShownEntries ||= segment.last > 0;
    if (this.#logSource() === 'messages') Object.assign(change, this.#log.include(segment, this.#commit));
  }

  #enterTerm(term: number, change: NodeState): void {
    if (term < this.#term) {
      this.#durableTerm = term;
      this.#durableTermAtStart = 0;
      this.#saved = {};
    }
    this.#term = term;
    this.#vote = null;
    this.#role = 'follower';
    this.#hasTakenPart = false;
    change.term = term;
    change.role = 'follower';
  }

  #setRole(role: string, change: NodeState): void {
    if (role !== this.#role) change.role = role;
    this.#role = role;
  }

  #setVote(vote: string | null, change: NodeState): void {
    if (vote !== this.#vote) change.vote = vote;
    this.#vote = vote;
  }

  #raiseCommit(commit: number, change: NodeState): void {
    if (commit <= this.#commit) return;
    this.#commit = commit;
    change.commit = commit;
  }
}

/** Returns the entries that an AppendEntries request shows of the leader's log, including the previous entry. */
function segmentOf({ prevLogIndex, prevLogTerm, entries = 0, entryTerms }: RequestBody): Segment | undefined {
  if (prevLogIndex === undefined || prevLogTerm === undefined) return undefined;
  const previous = prevLogIndex === 0 ? [] : [[prevLogIndex, prevLogTerm] as const];
  if (entryTerms === undefined) return { runs: previous, last: prevLogIndex };
  return { runs: [...previous, ...entryTerms], last: prevLogIndex + entries };
}
