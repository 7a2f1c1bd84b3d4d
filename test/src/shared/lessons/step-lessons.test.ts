// Expectations in step mode, on a fixed cluster view, and the validation of sandbox lessons.
import { expect, it } from 'vitest';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { type Outcome, runLesson } from '../../../../src/shared/lessons/run-lesson.ts';
import { sampleProcess, sampleStatus } from '../../backend/sample-values.ts';

const sample = sampleStatus(1, { role: 'leader', term: 4, at: 0, leaderId: 1 });
const logTerms = [
  [1, 1],
  [3, 4],
] as const;
const status = { ...sample, raft: { ...sample.raft, votedFor: 1, lastIndex: 3, commitIndex: 2, logTerms } };
const violations = [
  { rule: 'oneVoteATerm', message: 'two votes', allowedBy: [] },
  { rule: 'oneLeaderATerm', message: 'two leaders', allowedBy: [] },
];
const view = reduceBatch(initialView({ clusterId: 'c', at: 0, processes: [sampleProcess(1)] }), {
  sequence: 1,
  at: 0,
  dropped: 0,
  items: [
    { type: 'status', status },
    { type: 'step', step: { held: [], outcomes: [], pending: ['set x 1'], rules: null, violations } },
  ],
});

async function check(expectation: string) {
  let outcome: Outcome | undefined;
  await runLesson(
    parseLesson(`title: x\nsteps:\n  - expect: ${expectation}`),
    {
      view: () => view,
      now: () => 0,
      pace: () => 1,
      wait: () => Promise.reject(new Error('An expectation waited in step mode.')),
      execute: async () => ({ ok: true, lines: [] }),
      writes: () => ({ lastAcknowledged: null, writesSince: 0, acknowledged: 0, unknown: 0, lost: 0 }),
      readBack: async () => null,
      compareKeys: async () => null,
      judgeAnswers: async () => null,
      tryToRead: async () => null,
      compareValue: async (...request) => JSON.stringify(request),
    },
    (event) => {
      if (event.type === 'expected') outcome = event.outcome;
    },
  );
  return outcome;
}

it.each([
  ['n1 has term 4', null],
  ['n1 has term 3 within 1h', 'n1 has term 4'],
  ['n1 n2 have term 4', 'there is no n2'],
  ['n1 voted for n1', null],
  ['n1 voted for nobody', 'n1 voted for n1'],
  ['n1 has log 1 1 4', null],
  ['n1 has log 1 1', 'n1 has log 1 1 4'],
  ['n1 has an empty log', 'n1 has log 1 1 4'],
  ['n1 has commit index 3', 'n1 has commit index 2'],
  ['N1 stores Color = Dark blue', '["n1","Color","Dark blue"]'],
  ['n1 stores no x', '["n1","x",null]'],
  ['n1 has 2 snapshots', 'n1 has 0 snapshots'],
  ['takes at least 5ms', 'the commands took 0 ms'],
  ['under 5 writes per second', 'measuring the throughput takes about 3 s'],
  ['pending', null],
  ['nothing pending', 'still pending: set x 1'],
  ['no leader', 'n1 is the leader in term 4'],
  ['no election for 1h', null],
  ['no violation', 'oneVoteATerm: two votes; oneLeaderATerm: two leaders'],
  ['violates logsMatch', 'oneVoteATerm: two votes; oneLeaderATerm: two leaders'],
  ['nothing lost', "the lesson's client does not run in step mode"],
])('checks "%s" once', async (expectation, instead) => {
  expect(await check(expectation)).toMatchObject({ held: instead === null, instead });
});

it('matches a finding that is not the first, and reports it', async () => {
  expect(await check('violates oneLeaderATerm')).toMatchObject({ held: true, found: 'two leaders' });
});

it.each([
  ['sandbox: Paper', 'say: a', '"sandbox" must be paper, true or false'],
  ['sandbox: true\nnodes: 2', 'say: a', '"nodes" must be an integer from 3 to 7'],
  ['sandbox: true\npace: 2', 'say: a', '"pace" has no effect in a sandbox'],
  ['sandbox: true', 'expect: writes', "needs the lesson's own client"],
  ['sandbox: true', 'expect: violates luck', 'Valid rules: oneLeaderATerm'],
  ['sandbox: true', 'do: sandbox close', 'cannot open or close a sandbox'],
  ['isolated: true', 'expect: nothing lost', 'Remove "isolated: true"'],
  ['nodes: 3', 'do: rule one-vote off', 'Add "sandbox: paper"'],
])('rejects %j with %j', (head, step, message) => {
  expect(() => parseLesson(`title: x\n${head}\nsteps:\n  - ${step}`)).toThrow(message);
});
