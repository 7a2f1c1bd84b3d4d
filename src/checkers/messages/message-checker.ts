// Applies the rules per message to the lines of a recording. Handlers run concurrently and a request may leave long after it
// was built, so one call precedes another only if it was answered before the other arrived.
import { fieldOf } from '../../analysis/model/message-body.ts';
import type { Life, SavedState, TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { nameOf, type Rule } from '../recording/rules.ts';
import { answerIn, callIn, isHarmless, OpenCalls } from './calls.ts';
import { CommitRules } from './commit-rules.ts';
import { ElectionRules } from './election-rules.ts';
import {
  type Answer,
  type Breach,
  type Call,
  ClusterFacts,
  type MessageRules,
  type Moment,
  type NodeFacts,
} from './facts.ts';
import { FollowerRules } from './follower-rules.ts';
import { Gaps } from './gaps.ts';
import { LeaderLogRules } from './leader-log-rules.ts';
import { ProgressRules } from './progress-rules.ts';
import { RestartRules } from './restart-rules.ts';
import { SaveRules } from './save-rules.ts';
import { TimerHint } from './timer-hint.ts';

/** Requests that one node handles concurrently. Further ones are not compared with its saves. */
const HANDLING_MAX = 64;
const UNKNOWN = Number.POSITIVE_INFINITY;
const RULES_OF_COMPLETE_RECORDINGS: readonly Rule[] = [
  'voteForOlderLog',
  'leaderWithoutMajority',
  'commitOfEarlierTerm',
  'commitWithoutMajority',
  'acknowledgedEntryLost',
  'voteNotSaved',
  'entriesNotSaved',
  'noProgress',
  'acceptedWithoutPreviousEntry',
];

/** What outlasts one run of lines. */
interface CheckContext {
  gaps?: Gaps;
  /** The voters, if they are known from the start. */
  voters?: readonly string[];
}

/** Covers one run of lines without a gap. */
export class MessageChecker {
  /** Whether a line has answered a recorded request. */
  hasAnswers = false;
  readonly #facts: ClusterFacts;
  readonly #calls = new OpenCalls();
  readonly #timer = new TimerHint();
  readonly #rules: readonly MessageRules[];
  readonly #wasComplete: boolean;
  #order = 0;

  /** `seen` collects the rules that had enough data. `isComplete` is false if earlier lines are missing. */
  constructor(
    report: (breach: Breach) => void,
    seen: Set<Rule>,
    isComplete: boolean,
    { gaps = new Gaps(), voters = [] }: CheckContext = {},
  ) {
    const facts = new ClusterFacts(report, seen, gaps);
    if (voters.length > 0) facts.stateVoters(voters);
    facts.isComplete = isComplete;
    this.#facts = facts;
    this.#wasComplete = isComplete;
    // A line that breaks several rules is reported under the cause first.
    const groups = [
      RestartRules,
      ElectionRules,
      LeaderLogRules,
      CommitRules,
      FollowerRules,
      SaveRules,
      ProgressRules,
    ];
    this.#rules = [...groups.map((Group) => new Group(facts)), this.#timer];
  }

  /** The rules that stopped early, because the recording has a message that could not be read or matched. */
  get abandonedRules(): readonly Rule[] {
    return this.#wasComplete && !this.#facts.isComplete ? RULES_OF_COMPLETE_RECORDINGS : [];
  }

  get timerHint(): Breach | null {
    // A message that was not understood may have come from a leader.
    return this.#facts.gaps.hasUnreadMessages ? null : this.#timer.breach;
  }

  /** Whether the line is the reply to a request whose answer was checked already. */
  repeatsAnswer({ reply }: TapeLine): boolean {
    return reply !== undefined && this.#calls.get(reply)?.answer != null;
  }

  check({ number, line }: NumberedLine): void {
    if (line.process !== undefined) return;
    const at = { line: number, order: ++this.#order, t: line.t };
    if (line.voters !== undefined) this.#facts.stateVoters(line.voters);
    if (line.lost !== undefined) this.#calls.lose(line.lost);
    if (line.n === undefined) return;
    if (line.life !== undefined) this.#changeLife(this.#facts.node(line.n), line.life, at);
    const node = this.#facts.node(line.n);
    if (line.recv !== undefined) this.#arrive(line.recv, node, at);
    if (line.reply !== undefined) this.#reply(line.reply, node, line, at);
    if (line.saved !== undefined) this.#save(node, line.saved, at);
    if (line.answer !== undefined) this.#answer(line.answer, node, line, at);
    if (line.send !== undefined) this.#send(line.send, line, at);
  }

  #changeLife(node: NodeFacts, life: Life, at: Moment): void {
    for (const rules of this.#rules) rules.interrupted?.(node);
    const before = node.life;
    node.life = life;
    if (life === 'wiped') this.#facts.wipe(node);
    if (life === 'wiped' || life === 'paused') return;
    const isFirstStart = before === undefined && node.shown === null && node.saved === null;
    if (isFirstStart || (life === 'up' && (before === 'paused' || before === 'starting'))) return;
    node.incarnation += 1;
    node.restartedAt = at;
    node.shown = node.promised;
    node.saved = null;
    node.handling.clear();
  }

  #send(id: string | number, line: TapeLine, at: Moment): void {
    const facts = this.#facts;
    if (isHarmless(line)) {
      if (line.to !== undefined) this.#timer.interrupted(facts.node(line.to));
      if (!this.#calls.add(id, null)) facts.isComplete = false;
      return;
    }
    const call = callIn(line, at, facts.node);
    if (call === null || !this.#calls.add(id, call)) facts.isComplete = false;
    if (call === null) {
      facts.gaps.addUnread(line);
      return;
    }
    const { kind, from, to, term, indexTerm } = call;
    if (call.isPartlyRead) facts.gaps.partlyReadType ??= line.type;
    // A new cluster begins with an election among empty logs.
    if (facts.highestTerm < 0 && (kind !== 'vote' || (indexTerm ?? term - 1) > 0)) facts.isComplete = false;
    facts.highestTerm = Math.max(facts.highestTerm, term, 0);
    if (kind === 'vote') for (const voter of [from, to]) facts.addVoter(voter);
    if (term > from.wipedInTerm) from.show(term, at);
    for (const rules of this.#rules) rules.sent?.(call, line);
  }

  #arrive(id: string | number, node: NodeFacts, at: Moment): void {
    const call = this.#calls.get(id);
    if (call?.to.label !== node.label) return;
    // A second delivery to the same incarnation keeps the first arrival, which proves less.
    if (call.to === node && call.arrival?.incarnation === node.incarnation) return;
    call.to = node;
    const { incarnation, shown, acknowledged, saved } = node;
    const savedLast = saved === null && node.restartedAt === null ? 0 : (saved?.last ?? UNKNOWN);
    call.arrival = { at, incarnation, shown, acknowledged, savedLast };
    if (node.handling.size >= HANDLING_MAX) node.handling.clear();
    node.handling.add(call);
    node.termReached = Math.max(node.termReached, call.term);
    if (call.kind !== 'vote') {
      if (call.kind === 'snapshot' || call.isPartlyRead)
        node.snapshotReached = Math.max(node.snapshotReached, call.index ?? UNKNOWN);
      const commit = call.kind === 'snapshot' ? node.snapshotReached : (call.commit ?? UNKNOWN);
      node.lastRequest = { call, commitBefore: node.commitReached };
      node.commitReached = Math.max(node.commitReached, commit);
      node.leaderTermReached = Math.max(node.leaderTermReached, call.term);
    }
    for (const rules of this.#rules) rules.arrived?.(call);
  }

  #save(node: NodeFacts, saved: SavedState, at: Moment): void {
    for (const rules of this.#rules) rules.saved?.(node, saved, at);
    if (saved.term !== node.saved?.term) node.savedVotes.clear();
    if (saved.vote != null) node.savedVotes.add(nameOf(saved.vote));
    if (saved.term !== undefined) node.show(saved.term, at);
    node.saved = { ...saved, at };
    for (const { arrival } of node.handling)
      if (arrival !== null) arrival.savedLast = Math.max(arrival.savedLast, saved.last ?? UNKNOWN);
  }

  #answer(id: string | number, node: NodeFacts, line: TapeLine, at: Moment): void {
    const call = this.#calls.get(id);
    if (call?.to.label !== node.label) {
      const isOfRaft = (fieldOf(line.body, 'voteGranted') ?? fieldOf(line.body, 'success')) !== undefined;
      if (call !== null && isOfRaft) this.#facts.isComplete = false;
      return;
    }
    this.hasAnswers = true;
    if (call.arrival === null) this.#facts.isComplete = false;
    // Without a `recv` line, only the time of sending is known to precede the handler.
    call.arrival ??= {
      at: call.sent,
      incarnation: call.to.incarnation,
      shown: null,
      acknowledged: null,
      savedLast: UNKNOWN,
    };
    const answer = answerIn(line, call, at);
    call.answer = answer;
    for (const rules of this.#rules) rules.answered?.(call, answer);
    node.handling.delete(call);
    if (call.to === node && call.arrival.incarnation === node.incarnation) this.#learnTerm(call, answer);
  }

  #learnTerm({ to, term }: Call, { at, isYes, term: answered }: Answer): void {
    if (answered !== undefined && answered <= this.#facts.highestTerm) to.show(answered, at);
    if (!isYes) return;
    to.show(term, at);
    if (term > (to.promised?.term ?? -1)) to.promised = { term, at };
  }

  #reply(id: string | number, node: NodeFacts, line: TapeLine, at: Moment): void {
    const call = this.#calls.get(id);
    if (call === undefined && this.#calls.hasEvicted) this.#facts.isComplete = false;
    if (call === null) this.#calls.delete(id);
    if (call?.from.label !== node.label) return;
    this.#calls.delete(id);
    const reply =
      line.body === undefined && call.answer !== null ? { ...call.answer, at } : answerIn(line, call, at);
    if (call.answer === null) this.#facts.isComplete = false;
    this.#facts.hasReplies = true;
    node.termReached = Math.max(node.termReached, reply.term ?? -1);
    for (const rules of this.#rules) rules.replied?.(call, reply);
  }
}
