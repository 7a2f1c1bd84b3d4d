// A real node on an emptied folder: it says so, catches up, and is a voter again; half-way it is none. [E14]
import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

let cluster: InProcessCluster | null = null;

afterEach(async () => {
  await cluster?.close();
  cluster = null;
});

/** Deletes the whole folder, or its logs alone: what a clean-up job for `*.log` takes. */
async function wipe(folder: string, logsAlone: boolean): Promise<void> {
  if (!logsAlone) return rm(folder, { recursive: true });
  for (const name of await readdir(folder)) if (name.endsWith('.log')) await rm(join(folder, name));
}

test.each([
  { what: 'folder', logsAlone: false },
  { what: 'log', logsAlone: true },
])(
  '[E14] a follower without its $what catches up, tells of it, and then counts for a majority',
  async ({ logsAlone }) => {
    cluster = await startCluster(3, { snapshotTrailingBytes: 0 });
    const leader = await cluster.elected();
    const client = new JsonClient(leader.node.clientAddress);
    for (let turn = 0; turn < 20; turn++) await client.ask({ command: 'set', key: `k${turn}`, value: 'v' });
    // What the wiped one needs stands in a snapshot.
    await leader.node.act({ kind: 'snapshot' });
    const wiped = cluster.nodes.find((node) => node !== leader);
    if (wiped === undefined) throw new Error('no follower');
    await wiped.node.act({ kind: 'snapshot' });
    await wiped.node.stop('to be wiped');
    await wipe(wiped.node.config.dataDir, logsAlone);
    const back = await cluster.restart(wiped.id);
    const said = (type: string) => back.events.some(({ event }) => event.type === type);
    await waitUntil('the alarm comes and goes', () => said('alarmRaised') && said('alarmCleared'));
    expect(back.node.status().keyspace.keys).toBe(20);
    const mark = join(back.node.config.dataDir, 'memory-lost');
    await waitUntil('the mark is removed', () => !existsSync(mark));
    client.close();
    // The third goes down: leader and the one that was wiped are the majority now.
    const third = cluster.nodes.find(({ id }) => id !== leader.id && id !== wiped.id);
    await third?.node.stop('not needed');
    const again = new JsonClient((await cluster.elected()).node.clientAddress);
    expect(await again.ask({ command: 'get', key: 'k19' })).toMatchObject({ value: 'v' });
    expect(await again.ask({ command: 'set', key: 'after', value: 'w' })).toMatchObject({ status: 'ok' });
    again.close();
  },
);

test('[E14] [M7] a wiped follower does not wait for a member that has left for good', async () => {
  cluster = await startCluster(4);
  const leader = await cluster.elected();
  const [wiped, gone] = cluster.nodes.filter((node) => node !== leader);
  if (wiped === undefined || gone === undefined) throw new Error('no followers');
  // It goes first and is removed then: nobody has heard its last word.
  await gone.node.stop('taken away');
  const client = new JsonClient(leader.node.clientAddress);
  const removed = await client.ask({ command: 'member_remove', node_id: gone.id });
  expect(removed).toMatchObject({ status: 'ok' });
  await wiped.node.stop('to be wiped');
  await rm(wiped.node.config.dataDir, { recursive: true });
  // Its settings still name all four.
  const back = await cluster.restart(wiped.id);
  const said = (type: string) => back.events.some(({ event }) => event.type === type);
  await waitUntil('the alarm comes and goes', () => said('alarmRaised') && said('alarmCleared'));
  expect(back.node.status().members.map(({ id }) => id)).not.toContain(gone.id);
  expect(await client.ask({ command: 'set', key: 'after', value: 'w' })).toMatchObject({ status: 'ok' });
  client.close();
});
