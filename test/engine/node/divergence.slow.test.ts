// Nodes whose logs have equal indexes and terms but different commands, on real files and sockets. [L12]
import { rm } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { EntryKind } from '../../../engine/raft/types.ts';
import { writeLog } from '../../../engine/storage/repair/write-log.ts';
import { ask } from '../../integration/cluster/raw-connection.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { startCluster, stopWithoutTransfer } from './in-process-cluster.ts';

const OWN = ['100'];
const SHARED = ['1', '1', '1', '1'];

/** Stops a new cluster, and gives each node a log of term 9 that increments the counter by the listed amounts. */
async function stoppedWith(histories: string[][], { isCommitted = true } = {}) {
  const cluster = await startCluster();
  onTestFinished(() => cluster.close());
  for (const { node } of cluster.nodes) await stopWithoutTransfer(node);
  for (const [at, amounts] of histories.entries()) {
    const { dataDir } = cluster.nodes[at].node.config;
    const entries = amounts.map((by, position) => {
      const { data } = encodeProposal({ command: { type: 'incr', key: 'counter', by }, session: null }, 5);
      return { index: position + 1, term: 9, kind: EntryKind.command, data };
    });
    const log = { snapshot: null, entries, currentTerm: 9, committedIndex: isCommitted ? entries.length : 0 };
    await rm(`${dataDir}/closing-mark`, { force: true });
    await writeLog(createNodeFileSystem(), dataDir, new Uint8Array(8).fill(at + 1), log);
  }
  const nodeOf = (id: number) => cluster.nodes[id - 1].node;
  return {
    ...cluster,
    status: (id: number) => nodeOf(id).status(),
    stop: (id: number) => stopWithoutTransfer(nodeOf(id)),
    read: (id: number, consistency = 'linearizable') =>
      ask(nodeOf(id).config.client, { command: 'get', key: 'counter', consistency, forward: true }),
  };
}

test.each([true, false])(
  'a diverged node applies no entry of the leader and serves no read, also after a restart (committed: %s)',
  async (isCommitted) => {
    const { restart, status, stop, read } = await stoppedWith([OWN, SHARED, SHARED], { isCommitted });
    for (const id of [2, 3]) await restart(id);
    await waitUntil('a leader', () => status(2).raft.lastApplied > SHARED.length);
    await restart(1);
    while (!status(1).alarms.includes('diverged')) expect(await read(1)).not.toHaveProperty('value');
    expect(status(1).raft.lastIndex).toBe(OWN.length);
    expect(await read(2)).toMatchObject({ value: 4 });

    for (const id of [1, 2, 3]) await stop(id);
    await restart(1);
    expect(status(1).alarms).toEqual(['diverged']);
    for (const consistency of ['linearizable', 'stale'])
      expect(await read(1, consistency)).toMatchObject({ status: 'redirect', leader: null });
  },
);

test('healthy nodes under a diverged leader recover by themselves', async () => {
  const longer = [...OWN, ...SHARED];
  const { restart, status, stop, read } = await stoppedWith([longer, SHARED, SHARED]);
  await restart(1);
  for (const id of [2, 3]) {
    await restart(id);
    await waitUntil(`n${id} is fenced against n1`, () => status(id).alarms.includes('diverged'));
    await stop(id);
  }
  for (const id of [2, 3]) await restart(id);
  await waitUntil('only n1 is fenced', () =>
    [1, 2, 3].every((id) => status(id).alarms.includes('diverged') === (id === 1)),
  );
  for (const id of [2, 3]) expect(await read(id)).toMatchObject({ value: 4 });

  for (const id of [2, 3]) await stop(id);
  await restart(2);
  expect(status(2).alarms).toEqual([]);
});

test('a fenced node with the longest log leads a node with the same history once the diverged leader is down', async () => {
  const { restart, status, stop, read } = await stoppedWith([
    [...OWN, ...SHARED],
    SHARED,
    SHARED.slice(0, 2),
  ]);
  for (const id of [1, 2]) await restart(id);
  await waitUntil('n2 is fenced against n1', () => status(2).alarms.includes('diverged'));
  await stop(1);
  await restart(3);
  await waitUntil('n3 has caught up', () => status(3).raft.lastApplied > SHARED.length);
  await waitUntil('the fence is lifted', () => !status(2).alarms.includes('diverged'));
  expect(await read(3)).toMatchObject({ value: 4 });
});
