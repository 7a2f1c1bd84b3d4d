// What clients of etcd rely on when it is busy, or answers more than fits.
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { ValueKind } from '../../../../../engine/protocol/operations/command.ts';
import { EtcdGateway } from '../../../../../src/addons/etcd/node/gateway.ts';
import { EtcdStore } from '../../../../../src/addons/etcd/node/store.ts';
import { waitUntil } from '../../../../support/wait-until.ts';

const ALL = { prefix: '', start: '', end: null, after: null };

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

async function serve(answer: (path: string, body: string, response: ServerResponse) => void) {
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => {
      body += chunk;
    });
    request.on('end', () => answer(request.url ?? '', body, response));
  });
  return await listening(server);
}

async function listening(server: Server): Promise<EtcdGateway> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return new EtcdGateway({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
}

test('a hundred watches keep no call from being answered', async () => {
  const server = createServer((request, response) => {
    request.resume();
    if (request.url === '/v3/watch') response.write('{"result":{"created":true}}\n');
    else response.end('{}');
  });
  const gateway = await listening(server);
  let begun = 0;
  const onMessage = () => {
    begun += 1;
  };
  const streams = Array.from({ length: 100 }, () =>
    gateway.stream('/v3/watch', {}, { onMessage, onEnd: () => {} }),
  );
  await waitUntil('all have begun', () => begun === streams.length);
  expect(await gateway.call('/v3/maintenance/status', {}, 2_000)).toEqual({});
  for (const { close } of streams) close();
});

test('more can be said on a stream, and whoever waits for its end hears the beginning', async () => {
  const heard: unknown[] = [];
  const listener = { onMessage: (message: unknown) => void heard.push(message), onEnd: () => {} };
  const server = createServer((request, response) => {
    request.on('data', (chunk: Buffer) => response.write(`{"result":${chunk}}\n`));
  });
  const member = (await listening(server)).stream('/v3/watch', { first: 1 }, listener);
  await waitUntil('the first', () => heard.length === 1);
  member.send({ second: 2 });
  await waitUntil('the second', () => heard.length === 2);
  member.close();
  const behindProxy = await serve((_, body, response) => response.write(`{"result":${body}}\n`));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const proxied = behindProxy.stream('/v3/watch', { third: 3 }, listener);
  vi.runAllTimers();
  vi.useRealTimers();
  await waitUntil('the third', () => heard.length === 3);
  proxied.send({ fourth: 4 });
  expect(heard).toEqual([{ first: 1 }, { second: 2 }, { third: 3 }]);
  proxied.close();
});

test('a login that the member takes no more is renewed', async () => {
  let refusal: string | null = null;
  const gateway = await serve((_path, _body, response) => {
    response.statusCode = refusal === null ? 200 : 400;
    response.end(JSON.stringify(refusal === null ? {} : { message: `etcdserver: ${refusal}`, code: 3 }));
  });
  gateway.renewLogin = async () => {
    refusal = null;
  };
  for (const said of ['invalid auth token', 'revision of auth store is old']) {
    refusal = said;
    expect(await gateway.call('/v3/kv/put', {})).toEqual({});
  }
});

test('of large values, a page has as many as fit', async () => {
  const MIB = 1024 * 1024;
  const limits: number[] = [];
  const gateway = await serve((_, body, response) => {
    const limit = Number(JSON.parse(body).limit);
    limits.push(limit);
    const kvs = Array.from({ length: limit }, (_, at) => ({ key: btoa(`k${at}`), mod_revision: '2' }));
    response.write(JSON.stringify({ header: { revision: '9' }, kvs, more: true, count: '1000' }));
    // White space may follow JSON, and costs the test less than values do.
    for (let size = 0; size < limit; size++) response.write(' '.repeat(4 * MIB));
    response.end();
  });
  const store = new EtcdStore(gateway, 10_000);
  const page = await store.scan({ ...ALL, limit: 20 }, {});
  expect(page).toMatchObject({ next: 'k2', count: 1000 });
  expect(limits).toEqual([20, 3]);
});

test('over a slow link too, pages come in time: each is about 1 MiB', async () => {
  let valueBytes = 30_000;
  const limits: number[] = [];
  const gateway = await serve((_, body, response) => {
    const limit = Number(JSON.parse(body).limit);
    limits.push(limit);
    const value = btoa('x'.repeat(valueBytes));
    const kvs = Array.from({ length: limit }, () => ({ key: btoa('k'), value, mod_revision: '2' }));
    response.end(JSON.stringify({ header: { revision: '9' }, kvs, more: true }));
  });
  const store = new EtcdStore(gateway, 10_000);
  for (valueBytes of [30_000, 30_000, 10, 10, 10]) await store.scan({ ...ALL, limit: 1_000 }, {});
  expect(limits).toEqual([50, 35, 35, 140, 560]);
});

test('with a pattern, only values of keys that fit are read', async () => {
  const asked: [string, object][] = [];
  const names = ['a1', 'b1', 'a2', 'b2', 'b3'].map((key) => ({ key: btoa(key), mod_revision: '2' }));
  const gateway = await serve((path, text, response) => {
    const body = JSON.parse(text);
    asked.push([path, body]);
    const responses = body.success?.map(({ request_range }: { request_range: { key: string } }) => ({
      response_range: { kvs: [{ key: request_range.key, value: btoa('v'), mod_revision: '2' }] },
    }));
    response.end(JSON.stringify(responses ? { responses } : { header: { revision: '9' }, kvs: names }));
  });
  const store = new EtcdStore(gateway, 10_000);
  const page = await store.scan({ ...ALL, limit: 2 }, { fits: (key) => key.startsWith('b') });
  expect(page).toMatchObject({ items: [{ key: 'b1', value: 'v' }, { key: 'b2' }], next: 'b2' });
  expect(asked).toMatchObject([
    ['/v3/kv/range', { keys_only: true }],
    ['/v3/kv/txn', { success: [{ request_range: { key: btoa('b1'), revision: '9' } }, {}] }],
  ]);
});

test('a key that does not exist differs from any value, as on our own nodes', async () => {
  const gateway = await serve((_, body, response) => {
    const { compare, failure } = JSON.parse(body);
    // As etcd does: no value of an absent key holds in any comparison.
    const answer = { header: { revision: '5' }, responses: failure.map(() => ({ response_put: {} })) };
    response.end(JSON.stringify(compare[0].target === 'VALUE' ? answer : {}));
  });
  const kind = ValueKind.bytes;
  const { result } = await new EtcdStore(gateway, 2_000).write({
    ...{ type: 'txn', failure: [], onFailure: 'abort' },
    compare: [{ type: 'value', key: 'colour', relation: '!=', value: { value: 'blue', kind } }],
    success: [{ type: 'set', key: 'colour', value: 'blue', kind }],
  });
  expect(result).toMatchObject({ succeeded: true, results: [{ type: 'set', revision: 5 }] });
});
