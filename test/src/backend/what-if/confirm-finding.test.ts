import { expect, test } from 'vitest';
import { DEFAULT_RULES } from '../../../../engine/protocol/control/stepping.ts';
import { confirmFinding } from '../../../../src/backend/what-if/confirm-finding.ts';
import type { StuckFinding, UnsafeFinding } from '../../../../src/sandbox/search/types.ts';
import { decodeSandbox } from '../../../../src/shared/link-format.ts';
import { searchRequestOf } from '../../../../src/shared/what-if/report.ts';
import { openSandbox } from '../steps/sandbox.ts';

const PAPER = searchRequestOf({ rules: DEFAULT_RULES, edits: {} });
const TWO_LEADERS: UnsafeFinding = {
  verdict: 'unsafe',
  violation: 'oneLeaderATerm',
  violationMove: 6,
  harm: null,
  nodes: 3,
  lines: ['timeout n1', 'timeout n2', 'deliver n1 n3', 'deliver n2 n3', 'deliver n3 n1', 'deliver n3 n2'],
  events: [],
};
const ELECTIONS = 'kill n3, timeout n1, settle, timeout n2, settle';
const WRITE = `${ELECTIONS}, at n2 set x 1, settle`;

function stuck(script: string, symptom: StuckFinding['symptom'] = 'noCommit'): StuckFinding {
  return {
    verdict: 'stuck',
    symptom,
    nodes: 3,
    majority: [1, 2],
    fromMove: 2,
    lines: script.split(', '),
    events: [],
  };
}

test('a confirmed finding names the first differing move, and its link plays from the start', async () => {
  const request = { ...PAPER, edits: { 'one-vote': '// "higher"\ncandidateId >= votedFor' } };
  const { link, setupMoves, divergence } = await confirmFinding(request, TWO_LEADERS);
  expect(divergence).toMatchObject({
    move: 5,
    outcome: { effect: { kind: 'vote' } },
    paperOutcome: { effect: { kind: 'voteRefused' } },
  });
  const { host, view, run } = await openSandbox();
  await host.call('sandbox:load', { link, position: setupMoves });
  expect((await view()).step).toMatchObject({ edits: request.edits, violations: [], moves: { count: 1 } });
  expect(await run('redo 6')).toContain('oneLeaderATerm');
});

test('a failed client request is a move of the link', async () => {
  const finding = { ...TWO_LEADERS, lines: ['at n1 set x 1', ...TWO_LEADERS.lines] };
  const { link } = await confirmFinding({ ...PAPER, edits: { 'one-vote': 'true' } }, finding);
  expect(decodeSandbox(link).moves[1]).toEqual({ line: 'at n1 set x 1', ok: false });
  const { host, view } = await openSandbox();
  await host.call('sandbox:load', { link });
  expect((await view()).step?.violations.map(({ rule }) => rule)).toContain('oneLeaderATerm');
});

test("a commit rule reads the leader's commitIndex", async () => {
  const { run, view } = await openSandbox();
  await run('rule current-term-commit = "commitIndex < 2", timeout n1, settle');
  for (const value of [1, 2, 3]) await run(`at n1 set x ${value}, settle`);
  expect((await view()).nodes[0]?.status?.raft).toMatchObject({ lastIndex: 3, commitIndex: 2 });
});

test('a rule that never commits is confirmed as stuck', async () => {
  const { end } = await confirmFinding({ ...PAPER, edits: { 'current-term-commit': 'false' } }, stuck(WRITE));
  expect(end.step?.pending).toHaveLength(1);
});

test.each([
  ['no violation of oneLeaderATerm', TWO_LEADERS],
  ['cannot be replayed', { ...TWO_LEADERS, lines: ['deliver n1 n2'] }],
  ['A write was committed', stuck(WRITE)],
  ['No leader received a write', stuck(ELECTIONS)],
  ['A leader was elected', stuck(ELECTIONS, 'noLeader')],
  ['was dropped', stuck(`${ELECTIONS}, at n2 set x 1, drop all`)],
  ['not running', stuck(`${ELECTIONS}, kill n1, at n2 set x 1`)],
  ['n2 never fired', stuck('kill n3, timeout n1', 'noLeader')],
])('a false finding is rejected: %s', async (reason, finding) => {
  await expect(confirmFinding(PAPER, finding)).rejects.toThrow(reason);
});
