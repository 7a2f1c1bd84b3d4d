// Each scenario exposes one injected bug. The node without bugs passes through all of them without a finding.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { describeMaelstromReport } from '../../../src/addons/lab/cli/maelstrom-report.ts';
import { raftNode, TestLab } from './lab-maelstrom.ts';
import { runHere } from './run-here.ts';

/** Leaves n3 behind a leader that believes it to be caught up. */
async function lagBehindNewLeader(lab: TestLab) {
  lab.cluster.partition([[3]]);
  await lab.submit(1, 'write');
  await lab.trigger(1, 'campaign');
  lab.cluster.heal();
  await lab.submit(1, 'write');
}

async function deposeUnnoticed(lab: TestLab) {
  lab.cluster.partition([[1]]);
  await lab.trigger(2, 'campaign');
}

/** Each begins with n1 as the leader and with equal logs. */
const SCENARIOS: { bug: string; rule: string; node?: string; run(lab: TestLab): Promise<void> }[] = [
  {
    bug: 'votesTwice',
    rule: 'oneVoteATerm',
    node: 'n3',
    async run(lab) {
      lab.cluster.setLinks([
        { from: 1, to: 2, isCut: true },
        { from: 2, to: 1, isCut: true },
      ]);
      await lab.trigger(2, 'campaign');
      await lab.trigger(1, 'campaign');
    },
  },
  {
    bug: 'ignoresLogInVotes',
    rule: 'voteForOlderLog',
    node: 'n2',
    async run(lab) {
      lab.cluster.partition([[3]]);
      await lab.submit(1, 'write');
      lab.cluster.partition([[1]]);
      await lab.trigger(3, 'campaign');
    },
  },
  {
    bug: 'countsStaleVotes',
    rule: 'leaderWithoutMajority',
    node: 'n2',
    async run(lab) {
      lab.cluster.partition([[3]]);
      lab.cluster.holdNext(1, 2, 'RequestVoteResponse');
      await lab.trigger(2, 'campaign');
      lab.cluster.holdNext(2, 1, 'RequestVote');
      await lab.trigger(2, 'campaign');
      lab.cluster.drop({ from: 2, to: 1 });
      lab.cluster.deliver({ from: 1, to: 2 });
    },
  },
  {
    bug: 'commitsEarlierTerms',
    rule: 'commitOfEarlierTerm',
    node: 'n1',
    async run(lab) {
      lab.cluster.partition([[1]]);
      await lab.submit(1, 'write');
      lab.cluster.partition([[3]]);
      await lab.trigger(1, 'campaign');
    },
  },
  {
    bug: 'commitsOnMinority',
    rule: 'commitWithoutMajority',
    node: 'n1',
    async run(lab) {
      lab.cluster.partition([[1]]);
      await lab.submit(1, 'write');
    },
  },
  {
    bug: 'alwaysTruncates',
    rule: 'acknowledgedEntryLost',
    node: 'n2',
    async run(lab) {
      lab.cluster.holdNext(1, 2, 'AppendEntries');
      await lab.submit(1, 'write');
      await lab.submit(1, 'write');
      lab.cluster.deliver('all');
      lab.cluster.partition([[2]]);
      await lab.trigger(2, 'campaign');
    },
  },
  {
    bug: 'acceptsOldTerms',
    rule: 'oldTermAccepted',
    node: 'n3',
    async run(lab) {
      await deposeUnnoticed(lab);
      lab.cluster.partition([[2]]);
      await lab.trigger(1, 'replicate');
    },
  },
  {
    bug: 'neverBacksUp',
    rule: 'noProgress',
    node: 'n1',
    async run(lab) {
      await lagBehindNewLeader(lab);
      // The rule needs 15 rejections that span at least 500 ms.
      await sleep(520);
      for (let round = 0; round < 15; round++) await lab.trigger(1, 'replicate');
    },
  },
  { bug: 'skipsConsistencyCheck', rule: 'acceptedWithoutPreviousEntry', node: 'n3', run: lagBehindNewLeader },
  {
    bug: 'overwritesOwnEntry',
    rule: 'leaderLogChanged',
    node: 'n1',
    async run(lab) {
      lab.cluster.partition([[1]]);
      await lab.submit(1, 'write');
      await lab.submit(1, 'write');
    },
  },
  {
    bug: 'readsLocally',
    rule: 'linearizable',
    async run(lab) {
      await deposeUnnoticed(lab);
      await lab.submit(2, 'write');
      await lab.submit(1, 'read');
    },
  },
];

async function electFirstNode(lab: TestLab) {
  await lab.trigger(1, 'campaign');
  expect(await lab.call(1, { f: 'write', key: 'x', value: 0 })).toEqual({ type: 'ok', value: null });
  await lab.settle();
}

test.each(SCENARIOS)('a node that $bug violates $rule first', async ({ bug, rule, node, run }) => {
  const lab = new TestLab(raftNode(bug));
  await lab.cluster.start();
  await electFirstNode(lab);
  await run(lab);
  await lab.settle();
  const { verdict, findings } = await lab.report();
  expect(verdict).toBe('violation');
  expect(findings[0]).toMatchObject({ rule, ...(node && { node }) });
});

test('a correct node violates nothing in any scenario, and every rule without saves is checked', async () => {
  const lab = new TestLab(raftNode());
  await lab.cluster.start();
  for (const { run } of SCENARIOS) {
    await electFirstNode(lab);
    await run(lab);
    await lab.settle();
    lab.cluster.heal();
    // The first round equalizes the terms, and a winner of the second brings n1 up to date.
    for (const nodeId of [1, 2, 3, 1, 2, 3]) await lab.trigger(nodeId, 'campaign');
  }
  const report = await lab.report();
  expect(report).toMatchObject({ verdict: 'ok', findings: [], hints: [], notices: [], problems: [] });
  expect(report.notSeen.toSorted()).toEqual(['entriesNotSaved', 'statesDiffer', 'voteNotSaved']);
});

test('a violation after a restart names the lost disk as a possible cause', async () => {
  const lab = new TestLab(raftNode(), { nodes: 2 });
  await lab.cluster.start();
  await electFirstNode(lab);
  await Promise.all([1, 2].map((nodeId) => lab.cluster.restart(nodeId)));
  await lab.trigger(2, 'campaign');
  await lab.submit(2, 'read');
  const { findings, notices } = await lab.report();
  expect(findings.map(({ rule }) => rule)).toEqual(['linearizable']);
  expect(notices).toEqual([expect.stringContaining('lost its disk in a restart')]);
});

test('a run without progress is undecided, and the report and `recording check` explain it alike', async () => {
  const lab = new TestLab(raftNode());
  await lab.cluster.start();
  lab.cluster.partition([[1], [2]]);
  await lab.call(1, { f: 'write', key: 'x', value: 1 });
  const report = await lab.report();
  expect(report).toMatchObject({ verdict: 'undecided', diagnosis: { wait: { for: 'clients' } } });
  const explanation = /The clients made no progress.*\n {2}.*connected.*/.exec(
    describeMaelstromReport(report).join('\n'),
  );
  expect((await runHere(['recording', 'check', report.recording])).stdout).toContain(explanation[0]);
});
