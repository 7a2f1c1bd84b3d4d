// Collects the results of all runs, grouped by rule, in bounded memory.
import type { TapeVerdict } from '../../analysis/checks/recording/check-recording.ts';
import {
  type Finding,
  type Hint,
  type HintId,
  RULE_TEXTS,
  type Rule,
} from '../../analysis/checks/recording/rules.ts';
import type { Interpretation } from '../../analysis/inference/translate.ts';
import type { TestOutcome } from '../../analysis/model/recording-line.ts';

/** The number of examples, and thus of recordings, for each rule and each failing test. */
const EXAMPLES_MAX = 3;
const MESSAGES_MAX = 12;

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
  examples: FindingExample[];
}

/** A test that did not pass and violated no rule. */
export interface FailureGroup {
  test: string;
  tests: number;
  examples: (Example & { message?: string; isChecked: boolean })[];
}

export interface LabReport {
  verdict: 'ok' | 'violation' | 'failed' | 'undecided';
  runs: number;
  isInterrupted: boolean;
  tests: Record<'total' | TestOutcome['result'] | 'checked' | 'violating', number>;
  calls: number;
  findings: FindingGroup[];
  hints: FindingGroup[];
  failures: FailureGroup[];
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

export class Summary {
  runs = 0;
  calls = 0;
  recordings = 0;
  readonly #tests = { total: 0, passed: 0, failed: 0, unfinished: 0, checked: 0, violating: 0 };
  readonly #findings = new Map<string, FindingGroup>();
  readonly #hints = new Map<string, FindingGroup>();
  readonly #failures = new Map<string, FailureGroup>();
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

  /** Returns the examples that now refer to this test. The caller sets their `recording`. */
  addTest(test: string, run: number, outcome: TestOutcome, verdict: TapeVerdict | null): Example[] {
    const { result, message } = outcome;
    const isChecked = verdict !== null && verdict.verdict !== 'undecided';
    this.#tests.total += 1;
    this.#tests[result] += 1;
    if (isChecked) {
      this.#tests.checked += 1;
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
    return [...hints, ...addExample(group, { ...example, ...outcome, isChecked }, EXAMPLES_MAX)];
  }

  report(isInterrupted: boolean): LabReport {
    const { runs, calls, recordings } = this;
    const tests = { ...this.#tests };
    const problems = [...this.#problems];
    let verdict: LabReport['verdict'] = 'ok';
    if (tests.violating > 0) verdict = 'violation';
    else if (tests.checked === 0) verdict = 'undecided';
    else if (tests.failed > 0 || this.#hasHung) verdict = 'failed';
    else if (isInterrupted || tests.unfinished > 0 || problems.length > 0) verdict = 'undecided';
    return {
      verdict,
      runs,
      isInterrupted,
      tests,
      calls,
      findings: [...this.#findings.values()],
      hints: [...this.#hints.values()],
      failures: [...this.#failures.values()],
      notSeen: [...(this.#notSeen ?? [])],
      readAs: this.#interpretation?.raftCalls ? this.#interpretation.summary : null,
      notices: [...this.#notices],
      problems,
      recordings,
    };
  }
}

function addFinding(
  groups: Map<string, FindingGroup>,
  { rule, ...finding }: Finding | Hint,
  example: Omit<FindingExample, keyof Finding>,
  examplesMax: number,
): Example[] {
  const group = groups.get(rule) ?? { rule, ...RULE_TEXTS[rule], tests: 0, examples: [] };
  groups.set(rule, group);
  return addExample(group, { ...example, ...finding }, examplesMax);
}

function addExample<T>(group: { tests: number; examples: T[] }, example: T, examplesMax: number): T[] {
  group.tests += 1;
  if (group.examples.length >= examplesMax) return [];
  group.examples.push(example);
  return [example];
}
