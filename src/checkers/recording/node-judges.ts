// Checks the rules about nodes, line by line.

import type { Judgement } from '../../analysis/model/cluster-view.ts';
import { plainItemOf, type TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { linesOfFrame } from '../../analysis/recording/writer.ts';
import type { Breach } from '../messages/facts.ts';
import { Gaps } from '../messages/gaps.ts';
import { MessageChecker } from '../messages/message-checker.ts';
import { ApplyRules } from './applies.ts';
import { OneLeaderATerm, OneVoteATerm, TermGoesBack } from './elections.ts';
import { describeBreach, Findings } from './findings.ts';
import { CommitGoesBack, CommittedEntryLost, LogsMatch, StatesDiffer } from './logs.ts';
import { NodeStates } from './node-states.ts';
import { type Finding, type Hint, type Judge, MESSAGE_RULES, type Rule } from './rules.ts';
import { SnapshotRepeats } from './snapshot-repeats.ts';
import { SnapshotRules } from './snapshots.ts';

/** The lines with inferred state that are remembered. Past this number, every line counts as inferred. */
const INFERRED_LINES_MAX = 1_000_000;

/** Checks the rules about nodes line by line, also while the tape is being written. */
export class NodeJudges {
  readonly #findings = new Findings();
  #states = new NodeStates();
  #votes = new OneVoteATerm();
  #committed = new CommittedEntryLost();
  #judges = this.#newJudges();
  readonly #seen = new Set<Rule>();
  readonly #seenInMessages = new Set<Rule>();
  /** Breaches of the current line. Until the first `answer` line, the first breach of each rule waits here. */
  #breaches: Breach[] = [];
  #messages: MessageChecker;
  #applies: ApplyRules;
  #snapshots = new SnapshotRules();
  #repeats = new SnapshotRepeats();
  readonly #gaps = new Gaps();
  readonly #voters: readonly string[];
  #hasAnswers = false;
  readonly #inferredLines = new Set<number>();
  #isFirst = true;

  /** `continues`: the recording begins while the cluster is already running. `nodes`: the voters, if known. */
  constructor({ continues = false, nodes = [] }: { continues?: boolean; nodes?: readonly string[] } = {}) {
    this.#voters = nodes;
    this.#messages = this.#newMessageChecker(!continues);
    this.#applies = new ApplyRules(!continues);
  }

  /** Takes the lines in order of time. Returns null unless this line is the first to break a rule. */
  check(numbered: NumberedLine): Finding | null {
    const { number, line } = numbered;
    // A saved part begins with a picture, and its lines tell only what changes from there.
    const isBeginning = this.#isFirst || line.isCut === true;
    this.#isFirst = false;
    if (isBeginning && line.frame !== undefined) {
      // Before it, disks may have been emptied, or the whole cluster.
      const parts = linesOfFrame(line.frame, line.t);
      this.#beginAnew(line.frame.nodes.every((node) => !(node.status ?? node.lastWords)?.raft.currentTerm));
      return parts.map((part) => this.check({ number, line: part })).find(Boolean) ?? null;
    }
    // Another cluster in the same folders: its terms and entries begin anew.
    if (plainItemOf(line)?.type === 'cluster') this.#beginAnew(true);
    // A vote counts when it is answered: the voter may lose its disk before the reply arrives.
    const vote = this.#votes.checkMessage(
      this.#messages.repeatsAnswer(line) ? { number, line: { ...line, body: {} } } : numbered,
    );
    const cause = this.#checkMessages(numbered);
    let found = vote === null ? null : this.#found({ rule: 'oneVoteATerm', ...vote }, line.t);
    if (line.violation !== undefined)
      found =
        this.#found({ rule: 'violationTold', witnesses: [number], message: line.violation }, line.t) ?? found;
    const state = this.#checkState(numbered);
    const apply = this.#checkApplies(numbered);
    return cause ?? state ?? apply ?? found;
  }

  /** The same for a window, which shows moments and not lines. `at`: milliseconds since 1970. */
  checkAt(line: TapeLine, at: number): Judgement['broken'] {
    return brokenAt(this.check({ number: at, line }), at);
  }

  /** The entry of a write that `node` has acknowledged to a client; `at` as above. */
  checkAnswerAt(entry: { index: number; term: number }, node: string, at: number): Judgement['broken'] {
    const lost = this.#committed.checkAnswer(entry, { node, line: at });
    return brokenAt(lost && this.#found({ rule: this.#committed.rule, ...lost }), at);
  }

  /** In the order in which they were broken. */
  get findings(): readonly Finding[] {
    return this.#findings.violations;
  }

  /** In order of time. Later lines can withdraw the hint about timers. */
  get hints(): readonly Hint[] {
    const timer = this.#hasAnswers ? this.#messages.timerHint : null;
    const hints = [...this.#findings.hints];
    if (timer !== null) hints.push({ rule: 'electionTimerDelayed', ...describeBreach(timer) });
    return hints.sort((left, right) => (left.at ?? 0) - (right.at ?? 0));
  }

  /** Whether the rules per message apply. */
  get hasAnswers(): boolean {
    return this.#hasAnswers;
  }

  /** Complete sentences about what the rules per message did not understand. */
  get problems(): string[] {
    return this.#hasAnswers ? this.#gaps.problems : [];
  }

  get notSeen(): Rule[] {
    const rules = this.#judges
      .filter((judge) => !judge.hasSeen && !this.#seen.has(judge.rule))
      .map(({ rule }) => rule);
    if (!this.#hasAnswers) return rules;
    return [...rules, ...(Object.keys(MESSAGE_RULES) as Rule[])].filter(
      (rule) =>
        (!this.#seenInMessages.has(rule) || this.#messages.abandonedRules.includes(rule)) &&
        !this.findings.some((found) => found.rule === rule),
    );
  }

  #checkMessages(numbered: NumberedLine): Finding | null {
    if (numbered.line.dropped !== undefined) this.#messages = this.#newMessageChecker(false);
    this.#messages.check(numbered);
    this.#hasAnswers ||= this.#messages.hasAnswers;
    if (!this.#hasAnswers || this.#breaches.length === 0) return null;
    const found = this.#breaches.map((breach) => this.#findings.addBreach(breach));
    this.#breaches = [];
    return found.find(Boolean) ?? null;
  }

  #checkApplies(numbered: NumberedLine): Finding | null {
    const repeat = this.#hasAnswers ? this.#repeats.check(numbered) : null;
    if (repeat !== null) this.#findings.addHint('snapshotRepeated', repeat);
    const apply = this.#applies.check(numbered);
    const snapshot = this.#snapshots.check(numbered, apply?.rule === 'applyOutOfOrder');
    const cause = snapshot && this.#findings.addCounted(snapshot);
    const symptom = apply && this.#findings.addCounted(apply);
    return cause ?? symptom;
  }

  #checkState(numbered: NumberedLine): Finding | null {
    const report = this.#states.read(numbered);
    if (report === null) return null;
    const { t, n, inferred } = numbered.line;
    const lines = this.#inferredLines;
    if (inferred && lines.size < INFERRED_LINES_MAX) lines.add(numbered.number);
    let found: Finding | null = null;
    for (const judge of this.#judges) {
      const broken = judge.check(report);
      if (broken === null) continue;
      const finding = {
        rule: judge.rule,
        ...broken,
        ...(n !== undefined && { node: n }),
      };
      const isInferred = lines.size >= INFERRED_LINES_MAX || broken.witnesses.some((line) => lines.has(line));
      // A term is read from a message and never guessed.
      if (this.#hasAnswers && isInferred && judge.rule !== 'termGoesBack') this.#hintAt(finding, t);
      else found = this.#found(finding, t) ?? found;
    }
    return found;
  }

  /** Inferred state is what a correct node would have, so it cannot prove a violation. */
  #hintAt({ rule, ...finding }: Finding, at: number): void {
    // After a violation, the inference no longer describes the nodes.
    if (this.findings.length > 0) return;
    const details = [
      `This would violate ${rule}, but the state was inferred from messages and may be wrong.`,
    ];
    this.#findings.addHint('inferredStateConflict', { ...finding, at, details });
  }

  #found(finding: Finding, at?: number): Finding | null {
    return this.#findings.add(at !== undefined ? { ...finding, at } : finding);
  }

  #newMessageChecker(isComplete: boolean): MessageChecker {
    const report = (breach: Breach): void => {
      if (this.#hasAnswers || !this.#breaches.some(({ rule }) => rule === breach.rule))
        this.#breaches.push(breach);
    };
    return new MessageChecker(report, this.#seenInMessages, isComplete, {
      gaps: this.#gaps,
      voters: this.#voters,
    });
  }

  #beginAnew(isNewCluster: boolean): void {
    this.#messages = this.#newMessageChecker(isNewCluster);
    this.#applies = new ApplyRules(isNewCluster);
    this.#snapshots = new SnapshotRules();
    this.#repeats = new SnapshotRepeats();
    for (const { hasSeen, rule } of this.#judges) if (hasSeen) this.#seen.add(rule);
    this.#states = new NodeStates();
    this.#votes = new OneVoteATerm();
    this.#committed = new CommittedEntryLost();
    this.#judges = this.#newJudges();
  }

  #newJudges(): readonly Judge[] {
    return [
      new OneLeaderATerm(),
      this.#votes,
      new TermGoesBack(),
      new CommitGoesBack(),
      new LogsMatch(),
      this.#committed,
      new StatesDiffer(),
    ];
  }
}

function brokenAt(found: Finding | null, at: number): Judgement['broken'] {
  if (found === null) return null;
  const { rule, message, witnesses, node, details } = found;
  return {
    rule,
    message,
    from: witnesses[0] ?? at,
    to: at,
    ...(node !== undefined && details !== undefined && { node, details }),
  };
}
