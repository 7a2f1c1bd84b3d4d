// Checks whether everything on a tape is as Raft promises. Finds the rule that was broken first, and the lines that show
// it. A rule for which the tape says too little is reported as not seen, never as broken.

import type { Judgement } from '../../model/cluster-view.ts';
import { plainItemOf, type TapeLine } from '../../model/recording-line.ts';
import type { NumberedLine, Tape } from '../../recording/reader.ts';
import { TapeError } from '../../recording/recording-error.ts';
import { linesOfFrame } from '../../recording/writer.ts';
import type { CheckOptions } from '../linearizability/check.ts';
import { type ClientsJudgement, judgeClients } from './clients.ts';
import { OneLeaderATerm, OneVoteATerm, TermGoesBack } from './elections.ts';
import { CommitGoesBack, CommittedEntryLost, LogsMatch, StatesDiffer } from './logs.ts';
import { checkNodeNames } from './node-names.ts';
import { NodeStates } from './node-states.ts';
import { type Finding, type Hint, type Judge, RULES, type Rule } from './rules.ts';

export interface TapeVerdict {
  verdict: 'ok' | 'violation' | 'undecided';
  /** One for each broken rule, the earliest first. */
  findings: readonly Finding[];
  /** One for each kind of hint, the earliest first. Hints do not affect the verdict. */
  hints: readonly Hint[];
  /** Rules for which the tape says too little. */
  notSeen: readonly Rule[];
  /** Calls of clients. */
  operations: number;
  /** Lines that its writer threw away. */
  dropped: number;
  /** Why it is undecided, in a sentence without a full stop; null otherwise. */
  reason: string | null;
}

/** Throws a TapeError for an ambiguous node name, and where calls and replies of clients do not fit together. */
export function judgeTape(tape: Tape, options: CheckOptions = {}): TapeVerdict {
  checkNodeNames(tape);
  const judges = new NodeJudges();
  for (const line of tape.lines) {
    try {
      judges.check(line);
    } catch (error) {
      // The parser does not validate the contents of Quorumlab's own fields.
      if (!(error instanceof TypeError) || (line.line.frame ?? line.line.event) === undefined) throw error;
      throw new TapeError(
        line.number,
        '"frame" and "event" are reserved for Quorumlab nodes; rename the field',
      );
    }
  }
  const verdict = verdictOf(judges, judgeClients(tape, options), tape.lines);
  if (tape.doubt === undefined || verdict.verdict === 'violation') return verdict;
  return { ...verdict, verdict: 'undecided', reason: tape.doubt };
}

/** Checks the rules about nodes line by line, also while the tape is being written. */
export class NodeJudges {
  readonly #findings: Finding[] = [];
  readonly #hints: Hint[] = [];
  #states = new NodeStates();
  #votes = new OneVoteATerm();
  #committed = new CommittedEntryLost();
  #judges = this.#newJudges();
  readonly #seen = new Set<Rule>();
  #isFirst = true;

  /** Takes the lines in order of time. Returns null unless this line is the first to break a rule. */
  check(numbered: NumberedLine): Finding | null {
    const { frame, t, isCut = false } = numbered.line;
    // A saved part begins with a picture, and its lines tell only what changes from there.
    const isBeginning = frame !== undefined && (this.#isFirst || isCut);
    this.#isFirst = false;
    if (isBeginning) {
      // Before it, disks may have been emptied, or the whole cluster.
      this.#beginAnew();
      return (
        linesOfFrame(frame, t)
          .map((line) => this.check({ ...numbered, line }))
          .find(Boolean) ?? null
      );
    }
    // Another cluster in the same folders: its terms and entries begin anew.
    if (plainItemOf(numbered.line)?.type === 'cluster') this.#beginAnew();
    const vote = this.#votes.checkMessage(numbered);
    let found = vote === null ? null : this.#found({ rule: 'oneVoteATerm', ...vote });
    const { violation: message } = numbered.line;
    if (message !== undefined)
      found = this.#found({ rule: 'violationTold', witnesses: [numbered.number], message }) ?? found;
    const report = this.#states.read(numbered);
    if (report === null) return found;
    for (const judge of this.#judges) {
      const broken = judge.check(report);
      if (broken !== null) found = this.#found({ rule: judge.rule, ...broken }) ?? found;
    }
    return found;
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
    return this.#findings;
  }

  get hints(): readonly Hint[] {
    return this.#hints;
  }

  get notSeen(): Rule[] {
    return this.#judges
      .filter((judge) => !judge.hasSeen && !this.#seen.has(judge.rule))
      .map(({ rule }) => rule);
  }

  #found(finding: Finding): Finding | null {
    if (this.#findings.some(({ rule }) => rule === finding.rule)) return null;
    this.#findings.push(finding);
    return finding;
  }

  #beginAnew(): void {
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
  return found && { rule: found.rule, message: found.message, from: found.witnesses[0] ?? at, to: at };
}

function verdictOf(
  judges: NodeJudges,
  clients: ClientsJudgement,
  lines: readonly NumberedLine[],
): TapeVerdict {
  const findings = [...judges.findings];
  if (clients.finding !== null) findings.push({ rule: 'linearizable', ...clients.finding });
  if (findings.length === 0) findings.push(...foundByPanel(lines));
  const placeOf = ({ witnesses }: Finding) => {
    const numbers = new Set(witnesses);
    return Math.max(
      0,
      lines.findLastIndex(({ number }) => numbers.has(number)),
    );
  };
  findings.sort((left, right) => placeOf(left) - placeOf(right));
  const notSeen: Rule[] = judges.notSeen;
  if (clients.result === 'notSeen') notSeen.push('linearizable');
  const isSilent = notSeen.length === Object.keys(RULES).length;
  const isOpen = clients.result === 'undecided' || isSilent;
  return {
    verdict: findings.length > 0 ? 'violation' : isOpen ? 'undecided' : 'ok',
    findings,
    hints: judges.hints,
    notSeen,
    operations: clients.operations,
    dropped: lines.reduce((sum, { line }) => sum + (line.dropped ?? 0), 0),
    reason:
      findings.length > 0 || !isOpen
        ? null
        : isSilent
          ? 'the recording has too little data to check any rule'
          : clients.reason,
  };
}

/** The panel has seen more than it records: the values that its clients read, and what came before a saved part. */
function foundByPanel(lines: readonly NumberedLine[]): Finding[] {
  for (const { number, line } of lines) {
    const item = plainItemOf(line);
    const broken = (item?.type === 'judgement' ? item.judgement : line.frame?.judgement)?.broken;
    if (broken == null) continue;
    const message = `the panel detected a violation of ${broken.rule} while recording: ${broken.message}`;
    return [{ rule: 'violationTold', witnesses: [number], message }];
  }
  return [];
}

/** The fields that the judges read. The others of a long tape need not be kept in memory. */
export function partForJudges(line: TapeLine): TapeLine {
  if (line.process !== undefined) return line;
  if ((line.frame ?? line.status ?? line.event ?? line.nodeProcess) === undefined) return line;
  const { frame, status: _status, event, nodeProcess: _process, ...rest } = line;
  if (frame !== undefined) return { ...rest, frame: { ...frame, samples: [], feed: [], failovers: [] } };
  return event?.type === 'messages' ? { ...rest, event } : rest;
}
