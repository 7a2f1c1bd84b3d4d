// A new cluster beside one that runs, and has a dead node.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { chooseNodePorts, choosePorts, HOST, reservePort } from '../../../../src/cluster/local/node-ports.ts';
import { freeBlock } from '../../../support/free-ports.ts';

test('the ports of the dead node are left to its cluster', async () => {
  const firstPort = await freeBlock([0, 1, 2, 100, 101, 102]);
  for (const offset of [1, 101]) {
    const other = createServer().listen(firstPort + offset, HOST);
    onTestFinished(() => void other.close());
    await once(other, 'listening');
  }
  const record = { client: 0, peer: 0, joined: false, told: false, present: true };
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, ...record }));
  const { ports, notes } = await choosePorts({ nodes, engine: 'quorumlab' }, { firstPort });
  expect(ports.filter(({ client }) => client === firstPort || client === firstPort + 2)).toEqual([]);
  expect(notes).toEqual([expect.stringContaining('possibly by another cluster')]);
});

test('a reserved port refuses connections and is not chosen', async () => {
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.5);
  onTestFinished(() => random.mockRestore());
  const choose = async () => (await chooseNodePorts([1], { anyPorts: true })).ports[0]?.client ?? 0;
  const port = await choose();
  const release = await reservePort(port);
  onTestFinished(() => release?.());
  await expect(once(connect(port, HOST), 'connect')).rejects.toThrow('ECONNREFUSED');
  expect(await choose()).not.toBe(port);
});
