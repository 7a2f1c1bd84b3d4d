// Client IDs, base64 comparisons, unknown fields, SLOWLOG and forwarded membership changes, on three nodes with a password.
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { freePort } from '../../support/free-ports.ts';
import { RespConnection } from '../server/redis/resp-connection.ts';
import { type InProcessCluster, type InProcessNode, startCluster } from './in-process-cluster.ts';
import { JsonClient } from './json-client.ts';

const password = 'secret';
let cluster: InProcessCluster;
let leader: JsonClient;
let follower: JsonClient;

async function connect({ node }: InProcessNode) {
  const client = new JsonClient(node.clientAddress);
  await client.ask({ command: 'auth', password });
  return client;
}

function libraryClient(options: object = {}) {
  const addresses = cluster.nodes.map(({ node }) => node.clientAddress);
  const client = createClient({ addresses, password, ...options });
  onTestFinished(() => client.close());
  return client;
}

beforeAll(async () => {
  cluster = await startCluster(3, { password });
  const elected = await cluster.elected();
  leader = await connect(elected);
  follower = await connect(cluster.nodes.find((node) => node !== elected) as InProcessNode);
});

afterAll(async () => {
  leader.close();
  follower.close();
  await cluster.close();
});

describe('writes with a client ID', () => {
  test('apply once, also through a follower and in either letter case', async () => {
    const client = randomUUID();
    const incr = { command: 'incr', key: 'once', client, seq: 2 ** 53 - 2, forward: true };
    expect(await follower.ask(incr)).toMatchObject({ value: 1 });
    expect(await leader.ask({ ...incr, client: client.toUpperCase() })).toMatchObject({ value: 1 });
    expect(await follower.ask({ ...incr, seq: 2 ** 53 - 1 })).toMatchObject({ value: 2 });
    expect(await leader.ask(incr)).toMatchObject({ status: 'error' });
    expect(await leader.ask({ command: 'get', key: 'once' })).toMatchObject({ value: 2 });
  });

  test.each([{ client: 'me', seq: 1 }, { seq: undefined }, { seq: -1 }, { seq: 1, session: '5-1' }])(
    'are rejected with %o',
    async (fields) => {
      const reply = await leader.ask({ command: 'incr', key: 'k', client: randomUUID(), ...fields });
      expect(reply).toMatchObject({ code: 'INVALID_ARGUMENT' });
    },
  );

  test('start at firstSequence, and concurrent ones use the following IDs', async () => {
    const prefix = randomUUID().slice(0, -8);
    const options = { clientId: `${prefix}ffffffff`, firstSequence: 7, writesInFlightMax: 2 };
    const client = libraryClient(options);
    await Promise.all([client.incr('lanes'), client.incr('lanes')]);
    expect(await libraryClient(options).incr('lanes')).toMatchObject({ value: 1n });
    const session = { client: `${prefix}00000000`, seq: 7 };
    expect(await libraryClient().incr('lanes', 1, { session })).toMatchObject({ value: 2n });
    await Promise.all(Array.from({ length: 20 }, () => client.incr('lanes')));
    expect(await client.get('lanes')).toMatchObject({ value: 22 });
    expect(() => libraryClient({ clientId: 'me' })).toThrow('is not a UUID');
  });
});

describe('cas with "encoding":"base64"', () => {
  const cas = { command: 'cas', key: 'cas', value: '/w==', encoding: 'base64' };
  const set = (value: string) => leader.ask({ command: 'set', key: 'cas', value });

  test('decodes expected, alone and in a transaction', async () => {
    await set('a');
    expect(await leader.ask({ ...cas, expected: 'Yg==' })).toMatchObject({ success: false });
    expect(await leader.ask({ ...cas, expected: 'YQ==' })).toMatchObject({ success: true });
    const then = [{ ...cas, expected: '/w==', value: { n: 1 } }];
    expect(await leader.ask({ command: 'txn', then })).toMatchObject({ results: [{ success: true }] });
    expect(await leader.ask({ command: 'get', key: 'cas' })).toMatchObject({ value: { n: 1 } });
  });

  test('reads expected as text only if expected_encoding says so, whatever the key holds', async () => {
    await set('blue');
    expect(await leader.ask({ ...cas, expected: 'blue' })).toMatchObject({ success: false });
    expect(await leader.ask({ ...cas, expected: 'not base64' })).toMatchObject({
      message: expect.stringContaining('"expected_encoding":"text"'),
    });
    expect(await leader.ask({ ...cas, expected: 'blue', expected_encoding: 'text' })).toMatchObject({
      success: true,
    });
  });

  test('decodes expected in a session, but not the text that the library sends', async () => {
    await set('a');
    const { id } = await libraryClient().openSession();
    expect(await leader.ask({ ...cas, expected: 'YQ==', session: id, seq: 1 })).toMatchObject({
      success: true,
    });
    await set('a');
    const client = libraryClient({ sessions: false });
    expect(await client.cas('cas', 'YQ==', Uint8Array.of(255))).toMatchObject({ swapped: false });
    await set('YQ==');
    expect(await client.cas('cas', 'YQ==', Uint8Array.of(255))).toMatchObject({ swapped: true });
  });
});

describe('unknown fields', () => {
  const extra = { comment: 'x', trace_id: 7, batch: 1, timestamp: 5, keys: 2 };
  const item = { key: 'extra', value: 1, ...extra };

  test.each([
    { command: 'set', ...item, revision: 3 },
    { command: 'incr', key: 'extra' },
    { command: 'delete', key: 'extra' },
    { command: 'bulk_set', items: [item] },
    // biome-ignore lint/suspicious/noThenProperty: a field of the protocol.
    { command: 'txn', compare: [item], then: [{ command: 'set', ...item }] },
    { command: 'scan' },
    { command: 'watch', key: 'never written' },
  ])('are ignored by $command', async (request) => {
    expect(await leader.ask({ ...request, ...extra })).toMatchObject({ status: 'ok' });
  });

  test.each([
    ['ttlMs', { command: 'set', key: 'k', value: 1 }],
    ['tll_ms', { command: 'set', key: 'k', value: 1 }],
    ['onyl_if', { command: 'set', key: 'k', value: 1 }],
    ['if_absent', { command: 'set', key: 'k', value: 1 }],
    ['encodng', { command: 'set', key: 'k', value: 'YQ==' }],
    ['ttl_ms', { command: 'incr', key: 'k' }],
    ['expected', { command: 'delete', key: 'k' }],
    ['conditions', { command: 'txn', else: [{ command: 'delete', key: 'k' }] }],
    ['prefx', { command: 'scan' }],
    ['fromRevision', { command: 'watch' }],
  ])('are rejected when they are a near miss: %s', async (field, request) => {
    expect(await leader.ask({ ...request, [field]: 1 })).toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining(`"${field}"`),
    });
  });

  test('are ignored in the options of the library', async () => {
    const options = { label: 'x', command: 'ping', id: {} } as object;
    const client = libraryClient(options);
    await client.set('option:a', 1, options);
    await client.bulkSet([['option:b', 2, options]], options);
    await client.txn({ success: [{ command: 'incr', key: 'option:a' }], ...{ label: 'x' } }, options);
    client.watch(options).close();
    expect(await client.get('option:a', options)).toMatchObject({ value: 2 });
    expect((await client.scanPage({ prefix: 'option:', ...options })).items).toHaveLength(2);
    await expect(client.set('k', 1, { tllMs: 5 } as object)).rejects.toThrow('no option tllMs');
    expect(() => libraryClient({ pasword: 'x', password: undefined })).toThrow('unknown option pasword');
  });
});

test('SLOWLOG lists commands according to its settings', async () => {
  const redis = new RespConnection(Number(cluster.leader().node.clientAddress.split(':')[1]));
  onTestFinished(() => redis.close());
  const ask = async (line: string) => (await redis.pipeline([line.split(' ')]))[0];
  await ask(`AUTH ${password}`);
  expect(await ask('CONFIG SET slowlog-max-len 5 slowlog-log-slower-than x')).toContain('into an integer');
  expect(await ask('CONFIG GET slowlog-max-len')).toContain('\r\n128\r\n');
  expect(await ask('CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 2')).toBe('+OK\r\n');
  for (const pattern of ['first', 'second', 'x'.repeat(130)]) await ask(`KEYS ${pattern}`);
  expect(await ask('SLOWLOG LEN')).toBe(':2\r\n');
  expect(await ask('SLOWLOG GET')).toMatch(/^\*2\r\n\*6\r\n.*x\.\.\. \(2 more bytes\).*second/s);
  expect(await ask('SLOWLOG GET 1')).not.toContain('second');
  await ask('CONFIG SET slowlog-log-slower-than -1');
  expect(await ask('SLOWLOG RESET')).toBe('+OK\r\n');
  await ask('KEYS first');
  expect(await ask('SLOWLOG GET -1')).toBe('*0\r\n');
});

test('a follower forwards a membership change on request', async () => {
  const add = {
    command: 'member_add',
    node_id: 4,
    client_address: `127.0.0.1:${await freePort()}`,
    peer_address: `127.0.0.1:${await freePort()}`,
  };
  expect(await follower.ask(add)).toMatchObject({ status: 'redirect' });
  expect(await follower.ask({ ...add, id: 'add', forward: true })).toMatchObject({
    id: 'add',
    success: true,
    members: [{ id: 1 }, { id: 2 }, { id: 3 }, { id: 4 }],
  });
  expect(await follower.ask({ ...add, forward: true })).toMatchObject({ refusal: 'alreadyMember' });
  expect(await follower.ask({ command: 'member_remove', node_id: 4, forward: true })).toMatchObject({
    success: true,
  });
});
