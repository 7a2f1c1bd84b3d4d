// A node refuses writes before its keys take all memory, and takes them again when some are deleted.
import { afterEach, expect, test } from 'vitest';
import { withMemoryShare } from '../../../../engine/node/process/memory-share.ts';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import { type InProcessCluster, startCluster } from '../in-process-cluster.ts';
import { JsonClient } from '../json-client.ts';

const KIB = 1024;

let cluster: InProcessCluster | null = null;

afterEach(async () => {
  await cluster?.close();
  cluster = null;
});

test.each([
  { what: 'one long value', items: [['k0', 'x'.repeat(65 * KIB)]] },
  { what: 'many short ones', items: Array.from({ length: 1000 }, (_, at) => [`k${at}`, 1]) },
])('$what above the limit: reads and deletions work, other writes once there is room', async ({ items }) => {
  cluster = await startCluster(1, { limits: { keyspaceBytesMax: 64 * KIB } });
  const client = new JsonClient((await cluster.elected()).node.clientAddress);
  const more = { command: 'set', key: 'more', value: 'v' };
  expect(await client.ask({ command: 'bulk_set', items })).toMatchObject({ status: 'ok' });
  expect(await client.ask(more)).toMatchObject({
    code: 'NO_SPACE',
    message: expect.stringContaining('keyspaceBytesMax'),
  });
  expect(await client.ask({ command: 'get', key: 'k0' })).toMatchObject({ status: 'ok' });
  for (const [key] of items.slice(0, 100))
    expect(await client.ask({ command: 'delete', key })).toMatchObject({ status: 'ok' });
  expect(await client.ask(more)).toMatchObject({ status: 'ok' });
  client.close();
});

test('without the setting, the keys get a sixteenth of the memory', () => {
  const config = parseNodeConfig({
    ...{ clusterId: 'c', nodeId: 1, dataDir: 'n1', client: { port: 0 }, peer: { port: 0 } },
    peers: [{ id: 1, client: '127.0.0.1:1', peer: '127.0.0.1:2' }],
  });
  expect(withMemoryShare(config, 8192 * KIB).limits.keyspaceBytesMax).toBe(512 * KIB);
});

test('above the limit, what stores nothing is done, and a repetition gets its reply', async () => {
  cluster = await startCluster(1, { limits: { keyspaceBytesMax: 64 * KIB } });
  const client = new JsonClient((await cluster.elected()).node.clientAddress);
  const { session } = (await client.ask({ command: 'open_session' })) as { session?: unknown };
  const counting = { command: 'incr', key: 'n', session, seq: 1 };
  const counted = await client.ask(counting);
  await client.ask({ command: 'set', key: 'long', value: 'x'.repeat(65 * KIB) });
  expect(await client.ask(counting)).toMatchObject({ status: 'ok', index: counted.index });
  expect(await client.ask({ ...counting, seq: 2 })).toMatchObject({ code: 'NO_SPACE' });
  const txn = (...then: object[]) => client.ask({ command: 'txn', then });
  const removing = { command: 'delete', key: 'n' };
  expect(await txn(removing, { command: 'set', key: 'k', value: 'v' })).toMatchObject({ code: 'NO_SPACE' });
  expect(await txn({ command: 'get', key: 'n' }, removing)).toMatchObject({ status: 'ok' });
  expect(await client.ask({ command: 'expire', key: 'long', ttl_ms: 60_000 })).toMatchObject({
    status: 'ok',
  });
  client.close();
});
