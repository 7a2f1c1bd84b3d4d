// The results of faults on production nodes in memory.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import { incidentStatus } from '../../../../src/analysis/incident/status.ts';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import { damagesMajority, spareVoters } from '../../../../src/analysis/model/quorum.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { stripOf } from '../../../../src/renderer/features/results/strip-content.ts';
import { target } from '../../../../src/renderer/model/actions/action.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { whyOf } from '../../window/texts.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, leaderId, run, view, watch } from '../watch-backend.ts';

const until = (what, holds) =>
  waitUntil(what, holds).catch((error) => {
    throw new Error(`${error.message}: ${JSON.stringify(view.faultResult)}`);
  });
const hasVerdict = () =>
  view.faultResult?.endedAt != null && view.faultResult.verdict.loss.kind === 'checked';
const observed = (kind) => view.faultResult.observations.filter((observation) => observation.kind === kind);

/** Returns the log indexes of the writes. An election can add an entry between any two. */
async function write(count, value = 'v') {
  const indexes = [];
  while (indexes.length < count) {
    const { ok, receipt } = await host.call('console:execute', { line: `set key ${value}` });
    expect(ok).toBe(true);
    indexes.push(receipt.index);
  }
  return indexes;
}

const allHave = (index) =>
  until('all nodes have the writes', () =>
    view.nodes.every(({ status }) => status?.disk.syncedIndex >= index),
  );

let cluster: ReturnType<typeof persistentMemoryCluster>;

beforeEach(async () => {
  cluster = persistentMemoryCluster();
  await watch(await cluster.launch());
  await allUp();
});

afterEach(() => host.close());

it('reports a corrupted entry until it is detected and repaired from the leader', async () => {
  await allHave((await write(10))[9]);
  const leader = leaderOf(view).process.nodeId;
  const nodeId = (leader % 3) + 1;
  await run(`corrupt n${nodeId} 5`);
  await until('the damage is reported', () => view.faultResult !== undefined);
  expect(stripOf(view).headline).toBe(
    `Entry 5 is corrupt on n${nodeId}'s disk. n${nodeId} has not read it yet.`,
  );

  await run(`restart n${nodeId}`);
  await until('the incident has a verdict', hasVerdict);
  expect(observed('damageDetected')).toMatchObject([{ nodeId, index: 5 }]);
  expect(observed('repaired')).toMatchObject([{ nodeId, from: 5, leader }]);
  expect(view.faultResult).toMatchObject({ verdict: { loss: { acknowledged: 10, lost: 0 } } });
});

it('checks the writes that every node has compacted', async () => {
  const last = (await write(5))[4];
  await until('all nodes have applied the writes', () =>
    view.nodes.every(({ status }) => status?.raft.lastApplied >= last),
  );
  for (const nodeId of [1, 2, 3]) await run(`snapshot n${nodeId} --compact`);
  await run(`kill n${leaderId()}`);
  await until('the writes are read back', () => view.faultResult?.verdict.loss.kind === 'checked');
  expect(view.faultResult.verdict.loss).toMatchObject({ acknowledged: 5, lost: 0 });
});

const story = () => whyOf(view).join(' ');

it('ends a partition in Events when another keeps only some of its cuts', async () => {
  const partition = (...groups) => {
    const command = { type: 'partition', groups: groups.map((ids) => ids.map(target)), replace: true };
    return host.call('command', { command });
  };
  const episodes = () =>
    episodesOf(view.feed)
      .filter(({ kind }) => kind === 'fault')
      .map(({ faults, to }) => {
        const cuts = faults.flatMap(({ nodeId, links }) =>
          links.map(({ peer }) => [nodeId, peer].sort().join('-')),
        );
        return { cuts: [...new Set(cuts)].sort(), isActive: to === null };
      });
  await partition([1], [2], [3]);
  await new Promise((resolve) => setTimeout(resolve, 1700));
  await partition([1], [2, 3]);
  await until('the majority has a leader', () => stripOf(view).headline.includes('leads the majority'));
  const first = { cuts: ['1-2', '1-3', '2-3'], isActive: false };
  expect(episodes()).toEqual([first, { cuts: ['1-2', '1-3'], isActive: true }]);
  await run('heal');
  await until('the incident has ended', () => view.faultResult.endedAt !== null);
  expect(episodes()).toEqual([first, { cuts: ['1-2', '1-3'], isActive: false }]);
});

it('names the directory with the old files of a diverged node that Heal all has emptied', async () => {
  cluster.folder.keepCopy = async () => '/old-files';
  for (const name of ['n1', 'n2']) await run(`fault ${name} sync-lies`);
  await allHave((await write(2, 'old'))[1]);
  await run('pause n3');
  for (const name of ['n1', 'n2']) await run(`power-cut ${name} --discard`);
  for (const name of ['n1', 'n2']) await run(`restart ${name}`);
  await write(2, 'new');
  await run('heal --repair');
  await until('the incident has a verdict', hasVerdict);
  expect(story()).toContain('Discarded the diverged log of n3; a copy is in /old-files.');
});

it('corrupts an entry between the snapshot and the last batch', async () => {
  await allHave((await write(40))[39]);
  const nodeId = leaderId();
  await run(`snapshot n${nodeId}`);
  const [index, last] = await write(2);
  await allHave(last);
  await run(`corrupt n${nodeId}`);
  await run(`restart n${nodeId}`);
  await until('the incident has a verdict', hasVerdict);
  expect(observed('damageDetected')).toMatchObject([{ index }]);
});

it.each([
  ['snapshot n1', 'corrupt n1 3'],
  ['corrupt n1 3', 'snapshot n1'],
  ['fault n1 bit-flip', 'snapshot n1'],
])('reports the damage of "%s, %s" as covered, and not with the next fault', async (...lines) => {
  for (const line of lines) {
    await allHave((await write(5))[4]);
    await until(
      'n1 has applied its log',
      () => view.nodes[0].status.raft.lastApplied === view.nodes[0].status.raft.lastIndex,
    );
    await run(line);
  }
  await until('the incident has a verdict', hasVerdict);
  expect(
    stripOf(view)
      .notes.join(' ')
      .match(/A snapshot covers/g),
  ).toHaveLength(1);
  expect(view.nodes[0].process.damage).toBeUndefined();
  // The next fault joins an incident whose last read-back is pending. Only a complete incident can be dismissed.
  await expect.poll(() => run('dismiss').then(() => view.faultResult)).toBeUndefined();
  await run('kill n1');
  await run('restart n1');
  await until('the kill has a verdict', () => hasVerdict() && view.faultResult.faults[0].kind === 'kill');
  expect(story()).not.toMatch(/damage|restored|covers/);
});

it('reports a flipped bit in the last batch as corruption', async () => {
  const [, index] = await write(2);
  await allHave(index);
  await run('kill n1');
  expect(await run(`corrupt n1 ${index}`)).not.toContain('torn write');
  await run('restart n1');
  await until('the incident has a verdict', hasVerdict);
  expect(view.nodes[0].recovery.map(({ rule }) => rule)).toEqual(['W8']);
  expect(story()).not.toContain('will look');
});

it('does not count a node as intact during a lying fsync, or while it is down with the loss', async () => {
  await run('fault n1 sync-lies');
  await allHave((await write(3))[2]);
  expect(spareVoters(view)).toBe(0);
  await run('power-cut n1 --discard');
  await until('the loss is reported', () => view.nodes[0].process.damage?.isLost);
  expect(damagesMajority(view, [2])).toBe(true);
  await expect(run('wipe n2')).rejects.toThrow(/intact/);
  await run('restart n1');
  await until('n1 is intact', () => spareVoters(view) === 1);
});

async function lose(writeAll) {
  for (const nodeId of [1, 2, 3]) await run(`fault n${nodeId} sync-lies`);
  await writeAll();
  await run('power-cut all --discard');
  await run('heal');
  await until('the incident has a verdict', hasVerdict);
}

it('counts the writes that a power cut loses when fsync lies on every node', async () => {
  await write(10);
  await lose(() => write(5, 'lost'));
  expect(await run('get key')).toContain('"v"');
  expect(view.faultResult.verdict.loss).toMatchObject({ acknowledged: 15, lost: 5 });
  expect(view.dataLoss.writes).toEqual({ acknowledged: 15, lost: 5 });
  expect(view.dataLoss.keys).toEqual(['key']);
  expect(Math.max(...observed('discarded').map(({ entries }) => entries))).toBe(5);
});

it('dismisses the safety violation together with the loss', async () => {
  await lose(() => write(5));
  await until('the violation is reported', () => view.judgement?.broken);
  await run('dismiss');
  await until('the violation is dismissed', () => view.judgement.broken.isDismissed);
  const { operations } = view.judgement;
  await write(2);
  await until('the writes are checked', () => view.judgement.operations === operations + 2);
  expect(view.judgement.broken.isDismissed).toBe(true);
});

it('lists the keys of every kind of lost write, and not those that were only read', async () => {
  await run('mset kept=1 e=1');
  const lines = ['incr a', 'mset b=1 c=2', 'txn get kept; set d 1', 'del e'];
  await lose(async () => {
    for (const line of lines) await run(line);
  });
  expect(stripOf(view).story[0]).toBe('Keys with lost writes: e, a, b, c and d.');
});

it.each([
  { damaged: [2, 4, 6], lost: 0 },
  { damaged: [6, 6, 6], lost: 5 },
])('counts $lost lost writes after Repair of the writes $damaged', async ({ damaged, lost }) => {
  const indexes = await write(10);
  await allHave(indexes[9]);
  for (const [at, nth] of damaged.entries()) await run(`corrupt n${at + 1} ${indexes[nth - 1]}`);
  await run('power-cut all');
  await run('heal');
  await until('all nodes detect the damage', () => view.nodes.every(({ status }) => status?.raft.refetching));
  await run('repair');
  await until('the incident has a verdict', hasVerdict);
  expect(view.faultResult.verdict.loss).toMatchObject({ acknowledged: 10, lost });
  expect(view.dataLoss?.writes.lost ?? 0).toBe(lost);
});

it('counts a loss in step mode, and does not blame the next fault for it', async () => {
  for (const nodeId of [1, 2, 3]) await run(`fault n${nodeId} sync-lies`);
  await write(5);
  for (const line of ['step on', 'power-cut all --discard', 'heal']) await run(line);
  await until('the loss is counted', () => view.dataLoss?.writes != null);
  expect(view.dataLoss.writes).toEqual({ acknowledged: 5, lost: 5 });
  await write(1);
  await allUp();
  await run('dismiss');
  await run(`pause n${(leaderId() % 3) + 1}`);
  await until('the pause has a count', () => view.faultResult?.verdict.loss.kind === 'checked');
  expect(view.faultResult.verdict.loss).toMatchObject({ acknowledged: 1, lost: 0 });
  expect(view.dataLoss).toBeUndefined();
});

it('reports each loss of writes by another client until it is dismissed', async () => {
  const addresses = view.nodes.map(({ process }) => process.clientAddress);
  for (const key of ['first', 'second']) {
    const client = new ClusterClient({ addresses }, cluster.dial);
    await write(1);
    await lose(() => client.set(key, 'v').finally(() => client.close()));
    expect(view.faultResult.verdict).toMatchObject({ hasLostEntries: true, loss: { lost: 0 } });
    await run('step on');
    await run('step off');
    expect(view.dataLoss).toMatchObject({ writes: null, finding: expect.stringContaining('was committed') });
    await run('dismiss');
    await until('the loss is dismissed', () => view.dataLoss === undefined);
  }
});

it('reports Kill leader and a second kill as one incident', async () => {
  const victim = leaderId();
  await run('kill-leader');
  await until('the writer has finished', () => view.experiment?.stage === 'done');
  expect(view.faultResult.verdict).toMatchObject({
    availability: { kind: 'gap' },
    loss: { kind: 'checked', lost: 0 },
  });
  const second = leaderId();
  await run(`kill n${second}`);
  await until('both kills are reported', () => view.faultResult.faults.length === 2);
  expect(view.faultResult.faults.map(({ nodeId }) => nodeId)).toEqual([victim, second]);
  expect(view.dataLoss).toBeUndefined();
});

it('does not report a loss when the user deletes a key of Kill leader', async () => {
  await run('kill-leader');
  await until('the writer has written', () => view.experiment?.acknowledged > 0);
  await run('delete quorumlab:kill-the-leader:00001');
  await until('the writer has finished', () => view.experiment.stage === 'done');
  expect(view.feed.map(({ text }) => text)).toContain('The failover test found 1 key missing or changed.');
  expect(view.faultResult.verdict.loss).toMatchObject({ kind: 'checked', lost: 0 });
  expect(view.dataLoss).toBeUndefined();
});

it('reports a snapshot fault when a snapshot fails, and does not wait for writes', async () => {
  await write(1);
  const nodeId = leaderId();
  await run(`fault n${nodeId} snapshot-fails`);
  await until('the fault is reported', () => view.faultResult?.faults.length === 1);
  expect(incidentStatus(view).needsWrites).toBe(false);
  await host.call('console:execute', { line: `snapshot n${nodeId}` });
  await until('the failure is reported', () => observed('snapshotFailed').length === 1);
  await write(1);
  expect(observed('exited')).toEqual([]);
});
