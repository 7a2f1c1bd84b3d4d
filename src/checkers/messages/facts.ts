// What the messages and saves of a recording prove about its nodes and terms. The rules share these facts.
import type { SavedState, TapeLine } from '../../analysis/model/recording-line.ts';
import { type HintId, nameOf, type Rule } from '../recording/rules.ts';
import type { Gaps } from './gaps.ts';

/** A line of the recording. `order` counts lines as they are checked, because a caller may reuse numbers. */
export interface Moment {
  line: number;
  order: number;
  t: number;
}

/** The entries from `from` to `end`, all of one term. */
export interface EntryRun {
  from: number;
  end: number;
  term: number;
}

/** A request between two nodes. A number is undefined if the recording does not have it. */
export interface Call {
  kind: 'vote' | 'append' | 'snapshot';
  /** The request has entries that were not read, so only its term is known. */
  isPartlyRead: boolean;
  from: NodeFacts;
  to: NodeFacts;
  term: number;
  sent: Moment;
  /** The last entry of a candidate or of a snapshot, or the entry before those of an AppendEntries. */
  index: number | undefined;
  indexTerm: number | undefined;
  /** The number of entries in an AppendEntries. */
  count: number | undefined;
  runs: readonly EntryRun[] | undefined;
  commit: number | undefined;
  arrival: Arrival | null;
  answer: Answer | null;
}

/** What the receiver had shown before a request arrived. Only this is certain to precede the handler. */
interface Arrival {
  at: Moment;
  incarnation: number;
  shown: NodeFacts['shown'];
  acknowledged: Acknowledgment | null;
  /** The highest last index that the receiver had saved at the arrival or has saved since. */
  savedLast: number;
}

export interface Answer {
  at: Moment;
  term: number | undefined;
  /** `voteGranted` or `success`. */
  isYes: boolean | undefined;
}

/** The last entry that a node accepted from the leader of `call.term`. */
export interface Acknowledgment {
  call: Call;
  at: Moment;
  index: number;
  entryTerm: number | undefined;
  /** The last request that the node accepted afterwards although it ends before `index`. */
  shorter: Call | null;
  /** The first rejection of an acknowledged entry that a snapshot could explain, and the last rejection of a lower one. */
  excused?: { first: Call; lower: Call | null };
}

export interface Breach {
  rule: Rule | HintId;
  node: NodeFacts;
  index?: number;
  /** The latest of these is the moment of the breach. */
  witnesses: readonly (Moment | null | undefined)[];
  message: string;
  details: readonly string[];
}

/** A group of rules. The checker calls each method for the line of that kind. */
export interface MessageRules {
  sent?(call: Call, line: TapeLine): void;
  arrived?(call: Call): void;
  answered?(call: Call, answer: Answer): void;
  replied?(call: Call, reply: Answer): void;
  /** `node.saved` still holds the previous save. */
  saved?(node: NodeFacts, saved: SavedState, at: Moment): void;
  /** The node started, stopped, paused or resumed, or received a message of another kind. */
  interrupted?(node: NodeFacts): void;
}

/** A node since it last lost its disk. */
export class NodeFacts {
  /** The name in the recording, and the name in sentences. */
  readonly name: string;
  readonly label: string;
  /** The highest term in the cluster when the node lost its disk. Requests up to it may be copies of older ones. */
  wipedInTerm = -1;
  life: TapeLine['life'];
  incarnation = 0;
  restartedAt: Moment | null = null;
  /** The highest term that the node has sent, answered with, accepted or saved. */
  shown: { term: number; at: Moment } | null = null;
  /** The highest term of a request that it accepted, which it must remember after a restart. */
  promised: { term: number; at: Moment } | null = null;
  /** The highest term in any message that reached it, and in a request of a leader. */
  termReached = -1;
  leaderTermReached = -1;
  /** The highest index in a snapshot that reached it, and the highest that it may know to be committed. */
  snapshotReached = 0;
  commitReached = 0;
  /** The last request of a leader that reached it, and `commitReached` without that request. */
  lastRequest: { call: Call; commitBefore: number } | null = null;
  /** Whether it was sent entries whose indexes or terms the recording lacks. */
  hasUnknownEntries = false;
  acknowledged: Acknowledgment | null = null;
  /** The last save of this incarnation, and the votes that it has saved in that save's term. */
  saved: (SavedState & { at: Moment }) | null = null;
  readonly savedVotes = new Set<string>();
  /** Requests that have arrived and have no answer yet. */
  readonly handling = new Set<Call>();

  constructor(name: string) {
    this.name = name;
    this.label = nameOf(name);
  }

  show(term: number, at: Moment): void {
    if (term > (this.shown?.term ?? -1)) this.shown = { term, at };
  }
}

export interface Vote {
  candidate: NodeFacts;
  at: Moment;
  /** The request that was granted; null for a candidate's own vote. */
  call: Call | null;
  incarnation: number;
}

/** What a follower has acknowledged to a leader: up to any entry, and up to an entry of the leader's term. */
export interface Match {
  index: number;
  ownTermIndex: number;
  at: Moment;
}

export class TermFacts {
  /** The first request of each node that sent as leader. */
  readonly leaders = new Map<NodeFacts, Moment>();
  readonly votes = new Map<NodeFacts, Vote>();
  /** By the label of a candidate: its first request, the votes that were granted, and those that reached it. */
  readonly campaigns = new Map<string, { at: Moment; granted: Set<string>; received: Map<string, Moment> }>();
  /** By the labels of the leader and the follower. */
  readonly matches = new Map<string, Map<string, Match>>();
  /** By the label of a node: the entries of this term that reached it, as disjoint ranges in order. */
  readonly entriesReached = new Map<string, EntryRun[]>();
  /** The parts of the leader's log that its requests showed, in order. */
  readonly log: (EntryRun & { fromAt: Moment; endAt: Moment })[] = [];
}

const TERMS_MAX = 10_000;

export class ClusterFacts {
  readonly report: (breach: Breach) => void;
  /** The rules for which the recording had enough data. */
  readonly seen: Set<Rule>;
  readonly gaps: Gaps;
  /** Whether every vote and entry since the cluster was new is in the recording, so that an absence proves something. */
  isComplete = true;
  hasReplies = false;
  /** The highest term so far, and the highest when a node last lost its disk. */
  highestTerm = -1;
  wipedInTerm = -1;
  /** The highest index that any leader was entitled to commit. */
  committable = 0;
  readonly #nodes = new Map<string, NodeFacts>();
  #terms = new Map<number, TermFacts>();
  #evictedTerm = Number.NEGATIVE_INFINITY;
  /** The labels of the voters. Until they are stated, these are the nodes in requests for votes. */
  #voters = new Set<string>();
  #areVotersStated = false;
  #hasMembershipChanged = false;

  constructor(report: (breach: Breach) => void, seen: Set<Rule>, gaps: Gaps) {
    this.gaps = gaps;
    this.report = report;
    this.seen = seen;
  }

  readonly node = (name: string): NodeFacts => {
    const known = this.#nodes.get(name);
    if (known !== undefined) return known;
    const node = this.#nodes.get(nameOf(name)) ?? new NodeFacts(name);
    this.#nodes.set(name, node).set(node.label, node);
    return node;
  };

  /** Replaces the facts about a node that lost its disk. */
  wipe(old: NodeFacts): void {
    const node = new NodeFacts(old.name);
    node.wipedInTerm = this.highestTerm;
    this.wipedInTerm = this.highestTerm;
    old.incarnation += 1;
    for (const [name, known] of this.#nodes) if (known === old) this.#nodes.set(name, node);
  }

  /** Returns null for a term so old that its facts were evicted. */
  term(term: number): TermFacts | null {
    const known = this.#terms.get(term);
    if (known !== undefined) return known;
    if (this.#terms.size >= TERMS_MAX) {
      const sorted = [...this.#terms].sort(([left], [right]) => left - right);
      this.#evictedTerm = sorted[TERMS_MAX / 2 - 1]?.[0] ?? this.#evictedTerm;
      this.#terms = new Map(sorted.slice(TERMS_MAX / 2));
    }
    if (term <= this.#evictedTerm) return null;
    const facts = new TermFacts();
    this.#terms.set(term, facts);
    return facts;
  }

  /** The number of voters, or null if majorities cannot be counted. */
  get voterCount(): number | null {
    return this.isComplete && !this.#hasMembershipChanged && this.#voters.size > 0 ? this.#voters.size : null;
  }

  addVoter({ label }: NodeFacts): void {
    if (!this.#areVotersStated) this.#voters.add(label);
  }

  stateVoters(names: readonly string[]): void {
    const voters = new Set(names.map(nameOf));
    const isSame = voters.size === this.#voters.size && [...voters].every((name) => this.#voters.has(name));
    this.#hasMembershipChanged ||= this.highestTerm >= 0 && !isSame;
    this.#voters = voters;
    this.#areVotersStated = true;
  }

  /** Whether the node must still have the entry: only a later or a second leader may replace it (§5.3). */
  isBinding(
    node: NodeFacts,
    acknowledged: Acknowledgment | null | undefined,
  ): acknowledged is Acknowledgment {
    if (acknowledged == null || node.acknowledged === null || !this.isComplete) return false;
    const { term } = acknowledged.call;
    return node.leaderTermReached <= term && this.term(term)?.leaders.size === 1;
  }
}
