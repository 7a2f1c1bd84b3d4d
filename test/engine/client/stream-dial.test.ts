// The client library on nodes in memory.
import { expect, onTestFinished, test } from 'vitest';
import { ClusterClient } from '../../../engine/client/cluster-client.ts';
import { streamDial } from '../../../engine/client/stream-dial.ts';
import { createMemoryHost } from '../../../src/sandbox/memory/memory-host.ts';
import { addressOf, MemoryCluster } from '../../src/sandbox/memory/memory-cluster.ts';

async function connect(nodeId: number) {
  const { host } = await new MemoryCluster(createMemoryHost()).start();
  await host.advance(2000);
  const client = new ClusterClient({ addresses: [addressOf(nodeId)] }, streamDial(host.dial));
  const ticker = setInterval(() => void host.advance(10), 1);
  onTestFinished(() => {
    clearInterval(ticker);
    client.close();
    return host.close();
  });
  return client;
}

test('a client writes, reads and watches over streams in memory', async () => {
  const client = await connect(1);
  const watch = client.watch({ key: 'greeting' });
  await watch.started;
  await client.set('greeting', 'grüß 🌍');
  expect((await client.get('greeting')).value).toBe('grüß 🌍');
  expect((await watch.next()).value).toMatchObject({ type: 'put', key: 'greeting', value: 'grüß 🌍' });
});

test('a write to an address without a node fails with a definite outcome', async () => {
  const client = await connect(9);
  await expect(client.set('x', '1', { deadlineMs: 100 })).rejects.toMatchObject({
    outcome: 'definite',
    message: expect.stringContaining('connection refused'),
  });
});
