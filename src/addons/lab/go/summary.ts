// Collects the results of all runs, grouped by rule, in bounded memory.

import type { TestOutcome } from '../../../analysis/model/recording-line.ts';
import type { TapeVerdict } from '../../../checkers/recording/check-recording.ts';
import {
  type Finding,
  type Hint,
  type HintId,
  RULE_TEXTS,
  type Rule,
} from '../../../checkers/recording/rules.ts';
import type { Interpretation } from '../inference/translate.ts';
import type { Explanation } from './explain-test.ts';

/** The number of examples, and thus of recordings, for each rule and each failing test. */
const EXAMPLES_MAX = 3;
const MESSAGES_MAX = 12;
const NAMES_MAX = 3;

export interface Example {
  test: string;
  run: number;
  result: TestOutcome['result'];
  /** The path of the recording, if it was kept. */
  recording: string | null;
}

export interface FindingExample extends Example, Omit<Finding, 'rule'> {
  /** The rules that the test violated later, often as a consequence. */
  others: Rule[];
  testerMessage?: string;
}

export interface FindingGroup {
  rule: Rule | HintId;
  title: string;
  section: string | null;
  /** The number of tests in which this was the earliest violation, or which have this hint. */
  tests: number;
  /** The number of those tests that passed. */
  passed: number;
  examples: FindingExample[];
}

/** A test that did not pass and violated no rule. */
export interface FailureGroup {
  test: string;
  tests: number;
  examples: (Example & { message?: string; isChecked: boolean })[];
}

export interface ExplainedExample extends Example, Explanation {
  message?: string;
  isChecked: boolean;
  /** The path of the run's output, if it was kept. */
  output: string | null;
}

/** The runs of one test that did not pass for the same reason. */
export interface ExplanationGroup {
  test: string;
  tests: number;
  examples: ExplainedExample[];
  /** Absent if no checked run of this test passed. */
  passing?: PassingRuns;
}

export interface PassingRuns {
  runs: number;
  /** The number of those runs that have each violation or hint. */
  findings: Partial<Record<Rule | HintId, number>>;
}

/** Each completes the sentence "A test was not checked because". */
const UNCHECKED_REASONS = {
  notRecorded: 'no labrpc network was recorded',
  severalGroups: 'several Raft groups shared one network',
  noCalls: 'no Raft server made a call',
  notUnderstood: 'the calls were not understood or gave too little data',
} as const;
export type UncheckedReason = keyof typeof UNCHECKED_REASONS;

export interface LabReport {
  verdict: 'ok' | 'violation' | 'failed' | 'undecided';
  runs: number;
  isInterrupted: boolean;
  tests: Record<'total' | TestOutcome['result'] | 'checked' | 'violating', number>;
  calls: number;
  findings: FindingGroup[];
  hints: FindingGroup[];
  failures: FailureGroup[];
  /** Every test that did not pass, with or without a violation. */
  explanations: ExplanationGroup[];
  /** The recorder could see what the servers applied. */
  hasApplies: boolean;
  /** The rules for which no test had enough data. */
  notSeen: Rule[];
  /** How the program's fields were interpreted. */
  readAs: string | null;
  /** Sentences that do not affect the verdict. */
  notices: string[];
  /** Sentences about whatever prevented a complete check. With any of them, the verdict is not `ok`. */
  problems: string[];
  /** The number of recordings that were kept. */
  recordings: number;
}

/** A test with `problems` was checked in part, and they keep the report from passing. */
export function wasChecked(verdict: TapeVerdict | null): boolean {
  return verdict !== null && (verdict.verdict !== 'undecided' || (verdict.problems ?? []).length > 0);
}

export class Summary {
  runs = 0;
  calls = 0;
  recordings = 0;
  hasApplies = false;
  readonly #tests = { total: 0, passed: 0, failed: 0, unfinished: 0, checked: 0, violating: 0 };
  readonly #findings = new Map<string, FindingGroup>();
  readonly #hints = new Map<string, FindingGroup>();
  readonly #failures = new Map<string, FailureGroup>();
  readonly #explanations = new Map<string, ExplanationGroup>();
  readonly #passing = new Map<string, PassingRuns>();
  readonly #unchecked = new Map<UncheckedReason, Set<string>>();
  readonly #notices = new Set<string>();
  readonly #problems = new Set<string>();
  #notSeen: readonly Rule[] | null = null;
  #interpretation: Interpretation | null = null;
  #hasHung = false;

  addNotice(text: string): void {
    if (this.#notices.size < MESSAGES_MAX) this.#notices.add(text);
  }

  addProblem(text: string): void {
    if (this.#problems.size < MESSAGES_MAX) this.#problems.add(text);
  }

  get hasProblems(): boolean {
    return this.#problems.size > 0;
  }

  /** A test that hangs counts as a failure, unlike one that the user interrupts. */
  addHang(): void {
    this.#hasHung = true;
  }

  /** Keeps all notices and problems, and the summary that rests on the most calls. */
  addInterpretation(interpretation: Interpretation): void {
    for (const notice of interpretation.notices) this.addNotice(notice);
    for (const problem of interpretation.problems) this.addProblem(problem);
    if (interpretation.raftCalls > (this.#interpretation?.raftCalls ?? -1))
      this.#interpretation = interpretation;
  }

  /** Gives the reason why a test that is passed to `addTest` was not checked. */
  addUnchecked(test: string, reason: UncheckedReason): void {
    this.#unchecked.set(reason, (this.#unchecked.get(reason) ?? new Set<string>()).add(test));
  }

  /** Returns the new example, unless its group has enough. The caller sets `recording` and `output`. */
  addExplanation(
    test: string,
    run: number,
    { result, message }: TestOutcome,
    explanation: Explanation & { isChecked: boolean },
  ): ExplainedExample[] {
    const key = JSON.stringify([test, result, reasonOf(explanation, message)]);
    const group = this.#explanations.get(key) ?? { test, tests: 0, examples: [] };
    this.#explanations.set(key, group);
    const example = { test, run, result, recording: null, output: null, ...explanation };
    return addExample(group, message === undefined ? example : { ...example, message }, EXAMPLES_MAX);
  }

  /** Returns the examples that now refer to this test. The caller sets their `recording`. */
  addTest(test: string, run: number, outcome: TestOutcome, verdict: TapeVerdict | null): Example[] {
    const { result, message } = outcome;
    const isChecked = wasChecked(verdict);
    this.#tests.total += 1;
    this.#tests[result] += 1;
    if (isChecked && verdict !== null) {
      this.#tests.checked += 1;
      if (result === 'passed') this.#addPassing(test, verdict);
      this.#notSeen = (this.#notSeen ?? verdict.notSeen).filter((rule) => verdict.notSeen.includes(rule));
    }
    const example: Example = { test, run, result, recording: null };
    const [first, ...later] = verdict?.findings ?? [];
    if (first !== undefined) {
      this.#tests.violating += 1;
      const others = later.map(({ rule }) => rule);
      const failure = message === undefined ? {} : { testerMessage: message };
      return addFinding(this.#findings, first, { ...example, others, ...failure }, EXAMPLES_MAX);
    }
    const hints = (verdict?.hints ?? []).flatMap((hint) =>
      addFinding(this.#hints, hint, { ...example, others: [] }, 1),
    );
    if (result === 'passed') return hints;
    const group = this.#failures.get(test) ?? { test, tests: 0, examples: [] };
    this.#failures.set(test, group);
    return [
      ...hints,
      ...addExample(
        group,
        { ...example, ...(message !== undefined && { message }), isChecked },
        EXAMPLES_MAX,
      ),
    ];
  }

  #addPassing(test: string, { findings, hints }: TapeVerdict): void {
    const passing = this.#passing.get(test) ?? { runs: 0, findings: {} };
    this.#passing.set(test, passing);
    passing.runs += 1;
    for (const { rule } of [...findings, ...hints])
      passing.findings[rule] = (passing.findings[rule] ?? 0) + 1;
  }

  #withPassing(group: ExplanationGroup): ExplanationGroup {
    const passing = this.#passing.get(group.test);
    return passing === undefined ? group : { ...group, passing };
  }

  report(isInterrupted: boolean): LabReport {
    const { runs, calls, recordings, hasApplies } = this;
    const tests = { ...this.#tests };
    // If no test was checked, the problem of the run gives the reason.
    const unchecked = tests.checked > 0 ? [...this.#unchecked] : [];
    const problems = [
      ...this.#problems,
      ...unchecked.map(([reason, names]) => describeUnchecked(reason, names)),
    ];
    const isComplete = tests.checked > 0 && tests.checked === tests.total && problems.length === 0;
    let verdict: LabReport['verdict'] = 'ok';
    if (tests.violating > 0) verdict = 'violation';
    else if (tests.failed > 0 || this.#hasHung) verdict = 'failed';
    else if (isInterrupted || tests.unfinished > 0 || !isComplete) verdict = 'undecided';
    return {
      verdict,
      runs,
      isInterrupted,
      tests,
      calls,
      findings: [...this.#findings.values()],
      hints: [...this.#hints.values()],
      failures: [...this.#failures.values()],
      explanations: [...this.#explanations.values()]
        .map((group) => this.#withPassing(group))
        .sort((a, b) => b.tests - a.tests),
      hasApplies,
      notSeen: [...(this.#notSeen ?? [])],
      readAs: this.#interpretation?.raftCalls ? this.#interpretation.summary : null,
      notices: [...this.#notices],
      problems,
      recordings,
    };
  }
}

function describeUnchecked(reason: UncheckedReason, tests: ReadonlySet<string>): string {
  const names = [...tests].slice(0, NAMES_MAX).join(', ');
  const more = tests.size > NAMES_MAX ? ` and ${tests.size - NAMES_MAX} more` : '';
  return `${names}${more} ${tests.size === 1 ? 'was' : 'were'} not checked, because ${UNCHECKED_REASONS[reason]}.`;
}

/** Returns what failures of one test must share to be grouped. Nodes, indexes and times differ between runs. */
function reasonOf({ diagnosis, stacks, alsoFound }: Explanation, message = ''): unknown[] {
  if (stacks?.kind === 'panic') return [stacks.frames[0] ?? stacks.origin];
  const evidence = diagnosis?.broken?.evidence;
  const symptom = evidence?.kind === 'applyViolation' ? evidence : undefined;
  const rule = (diagnosis?.cause ?? symptom ?? alsoFound[0])?.rule;
  if (diagnosis?.broken) return [diagnosis.broken.link, diagnosis.broken.evidence.kind, rule];
  // The words before the first number identify the tester's check.
  return [/^[^\d[{]*/.exec(message)?.[0], rule];
}

function addFinding(
  groups: Map<string, FindingGroup>,
  { rule, ...finding }: Finding | Hint,
  example: Omit<FindingExample, keyof Finding>,
  examplesMax: number,
): Example[] {
  const group = groups.get(rule) ?? { rule, ...RULE_TEXTS[rule], tests: 0, passed: 0, examples: [] };
  groups.set(rule, group);
  group.passed += Number(example.result === 'passed');
  // The report shows a rule by a test that passed, so the first such test is always an example.
  const isFirstPassed = example.result === 'passed' && group.passed === 1;
  return addExample(group, { ...example, ...finding }, isFirstPassed ? Infinity : examplesMax);
}

function addExample<T>(group: { tests: number; examples: T[] }, example: T, examplesMax: number): T[] {
  group.tests += 1;
  if (group.examples.length >= examplesMax) return [];
  group.examples.push(example);
  return [example];
}
