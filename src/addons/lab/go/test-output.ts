// Reads the result of each test from the output of `go test -v`, with or without -json.

import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import type { TestOutcome } from '../../../analysis/model/recording-line.ts';
import { GoroutineDump, type Stacks } from './goroutine-dump.ts';

export interface GoOutcome extends TestOutcome {
  stacks?: Stacks;
}

export interface TestResult extends GoOutcome {
  name: string;
}

/** `boundary`: the line starts or ends a test. `stack`: it is part of the stacks of a test that panicked or hung. */
export type LineKind = 'boundary' | 'stack' | 'other';

const RESULTS_MAX = 100_000;
const MESSAGE_LENGTH_MAX = 300;
const BUILD_ERRORS_MAX = 5;

/** These are not anchored at the start of the line, because the program's own output may lack a line ending. */
const START = /=== (RUN|CONT|NAME) +(Test[^\s/]*)(\/\S*)?$/;
const RESULT = /--- (PASS|FAIL|SKIP): (Test[^\s/]*) \([\d.]+s\)$/;
const PACKAGE_END = /^(?:exit status \d+|signal: .+|FAIL\t\S+.*|\*\*\* Test killed.*)$/;
const PACKAGE_RESULT = /^(?:ok|FAIL)\s+(\S+)\s+[\d.]+s/;
const TESTER_MESSAGE = /^(?: {4,}(?:(?:\w:)?[\\/][^:]*[\\/]|[^\s:]+\/)?[\w.-]+\.go:\d+: |Fatal: )(.+)/;
const CRASH = /^(?:panic|fatal error): .+/;
const HANG = /^(?:SIGQUIT: quit|panic: test timed out|fatal error: all goroutines are asleep)/;
const LOG_PREFIX = /^(?:\d{4}\/\d\d\/\d\d )?\d\d:\d\d:\d\d(?:\.\d+)? /;
/** A program can change the prefix of the logger, which the tester shares. */
const APPLY_ERROR = /apply error: .*|(?<=\d:\d\d(?:\.\d+)? )(?:nil snapshot|snapshot decode error)$/;
const SNAPSHOT_ERROR = /^(?:nil snapshot|snapshot decode error)$/;
const BUILD_ERROR =
  /^(?:vet: )?\S+\.go:\d+:\d+: |^\S+\.go:\d+: |^go: (?!downloading|finding|found)|^\S*go\.mod:\d+: /;
const TRACE_ERROR = 'quorumlab: cannot write the trace: ';

interface RunningTest {
  message?: string;
  applyError?: string;
  crash?: string;
  dump?: GoroutineDump;
}

export class TestOutput {
  /** In the order in which the tests ended. Skipped tests and subtests are omitted. */
  readonly results: TestResult[] = [];
  readonly skipped = new Set<string>();
  /** The first errors of the compiler or the go command. */
  readonly buildErrors: string[] = [];
  /** Increases when a test starts or ends. */
  progress = 0;
  hasCachedResults = false;
  /** A test program ran to its end. */
  hasPackageResult = false;
  /** The import paths of the packages whose tests ran to their end. */
  readonly packages = new Set<string>();
  hasStacks = false;
  hasNoMatchingTests = false;
  hasDataRace = false;
  traceError: string | null = null;
  /** The last line that was not blank. */
  lastLine = '';
  readonly #running = new Map<string, RunningTest>();
  #current: RunningTest | undefined;
  readonly #root: string;
  /** The stacks that Go is printing. */
  #dump: GoroutineDump | null = null;
  readonly #dumps = new Map<TestResult, GoroutineDump>();

  /** `root`: the directory that contains the lab's packages. */
  constructor(root: string) {
    this.#root = root;
  }

  read(raw: string): LineKind {
    const line = unwrap(raw).trimEnd();
    const isBoundary = this.#readBoundary(line);
    if (isBoundary || PACKAGE_END.test(line)) this.#dump = null;
    if (this.#dump?.read(line)) {
      this.hasStacks = true;
      return 'stack';
    }
    if (line === '') return 'other';
    if (!isBoundary) this.#readOther(line);
    this.lastLine = line.slice(0, MESSAGE_LENGTH_MAX);
    return isBoundary ? 'boundary' : 'other';
  }

  /** Completes the results after the last line. */
  end(): void {
    this.abort({ result: 'unfinished', message: 'the command ended before the test did' });
    for (const [result, dump] of this.#dumps) {
      const stacks = dump.end();
      if (stacks !== null) result.stacks = stacks;
    }
  }

  /** Gives every test that is still running this outcome. */
  abort(outcome: TestOutcome): void {
    for (const name of [...this.#running.keys()]) this.#finish(name, outcome);
  }

  #readBoundary(line: string): boolean {
    const [, verb, started, subtest] = (line.includes('=== ') && START.exec(line)) || [];
    if (started !== undefined) {
      if (verb === 'RUN' && subtest === undefined && this.#running.size < RESULTS_MAX) {
        this.#running.set(started, {});
        this.progress += 1;
      }
      this.#current = this.#running.get(started);
      return true;
    }
    const [, word, name] = (line.includes('--- ') && RESULT.exec(line)) || [];
    if (name === undefined) return false;
    const message = this.#running.get(name)?.crash ?? this.#running.get(name)?.message;
    if (word === 'SKIP') {
      if (this.#running.delete(name) && this.skipped.size < RESULTS_MAX) this.skipped.add(name);
    } else if (word === 'PASS') this.#finish(name, { result: 'passed' });
    else this.#finish(name, message === undefined ? { result: 'failed' } : { result: 'failed', message });
    return true;
  }

  #readOther(line: string): void {
    const text = line.slice(0, MESSAGE_LENGTH_MAX);
    const tested = PACKAGE_RESULT.exec(text)?.[1];
    if (tested !== undefined) {
      this.hasPackageResult = true;
      if (this.packages.size < RESULTS_MAX) this.packages.add(tested);
    }
    if (text.includes('no tests to run')) this.hasNoMatchingTests = true;
    if (line.startsWith(TRACE_ERROR)) this.traceError = text.slice(TRACE_ERROR.length);
    else if (line === 'WARNING: DATA RACE') this.hasDataRace = true;
    else if (/^ok\s.*\(cached\)/.test(text)) this.hasCachedResults = true;
    else if (PACKAGE_END.test(text)) this.#failRunning(text);
    else if (CRASH.test(text) || HANG.test(text)) this.#readCrash(text);
    else if (this.#current !== undefined) {
      const message = TESTER_MESSAGE.exec(line)?.[1]?.slice(0, MESSAGE_LENGTH_MAX);
      if (message !== undefined) this.#current.message = message;
      const applyError = APPLY_ERROR.exec(text)?.[0];
      if (applyError !== undefined) this.#current.applyError = applyError;
    } else if (BUILD_ERROR.test(text) && this.buildErrors.length < BUILD_ERRORS_MAX)
      this.buildErrors.push(text);
  }

  #readCrash(text: string): void {
    const last = this.results.at(-1);
    const dump = new GoroutineDump(HANG.test(text) ? 'hang' : 'panic', this.#root);
    if (this.#current !== undefined) {
      this.#current.crash ??= text;
      this.#current.dump ??= dump;
      this.#dump = this.#current.dump;
    } else if (last !== undefined && last.result !== 'passed') {
      // The result comes first for a panic in the test's own goroutine, and for a test that was stopped.
      last.message ??= text;
      this.#dump = this.#dumps.get(last) ?? dump;
      this.#dumps.set(last, this.#dump);
    }
  }

  /** The test process has ended in the middle of a test, for example through log.Fatal. */
  #failRunning(status: string): void {
    const { lastLine } = this;
    const logged = LOG_PREFIX.test(lastLine)
      ? lastLine.replace(LOG_PREFIX, '')
      : SNAPSHOT_ERROR.exec(lastLine)?.[0];
    const cause = this.#current?.applyError ?? logged;
    // Without a timestamp, the line may be the tester's or the program's.
    const last = lastLine === '' || START.test(lastLine) ? '' : `; its last line was: ${lastLine.trim()}`;
    const exit = `the test process ended early (${status})${last}`.replaceAll('\t', ' ');
    // An earlier message of the test does not explain an exit that follows another line.
    const isLater =
      status.startsWith('exit') && last !== '' && /^\S/.test(lastLine) && !TESTER_MESSAGE.test(lastLine);
    for (const [name, { crash, message }] of [...this.#running])
      this.#finish(name, {
        result: 'failed',
        message: crash ?? cause ?? (isLater ? exit : (message ?? exit)),
      });
  }

  #finish(name: string, outcome: TestOutcome): void {
    const test = this.#running.get(name);
    if (test === this.#current) this.#current = undefined;
    this.#running.delete(name);
    this.progress += 1;
    if (this.results.length >= RESULTS_MAX) return;
    const result = { name, ...outcome };
    this.results.push(result);
    if (test?.dump !== undefined && outcome.result !== 'passed') this.#dumps.set(result, test.dump);
  }
}

/** Returns the text inside an event of `go test -json`, and any other line unchanged. */
function unwrap(line: string): string {
  if (!line.startsWith('{"') || !line.includes('"Action":')) return line;
  const event = parseJson<{ Output?: unknown }>(line);
  if (event === undefined) return line;
  return typeof event.Output === 'string' ? event.Output : '';
}
