// What clients of a member of etcd are told when it does not do what they ask.
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { parseRequest } from '../../../../../engine/protocol/json-lines/request.ts';
import type { ClientRequest } from '../../../../../engine/server/json-lines/handler.ts';
import type { ClientConnection } from '../../../../../engine/server/requests/client-connection.ts';
import { EtcdGateway } from '../../../../../src/addons/etcd/node/gateway.ts';
import { EtcdRequests } from '../../../../../src/addons/etcd/node/requests.ts';
import { freePort } from '../../../../support/free-ports.ts';

/** What the member at `port` makes of a request. */
async function ask(request: ClientRequest['request'], port = 1): Promise<unknown> {
  const gateway = new EtcdGateway({ url: `http://127.0.0.1:${port}` });
  const requests = new EtcdRequests(gateway, { status: () => null, deadlineMs: 1_000 });
  const line = await new Promise<string>((resolve) => {
    const connection = { reply: (_: number, text: string) => resolve(text) } as unknown as ClientConnection;
    requests.take(connection, [{ slot: 0, request }]);
  });
  requests.close();
  gateway.close();
  return JSON.parse(line);
}

test('a password is taken although there is none, as by our own nodes', async () => {
  expect(await ask({ type: 'auth', id: 'auth', password: 'secret' })).toMatchObject({ status: 'ok' });
});

// A restore leaves out keys that are invalid, and must end here.
test('who may not write is refused, whatever the key', async () => {
  const port = await freePort();
  const said = ['user name is empty', 'authentication failed, invalid user ID or password'];
  said.push('revision of auth store is old');
  let message = '';
  const etcd = createServer((_, response) =>
    response.writeHead(400).end(JSON.stringify({ message, code: 3 })),
  );
  await new Promise<void>((resolve) => etcd.listen(port, '127.0.0.1', resolve));
  const request = parseRequest('{"command":"set","key":"a","value":"1"}');
  if (request.type !== 'write') throw new Error(JSON.stringify(request));
  for (message of said) expect(await ask(request, port)).toMatchObject({ code: 'REFUSED', message });
  message = 'key is not provided';
  expect(await ask(request, port)).toMatchObject({ code: 'INVALID_ARGUMENT' });
  message = 'etcdserver: too many operations in txn request';
  expect(await ask(request, port)).toMatchObject({ code: 'TOO_LARGE' });
  etcd.close();
});
