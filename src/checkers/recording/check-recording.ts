// Checks whether everything on a tape is as Raft promises. Finds the rule that was broken first, and the lines that show
// it. A rule for which the tape says too little is reported as not seen, never as broken.

import { plainItemOf, type TapeHeader, type TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine, Tape } from '../../analysis/recording/reader.ts';
import { TapeError } from '../../analysis/recording/recording-error.ts';
import type { CheckOptions } from '../linearizability/check.ts';
import { type ClientsJudgement, judgeClients } from './clients.ts';
import { NodeJudges } from './node-judges.ts';
import { NodeNames } from './node-names.ts';
import { type Finding, type Hint, MESSAGE_RULES, RULES, type Rule } from './rules.ts';

export interface TapeVerdict {
  verdict: 'ok' | 'violation' | 'undecided';
  /** One for each broken rule, the earliest first. */
  findings: readonly Finding[];
  /** One for each kind of hint, the earliest first. Hints do not affect the verdict. */
  hints: readonly Hint[];
  /** Rules for which the tape says too little. */
  notSeen: readonly Rule[];
  /** Whether the recording has `answer` lines, so that the rules per message apply. */
  hasAnswers: boolean;
  /** Calls of clients. */
  operations: number;
  /** Lines that its writer threw away. */
  dropped: number;
  /** Why it is undecided, in a sentence without a full stop; null otherwise. */
  reason: string | null;
  /** Complete sentences about what was not understood, if anything. The verdict is then not `ok`. */
  problems?: readonly string[];
}

/** Throws a TapeError for an ambiguous node name, and where calls and replies of clients do not fit together. */
export function judgeTape(tape: Tape, options: CheckOptions = {}): TapeVerdict {
  const judges = judgeLines(tape.header, tape.lines);
  const verdict = verdictOf(judges, judgeClients(tape, options), tape.lines);
  if (tape.doubt === undefined || verdict.verdict === 'violation') return verdict;
  return { ...verdict, verdict: 'undecided', reason: tape.doubt };
}

/** Checks the rules about nodes. `lines` are in order of time. */
export function judgeLines(header: TapeHeader, lines: readonly NumberedLine[]): NodeJudges {
  const hasVoters = lines.some(({ line }) => line.voters !== undefined);
  const checker = new RecordingChecker(header, hasVoters);
  for (const line of lines) checker.check(line);
  return checker.judges;
}

/** One interpretation of the header, and the number of the first line that violates a rule under it. */
interface Reading {
  judges: NodeJudges;
  first: { finding: Finding; number: number } | null;
}

/**
 * Checks the lines of a recording file. The header lists the voters unless a line has `voters`, in which case it also
 * lists nodes that join later. Until that is known, the lines are checked under both interpretations.
 */
export class RecordingChecker {
  readonly #names: NodeNames;
  #withHeader: Reading | null;
  #withoutHeader: Reading | null;

  /** `hasVoters`: whether any line has `voters`, if the caller knows. */
  constructor(header: TapeHeader, hasVoters?: boolean) {
    const reading = (nodes: readonly string[]): Reading => ({
      judges: new NodeJudges({ ...header, nodes }),
      first: null,
    });
    this.#names = new NodeNames(header.nodes);
    this.#withHeader = hasVoters === true ? null : reading(header.nodes);
    this.#withoutHeader = hasVoters === false ? null : reading([]);
  }

  get judges(): NodeJudges {
    return this.#reading.judges;
  }

  get first(): Reading['first'] {
    return this.#reading.first;
  }

  get #reading(): Reading {
    return (this.#withHeader ?? this.#withoutHeader) as Reading;
  }

  /** Throws a TapeError for an ambiguous node name, or for a field that is reserved for Quorumlab nodes. */
  check(numbered: NumberedLine): void {
    const { number, line } = numbered;
    this.#names.check(numbered);
    if (line.voters !== undefined && this.#withoutHeader !== null) this.#withHeader = null;
    try {
      for (const reading of [this.#withHeader, this.#withoutHeader]) {
        const finding = reading?.judges.check(numbered);
        if (reading && finding) reading.first ??= { finding, number };
      }
    } catch (error) {
      // The parser does not validate the contents of Quorumlab's own fields.
      if (!(error instanceof TypeError) || (line.frame ?? line.event) === undefined) throw error;
      throw new TapeError(number, '"frame" and "event" are reserved for Quorumlab nodes; rename the field');
    }
  }
}

/** Returns why the absence of a violation proves nothing, or null if it does. */
export function gapOf(judges: NodeJudges, hasClients: boolean): string | null {
  const { problems, notSeen, hasAnswers } = judges;
  if (problems.length > 0) return `the check is incomplete. ${problems.join(' ').slice(0, -1)}`;
  const rules = Object.keys({ ...RULES, ...(hasAnswers && MESSAGE_RULES) });
  const isSilent =
    !hasClients && rules.every((rule) => rule === 'linearizable' || notSeen.includes(rule as Rule));
  return isSilent ? 'the recording has too little data to check any rule' : null;
}

function verdictOf(
  judges: NodeJudges,
  clients: ClientsJudgement,
  lines: readonly NumberedLine[],
): TapeVerdict {
  const findings = [...judges.findings];
  const placeOf = ({ witnesses }: Pick<Finding, 'witnesses'>) => {
    const numbers = new Set(witnesses);
    return Math.max(
      0,
      lines.findLastIndex(({ number }) => numbers.has(number)),
    );
  };
  if (clients.finding !== null) {
    const at = lines[placeOf(clients.finding)]?.line.t;
    findings.push({ rule: 'linearizable', ...clients.finding, ...(at !== undefined && { at }) });
  }
  if (findings.length === 0) findings.push(...foundByPanel(lines));
  const places = new Map(findings.map((finding) => [finding, placeOf(finding)]));
  findings.sort((left, right) => (places.get(left) ?? 0) - (places.get(right) ?? 0));
  const notSeen: Rule[] = judges.notSeen;
  if (clients.result === 'notSeen') notSeen.push('linearizable');
  const { problems } = judges;
  const gap = gapOf(judges, clients.result !== 'notSeen');
  const isOpen = clients.result === 'undecided' || gap !== null;
  const reason = gap ?? clients.reason;
  return {
    verdict: findings.length > 0 ? 'violation' : isOpen ? 'undecided' : 'ok',
    findings,
    hints: judges.hints,
    notSeen,
    hasAnswers: judges.hasAnswers,
    operations: clients.operations,
    dropped: lines.reduce((sum, { line }) => sum + (line.dropped ?? 0), 0),
    reason: findings.length > 0 || !isOpen ? null : reason,
    ...(problems.length > 0 && { problems }),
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
