// Runs the tests of a Go lab with the recorder, checks every test, and keeps the recordings that matter.
import { setMaxListeners } from 'node:events';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { removeFile, removeTree } from '../../../../engine/node/disk/remove-path.ts';
import type { TestOutcome } from '../../../analysis/model/recording-line.ts';
import type { FieldOverride } from '../inference/field-overrides.ts';
import { type CheckedTest, checkTrace } from './check-trace.ts';
import { commandDirectory, importPathOf } from './command-directory.ts';
import { describeUncheckedClients, diagnose, type RunFacts } from './diagnose.ts';
import { explainTest } from './explain-test.ts';
import { findHarness, type Harness } from './harness.ts';
import { LabError } from './lab-error.ts';
import { overlayFiles, writeOverlay } from './overlay.ts';
import { RunDirectory, requireWritable } from './recording-store.ts';
import { type CommandOptions, type CommandResult, runCommand } from './run-command.ts';
import {
  type ExplainedExample,
  type LabReport,
  Summary,
  type UncheckedReason,
  wasChecked,
} from './summary.ts';
import type { GoOutcome, TestResult } from './test-output.ts';
import { goFlags, inspectToolchain, isGoProgram, makeWorkDirectory, type Toolchain } from './toolchain.ts';

/** The number of recordings that are kept of tests that passed but were not checked completely. */
const INCOMPLETE_KEPT_MAX = 3;

export interface GoLabOptions
  extends Pick<CommandOptions, 'command' | 'cwd' | 'timeoutSeconds' | 'signal' | 'onOutput'> {
  runs: number;
  parallel: number;
  keep: 'failures' | 'all' | 'none';
  /** The parent of the directories of the runs. */
  out: string;
  fields: readonly FieldOverride[];
  /** Called when the harness has been recognized, before the first run. */
  onStart(): void;
  onRunEnd(run: RunTotals): void;
}

export interface RunTotals {
  run: number;
  tests: number;
  passed: number;
  violating: number;
}

/** Throws a LabError if the lab cannot be started. Later problems are part of the report. */
export async function runGoLab(options: GoLabOptions): Promise<LabReport> {
  const { files, ...lab } = prepare(options);
  const work = makeWorkDirectory();
  const remove = (): void => removeTree(work);
  process.once('exit', remove);
  try {
    const env = {
      // A killed go command leaves its build directory behind.
      GOTMPDIR: work,
      ...process.env,
      // Go matches the overlay against paths that it derives from PWD, which may contain symbolic links.
      PWD: options.cwd,
      GOFLAGS: goFlags(lab.toolchain, writeOverlay(files, work)),
    };
    options.onStart();
    return await new GoLab(options, { ...lab, work, env }).runAll();
  } finally {
    process.off('exit', remove);
    remove();
  }
}

function prepare({ command, cwd, keep, out }: GoLabOptions) {
  try {
    const start = commandDirectory(command, cwd);
    const harness = findHarness(start);
    const toolchain = inspectToolchain(command, existsSync(start) ? start : cwd);
    if (keep !== 'none') requireWritable(out);
    const hasServerProgram = existsSync(join(harness.labrpc, '..', 'main', 'raft1d.go'));
    return {
      harness,
      toolchain,
      hasServerProgram,
      labgobPath: importPathOf(harness.labgob),
      files: overlayFiles(harness),
    };
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new LabError(`cannot read the lab: ${error.message}. Check that the file exists and is readable.`);
  }
}

function isSystemError(error: unknown): error is Error {
  return error instanceof Error && 'syscall' in error;
}

interface Setup {
  harness: Harness;
  toolchain: Toolchain;
  labgobPath: string | null;
  hasServerProgram: boolean;
  work: string;
  env: NodeJS.ProcessEnv;
}

class GoLab {
  readonly #options: GoLabOptions;
  readonly #setup: Setup;
  readonly #summary = new Summary();
  #started = 0;
  #incompleteKept = 0;
  /** The first run had nothing to check, so further runs would have nothing either. */
  #isFutile = false;
  /** Runs are checked one at a time, so that the memory does not grow with `parallel`. */
  #checks: Promise<void> = Promise.resolve();

  constructor(options: GoLabOptions, setup: Setup) {
    this.#options = options;
    this.#setup = setup;
  }

  async runAll(): Promise<LabReport> {
    const { runs, parallel, signal } = this.#options;
    setMaxListeners(parallel + 10, signal);
    // The first run builds alone. Concurrent builds would repeat the work, and make would write one file twice.
    let onBuilt = (): void => {};
    const built = new Promise<void>((resolve) => {
      onBuilt = resolve;
    });
    const others = Array.from({ length: Math.min(runs, parallel) - 1 }, () =>
      built.then(() => this.#work(onBuilt)),
    );
    await Promise.all([this.#work(onBuilt).finally(onBuilt), ...others]);
    return this.#summary.report(signal.aborted);
  }

  async #work(onProgress: () => void): Promise<void> {
    const options = this.#options;
    while (this.#started < options.runs && !options.signal.aborted && !this.#isFutile) {
      const run = ++this.#started;
      const trace = join(this.#setup.work, `trace-${run}`);
      const { env, harness } = this.#setup;
      // Without a directory for the run, the terminal has the only copy of the stacks.
      const showsStacks = options.keep === 'none';
      const root = dirname(harness.labrpc);
      const result = await runCommand({ ...options, env, trace, root, showsStacks, onProgress });
      this.#checks = this.#checks.then(() => this.#checkRun(run, trace, result));
      await this.#checks;
      for (const path of [trace, `${trace}.progress`]) removeFile(path);
      if (!this.#isFutile) onProgress();
    }
  }

  async #checkRun(run: number, trace: string, result: CommandResult): Promise<void> {
    const summary = this.#summary;
    const { results, skipped } = result.output;
    const directory = new RunDirectory(this.#options.out);
    const counts = { recorded: 0, withServers: 0, withCalls: 0, checked: 0, withSeveralGroups: 0 };
    const totals: RunTotals = { run, tests: 0, passed: 0, violating: 0 };
    const count = ({ result }: TestOutcome): void => {
      totals.tests += 1;
      totals.passed += Number(result === 'passed');
    };
    const outcomes = new Outcomes(results);
    const explained: ExplainedExample[] = [];
    const explain = (name: string, test: CheckedTest | null, outcome: GoOutcome): ExplainedExample[] => {
      const reason = whyUnchecked(test);
      if (reason !== null) summary.addUnchecked(name, reason);
      if (outcome.result === 'passed') return [];
      const isInterrupted = result.stoppedBy === 'interrupt' && outcome.result === 'unfinished';
      // Servers in separate processes can have the same address.
      const recorded =
        test !== null && this.#setup.hasServerProgram ? { ...test, addresses: new Map() } : test;
      const explanation = { ...explainTest(recorded, outcome, isInterrupted), isChecked: reason === null };
      const examples = summary.addExplanation(name, run, outcome, explanation);
      explained.push(...examples);
      return examples;
    };
    for await (const test of checkTrace(trace, this.#options.fields, (name) => outcomes.take(name))) {
      if (skipped.has(test.name) && !results.some(({ name }) => name === test.name)) continue;
      const outcome = test.outcome;
      count(outcome);
      counts.recorded += 1;
      counts.withServers += Number(test.nodes.length > 0);
      counts.withCalls += Number(test.calls > 0);
      counts.withSeveralGroups += Number(test.hasSeveralGroups);
      counts.checked += Number(wasChecked(test.verdict));
      totals.violating += Number(test.verdict?.verdict === 'violation');
      await this.#addTest(test, run, outcome, directory, explain(test.name, test, outcome));
    }
    for (const { name, ...outcome } of outcomes.remaining()) {
      count(outcome);
      summary.addTest(name, run, outcome, null);
      explain(name, null, outcome);
    }
    summary.runs += 1;
    if (result.stoppedBy === 'timeout' && counts.recorded > 0) summary.addHang();
    this.#isFutile ||= run === 1 && counts.checked === 0;
    const isExplained = this.#explain(result, counts);
    const { runs, keep } = this.#options;
    const hasExampleStacks = explained.some(({ stacks }) => stacks !== null);
    const isOutputHidden =
      result.isFlooded || (!hasExampleStacks && (runs > 1 ? isExplained : result.output.hasStacks));
    const isAnnounced = isOutputHidden && run <= INCOMPLETE_KEPT_MAX;
    if (directory.isCreated || (keep !== 'none' && (isAnnounced || hasExampleStacks))) {
      const path = await this.#write(() => directory.writeOutput(result.log.text));
      for (const example of explained) example.output = path;
      if (isAnnounced && path !== null) summary.addNotice(`The output of run ${run} is in ${path}.`);
    }
    this.#options.onRunEnd(totals);
  }

  /** Returns true if the run had a problem. */
  #explain(result: CommandResult, counts: RunFacts['counts']): boolean {
    const { command, timeoutSeconds } = this.#options;
    const { harness, toolchain, labgobPath, hasServerProgram } = this.#setup;
    const summary = this.#summary;
    const { hasProblems } = summary;
    const build = {
      installedGo: toolchain.version,
      requiredGo: harness.goVersion,
      flags: toolchain.flags,
      labgobPath,
    };
    const problem = diagnose({
      ...result,
      ...build,
      command,
      timeoutSeconds,
      hasServerProgram,
      hasProblems,
      counts,
    });
    if (problem !== null) summary.addProblem(problem);
    const clients = describeUncheckedClients(result.output);
    if (clients !== null) summary.addProblem(clients);
    if (result.isFlooded)
      summary.addNotice(
        'The command printed more than 4 MiB. Only the beginning and the end of its output are kept.',
      );
    if (result.output.hasDataRace)
      summary.addNotice("Go's race detector reported a data race. See the output.");
    else if (command.includes('-race'))
      summary.addNotice(
        'Recording can hide data races. Also run the tests with -race and without quorumlab.',
      );
    if (hasServerProgram && counts.withServers > 0 && isGoProgram(command[0] ?? ''))
      summary.addNotice(
        '"go test" ran the server program that make built last. Use make to test your latest changes.',
      );
    return problem !== null;
  }

  async #addTest(
    test: CheckedTest,
    run: number,
    outcome: TestOutcome,
    directory: RunDirectory,
    explained: readonly ExplainedExample[],
  ): Promise<void> {
    const summary = this.#summary;
    const { keep } = this.#options;
    summary.calls += test.calls;
    summary.hasApplies ||= test.header.observed?.includes('applies') === true;
    if (test.calls > 0) summary.addInterpretation(test.interpretation);
    // The interpretation describes the same problems, with the option that solves each.
    if (test.interpretation.problems.length === 0)
      for (const problem of test.verdict?.problems ?? []) summary.addProblem(problem);
    if (test.isTruncated)
      summary.addProblem(
        `Only the first ${(test.durationMs / 1000).toFixed(0)} s of ${test.name} were checked: the trace reached its ` +
          'limit of 64 MiB for a test or 1 GiB for a run. Look for a loop that calls or saves without waiting, ' +
          'and use -n in place of -count.',
      );
    if (test.hasUnreadableSaves)
      summary.addProblem(
        'Saved state was not checked in tests where it did not come from a single labgob encoder.',
      );
    const examples = [...summary.addTest(test.name, run, outcome, test.verdict), ...explained];
    if (keep === 'none' || test.nodes.length === 0 || test.hasSeveralGroups) return;
    const isIncomplete = test.isTruncated || test.verdict === null || test.verdict.verdict === 'undecided';
    const isSample = examples.length === 0 && isIncomplete && this.#incompleteKept++ < INCOMPLETE_KEPT_MAX;
    if (keep !== 'all' && examples.length === 0 && !isSample) return;
    const t = test.durationMs;
    const limit = test.isTruncated ? [{ t, action: 'the recording reached its size limit' }] : [];
    const panicked = explained[0]?.panicked?.node;
    const records = [test.header, ...test.lines, ...limit, { t, outcome: { ...outcome, panicked } }];
    const path = await this.#write(() => directory.writeRecording(test.name, records));
    if (path === null) return;
    summary.recordings += 1;
    for (const example of examples) example.recording = path;
    if (isSample) summary.addNotice(`The recording of ${test.name} is in ${path}.`);
  }

  /** A failure to write must not discard the findings. */
  async #write(write: () => Promise<string>): Promise<string | null> {
    try {
      return await write();
    } catch (error) {
      if (!isSystemError(error)) throw error;
      this.#summary.addProblem(
        `Cannot write a file: ${error.message}. Free some space or choose another --out.`,
      );
      return null;
    }
  }
}

function whyUnchecked(test: CheckedTest | null): UncheckedReason | null {
  if (test === null) return 'notRecorded';
  if (wasChecked(test.verdict)) return null;
  if (test.hasSeveralGroups) return 'severalGroups';
  return test.calls === 0 ? 'noCalls' : 'notUnderstood';
}

/** Pairs the recorded tests with the results in the output by name and order. */
class Outcomes {
  readonly #queues = new Map<string, TestResult[]>();
  readonly #taken = new Map<string, GoOutcome>();

  constructor(results: readonly TestResult[]) {
    for (const result of results) {
      const queue = this.#queues.get(result.name) ?? [];
      this.#queues.set(result.name, queue);
      queue.push(result);
    }
  }

  /** A test that creates several networks has one result for all of them. */
  take(test: string): GoOutcome {
    const next = this.#queues.get(test)?.shift();
    if (next !== undefined) {
      const { name: _, ...outcome } = next;
      this.#taken.set(test, outcome);
    }
    return (
      this.#taken.get(test) ?? {
        result: 'unfinished',
        message: 'the output contains no result for this test',
      }
    );
  }

  /** The results of tests that were not recorded. */
  remaining(): TestResult[] {
    return [...this.#queues.values()].flat();
  }
}
