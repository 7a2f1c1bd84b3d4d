// Step mode on production nodes in their own processes.
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { openCluster } from '../../../src/backend/cluster/open-cluster.ts';
import { Supervisor } from '../../../src/backend/cluster/supervisor.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import type { NodeLauncher } from '../../../src/cluster/local/node-launcher.ts';
import { JsonClient } from '../../engine/node/json-client.ts';
import { eventually, program } from './harness.ts';

const REQUEST_TIMEOUT_MS = 1000;
const viaJson = <T>(value: T): T => JSON.parse(JSON.stringify(value));

/** Three followers in term 0. Every control message passes through JSON. */
async function startStepping(settings = {}) {
  const real = createChildProcessLauncher({ entryPath: await program('engine-node.js') });
  const launcher: NodeLauncher = {
    ...real,
    launch(launch) {
      const { listener } = launch;
      const child = real.launch({
        ...launch,
        settings: { ...launch.settings, ...settings },
        listener: { ...listener, onMessage: (message) => listener.onMessage(viaJson(message)) },
      });
      return { ...child, send: (message) => child.send(viaJson(message)) };
    },
  };
  const { folder, ports, choosePorts } = await openCluster({ launcher, dataDir: null, ports: 'any' });
  const statuses = new Map<number, NodeStatus>();
  const ignore = () => {};
  const supervisor = new Supervisor({
    folder,
    ports,
    choosePorts,
    launcher,
    listener: {
      onStatus: (status) => statuses.set(status.nodeId, status),
      onProcess: ignore,
      onEvents: ignore,
      onRemark: ignore,
      onCluster: ignore,
      onGone: ignore,
    },
  });
  onTestFinished(async () => {
    supervisor.killAll();
    await eventually('the nodes exit', () => supervisor.processes().every(({ pid }) => pid === 0));
    await folder.close();
  });
  const { stepper } = supervisor;
  await expect(stepper.deliver('all')).rejects.toThrow('not in step mode');
  await stepper.enter();
  await supervisor.startAll();
  return {
    supervisor,
    stepper,
    raft: (id: number) => (statuses.get(id) as NodeStatus).raft,
    held: () => stepper.held.map(({ id, from, to, type }) => `${id} ${from}>${to} ${type}`),
    deliver: async (from: number, to: number) => (await stepper.deliver({ from, to }))[0],
    /** Resolves when the request has caused a message. */
    async request(id: number, request: object) {
      const client = new JsonClient(supervisor.processes()[id - 1]?.clientAddress ?? '');
      onTestFinished(() => client.close());
      const heldBefore = stepper.held.length;
      const reply = client.ask(request);
      await eventually('a message is held', () => stepper.held.length > heldBefore);
      await stepper.quiesce();
      return { reply };
    },
  };
}

test('an election advances message by message, and a message outlives its sender', async () => {
  const { supervisor, stepper, raft, held, deliver, request } = await startStepping();
  expect(await stepper.timeout(1)).toMatchObject([{ text: expect.stringContaining('pre-votes for term 1') }]);
  expect(held()).toEqual(['1 1>2 PreVote', '2 1>3 PreVote']);

  await expect(stepper.deliver({ id: 9 })).rejects.toThrow('No message with ID 9 is held');
  await expect(stepper.drop({ from: 2, to: 1 })).rejects.toThrow('No message from n2 to n1 is held');
  await expect(stepper.duplicate(9)).rejects.toThrow('No message with ID 9 is held');
  await expect(stepper.timeout(9)).rejects.toThrow('There is no n9');
  await supervisor.pause(3);
  await expect(stepper.deliver({ id: 2 })).rejects.toThrow('n3 is paused');
  supervisor.resume(3);
  expect(held()).toEqual(['1 1>2 PreVote', '2 1>3 PreVote']);

  await stepper.drop({ id: 2 });
  await deliver(1, 2);
  await deliver(2, 1);
  expect(held()).toEqual(['4 1>2 RequestVote', '5 1>3 RequestVote']);
  await stepper.duplicate(4);
  expect(await deliver(1, 2)).toMatchObject({
    text: 'n2 advanced to term 1. n2 voted for n1 in term 1.',
    rule: 'One vote per term (§5.2)',
  });
  expect(raft(2)).toMatchObject({ currentTerm: 1, votedFor: 1, hardStateSynced: true });
  expect((await deliver(1, 2))?.text).toBe('n2 repeated its vote for n1 in term 1.');
  expect((await deliver(2, 1))?.text).toBe('n1 has 2 of 3 votes and became the leader of term 1.');
  await stepper.settle();
  expect(held()).toEqual([]);

  await stepper.timeout(3);
  expect((await deliver(3, 2))?.text).toContain('because it knows a leader, n1');
  await stepper.drop('all');

  await request(1, { command: 'set', key: 'k', value: 1 });
  expect(stepper.held[0]?.fields).toEqual({
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries: '[2@1]',
    leaderCommit: 1,
  });
  await supervisor.kill(1);
  await expect(stepper.timeout(1)).rejects.toThrow('n1 is not running');
  expect((await deliver(1, 2))?.text).toContain('n2 appended entry 2.');
  expect((await deliver(2, 1))?.text).toContain('lost, because n1 is not running');
  await stepper.timeout(2);
  await stepper.drop('all');

  await stepper.timeout(3);
  expect((await deliver(3, 2))?.rule).toBe('Election restriction (§5.4.1)');
  await stepper.drop('all');
  await stepper.timeout(2);
  await stepper.settle();
  expect(raft(2)).toMatchObject({ role: 'leader', currentTerm: 2, commitIndex: 3 });

  await supervisor.restart(1);
  expect(stepper.held).toMatchObject([{ from: 2, to: 1, type: 'AppendEntries' }]);
  expect(raft(1)).toMatchObject({ role: 'follower', currentTerm: 1 });
  await supervisor.faults.partition([[1]]);
  expect((await deliver(2, 1))?.text).toContain('the link from n2 to n1 is cut');

  await supervisor.heal();
  expect(stepper.isOn).toBe(false);
  await eventually('n1 catches up in real time', () => raft(1).lastApplied >= 3);
});

test('requests wait without a timeout or a lease, and snapshots and forwarded writes are held', async () => {
  const { supervisor, stepper, raft, held, request } = await startStepping({
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    leaseReads: true,
    // Otherwise the leader keeps a snapshot interval of entries for a follower that is behind.
    snapshotLogBytes: 0,
    snapshotTrailingBytes: 0,
  });
  await stepper.timeout(1);
  await stepper.settle();
  await supervisor.faults.partition([[3]]);
  // A follower forwards the writes of Redis clients.
  const redis = connect(Number(supervisor.processes()[1]?.clientAddress.split(':')[1]), '127.0.0.1');
  onTestFinished(() => void redis.destroy());
  const written = once(redis, 'data');
  redis.write('SET k forwarded\r\n');
  await eventually('the write is forwarded', () => stepper.held.length > 0);
  expect(stepper.held).toMatchObject([{ from: 2, to: 1, type: 'Propose' }]);
  // Longer than the request timeout and the election timeout of n3 would be in real time.
  await sleep(1.5 * REQUEST_TIMEOUT_MS);
  expect(stepper.held).toHaveLength(1);
  await stepper.settle();
  expect(String(await written)).toBe('+OK\r\n');

  await stepper.timeout(1);
  await stepper.settle();
  const read = await request(1, { command: 'get', key: 'k' });
  await stepper.settle();
  expect(await read.reply).toMatchObject({ status: 'ok', value: 'forwarded' });

  await supervisor.act(1, { kind: 'snapshot' });
  await supervisor.faults.clear(3);
  await stepper.timeout(1);
  const texts = (await stepper.settle()).map(({ text }) => text);
  expect(texts.join('\n')).toContain('n3 installed the snapshot up to index 2.');
  expect(raft(3).lastApplied).toBe(2);

  await stepper.timeout(1);
  const id = stepper.held[0]?.id ?? 0;
  while (stepper.held.length < 500) await stepper.duplicate(id);
  await expect(stepper.duplicate(id)).rejects.toThrow('Too many messages are held');
  await stepper.timeout(1);
  expect(stepper.held).toHaveLength(500);
  await stepper.drop('all');

  const released = await request(1, { command: 'set', key: 'k', value: 'released' });
  await stepper.leave();
  expect(held()).toEqual([]);
  expect(await released.reply).toMatchObject({ status: 'ok' });

  await stepper.enter();
  await stepper.settle();
  await stepper.timeout(2);
  // A message that was on the network when step mode began is held when it arrives, which can be after `settle`.
  expect(stepper.held.filter(({ type }) => type === 'PreVote')).toMatchObject([
    { from: 2, to: 1 },
    { from: 2, to: 3 },
  ]);
});
