// The explanations of `quorumlab lab` for the Go fixture's bugs that prevent progress. One run has all its tests in parallel.
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { LabReport } from '../../../src/addons/lab/go/summary.ts';
import { isInstalled } from '../redis-clients/redis-server.ts';
import { runHere } from './run-here.ts';

/** The Go test, the link that its bug breaks, and what the tester waits for. */
const BUGS = [
  ['NoMajority', { link: 'majority' }, { for: 'agreement', command: '101', servers: 2 }],
  ['DeadlocksOnEntries', { link: 'handlers', node: 'S2' }, { for: 'agreement', command: '101', servers: 3 }],
  ['StopsTimer', { link: 'campaign' }, { for: 'leader' }],
  ['KeepsVoteInNewTerm', { link: 'election' }, { for: 'leader' }],
  ['SendsWrongLastTerm', { evidence: { wrongLastTerm: { sentTerm: -1, entryTerm: 1 } } }, { for: 'leader' }],
  ['IgnoresHeartbeats', { link: 'leadership' }, { for: 'agreement', command: '101' }],
  ['DropsCommand', { link: 'append', node: 'S0' }, { for: 'agreement', command: '101' }],
  ['NeverBacksUp', { link: 'replication' }, { for: 'agreement', command: '102' }],
  ['CountsOnlyFollowers', { link: 'commit', node: 'S0' }, { for: 'agreement', command: '102' }],
  ['OmitsCommitInHeartbeats', { link: 'announcement' }, { for: 'agreement', command: '101' }],
  ['SkipsLastApply', { link: 'apply', node: 'S2' }, { for: 'commit', index: 2, servers: 3 }],
] as const;

/** The Go test, which passes, the rule that it violates, and the start of the message. */
const SNAPSHOT_BUGS = [
  ['SnapshotGoesBack', 'snapshotGoesBack', 'S2 delivered a snapshot up to index 3 after index 4'],
  [
    'SnapshotDiffers',
    'snapshotDiffers',
    'S2 received a snapshot up to index 3 with 8 bytes and delivered it with 0',
  ],
  ['SnapshotNotDelivered', 'snapshotNotDelivered', 'S2 received a snapshot up to index 3 and had not'],
  ['SnapshotErased', 'snapshotErased', 'S1 erased its snapshot'],
  ['SnapshotRepeated', 'snapshotRepeated', 'S0 sent the snapshot up to index 3 to S2 again'],
] as const;

describe.skipIf(!isInstalled('go', 'version'))('a Go test that fails to make progress', () => {
  let out: string;
  let report: LabReport;

  beforeAll(async () => {
    out = await mkdtemp(join(tmpdir(), 'quorumlab-diagnosis-'));
    const command = ['go', 'test', '-run', 'TestProgress', '-parallel', String(BUGS.length + 2)];
    const { stdout, stderr } = await runHere(
      ['lab', '--json', '--keep', 'all', '--out', out, '--', ...command],
      {
        cwd: join(import.meta.dirname, 'lab-go-fixture', 'raft'),
        env: { RAFTLAB_PROGRESS: '1' },
      },
    );
    expect(stdout, stderr).toMatch(/^\{.*\}\n$/);
    report = JSON.parse(stdout);
  });
  afterAll(() => rm(out, { recursive: true, force: true }));

  async function recordingOf(name: string) {
    const paths = await readdir(out, { recursive: true });
    const path = paths.find((other) => basename(other) === `TestProgress${name}.tape.jsonl`) ?? name;
    const text = await readFile(join(out, path), 'utf8');
    return text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  }

  test.for(BUGS)('%s is explained by its link, after links that held', ([name, broken, wait]) => {
    const diagnosis = report.explanations.find(({ test }) => test === `TestProgress${name}`)?.examples[0]
      ?.diagnosis;
    expect(diagnosis).toMatchObject({ broken, wait: { ...wait, isRecorded: true } });
    expect(diagnosis?.links.slice(0, -1).filter(({ status }) => status !== 'held')).toEqual([]);
  });

  test('only the bugs that violate a rule are accused of it', () => {
    expect(report.tests).toMatchObject({ passed: 1 + SNAPSHOT_BUGS.length, failed: BUGS.length + 2 });
    const findings = report.findings.filter(({ rule }) => !rule.startsWith('snapshot'));
    expect(findings.sort((a, b) => a.rule.localeCompare(b.rule))).toMatchObject([
      { rule: 'appliesDiffer', examples: [{ test: 'TestProgressAppendsDuplicates' }] },
      { rule: 'noProgress', examples: [{ test: 'TestProgressNeverBacksUp' }] },
    ]);
  });

  test.for(SNAPSHOT_BUGS)('%s is reported although the test passes', ([name, rule, message]) => {
    expect(
      [...report.findings, ...report.hints]
        .find((found) => found.rule === rule)
        ?.examples.filter(({ result }) => result === 'passed'),
    ).toMatchObject([
      { test: `TestProgress${name}`, result: 'passed', message: expect.stringContaining(message) },
    ]);
  });

  test("the tester's error confirms a snapshot that went back", () => {
    const examples = report.findings.find(({ rule }) => rule === 'snapshotGoesBack')?.examples ?? [];
    expect(examples.map(({ test }) => test)).toContain('TestProgressStaleSnapshot');
  });

  test('the recording has the applies, the results of Start and the waits', async () => {
    const [header, ...lines] = await recordingOf('WithSnapshot');
    expect(header.observed).toEqual(['applies', 'starts', 'waits']);
    expect(lines.filter(({ n, apply }) => n === 'S2' && apply).map(({ apply }) => apply)).toEqual([
      { index: 1, isSnapshot: true, bytes: 8 },
      { index: 2, command: 'last' },
    ]);
    expect(lines.filter(({ start }) => start)).toMatchObject([
      { n: 'S0', start: { command: '101', index: 1, term: 1, isLeader: true } },
      { n: 'S0', start: { command: 'last', index: 2, term: 1, isLeader: true } },
    ]);
    expect(lines.flatMap(({ wait }) => wait ?? []).slice(-2)).toEqual([
      { id: 3, for: 'commit', index: 2, servers: 3 },
      { id: 3, over: true, isMet: true },
    ]);
  });

  test('the history of a rejected apply has the save that duplicated an entry', () => {
    const group = report.explanations.find(({ test }) => test === 'TestProgressAppendsDuplicates');
    const history = group?.examples[0]?.diagnosis?.histories?.find(({ node }) => node === 'S2');
    expect(history?.events).toContainEqual(expect.objectContaining({ last: 2, requestEnd: 1 }));
  });

  test('a wait that ends in Fatalf is not met', async () => {
    const lines = await recordingOf('StopsTimer');
    expect(lines.flatMap(({ wait }) => wait?.isMet ?? [])).toEqual([true, false]);
  });
});
