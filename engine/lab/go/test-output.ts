// Reads the result of each test from the output of `go test -v`, with or without -json.
import type { TestOutcome } from '../../analysis/model/recording-line.ts';

export interface TestResult extends TestOutcome {
  name: string;
}

const RESULTS_MAX = 100_000;
const MESSAGE_LENGTH_MAX = 300;
const BUILD_ERRORS_MAX = 5;

/** These are not anchored at the start of the line, because the program's own output may lack a line ending. */
const START = /=== (RUN|CONT|NAME) +(Test[^\s/]*)(\/\S*)?$/;
const RESULT = /--- (PASS|FAIL|SKIP): (Test[^\s/]*) \([\d.]+s\)$/;
const PACKAGE_END = /^(?:exit status \d+|signal: .+|FAIL\t\S+.*|\*\*\* Test killed.*)$/;
const PACKAGE_RESULT = /^(?:ok|FAIL)\s+\S+\s+[\d.]+s/;
const TESTER_MESSAGE = /^(?: {4,}[\w.-]+\.go:\d+: |Fatal: )(.+)/;
const CRASH = /^(?:panic|fatal error): .+/;
const LOG_PREFIX = /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(?:\.\d+)? /;
const BUILD_ERROR = /^(?:vet: )?\S+\.go:\d+:\d+: |^go: (?!downloading|finding|found)|^\S*go\.mod:\d+: /;
const TRACE_ERROR = 'quorumlab: cannot write the trace: ';

interface RunningTest {
  message?: string;
  crash?: string;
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
  hasNoMatchingTests = false;
  hasDataRace = false;
  traceError: string | null = null;
  /** The last line that was not blank. */
  lastLine = '';
  readonly #running = new Map<string, RunningTest>();
  #current: RunningTest | undefined;

  /** Returns true for a line that starts or ends a test. */
  read(raw: string): boolean {
    const line = unwrap(raw).trimEnd();
    if (line === '') return false;
    const isBoundary = this.#readBoundary(line);
    if (!isBoundary) this.#readOther(line);
    this.lastLine = line.slice(0, MESSAGE_LENGTH_MAX);
    return isBoundary;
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
    if (PACKAGE_RESULT.test(text)) this.hasPackageResult = true;
    if (text.includes('no tests to run')) this.hasNoMatchingTests = true;
    if (line.startsWith(TRACE_ERROR)) this.traceError = text.slice(TRACE_ERROR.length);
    else if (line === 'WARNING: DATA RACE') this.hasDataRace = true;
    else if (/^ok\s.*\(cached\)/.test(text)) this.hasCachedResults = true;
    else if (PACKAGE_END.test(text)) this.#failRunning(text);
    else if (CRASH.test(text)) this.#readCrash(text);
    else if (this.#current !== undefined) {
      const message = TESTER_MESSAGE.exec(text)?.[1];
      if (message !== undefined) this.#current.message = message;
    } else if (BUILD_ERROR.test(text) && this.buildErrors.length < BUILD_ERRORS_MAX)
      this.buildErrors.push(text);
  }

  #readCrash(text: string): void {
    const last = this.results.at(-1);
    if (this.#current !== undefined) this.#current.crash ??= text;
    // For a panic in the test's own goroutine, Go prints the result first.
    else if (last?.result === 'failed') last.message ??= text;
  }

  /** The test process has ended in the middle of a test, for example through log.Fatal. */
  #failRunning(status: string): void {
    const cause = LOG_PREFIX.test(this.lastLine) ? this.lastLine.replace(LOG_PREFIX, '') : undefined;
    for (const [name, { crash, message }] of [...this.#running])
      this.#finish(name, {
        result: 'failed',
        message:
          crash ?? cause ?? message ?? `the test process ended early (${status.replaceAll('\t', ' ')})`,
      });
  }

  #finish(name: string, outcome: TestOutcome): void {
    if (this.#running.get(name) === this.#current) this.#current = undefined;
    this.#running.delete(name);
    this.progress += 1;
    if (this.results.length < RESULTS_MAX) this.results.push({ name, ...outcome });
  }
}

/** Returns the text inside an event of `go test -json`, and any other line unchanged. */
function unwrap(line: string): string {
  if (!line.startsWith('{"') || !line.includes('"Action":')) return line;
  try {
    const { Output: output } = JSON.parse(line);
    return typeof output === 'string' ? output : '';
  } catch {
    return line;
  }
}
