// What a member's client port passes on to etcd, whose place a plain server takes here.
import { Agent, createServer, type OutgoingHttpHeaders, request } from 'node:http';
import { connect, createServer as listenOnly, type Server, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { createHttpProxy } from '../../../../../src/addons/etcd/node/http-proxy.ts';
import { freePort } from '../../../../support/free-ports.ts';

const host = '127.0.0.1';
const open: (() => void)[] = [];
afterEach(() => {
  for (const close of open.splice(0)) close();
});

async function listening(server: Server): Promise<number> {
  const port = await freePort();
  await new Promise<void>((resolve) => server.listen(port, host, resolve));
  open.push(() => server.close());
  return port;
}

/** Returns the port of a proxy before `etcd`. */
async function proxied(etcd: Server): Promise<number> {
  const passOn = createHttpProxy({ host, port: await listening(etcd), hostName: 'secret' });
  const accept = (socket: Socket) => {
    socket.once('data', (first) => {
      socket.pause();
      socket.unshift(first);
      passOn(socket);
    });
  };
  return await listening(listenOnly({ allowHalfOpen: true }, accept));
}

test('no request of a web page reaches etcd, also behind others on its connection', async () => {
  const reached: unknown[] = [];
  const port = await proxied(
    createServer(async (asked, response) => {
      const body = (await asked.toArray()).join('');
      reached.push([asked.method, asked.url, asked.headers.host, body]);
      response.end('done');
    }),
  );
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  open.push(() => agent.destroy());
  const ports = new Set<number | undefined>();
  const post = (headers: OutgoingHttpHeaders, body: string) =>
    new Promise<number | undefined>((resolve, reject) => {
      const path = '/v3/kv/deleterange';
      const sent = request({ host, port, agent, method: 'POST', path, headers }, (answer) => {
        ports.add(answer.socket.localPort);
        answer.resume().on('end', () => resolve(answer.statusCode));
      });
      sent.on('error', reject).end(body);
    });
  expect(await post({}, 'of a program')).toBe(200);
  expect(await post({ Origin: 'https://page.example' }, 'of a page')).toBe(403);
  expect(await post({ 'Sec-Fetch-Site': 'cross-site' }, 'of a page')).toBe(403);
  expect(await post({ Host: 'page.example' }, 'of a page with this address')).toBe(403);
  expect(await post({ 'Sec-Fetch-Site': 'none' }, 'of a person')).toBe(200);
  expect(ports.size).toBe(1);
  const seen = (body: string) => ['POST', '/v3/kv/deleterange', 'secret', body];
  expect(reached).toEqual([seen('of a program'), seen('of a person')]);
});

test('gRPC goes through as it is', async () => {
  const port = await proxied(listenOnly((socket) => void socket.pipe(socket)));
  const client = connect(port, host);
  open.push(() => client.destroy());
  const text = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0';
  client.write(text);
  const echo = await new Promise<Buffer>((resolve) => client.once('data', resolve));
  expect(echo.toString('latin1')).toBe(text);
});
