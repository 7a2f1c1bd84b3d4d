import { describe, expect, it } from 'vitest';
import {
  describeUncheckedClients,
  diagnose,
  type RunFacts,
} from '../../../../../src/addons/lab/go/diagnose.ts';
import { LineSplitter } from '../../../../../src/addons/lab/go/lines.ts';
import { OutputLog } from '../../../../../src/addons/lab/go/output-log.ts';
import { TestOutput } from '../../../../../src/addons/lab/go/test-output.ts';

function read(...lines: string[]) {
  const output = new TestOutput('/lab');
  for (const line of lines) output.read(line);
  return output;
}

describe('output of go test', () => {
  it('reads results among other output, without subtests and skipped tests', () => {
    const output = read(
      '=== RUN   TestA',
      '=== RUN   TestA/sub',
      'no line ending--- PASS: TestA (1.00s)\r',
      '    --- PASS: TestA/sub (1.00s)',
      '=== RUN   TestB',
      '--- SKIP: TestB (0.00s)',
      '{"Action":"output","Output":"--- PASS: TestC (0.10s)\\n"}',
    );
    expect(output.results).toEqual([
      { name: 'TestA', result: 'passed' },
      { name: 'TestC', result: 'passed' },
    ]);
  });

  it.each([
    [['    config.go:12: no leader', '--- FAIL: TestA (1.00s)'], 'no leader'],
    [['    /my lab/raft/config.go:12: no leader', '--- FAIL: TestA (1.00s)'], 'no leader'],
    [['Fatal: no leader', '        /lab/test.go:12', '--- FAIL: TestA (1.00s)'], 'no leader'],
    [['2024/01/02 03:04:05 apply error', 'exit status 1'], 'apply error'],
    [['apply error: out of order', 'exit status 1'], 'apply error: out of order'],
    [
      ['panic: test timed out after 1s', 'goroutine 1:', 'FAIL\tlab/raft\t1.0s'],
      'panic: test timed out after 1s',
    ],
    [['--- FAIL: TestA (1.00s)', 'panic: nil map', 'exit status 2'], 'panic: nil map'],
    [['snapshot decode error', 'exit status 1'], 'snapshot decode error'],
    [
      ['    a_test.go:1: phase one', 'nil snapshot', 'no leader', 'exit status 1'],
      'the test process ended early (exit status 1); its last line was: no leader',
    ],
    [['signal: killed'], 'the test process ended early (signal: killed)'],
  ])('finds the cause of a failure in %j', (lines, message) => {
    expect(read('=== RUN   TestA', ...lines).results).toEqual([{ name: 'TestA', result: 'failed', message }]);
  });

  it('bounds lines and the kept output', () => {
    const splitter = new LineSplitter(4);
    const bytes = Buffer.from('é\nabcdef');
    expect([splitter.push(bytes.subarray(0, 1)), splitter.push(bytes.subarray(1))]).toEqual([
      [],
      ['é', 'abcdef'],
    ]);
    const log = new OutputLog();
    for (const text of ['first', ...Array(40).fill('x'.repeat(1 << 20)), 'last']) log.add(text);
    const { text } = log;
    expect([text.slice(0, 5), text.slice(-4), text.includes('characters omitted]')]).toEqual([
      'first',
      'last',
      true,
    ]);
    expect(text.length).toBeLessThan(14 << 20);
  });

  it('keeps stacks in the middle of heavy logging', () => {
    const log = new OutputLog();
    const flood = Array(20).fill('x'.repeat(1 << 20));
    for (const text of [...flood, 'panic ', 'stacks', ...flood]) log.add(text, text === 'stacks');
    expect(log.text.includes('panic stacks')).toBe(true);
  });
});

describe('diagnosis of a run', () => {
  const none = { recorded: 0, withServers: 0, withCalls: 0, checked: 0, withSeveralGroups: 0 };
  const all = { ...none, recorded: 1, withServers: 1, withCalls: 1, checked: 1 };
  const failure = { code: 1, signal: null, error: null };
  const base: RunFacts = {
    command: ['go', 'test'],
    exit: { ...failure, code: 0 },
    stoppedBy: null,
    output: read(),
    timeoutSeconds: 300,
    installedGo: '1.19.8',
    requiredGo: '1.15',
    flags: '',
    labgobPath: 'lab/labgob',
    hasServerProgram: false,
    counts: none,
  };
  const buildError = { exit: failure, output: read('# lab/raft', './raft.go:3:1: undefined: min') };

  it.each<[Partial<RunFacts>, RegExp]>([
    [{}, /exited with code 0 without running a test.*-run pattern/],
    [buildError, /build failed.*raft\.go:3:1: undefined: min\nFix/s],
    [{ ...buildError, requiredGo: '1.22' }, /asks for Go 1\.22, but Go 1\.19\.8/],
    [{ exit: failure, command: ['go', 'test', '-cover'] }, /^Coverage does not work with the recorder/],
    [{ ...buildError, flags: '-cover' }, /undefined: min/],
    [
      {
        exit: failure,
        output: read('../labrpc/quorumlab-calls.go:12:2: package 6.824/labgob is not in std (/go)'),
      },
      /imports "6\.824\/labgob", but according to go\.mod that package is "lab\/labgob"/,
    ],
    [{ output: read('ok  \tlab/raft\t(cached)') }, /cached test results.*GOFLAGS/],
    [{ output: read('ok  \tlab/raft\t0.1s') }, /keeps the environment and GOFLAGS/],
    [{ output: read('ok  \tlab/raft\t0.1s [no tests to run]') }, /-run pattern/],
    [{ output: read('=== RUN   TestA', 'exit status 3'), exit: failure }, /failed before they created/],
    [{ stoppedBy: 'timeout', counts: all }, /for 300 s.*--timeout/],
    [{ counts: { ...none, recorded: 1 }, hasServerProgram: true }, /Run make/],
    [{ counts: { ...all, withCalls: 0, checked: 0 } }, /made no calls/],
    [{ counts: { ...all, checked: 0 } }, /not understood.*--call/],
    [{ counts: all, exit: failure }, /exited with code 1 although no test failed/],
  ])('states the cause and the remedy (%#)', (facts, message) => {
    expect(diagnose({ ...base, ...facts })).toMatch(message);
  });

  it('reports that the clients of a service were not checked', () => {
    expect(describeUncheckedClients(read('ok  \tlab/kvraft\t1.0s'))).toMatch(
      /client operations.*lab\/kvraft/,
    );
    expect(describeUncheckedClients(read('ok  \tlab/raft\t1.0s'))).toBeNull();
  });

  it('has nothing to explain about a checked run', () => {
    expect(diagnose({ ...base, counts: all })).toBeNull();
  });
});
