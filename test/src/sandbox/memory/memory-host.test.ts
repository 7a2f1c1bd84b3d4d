import { expect, test } from 'vitest';
import { ExitCode } from '../../../../engine/protocol/control/control.ts';
import { createMemoryHost } from '../../../../src/sandbox/memory/memory-host.ts';
import { dataDirOf, MemoryCluster } from './memory-cluster.ts';

const OK = '+OK\r\n';
const ONE = '$1\r\n1\r\n';

async function elected(seed = 1) {
  const cluster = await new MemoryCluster(createMemoryHost({ seed })).start();
  await cluster.host.advance(2000);
  const { leader, host } = cluster;
  const [follower, other] = cluster.ids.filter((id) => id !== leader);
  return { cluster, host, leader, follower, other };
}

const setLinks = (cluster, id, peers, effect) => {
  const links = peers.map((peer) => ({ id: `link-${peer}`, peer, direction: 'both', effect }));
  return cluster.ask(id, { type: 'setFaults', faults: { disk: [], links } });
};
const setDisk = (cluster, id, effect) => {
  const disk = [{ id: 'disk', operations: ['sync'], effect }];
  return cluster.ask(id, { type: 'setFaults', faults: { disk, links: [] } });
};

test('the nodes elect a leader only when virtual time advances, and replicate a write', async () => {
  const cluster = await new MemoryCluster(createMemoryHost()).start();
  expect(cluster.host.clock.now()).toBe(0);
  expect(cluster.leader).toBeUndefined();
  await cluster.host.advance(2000);
  expect(cluster.host.clock.now()).toBe(2000);
  expect(await cluster.run(cluster.leader, 'SET x 1')).toBe(OK);
  for (const id of cluster.ids) expect(await cluster.run(id, 'GET x')).toBe(ONE);
});

test('a killed node does nothing further, and recovers its log when it restarts', async () => {
  const { cluster, host, leader } = await elected();
  const connection = await cluster.command(leader, 'SET x 1');
  await host.advance(200);
  const killed = cluster.node(leader);
  const { lastIndex } = killed.status.raft;
  killed.process.kill();
  await host.idle();
  const before = [killed.status, killed.events.length];
  await host.advance(2000);
  expect([killed.status, killed.events.length]).toEqual(before);
  expect(killed.exit).toMatchObject({ code: null, signal: 'SIGKILL' });
  expect(connection).toMatchObject({ text: OK, isClosed: true });
  expect((await cluster.command(leader, 'PING')).error.code).toBe('ECONNREFUSED');
  expect(await cluster.run(cluster.leader, 'SET y 1')).toBe(OK);

  await cluster.start(leader);
  expect(cluster.node(leader).events).toContainEqual(expect.objectContaining({ type: 'started', lastIndex }));
  await host.advance(500);
  expect(await cluster.run(leader, 'GET y')).toBe(ONE);
});

test('a paused leader is replaced, and answers when it resumes', async () => {
  const { cluster, host, leader } = await elected();
  await cluster.node(leader).process.pause();
  const ping = await cluster.command(leader, 'PING');
  await host.advance(3000);
  expect(cluster.leader).not.toBe(leader);
  expect(ping.text).toBe('');
  cluster.node(leader).process.resume();
  await host.advance(200);
  expect(ping.text).toBe('+PONG\r\n');
  expect(cluster.node(leader).status.raft.role).toBe('follower');
});

test('a leader that stops transfers its leadership', async () => {
  const { cluster, leader, follower, other } = await elected();
  await cluster.ask(leader, { type: 'stop' });
  expect(cluster.node(leader).exit).toMatchObject({ code: ExitCode.stopped });
  expect([follower, other]).toContain(cluster.leader);
});

test('a partitioned leader acknowledges nothing, and catches up when the partition heals', async () => {
  const { cluster, host, leader, follower, other } = await elected();
  await setLinks(cluster, leader, [follower, other], { kind: 'cut' });
  const lost = await cluster.command(leader, 'SET x 2');
  await host.advance(3000);
  expect(lost.text).not.toBe(OK);
  expect(await cluster.run(cluster.leader, 'SET x 1')).toBe(OK);
  await setLinks(cluster, leader, [], null);
  await host.advance(1000);
  expect(await cluster.run(leader, 'GET x')).toBe(ONE);
});

test('a link delay postpones a commit by one round trip', async () => {
  const { cluster, host, leader, follower, other } = await elected();
  await setLinks(cluster, leader, [follower, other], { kind: 'delay', delayMs: 20, jitterMs: 0 });
  const reply = await cluster.command(leader, 'SET x 1');
  await host.advance(39);
  expect(reply.text).toBe('');
  await host.advance(1);
  expect(reply.text).toBe(OK);
});

test('a failed fsync stops the node', async () => {
  const { cluster, leader, follower } = await elected();
  await setDisk(cluster, follower, { kind: 'error', code: 'EIO' });
  expect(await cluster.run(leader, 'SET x 1')).toBe(OK);
  expect(cluster.node(follower).exit).toMatchObject({ code: ExitCode.diskFailed });
  expect(cluster.node(follower).events).toContainEqual(
    expect.objectContaining({ type: 'diskFailed', code: 'EIO' }),
  );
});

test('a power cut keeps synced entries, and discards entries whose fsync did nothing', async () => {
  const { cluster, leader, follower } = await elected();
  await cluster.run(leader, 'SET x 1');
  const synced = cluster.node(follower).status.raft.lastIndex;
  await setDisk(cluster, follower, { kind: 'lyingSync' });
  for (let count = 0; count < 10; count++) await cluster.run(leader, 'SET y 1');
  await cluster.ask(follower, { type: 'act', action: { kind: 'powerCut', seed: 7 } });
  expect(cluster.node(follower).exit).toMatchObject({ code: ExitCode.powerCut });
  await cluster.start(follower);
  const { lastIndex } = cluster.node(follower).events.find(({ type }) => type === 'started');
  expect(lastIndex).toBeGreaterThanOrEqual(synced);
  expect(lastIndex).toBeLessThan(synced + 10);
  expect(await cluster.run(follower, 'GET y')).toBe(ONE);
});

test('a node repairs a corrupted record, and a removed directory, from the leader', async () => {
  const { cluster, host, leader, follower } = await elected();
  for (const key of ['x', 'y', 'z']) await cluster.run(leader, `SET ${key} 1`);
  const corrupt = () =>
    host.launcher.runTask([
      '--corrupt-record',
      JSON.stringify({ folder: dataDirOf(follower), index: 2, seed: 1 }),
    ]);
  cluster.node(follower).process.kill();
  expect(JSON.parse(await corrupt())).toMatchObject({ index: 2 });
  await cluster.start(follower);
  expect(cluster.node(follower).events).toContainEqual(
    expect.objectContaining({ type: 'started', lastIndex: 1 }),
  );
  await host.advance(1000);
  expect(await cluster.run(follower, 'GET z')).toBe(ONE);

  cluster.node(follower).process.kill();
  host.removeDirectory(dataDirOf(follower));
  await expect(corrupt()).rejects.toThrow('the node has no log');
  await cluster.start(follower);
  await host.advance(1000);
  expect(await cluster.run(follower, 'GET z')).toBe(ONE);
});

test('a node with invalid settings exits and names the setting', async () => {
  const cluster = await new MemoryCluster(createMemoryHost(), { heartbeatIntervalMs: 0 }).start(1);
  expect(cluster.node(1).exit.code).toBe(ExitCode.badConfiguration);
  expect(cluster.node(1).exit.errorTail).toContain('heartbeatIntervalMs');
});

test('the same seed gives the same trace, and another seed a different one', async () => {
  const traceOf = async (seed: number) => {
    const { cluster, host, leader, follower, other } = await elected(seed);
    await setLinks(cluster, follower, [leader, other], { kind: 'loss', probability: 0.3 });
    await cluster.run(leader, 'SET x 1');
    cluster.node(leader).process.kill();
    await host.advance(2000);
    await cluster.start(leader);
    await host.advance(1000);
    return JSON.stringify(cluster.trace);
  };
  const first = await traceOf(7);
  expect(await traceOf(7)).toBe(first);
  expect(await traceOf(8)).not.toBe(first);
});

test('with an injected real clock, the nodes run without calls of advance', async () => {
  let now = 0;
  const timers = new Set<{ at: number; run: () => void }>();
  const after = (ms: number, run: () => void) => {
    const timer = { at: now + ms, run };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const cluster = await new MemoryCluster(createMemoryHost({ realTime: { now: () => now, after } })).start();
  while (now < 2000) {
    const [timer] = [...timers].sort((a, b) => a.at - b.at);
    timers.delete(timer);
    now = timer.at;
    timer.run();
    await cluster.host.idle();
  }
  expect(cluster.leader).toBeDefined();
  await cluster.host.close();
  expect(timers.size).toBe(0);
});
