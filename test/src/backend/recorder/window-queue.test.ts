// The windows' batches during a failover, on the memory host in virtual time.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { confirmationOf } from '../../../../src/shared/console/confirmation.ts';
import { commandOf } from '../../window/headless-window.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { batches, host, leaderId, node, nodeIds, run, view, watch } from '../watch-backend.ts';

function withCluster(setup: string[], work: (leader: number, followers: number[]) => Promise<void>) {
  return inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await run('set a 1');
      for (const line of setup) {
        await sleep(1000);
        await run(line);
      }
      await sleep(20_000);
      const leader = leaderId();
      await work(
        leader,
        nodeIds().filter((id) => id !== leader),
      );
    } finally {
      await host.close();
    }
  });
}

test('the window receives a kill together with the end of its failover, and misses no batch', () =>
  withCluster([], async (leader) => {
    const killedAt = performance.now();
    await run(`kill n${leader}`);
    expect(node(leader).process.state).toBe('running');
    while (node(leader).process.state === 'running') await sleep(1);
    expect(performance.now() - killedAt).toBeLessThan(100);
    expect(view.failovers.at(-1)).toMatchObject({ fromLeader: leader, gapMs: expect.any(Number) });
    expect(batches.map(({ sequence }) => sequence - batches[0].sequence)).toEqual([...batches.keys()]);
    expect(batches.flatMap(({ items }) => items).filter(({ type }) => type === 'view')).toEqual([]);
  }));

test.each(['kill', 'wipe', 'power-cut'])('the record of "%s leader" also waits for the failover', (verb) =>
  withCluster([], async (leader) => {
    const hasAction = () => batches.some(({ items }) => items.some(({ type }) => type === 'clusterAction'));
    await run(`${verb} n${leader}`);
    expect(hasAction()).toBe(false);
    await sleep(101);
    expect(hasAction()).toBe(true);
  }),
);

test('the window waits at most 100 ms for a failover that takes longer', () =>
  withCluster(
    [1, 2, 3].map((id) => `fault n${id} sync-delay 200`),
    async (leader) => {
      await run(`kill n${leader}`);
      await sleep(90);
      expect(node(leader).process.state).toBe('running');
      await sleep(11);
      expect(node(leader).process.state).toBe('crashed');
      expect(view.failovers.at(-1)?.gapMs).toBeNull();
    },
  ));

test('a command during the delay sends the queue first, and needs the confirmation that the fault causes', () =>
  withCluster([], async (leader, [follower]) => {
    const corrupt = commandOf(`corrupt n${follower}`);
    await run(`wipe n${leader}`);
    expect(node(leader).process.state).toBe('running');
    expect(confirmationOf(corrupt, view)).toBeNull();
    const reply = host.call('command', { command: corrupt });
    expect(node(leader).process.state).toBe('stopped');
    expect(await reply).toMatchObject({
      code: 'UNCONFIRMED',
      warning: { title: 'Damage a majority of the nodes?' },
    });
  }));

test.each([
  ['a follower', [], 'follower'],
  ['the leader in Slow', ['pace 20'], 'leader'],
  ['the leader if only a timeout detects it', ['timing paper'], 'leader'],
  ['the leader in step mode', ['step on'], 'leader'],
  ['the leader if no quorum remains', ['kill follower'], 'leader'],
])('the window receives the kill of %s without a delay', (_name, setup, role) =>
  withCluster(setup, async (leader, [follower]) => {
    const victim = role === 'leader' ? leader : follower;
    await run(`kill n${victim}`);
    await sleep(20);
    expect(node(victim).process.state).toBe('crashed');
  }),
);

test('a reset is no failover, so the window receives it without a delay', () =>
  withCluster([], async () => {
    const { clusterId } = view;
    void run('reset');
    await sleep(50);
    expect(view.clusterId).not.toBe(clusterId);
  }));
