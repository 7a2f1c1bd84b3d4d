// What the tab Keys asks of a cluster, with real nodes in this process.
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type Client, createClient } from '../../../../engine/client/client.ts';
import { KeyBrowser } from '../../../../src/backend/clients/key-browser.ts';
import { KeyTransfers } from '../../../../src/backend/clients/key-transfers.ts';
import { Recorder } from '../../../../src/backend/recorder/recorder.ts';
import { SHOWN_BYTES_MAX } from '../../../../src/shared/key-view.ts';
import { type InProcessCluster, startCluster } from '../../../engine/node/in-process-cluster.ts';

let cluster: InProcessCluster;
let client: Client;
let browser: KeyBrowser;
const recorder = new Recorder({ clusterId: '', processes: [], now: Date.now });

beforeAll(async () => {
  cluster = await startCluster(1);
  const { node } = await cluster.elected();
  const connect = () => createClient({ addresses: [node.clientAddress], json: 'text' });
  client = connect();
  browser = new KeyBrowser({ client: () => client, clientAt: connect, recorder });
});

afterAll(async () => {
  client.close();
  browser.reset();
  recorder.close();
  await cluster.close();
});

const BYTES = new Uint8Array([0xff, 0x00]);

test('keys of every kind are listed, read, replaced and deleted by the revision that was seen', async () => {
  await client.bulkSet([
    ['é', 'text', { ttlMs: 60_000 }],
    ['number', 9_007_199_254_740_993n],
    [BYTES, BYTES],
  ]);
  const { rows, next } = await browser.list({ filter: '', after: null, limit: 10 });
  expect(rows.map(({ key, preview }) => [key, preview])).toEqual([
    ...[
      ['number', '9007199254740993'],
      ['\xc3\xa9', 'text'],
      ['\xff\x00', 'ff 00'],
    ],
  ]);
  expect(next).toBeNull();
  const behind = await browser.list({ filter: '', after: 'number', limit: 1 });
  expect(behind).toEqual({ rows: [rows[1]], next: '\xc3\xa9' });
  for (const { key, revision } of rows) {
    const read = await browser.read({ key, nodeId: null });
    expect(read).toEqual(await browser.read({ key, nodeId: 1 }));
    const value = { bytes: '{"big":9007199254740993}', isJson: true };
    expect(await browser.write({ key, value, revision: revision - 1 })).toEqual({ written: false });
    expect(await browser.write({ key, value, revision })).toEqual({ written: true });
    const written = await browser.read({ key, nodeId: null });
    expect(written).toMatchObject({ ...value, expiresAt: read?.expiresAt });
    expect(await browser.write({ key, value: null, revision: written?.revision ?? 0 })).toEqual({
      written: true,
    });
    expect(await browser.read({ key, nodeId: null })).toBeNull();
  }
});

test('of a long value the window gets as much as it shows, and never half a character', async () => {
  await client.set('long', 'é'.repeat(200_000));
  const whole = await browser.read({ key: 'long', nodeId: null });
  expect(whole).toMatchObject({ valueBytes: 400_000, isJson: false });
  expect(whole?.bytes).toBe('\xc3\xa9'.repeat(SHOWN_BYTES_MAX / 2));
  await client.set('long', `x${'é'.repeat(200_000)}`);
  const onNode = await browser.read({ key: 'long', nodeId: 1 });
  expect(onNode).toMatchObject({ valueBytes: 400_001, bytes: `x${'\xc3\xa9'.repeat(99)}` });
  await client.delete('long');
});

test('many keys are deleted as they were counted: what changed since stays', async () => {
  await client.bulkSet(Array.from({ length: 2500 }, (_, at) => [`job:${at}`, at] as const));
  const filter = 'job:*5';
  const counted = await browser.count({ filter, after: null });
  expect(counted).toMatchObject({ count: 250, next: null });
  await client.set('job:5', 'changed');
  let [after, deleted, kept]: [string | null, number, number] = [null, 0, 0];
  do {
    const batch = await browser.deleteBatch({ filter, after, revision: counted.revision });
    [after, deleted, kept] = [batch.next, deleted + batch.deleted, kept + batch.kept];
  } while (after !== null);
  expect([deleted, kept]).toEqual([249, 1]);
  const left = await browser.count({ filter: '', after: null });
  expect(left.count).toBe(2251);
});

test('the number of all keys is that of the node that was just read, not of one that is cut off', async () => {
  await client.bulkSet(Array.from({ length: 3 }, (_, at) => [`one:${at}`, at] as const));
  const { node } = (await client.get('one:1')).receipt;
  const ask = client.status.bind(client);
  const status = vi.spyOn(client, 'status').mockImplementation(async (options) => {
    const answer = await ask(options);
    return options?.address === node ? answer : { ...answer, status: { ...answer.status, keys: 1 } };
  });
  const { count } = await browser.count({ filter: '', after: null });
  status.mockRestore();
  expect(count).toBeGreaterThanOrEqual(3);
  const { revision } = await browser.count({ filter: 'one:', after: null });
  await browser.deleteBatch({ filter: 'one:', after: null, revision });
});

test('a key that is written while its batch is being deleted stays', async () => {
  await client.bulkSet(Array.from({ length: 10 }, (_, at) => [`late:${at}`, at] as const));
  vi.spyOn(client, 'txn').mockImplementationOnce(async (request) => {
    await client.set('late:7', 'new');
    return await client.txn(request);
  });
  const { revision } = await browser.count({ filter: 'late:', after: null });
  expect(await browser.deleteBatch({ filter: 'late:', after: null, revision })).toMatchObject({
    ...{ deleted: 9, kept: 1 },
  });
  expect(await client.get('late:7')).toMatchObject({ value: 'new' });
  await client.delete('late:7');
});

test('a backup goes out in pieces and comes back in others, and says what it replaced', async () => {
  const transfers = new KeyTransfers(() => client).handlers();
  await client.bulkSet([
    ['kept', 1.5],
    [BYTES, BYTES],
    ['gone', 'text', { ttlMs: 60_000 }],
  ]);
  const before = await browser.list({ filter: '', after: null, limit: 1000 });
  let file = '';
  for (;;) {
    const { text } = await transfers['backup:next']({ id: 'one' });
    if (text === null) break;
    file += text;
  }
  await client.delete('gone');
  const send = async <T>(give: (piece: { id: string; text: string | null }) => Promise<T>, id: string) => {
    for (let at = 0; at < file.length; at += 1000) await give({ id, text: file.slice(at, at + 1000) });
    return await give({ id, text: null });
  };
  const total = Number(/"keys":(\d+)/.exec(file.slice(-40))?.[1]);
  expect(await send(transfers['restore:check'], 'check')).toMatchObject({ keys: total });
  const done = await send(
    (piece) => transfers['restore:write']({ ...piece, checkId: 'check', from: null }),
    'write',
  );
  expect(done).toMatchObject({ keys: total, replaced: total - 1 });
  const after = await browser.list({ filter: '', after: null, limit: 1000 });
  const known = ({ rows }: typeof before) => rows.map(({ revision: _new, ...row }) => row);
  expect(known(after)).toEqual(known(before));
  // Two windows at once do not end each other's work.
  const halves = [file.slice(0, file.length / 2), file.slice(file.length / 2), null];
  let ends: unknown[] = [];
  for (const text of halves) {
    const give = (id: string) => transfers['restore:write']({ id, checkId: 'check', text, from: null });
    ends = await Promise.all([give('left'), give('right')]);
  }
  expect(ends).toMatchObject([{ keys: total }, { keys: total }]);
  file = file.replace('"kept"', '"kept');
  await expect(send(transfers['restore:check'], 'damaged')).rejects.toThrow(/^line \d+: invalid JSON/);
});

test('the reply to a piece of a restore counts every key that is written if no piece follows', async () => {
  const items = Array.from({ length: 1500 }, (_, at) => `{"key":"stopped:${at}","value":"v"}\n`);
  const text = `{"format":"quorumlab-backup","version":1}\n${items.join('')}`;
  const transfers = new KeyTransfers(() => client).handlers();
  for (const piece of [text, '{"end":true,"keys":1500}', null])
    await transfers['restore:check']({ id: 'check', text: piece });
  const reply = await transfers['restore:write']({ id: 'stopped', checkId: 'check', text, from: null });
  const written = await client.scanPage({ prefix: 'stopped:', limit: 2000, valueBytesMax: 0 });
  expect([reply.keys, written.items.length]).toEqual([1000, 1000]);
});

test('an unavailable cluster is reported without addresses or roles', async () => {
  const raw = Object.assign(new Error('127.0.0.1:7001: preCandidate in term 3'), { code: 'UNAVAILABLE' });
  vi.spyOn(client, 'scanPage').mockRejectedValueOnce(raw);
  const listing = browser.handlers()['keys:list']({ filter: '', after: null, limit: 1 });
  await expect(listing).rejects.toThrow(/^The read timed out after 3 s\. The cluster may be unavailable/);
});

test('only displayed bytes are transferred, and only after they change', async () => {
  await client.set('big', { text: '語'.repeat(50_000) });
  const scans = vi.spyOn(client, 'scanPage');
  const received = () => JSON.stringify(scans.mock.settledResults.at(-1)?.value.items);
  const list = () => browser.list({ filter: 'big', after: null, limit: 5 });
  const read = () => browser.read({ key: 'big', nodeId: null });
  const listed = await list();
  expect(listed.rows).toMatchObject([{ preview: `{"text":"${'語'.repeat(151)}`, valueBytes: 150_011 }]);
  expect(received().length).toBeLessThan(600);
  const record = await read();
  await client.set('unrelated', 1);
  expect([await list(), received()]).toEqual([listed, '[]']);
  expect([await read(), received()]).toEqual([record, '[]']);
  expect(await browser.read({ key: 'bi', nodeId: null })).toBeNull();
  await client.set('big', 'small');
  expect((await list()).rows).toMatchObject([{ preview: 'small', valueBytes: 5 }]);
  await Promise.all([client.delete('big'), client.delete('unrelated')]);
  expect((await list()).rows).toEqual([]);
  scans.mockRestore();
});

test.each([
  ['C:\\docs', ['C:\\docs\\a?.txt']],
  ['C:\\docs\\a?.txt', ['C:\\docs\\a?.txt']],
  ['arr[0]', ['arr[0]']],
  ['*r[0]', ['arr[0]']],
])('the filter %s lists and deletes exactly %j', async (filter, matching) => {
  const keys = ['C:\\docs\\a?.txt', 'C:docs', 'arr0', 'arr[0]'];
  await client.bulkSet(keys.map((key) => [key, 'v']));
  const { rows } = await browser.list({ filter, after: null, limit: 10 });
  expect(rows.map(({ key }) => key)).toEqual(matching);
  const { revision } = await browser.count({ filter, after: null });
  await browser.deleteBatch({ filter, after: null, revision });
  for (const key of keys) expect((await client.delete(key)).existed).toBe(!matching.includes(key));
});

test('a write sets, keeps or removes the TTL', async () => {
  const write = async (ttlMs?: number | null) => {
    const revision = (await client.get('ttl')).revision ?? 0;
    await browser.write({ key: 'ttl', value: { bytes: 'v', isJson: false }, revision, ttlMs });
    return client.ttl('ttl');
  };
  const { ttlMs, expiresAt } = await write(3_600_000);
  expect(ttlMs).toBeGreaterThan(3_000_000);
  expect(await write()).toMatchObject({ expiresAt });
  expect(await write(null)).toMatchObject({ exists: true, expiresAt: null });
  await client.delete('ttl');
});

test('invalid preview options are rejected', async () => {
  await expect(client.scanPage({ valueBytesMax: -1 })).rejects.toThrow('must be a non-negative integer');
  await expect(client.scanPage({ knownDigest: 'a' })).rejects.toThrow('requires "value_bytes_max"');
});

test('a TTL is set and removed without writing the value, unless the key is missing', async () => {
  await client.set('ttl-only', 'x'.repeat(2 * SHOWN_BYTES_MAX));
  const write = (key, ttlMs) => browser.write({ key, revision: null, ttlMs });
  expect(await write('ttl-only', 60_000)).toEqual({ written: true });
  expect((await client.ttl('ttl-only')).ttlMs).toBeGreaterThan(0);
  expect(await write('ttl-only', null)).toEqual({ written: true });
  expect(await browser.read({ key: 'ttl-only', nodeId: null })).toMatchObject({
    valueBytes: 2 * SHOWN_BYTES_MAX,
    expiresAt: null,
  });
  expect(await write('ttl-missing', 60_000)).toEqual({ written: false });
});

test.each([
  ['q:?', ['q:a', 'q:é', 'q:张', 'q:😀']],
  ['q:??', ['q:ab', 'q:张三']],
  ['q:*?三', ['q:张三']],
  ['q:[a]?', ['q:[a].']],
])('in the filter %s, ? matches one character', async (filter, keys) => {
  await client.bulkSet(['', 'a', 'ab', 'é', '张', '张三', '😀', '[a].'].map((name) => [`q:${name}`, '']));
  const { rows } = await browser.list({ filter, after: null, limit: 100 });
  expect(rows.map(({ key }) => Buffer.from(key, 'latin1').toString())).toEqual(keys);
});
