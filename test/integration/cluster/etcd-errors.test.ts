// Errors about etcd addresses, with mock servers that reply as etcd 3.4.23, 3.5.16 and 3.5.30 do.
// test/integration/etcd/errors.test.ts has these cases with real etcd.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { createPagesServer } from '../../../engine/node/server/http-endpoints.ts';
import { createAttachedHost } from '../../../src/backend/attached-backend.ts';
import { writeCertificates } from '../../support/certificates.ts';
import { runHere } from './run-here.ts';

const directory = mkdtempSync(join(tmpdir(), 'quorumlab-tls-'));
const files = writeCertificates(directory);
afterAll(() => rmSync(directory, { recursive: true }));

const SETTINGS_FRAME = Buffer.from('000006040000000000000500004000', 'hex');
const VERSION = { '/version': { etcdserver: '3.4.23', etcdcluster: '3.4.0' } };
const PEER_PORT = { ...VERSION, '/raft/probing': { OK: true } };
const CLIENT_PORT = {
  ...VERSION,
  '/v3/maintenance/status': { header: { cluster_id: '7', member_id: '1' }, version: '3.4.23', leader: '1' },
  '/v3/cluster/member/list': { members: [{ ID: '1', name: 'a' }] },
  '/v3/kv/range': { header: { revision: '5' } },
};

const identity = (certificate: string) => ({ cert: readFileSync(certificate), key: readFileSync(files.key) });

async function listen(server: Server): Promise<string> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Like etcd's client port, the server closes a connection in another protocol without a reply. */
function etcd(
  pages: Record<string, object>,
  tls?: object,
  requests: IncomingMessage[] = [],
): Promise<string> {
  const reply = (request: IncomingMessage, response: ServerResponse) => {
    requests.push(request.resume());
    const page = pages[request.url ?? ''];
    response.writeHead(page ? 200 : 404).end(page ? JSON.stringify(page) : '404 page not found\n');
  };
  const server: Server = tls ? createHttpsServer(tls, reply) : createHttpServer(reply);
  return listen(server.on('clientError', (_error, socket) => socket.destroy()));
}

/** Returns the error that the window's attach dialog shows. */
function dialogError(target: string, more = {}): Promise<string> {
  const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
  return createAttachedHost({ request: { target, ...more }, program, canDetach: true }).then(
    (host) => host.close().then(() => 'attached'),
    (error: Error) => error.message,
  );
}

test('a disabled gateway, a peer port and an old version are distinguished', async () => {
  expect(await dialogError(`http://${await etcd(VERSION)}`)).toContain(
    'gateway is disabled; restart etcd with --enable-grpc-gateway',
  );
  expect(await dialogError(`http://${await etcd(PEER_PORT)}`)).toContain("this is etcd's peer port");
  const old = await etcd({ '/version': { etcdserver: '3.2.26' } });
  expect(await dialogError(`http://${old}`)).toContain('etcd 3.2.26 is not supported');
  expect(await dialogError(`http://${await etcd({})}`)).toContain('not an etcd JSON gateway');
});

test('a gRPC-only port is recognized, even if it closes connections without ALPN', async () => {
  const plain = await listen(createServer((socket) => socket.resume().end(SETTINGS_FRAME)));
  const secure = await listen(
    createTlsServer({ ...identity(files.valid), ALPNProtocols: ['h2'] }, (socket) => {
      socket.on('error', () => {}).resume();
      socket.end(socket.alpnProtocol === 'h2' ? SETTINGS_FRAME : '');
    }),
  );
  for (const target of [
    plain,
    `http://${plain}`,
    `https://${plain}`,
    `http://${secure}`,
    `https://${secure}`,
  ])
    expect(await dialogError(target, { ca: files.ca }), target).toContain('--listen-client-http-urls');
});

test('a key command recognizes a gRPC-only port that waits for more input', async () => {
  const address = await listen(createServer((socket) => socket.resume().write(SETTINGS_FRAME)));
  await expect
    .poll(() => runHere(['get', 'k', '-e', address, '-d', '200']))
    .toMatchObject({ code: 3, stderr: expect.stringContaining('--listen-client-http-urls') });
});

test('a missing or wrong scheme is corrected', async () => {
  const [plain, secure] = [await etcd(CLIENT_PORT), await etcd(CLIENT_PORT, identity(files.valid))];
  expect(await dialogError(plain)).toBe(
    `${plain}: this is etcd, but an address without a scheme means a Quorumlab node; use http://${plain}.`,
  );
  expect(await dialogError(secure)).toContain(`for etcd, use https://${secure}.`);
  expect(await dialogError(`https://${plain}`)).toBe(
    `${plain}: the server does not use TLS; use http://${plain}.`,
  );
  expect(await dialogError(`http://${secure}`)).toContain(
    `the server uses TLS; use https://${secure}. In addition, the server certificate is not trusted`,
  );
  expect(await dialogError(`https://${secure},http://${plain}`)).toContain('must use the same scheme');
  expect(await dialogError(`grpc://${plain}`)).toContain('Unsupported scheme');
  expect(await dialogError('http://')).toContain('Invalid etcd URL');
});

test.each([null, () => false])('a Quorumlab node is not mistaken for etcd', async (isPassword) => {
  const metrics = async () => ({ contentType: 'text/plain', body: '' });
  const status = () => ({ nodeId: 1, raft: {} });
  const node = await listen(
    createPagesServer({ metrics, status, live: () => [], ready: () => [], isPassword }),
  );
  expect(await dialogError(`http://${node}`)).toContain(
    `a Quorumlab node, not etcd; use ${node} without http://`,
  );
});

test.each([
  ['fromOtherCa', 'is not trusted, because a different CA signed it'],
  [
    'otherHost',
    'does not match this address; use a name or IP address listed in the certificate (etcd.example)',
  ],
  ['expired', 'has expired'],
  ['future', 'is not valid yet'],
] as const)('the server certificate %s', async (name, reason) => {
  const address = await etcd(CLIENT_PORT, identity(files[name]));
  expect(await dialogError(`https://${address}`, { ca: files.ca })).toContain(
    `the server certificate ${reason}`,
  );
});

test('a gateway that its own member rejects is recognized by the gRPC code', async () => {
  const server = createHttpsServer(identity(files.serverOnly), (request, response) => {
    request.resume();
    response.writeHead(503).end('{"error":"use of closed network connection","code":14}');
  });
  expect(await dialogError(`https://${await listen(server)}`, { ca: files.ca })).toContain(
    '--cert-file also allows client authentication',
  );
});

test('an unusable file is named before any connection', async () => {
  const requests: IncomingMessage[] = [];
  const target = `https://${await etcd(CLIENT_PORT, identity(files.valid), requests)}`;
  const withKey = (key: string) => dialogError(target, { ca: files.ca, certificate: files.valid, key });
  for (const key of [files.otherKey, files.otherTypeOfKey])
    expect(await withKey(key)).toContain(
      `The key in ${key} does not match the certificate in ${files.valid}`,
    );
  expect(await withKey(files.ca)).toContain(`${files.ca} contains no valid private key`);
  expect(await withKey(directory)).toContain('it is a directory');
  expect(await withKey(join(directory, 'none.pem'))).toContain('none.pem: no such file');
  expect(requests).toEqual([]);
});

test('probes follow only a failure, and carry no password', async () => {
  const requests: IncomingMessage[] = [];
  const probes = () => requests.filter(({ url }) => url === '/version');
  const address = await etcd(CLIENT_PORT, undefined, requests);
  expect(await runHere(['get', 'k', '-e', `http://${address}`])).toMatchObject({
    code: 1,
    stderr: '(nil)\n',
  });
  expect(probes()).toEqual([]);
  await dialogError(address, { password: 'secret' });
  expect(probes().map(({ headers }) => headers.authorization)).toEqual([undefined]);
});

test.each(['get k', 'set k v', 'scan', 'watch k', 'backup', 'member list'])(
  '%s names the cause',
  async (command) => {
    const address = await etcd(VERSION);
    const run = (endpoint: string) => runHere([...command.split(' '), '-e', endpoint, '-d', '200']);
    const disabled = { code: 3, stderr: expect.stringContaining('enable-grpc-gateway') };
    expect(await run(`http://${address}`)).toMatchObject(disabled);
    // On a busy machine, the deadline can pass before the server closes the connection.
    await expect
      .poll(() => run(address))
      .toMatchObject({
        code: 3,
        stderr: expect.stringMatching(`use http://${address}. In addition, .*enable-grpc-gateway`),
      });
  },
);

test('status names the cause in the row of the address', async () => {
  const address = await etcd(CLIENT_PORT);
  const { code, stdout } = await runHere(['status', '-e', address]);
  expect(code).toBe(3);
  expect(stdout).toContain(`use http://${address}`);
  expect(stdout).toContain('quorumlab attach URL --print');
});

test('commands name their own settings, and warn that verification is not skipped', async () => {
  const url = `https://${await etcd(CLIENT_PORT, identity(files.valid))}`;
  const env = { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true' };
  const get = await runHere(['get', 'k', '-e', url], { env });
  expect(get.stderr).toMatch(
    /^warning: ETCDCTL_INSECURE_SKIP_TLS_VERIFY is ignored.*\nerror: .*Pass --ca, or set ETCDCTL_CACERT\n$/,
  );
  const attach = await runHere(['attach', url, '--print'], { env });
  expect(attach).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/is ignored.*\n.*Pass --ca, or set/),
  });
  const verified = { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'false', ETCDCTL_CACERT: files.ca };
  expect(await runHere(['get', 'k', '-e', url], { env: verified })).toMatchObject({ stderr: '(nil)\n' });
});

test('NODE_TLS_REJECT_UNAUTHORIZED=0 sends nothing to an unverified server', async () => {
  const requests: IncomingMessage[] = [];
  const url = `https://${await etcd(CLIENT_PORT, identity(files.valid), requests)}`;
  const env = { NODE_TLS_REJECT_UNAUTHORIZED: '0', ETCDCTL_USER: 'root:secret' };
  expect(await runHere(['get', 'k', '-e', url], { env })).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('Pass --ca'),
  });
  expect(requests).toEqual([]);
});

test.each([
  ['', 'tls://'],
  ['http://', 'https://'],
])('--ca with the scheme "%s" is an error before any connection', async (scheme, secure) => {
  let connections = 0;
  const address = await listen(createServer(() => connections++));
  for (const command of [
    ['attach', '--print'],
    ['get', 'k', '-e'],
  ])
    expect(await runHere([...command, scheme + address, '--ca', files.ca])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(secure + address),
    });
  expect(connections).toBe(0);
});
