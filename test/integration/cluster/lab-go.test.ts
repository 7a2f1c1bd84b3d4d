// `quorumlab lab` on the Go Raft in lab-go-fixture. The first run also saves the test binary, which most other runs reuse.
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { LabReport } from '../../../src/addons/lab/go/summary.ts';
import { isInstalled } from '../redis-clients/redis-server.ts';
import { eventually } from './harness.ts';
import { cli, type Finished, startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

const FIXTURE = join(import.meta.dirname, 'lab-go-fixture');
const HAS_GO = isInstalled('go', 'version');
/** The Go test of each injected bug, its earliest violation and the server that has the bug. */
const BUGS = [
  ['TestBugVotesTwice', 'oneVoteATerm', 'S2'],
  ['TestBugForgetsVote', 'oneVoteATerm', 'S1'],
  ['TestBugIgnoresSavedState', 'termGoesBack', 'S0'],
  ['TestBugIgnoresCandidateLog', 'voteForOlderLog', 'S1'],
  ['TestBugCountsStaleVotes', 'leaderWithoutMajority', 'S2'],
  ['TestBugCommitsEarlierTerm', 'commitOfEarlierTerm', 'S1'],
  ['TestBugCommitsOnMinority', 'commitWithoutMajority', 'S3'],
  ['TestBugTruncatesOnLateRequest', 'acknowledgedEntryLost', 'S1'],
  ['TestBugSkipsSavingVote', 'voteNotSaved', 'S1'],
  ['TestBugSkipsSavingEntries', 'entriesNotSaved', 'S2'],
  ['TestBugAcceptsOldTerm', 'oldTermAccepted', 'S2'],
  ['TestBugNeverBacksUp', 'noProgress', 'S1'],
  ['TestBugSkipsConsistencyCheck', 'acceptedWithoutPreviousEntry', 'S2'],
  ['TestBugOverwritesOwnEntry', 'leaderLogChanged', 'S0'],
] as const;
const CORRECT_TESTS = 21;

let root: string;
let directories = 0;
/** The Raft package in an unchanged copy of the fixture. */
let raft: string;
/** The fixture's tests with the recorder compiled in. */
let binary: string;
let first: Finished & { report: LabReport; out: string };

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'quorumlab-go-'));
  raft = await copyFixture();
  binary = join(root, 'raft.test');
  if (!HAS_GO) return;
  first = await labJson(['--keep', 'all', '--', 'go', 'test', '-o', binary], { run: cli });
  expect(existsSync(binary), first.stderr).toBe(true);
});
afterAll(() => rm(root, { recursive: true, force: true }));

const newPath = (): string => join(root, String(++directories));

/** Returns the directory of the Raft package in a new copy. */
async function copyFixture(edit = (source: string): string => source): Promise<string> {
  const copy = newPath();
  await cp(FIXTURE, copy, { recursive: true });
  for (const [path, source] of Object.entries(await filesIn(copy)))
    await writeFile(join(copy, path), edit(source));
  return join(copy, 'raft');
}

async function filesIn(directory: string): Promise<Record<string, string>> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(paths.map((path) => [relative(directory, path), readFileSync(path, 'utf8')]));
}

async function lab(args: string[], { cwd = raft, env = {}, run = runHere } = {}) {
  const out = newPath();
  return { ...(await run(['lab', '--out', out, ...args], { cwd, env })), out };
}

async function labJson(args: string[], options = {}) {
  const finished = await lab(['--json', ...args], options);
  expect(finished.stdout, finished.stderr).toMatch(/^\{.*\}\n$/);
  return { ...finished, report: JSON.parse(finished.stdout) as LabReport };
}

const compiled = (pattern: string): string[] => ['--', binary, '-test.v', '-test.run', pattern];

function violationsOf({ findings }: LabReport) {
  return findings.flatMap(({ rule, examples }) => examples.map((example) => ({ rule, ...example })));
}

/** A killed process stays a zombie in a container whose first process does not collect it. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

describe('with Go', () => {
  beforeEach(({ skip }) => skip(!HAS_GO, 'Go is not installed (Debian: apt install golang-go)'));

  describe('variants', () => {
    const run = (name: string) => labJson(compiled(`TestVariant${name}`), { env: { RAFTLAB_VARIANT: '1' } });

    test("a heartbeat's placeholder is not an entry", async () => {
      expect(await run('Placeholder')).toMatchObject({ code: 0, report: { findings: [], problems: [] } });
    });

    test.for([
      ['SnapshotWithEntries', 'InstallSnapshot carried entries or other data that were not read'],
      ['FirstIndex', 'No saved value matches the term in the messages unambiguously'],
    ])(
      'the valid design %s is not accused, and the report says what was not read',
      async ([name, problem]) => {
        const { report } = await run(name);
        expect(report).toMatchObject({ findings: [], hints: [] });
        expect(report.problems.join()).toContain(problem);
      },
    );

    test('a lost vote is found in a run in which the saved offset equals the vote', async () => {
      const { report } = await labJson(compiled('TestBugForgetsVote'));
      expect(violationsOf(report)).toMatchObject([{ node: 'S1' }]);
    });

    test('an unsaved entry is found in a request without a list', async () => {
      const { report } = await run('SingleEntry');
      expect(violationsOf(report)).toMatchObject([{ rule: 'entriesNotSaved', node: 'S1' }]);
    });

    test.skipIf(process.platform === 'win32')('a process pause is not attributed to a node', async () => {
      const { report } = await run('Pause');
      const links = report.explanations[0]?.examples[0]?.diagnosis?.links;
      expect(links).toMatchObject([{ evidence: { kind: 'processStalled' } }]);
    });
  });

  describe('one run of go test', () => {
    test.for(BUGS)('%s passes, but first violates %s at %s', ([name, rule, node]) => {
      const found = violationsOf(first.report).filter(({ test }) => test === name);
      expect(found).toMatchObject([{ rule, node, result: 'passed' }]);
    });

    test('every correct test is checked and has no violation', () => {
      const { report } = first;
      const total = BUGS.length + CORRECT_TESTS + 1;
      expect(violationsOf(report).filter(({ test }) => !test.startsWith('TestBug'))).toEqual([]);
      expect(report.tests).toEqual({
        total,
        passed: total - 1,
        failed: 1,
        unfinished: 0,
        checked: total,
        violating: BUGS.length,
      });
      expect(report).toMatchObject({ verdict: 'violation', problems: [], recordings: total });
      expect(first.code).toBe(1);
    });

    test('the report shows how the fields were read, and the output passes through', () => {
      for (const name of ['LeaderTerm', 'CandidateTerm', 'VoteGrant', 'Logs'])
        expect(first.report.readAs).toContain(name);
      expect(first.stderr).toContain('--- PASS: TestCorrectFigure8');
    });

    test("a failure without a violation has the tester's message, also in its recording", async () => {
      const message = expect.stringContaining('no agreement on unreachable');
      const { failures } = first.report;
      expect(failures).toMatchObject([{ test: 'TestFailsWithoutQuorum', examples: [{ message }] }]);
      const lines = (await readFile(failures[0]?.examples[0]?.recording ?? '', 'utf8')).trim().split('\n');
      expect(JSON.parse(lines.at(-1) ?? '')).toMatchObject({ outcome: { result: 'failed', message } });
    });

    test('recording check finds the same violation in the kept recording', async () => {
      const found = violationsOf(first.report).find(({ rule }) => rule === 'commitOfEarlierTerm');
      const { code, stdout } = await runHere(['recording', 'check', '--json', found?.recording ?? '']);
      const { rule, message, witnesses } = found ?? {};
      expect(JSON.parse(stdout)).toMatchObject({ rule, message, witnesses });
      expect(code).toBe(1);
    });

    test("the user's files are unchanged, and none is added", async () => {
      expect(await filesIn(join(raft, '..'))).toEqual(await filesIn(FIXTURE));
    });

    test('a binary that contains the recorder also runs without quorumlab', async () => {
      const { stdout, stderr } = await promisify(execFile)(binary, ['-test.run', 'Correct'], { cwd: raft });
      expect(stdout + stderr).toBe('PASS\n');
    });
  });

  test('correct tests exit with 0 and keep no recording', async () => {
    const { code, stdout, out } = await lab(compiled('Correct'));
    expect(stdout).toContain(`${CORRECT_TESTS} tests: ${CORRECT_TESTS} passed. No violation was found`);
    expect([code, existsSync(out)]).toEqual([0, false]);
  });

  test('messages alone reveal the bugs of a Raft that does not save yet', async () => {
    const needsSaves = /Sav|Forgets|Restart|Figure8|Snapshot|Crashed|Fails|NeverBacksUp/;
    const names = [...first.stderr.matchAll(/^--- PASS: (\w+)/gm)].map(([, name = '']) => name);
    const pattern = names.filter((name) => !needsSaves.test(name)).join('|');
    const { report } = await labJson(compiled(pattern), { env: { RAFTLAB_NO_PERSISTENCE: '1' } });
    expect(violationsOf(report).map(({ test, rule, node }) => [test, rule, node])).toEqual(
      BUGS.filter(([name]) => !needsSaves.test(name)),
    );
    expect(report.notSeen).toEqual(expect.arrayContaining(['voteNotSaved', 'entriesNotSaved']));
  });

  test('-n and -p group the findings of all runs by rule, and keep three recordings of each', async () => {
    const pattern = 'VotesTwice|ForgetsVote|CommitsOnMinority|CorrectFigure8';
    const { code, stdout, out } = await lab(['-n', '4', '-p', '2', ...compiled(pattern)]);
    expect(stdout).toContain('16 tests in 4 runs: 16 passed. 12 of them violated a rule');
    expect(stdout.match(/^A .*|(?<=Also in )\d+/gm)).toEqual([
      'A node voted twice in one term, or lost its vote (§5.2)',
      '7',
      'A leader committed an entry that no majority had acknowledged (§5.3)',
      '3',
    ]);
    const kept = Object.keys(await filesIn(out)).filter((path) => path.endsWith('.tape.jsonl'));
    expect(kept).toHaveLength(6);
    for (const path of kept) expect(stdout).toContain(join(basename(out), path));
    expect(code).toBe(1);
  });

  test('an unrecognized field accuses no server, and the suggested --field makes it readable', async () => {
    const cwd = await copyFixture((source) => source.replaceAll('VoteGrant', 'Ballot'));
    const renamed = join(root, 'renamed.test');
    const pattern = 'IgnoresCandidateLog|CorrectFigure8';
    const command = ['go', 'test', '-o', renamed, '-run', pattern];
    const { report, stdout } = await labJson(['--', ...command], { cwd });
    expect(stdout).toContain('--field voteGranted=Ballot');
    expect(report.findings).toEqual([]);
    expect(report.notSeen).toContain('voteForOlderLog');
    const again = ['--field', 'voteGranted=Ballot', '--', renamed, '-test.v', '-test.run', pattern];
    expect(violationsOf((await labJson(again, { cwd })).report)).toMatchObject([{ rule: 'voteForOlderLog' }]);
  });

  describe('bad input exits with 2', () => {
    test('a harness without a declaration that the recorder wraps', async () => {
      const cwd = await copyFixture((source) => source.replaceAll('dispatch', 'handle'));
      const { code, stderr } = await lab(['--', 'go', 'test'], { cwd });
      expect(stderr).toMatch(/func \(\*Service\) dispatch is missing\. Restore/);
      expect(code).toBe(2);
    });

    test('code that does not compile, with the line number of the original file', async () => {
      const cwd = await copyFixture((source) => source.replace('enc.stream.Encode(e)', 'misspelled'));
      const line = (await readFile(join(cwd, '../labgob/labgob.go'), 'utf8')).split('misspelled')[0];
      const { code, report } = await labJson(['--', 'go', 'test'], { cwd });
      expect(report.problems).toEqual([expect.stringContaining('the build failed')]);
      expect(report.problems[0]).toContain(`labgob.go:${line?.split('\n').length}:`);
      expect([code, report.verdict]).toEqual([2, 'undecided']);
    });

    test('a command that does not exist, which is not repeated', async () => {
      const { code, report } = await labJson(['-n', '50', '--', 'no-such-program']);
      expect(report).toMatchObject({ runs: 1, problems: [expect.stringContaining('it was not found')] });
      expect(code).toBe(2);
    });

    test('a command that floods its output with escape sequences and succeeds', async () => {
      const script = String.raw`for (let i = 0; i < 600; i++) console.log('\x1b]0;title\x07' + 'x'.repeat(10000))`;
      const { code, stdout, stderr } = await lab(['--', process.execPath, '-e', script]);
      expect(stdout).toContain('Nothing was recorded because the command exited with code 0');
      expect((stdout + stderr).includes('\x1b')).toBe(false);
      expect(stdout.length).toBeLessThan(5_000_000);
      expect(code).toBe(2);
    });
  });

  describe.skipIf(process.platform === 'win32')('a test that hangs', () => {
    /** Resolves when TestHangs has violated a rule and blocks. */
    async function startHanging(args: string[]) {
      const [file, temporary] = [newPath(), newPath()];
      await mkdir(temporary);
      const env = { RAFTLAB_REPORT: file, TMPDIR: temporary };
      const command = await startCli(['lab', '--json', '--out', newPath(), ...args], { cwd: raft, env });
      const text = await eventually('the test blocks', () => existsSync(file) && readFileSync(file, 'utf8'));
      const [pid, parent] = JSON.parse(String(text)) as [number, number];
      return { command, pid, parent, temporary };
    }

    test('Ctrl-C ends it, reports what was recorded and removes the temporary files', async () => {
      const { command, pid, temporary } = await startHanging(compiled('TestHangs'));
      command.signal('SIGINT');
      expect((await command.exited()).code).toBe(130);
      const [found] = violationsOf(JSON.parse(command.stdout));
      expect(found).toMatchObject({ rule: 'oneVoteATerm', node: 'S2', result: 'unfinished' });
      expect(existsSync(found?.recording ?? '')).toBe(true);
      expect(isRunning(pid)).toBe(false);
      expect(await readdir(temporary)).toEqual([]);
    });

    test('--timeout ends it, names the option and keeps the stacks off the terminal', async () => {
      const env = { RAFTLAB_REPORT: newPath() };
      const { code, report, stderr } = await labJson(['--timeout', '1', ...compiled('TestHangs')], { env });
      expect(report.problems).toEqual([expect.stringContaining('--timeout')]);
      const [example] = report.explanations.flatMap(({ examples }) => examples);
      expect(example?.stacks).toMatchObject({ kind: 'hang', test: { function: 'TestHangs' } });
      expect(await readFile(example?.output ?? '', 'utf8')).toMatch(/^goroutine \d+ /m);
      expect(stderr).not.toMatch(/^goroutine \d+ /m);
      expect(code).not.toBe(0);
    });

    test('neither go nor the test outlives a quorumlab that is killed', async () => {
      const { command, pid, parent } = await startHanging(['--', 'go', 'test', '-run', 'TestHangs']);
      expect([pid, parent].map(isRunning)).toEqual([true, true]);
      command.signal('SIGKILL');
      await expect.poll(() => [pid, parent].filter(isRunning)).toEqual([]);
    });
  });
});

describe('without Go', () => {
  test('a missing Go is reported with the way to install it', async () => {
    const { code, stderr } = await lab(['--', 'go', 'test'], { env: { PATH: root } });
    expect(stderr).toMatch(/Go was not found.*go\.dev/);
    expect(code).toBe(2);
  });

  test('a directory outside a Go module is rejected', async () => {
    const { code, stderr } = await lab(['--', 'go', 'test'], { cwd: root });
    expect(stderr).toContain('there is no go.mod');
    expect(code).toBe(2);
  });
});
