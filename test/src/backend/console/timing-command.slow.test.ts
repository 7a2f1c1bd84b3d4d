// The `timing` command and the history of results, on production nodes in memory.
import { afterEach, beforeEach, expect, test } from 'vitest';
import { presetOf } from '../../../../engine/protocol/control/election-timing.ts';
import { timingOf } from '../../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import type { PanelHost } from '../../../../src/backend/cluster-backend.ts';
import { compareRows } from '../../../../src/renderer/features/compare/compare-rows.ts';
import { eventually } from '../../../support/wait-until.ts';
import { openMemoryBackend } from '../memory-launches.ts';

let host: PanelHost;

beforeEach(async () => {
  host = await openMemoryBackend();
  await host.started;
});
afterEach(() => host.close());

const view = () => host.call('cluster:view', undefined);
const untilLeader = () => eventually('a leader', async () => leaderOf(await view()));

async function run(line: string): Promise<string> {
  const { lines } = await host.call('console:execute', { line, confirmed: true });
  return lines.map(({ text }) => text).join('\n');
}

/** Resolves to the election rounds that followed the kill. */
async function killLeader() {
  await run('set key value');
  await run(`kill n${(await untilLeader()).process.nodeId}`);
  await run('set key value');
  const { feed, faultResult } = await eventually('a verdict', async () => {
    const now = await view();
    return now.faultResult?.verdict.loss.kind === 'checked' && now.results?.at(-1)?.terms ? now : null;
  });
  return feed
    .flatMap((item) => (item.source === 'node' && item.at >= (faultResult?.startedAt ?? 0) ? item.event : []))
    .filter((event) => event.type === 'electionStarted');
}

test('an impossible or unchanged timing restarts no node', async () => {
  for (const [line, reply] of Object.entries({
    'timing --heartbeat 76': 'Lower it to 75 ms',
    'timing --election 300-300': 'must exceed the minimum',
    'timing --election 10-300': 'from 20 to 60000 ms, not 10',
    'timing --election 4-5s --pace 20': 'Use at most 3000 ms',
    'timing --election 300': 'such as 150-300',
    'timing --heartbeat 0': 'a positive number',
    'timing fast': 'Unknown preset "fast"',
    'timing default': 'Default timing',
  }))
    expect(await run(line)).toContain(reply);
  expect((await view()).nodes.map(({ process }) => process.exit)).toEqual([null, null, null]);
});

test('options change only their own settings, and the speed keeps them', async () => {
  for (const line of ['timing etcd --pre-vote off', 'timing --heartbeat 20', 'pace 2']) await run(line);
  expect(await run('timing')).toBe(
    'Custom timing, slowed 2 times: election timeout 1000–2000 ms, heartbeat 20 ms, pre-vote off, fast failover off\nFollowers wait 2–4 s for a silent leader.',
  );
});

test('the settings change the election, and each result keeps its own through a restart and a reset', async () => {
  expect(await killLeader()).toContainEqual(expect.objectContaining({ preVote: true }));
  const first = (await view()).results?.[0];
  await run('timing paper');
  const rounds = await killLeader();
  expect(new Set(rounds.map(({ preVote, rule }) => `${preVote} ${rule}`))).toEqual(new Set(['false E2']));
  await run('reset');
  expect((await view()).results).toMatchObject([
    { terms: first?.terms, setup: { timing: { preVote: true } } },
    { setup: { nodes: 3, timing: { preVote: false } } },
  ]);
});

test("a lesson runs with the default timing, and then restores the user's", async () => {
  const untilPreset = (name: string) =>
    eventually(name, async () => presetOf(timingOf(await view()))?.name === name);
  await run('timing paper');
  await untilLeader();
  await host.call('lesson:start', {
    onOwnCluster: true,
    text: 'title: x\nsteps:\n  - say: One.\n  - say: Two.',
  });
  await host.call('lesson:next', {});
  await untilPreset('default');
  await host.call('lesson:stop', undefined);
  await untilPreset('paper');
});

const untilStage = (stage: string) =>
  eventually(stage, async () => (await view()).experiment?.stage === stage);

test('a series restarts each killed node, and each round has its own dot', async () => {
  await killLeader();
  expect(await run('kill-leader repeat 0')).toContain('Expected 1 to 50 rounds');
  await run('kill-leader repeat 2');
  expect(await run('timing paper')).toContain('A failover test is running');
  await untilStage('done');
  const { nodes, results = [] } = await view();
  expect(nodes.map(({ process }) => process.state)).toEqual(['running', 'running', 'running']);
  const [row] = compareRows(results.slice(1));
  expect(row).toMatchObject({ label: 'Default', kills: [{ hasLoss: false }, { hasLoss: false }] });
  expect(row?.medianMs).toBeCloseTo(row?.kills.reduce((sum, { outageMs }) => sum + outageMs / 2, 0) ?? 0);
});

test('a series stops with the reason instead of costing the quorum', async () => {
  await run('set key value');
  await untilLeader();
  await run('kill-leader repeat');
  await run('pause follower');
  await untilStage('stopped');
  expect((await view()).experiment).toMatchObject({ why: expect.stringMatching(/round 1 of 10.*quorum/) });
  expect(await run('kill-leader repeat')).toContain('Another fault is active');
});
