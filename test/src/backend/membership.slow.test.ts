// Membership changes through the backend, on the memory host. test/integration/cluster/backend-processes.test.ts covers
// directories, ports and members that were started elsewhere.
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { MemberStage } from '../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { membersOf } from '../../../src/analysis/model/membership.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { persistentMemoryCluster } from './memory-launches.ts';
import { allUp, batches, host, leaderId, node, nodeIds, run, view, watch } from './watch-backend.ts';

let cluster: ReturnType<typeof persistentMemoryCluster>;

const open = async () => watch(await cluster.launch());

/** Returns the reported stages of all changes, such as `4 catchingUp`. */
const stages = (): string[] =>
  batches
    .flatMap(({ items }) => items)
    .flatMap((item) => (item.type === 'memberChange' ? [`${item.change.nodeId} ${item.change.stage}`] : []));

beforeEach(async () => {
  cluster = persistentMemoryCluster();
  await open();
  await allUp();
});

afterEach(() => host.close());

it('a fourth and a fifth node become voters, two of five may die, the leader can go, and all that is remembered', async () => {
  await run('set before yes');
  expect(await run('member add')).toMatch(
    /n4 has caught up and is now a voter[\s\S]*quorum is 3 of 4 votes, 4 up/,
  );
  const expected: MemberStage[] = ['starting', 'joining', 'catchingUp', 'promoting', 'done'];
  expect(stages().filter((stage, at, all) => stage !== all[at - 1])).toEqual(
    expected.map((stage) => `4 ${stage}`),
  );
  await expect(run('member add n4')).rejects.toThrow(/n4 is already a voting member/);
  await expect(run('member add')).resolves.toContain('n5 has caught up');
  await waitUntil('five vote', () => membersOf(view).voters.length === 5);
  await waitUntil('no change is in progress', () => view.changes.length === 0);

  const doomed = nodeIds()
    .filter((id) => id !== leaderId())
    .slice(0, 2);
  for (const id of doomed) await run(`kill n${id}`);
  expect(await run('set two-of-five-dead yes')).toBe('OK');
  await run('heal');
  await allUp();

  const old = leaderId();
  expect(await run('member remove leader')).toContain(`n${old} was removed`);
  await waitUntil('it is gone', () => !nodeIds().includes(old));
  await waitUntil('another one leads', () => leaderOf(view) !== null);
  expect(stages()).toContain(`${old} handingOver`);
  expect(await run('get before')).toBe('"yes"');

  const members = nodeIds();
  await host.close();
  await open();
  await allUp();
  expect(nodeIds()).toEqual(members);
  expect([...membersOf(view).voters].sort()).toEqual(members);
  expect(await run('get two-of-five-dead')).toBe('"yes"');

  await run('reset');
  await allUp();
  expect(nodeIds()).toEqual([1, 2, 3]);
  expect(await run('member list')).toContain('2 of 3 votes, 3 up');
});

it('a wipe is refused beside a node whose damage has not shown yet', async () => {
  const [damaged = 0, other = 0] = nodeIds().filter((id) => id !== leaderId());
  for (const key of ['a', 'b', 'c']) await run(`set ${key} v`);
  await run(`corrupt n${damaged} 1`);
  await expect(run(`wipe n${other}`)).rejects.toThrow(/No majority with intact data/);
  await run(`restart n${damaged}`);
  await run('set d v');
  const isWhole = () => view.nodes.every(({ status }) => status?.alarms.length === 0);
  await waitUntil('it has caught up', isWhole);
});

it('what would lose the majority is refused in words, and nothing has changed', async () => {
  const [doomed = 0, other = 0] = nodeIds().filter((id) => id !== leaderId());
  await run(`kill n${doomed}`);
  const isDead = () => node(doomed).process.state === 'crashed';
  await waitUntil('it is dead', isDead);
  await expect(run(`member remove n${other}`)).rejects.toThrow(
    /need 2 of \d for a quorum, but only n\d is up/,
  );
  expect(await run(`member remove n${doomed} --delete`)).toContain(`n${doomed} was removed`);
  expect(await run('member list')).toContain('2 of 2 votes, 2 up');
  await expect(run(`member add n${doomed}`)).rejects.toThrow(/ID cannot be reused.*Add n4 instead/);
  await expect(run(`wipe n${other}`)).rejects.toThrow(/No majority with intact data/);
  await expect(run('member remove n9')).rejects.toThrow(/There is no n9/);
  expect(await run('set k v')).toBe('OK');
});

it('a node that was never taken in becomes no voter of a founder that had a snapshot and was wiped', async () => {
  await run('set a v');
  await run('snapshot n3');
  await run('restart n3');
  await allUp();
  await host.close();
  // What an addition leaves behind whose outcome is unknown.
  const { folder } = cluster;
  folder.recordNode({ nodeId: 4, client: 7004, peer: 17_004, joined: true, told: false, present: true });
  await open();
  const n3 = () => view.nodes[2]?.status?.raft;
  const hasVote = () => waitUntil('n3 follows', () => !!n3()?.leaderId && !n3()?.refetching);
  await hasVote();
  await run('wipe n3');
  await run('restart n3');
  await waitUntil('n3 has spoken', () => n3() !== undefined);
  expect(n3()?.configuration.voters).toEqual([1, 2, 3]);
  await hasVote();
  await run('restart n3');
  await hasVote();
  expect(n3()?.configuration.voters).toEqual([1, 2, 3]);
  // Nor does it stand in the way of a wipe when it is empty itself.
  const isWhole = ({ process, status }: (typeof view.nodes)[number]) =>
    status?.alarms.includes('refetching') === false && folder.hasMemory(process.nodeId);
  await waitUntil('the mark of n3 is gone', () => view.nodes.slice(0, 3).every(isWhole));
  await run('wipe n4');
  await run('wipe n1');
});
