import { expect, test } from 'vitest';
import { DEFAULT_RULES } from '../../../engine/protocol/control/stepping.ts';
import { createMemoryHost } from '../../../src/sandbox/memory/memory-host.ts';
import { createSandboxHost } from '../../../src/sandbox/sandbox-host.ts';
import { dataDirOf, MemoryCluster } from './memory/memory-cluster.ts';

/** Returns a sandbox in step mode in which n1 leads. */
async function sandbox(switches = {}) {
  const rules = { ...DEFAULT_RULES, ...switches };
  const cluster = await new MemoryCluster(
    createSandboxHost(() => rules),
    { stepping: true },
  ).start();
  await cluster.step(1, { kind: 'timeout' });
  await cluster.settle();
  expect(cluster.leader).toBe(1);
  return { cluster, rules };
}

async function write(cluster, line: string): Promise<void> {
  const reply = await cluster.command(1, line);
  await cluster.step(1, { kind: 'timeout' });
  await cluster.settle();
  expect(reply.text).toBe('+OK\r\n');
}

async function restart(cluster, id: number, how: 'kill' | 'powerCut') {
  if (how === 'kill') cluster.node(id).process.kill();
  else await cluster.ask(id, { type: 'act', action: { kind: 'powerCut', seed: 1 } });
  await cluster.start(id);
  await cluster.step(id, { kind: 'quiesce' });
  return cluster.node(id).status.raft;
}

test('without fsync, an entry survives a kill but not a power cut, and the term survives both', async () => {
  const { cluster } = await sandbox({ 'fsync-before-reply': false });
  await write(cluster, 'SET x 1');
  const { lastIndex } = cluster.node(2).status.raft;
  expect(lastIndex).toBeGreaterThan(0);
  expect(await restart(cluster, 2, 'kill')).toMatchObject({ lastIndex, currentTerm: 1 });
  expect(await restart(cluster, 2, 'powerCut')).toMatchObject({ lastIndex: 0, currentTerm: 1 });
});

test('the predicted recovery includes the entries in the page cache', async () => {
  const { cluster } = await sandbox({ 'fsync-before-reply': false });
  await write(cluster, 'SET x 1');
  const { lastIndex } = cluster.node(2).status.raft;
  cluster.node(2).process.kill();
  const request = { folder: dataDirOf(2), clusterId: 'memory', nodeId: 2, wasMember: true };
  const report = await cluster.host.launcher.runTask(['--predict-recovery', JSON.stringify(request)]);
  expect(JSON.parse(report).steps).toContainEqual({ kind: 'readLog', entries: { from: 1, to: lastIndex } });
});

test('an fsync covers earlier unsynced entries, and the commit index is volatile', async () => {
  const { cluster, rules } = await sandbox({ 'fsync-before-reply': false });
  await write(cluster, 'SET x 1');
  rules['fsync-before-reply'] = true;
  await write(cluster, 'SET y 1');
  const { lastIndex, commitIndex } = cluster.node(1).status.raft;
  expect(commitIndex).toBe(lastIndex);
  expect(await restart(cluster, 1, 'powerCut')).toMatchObject({ lastIndex, commitIndex: 0 });
});

test('a leader appends no entry for an expired key', async () => {
  const { cluster } = await sandbox();
  await write(cluster, 'SET x 1 PX 100');
  const { lastIndex } = cluster.node(1).status.raft;
  await cluster.host.advance(1000);
  expect(cluster.node(1).status.raft.lastIndex).toBe(lastIndex);
});

test('a node whose committed entry is overwritten raises an alarm and keeps running', async () => {
  const { cluster } = await sandbox({ 'election-restriction': false, 'leader-noop': true });
  await cluster.command(1, 'SET x 1');
  await cluster.settle(({ to }) => to === 3);
  await cluster.step(3, { kind: 'timeout' });
  await cluster.settle();
  expect(cluster.leader).toBe(3);
  expect(cluster.node(1).events).toContainEqual(
    expect.objectContaining({ type: 'alarmRaised', alarm: 'diverged' }),
  );
  expect(cluster.node(1).exit).toBeNull();
});

test('unlike a production leader, a sandbox leader draws no cluster UID and keeps its leadership when it stops', async () => {
  const observe = async (host) => {
    const cluster = await new MemoryCluster(host).start();
    await host.advance(2000);
    const { leader } = cluster;
    await cluster.run(leader, 'SET x 1');
    const status = await cluster.run(leader, '{"command":"status"}');
    await cluster.ask(leader, { type: 'stop' });
    return { hasUid: status.includes('"origin"'), hasSuccessor: cluster.leader !== undefined };
  };
  expect(await observe(createMemoryHost())).toEqual({ hasUid: true, hasSuccessor: true });
  expect(await observe(createSandboxHost(() => DEFAULT_RULES))).toEqual({
    hasUid: false,
    hasSuccessor: false,
  });
});
