// Lease reads on running nodes: reads without heartbeats, and a leader that goes is still followed by another.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

let cluster: InProcessCluster;

beforeAll(async () => {
  cluster = await startCluster(3, { leaseReads: true });
});

afterAll(async () => {
  await cluster.close();
});

const READS = 300;

test('[R5] reads are served without a round of heartbeats each, and see every write', async () => {
  const { node } = await cluster.elected();
  const client = new JsonClient(node.clientAddress);
  const heartbeats = (): number =>
    node.status().links.reduce((sum, { sent }) => sum + (sent.Heartbeat ?? 0), 0);
  await client.ask({ command: 'set', key: 'k', value: 0 });
  let withoutRound = 0;
  for (let turn = 1; turn <= READS; turn++) {
    if (turn % 50 === 0) await client.ask({ command: 'set', key: 'k', value: turn });
    const before = heartbeats();
    const read = await client.ask({ command: 'get', key: 'k' });
    expect(read).toMatchObject({ status: 'ok', value: turn - (turn % 50) });
    if (heartbeats() === before) withoutRound++;
  }
  // Without a lease there is none such. How many there are depends on the machine: time sends heartbeats too.
  expect(withoutRound).toBeGreaterThan(0);
  client.close();
});

test('[R6] a leader that stops hands over as ever', async () => {
  const first = await cluster.elected();
  await first.node.stop('the test says so');
  await cluster.restart(first.id);
  const { node } = await cluster.elected();
  const client = new JsonClient(node.clientAddress);
  expect(await client.ask({ command: 'get', key: 'k' })).toMatchObject({ status: 'ok', value: READS });
  client.close();
});
