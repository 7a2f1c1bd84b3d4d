// The client port of `serve` with real certificates and real client programs.
import { execFile } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { writeCertificates } from '../../support/certificates.ts';
import { isInstalled } from '../redis-clients/redis-server.ts';
import { runHere } from './run-here.ts';
import { serveFixture, tlsFlags, until } from './serve-fixture.ts';

const host = '127.0.0.1';
const run = promisify(execFile);
const lines = (...requests: object[]) => requests.map((request) => `${JSON.stringify(request)}\n`).join('');

/** Sends the requests, ends this side of the connection, and returns everything that the node replies. */
function exchange(socket: Socket, requests: string): Promise<string> {
  socket.end(requests);
  return text(socket);
}

function secure(port: number, ca: string, cert?: string, key?: string): Socket {
  const identity = cert && key ? { cert: readFileSync(cert), key: readFileSync(key) } : {};
  return connectTls({ host, port, ca: readFileSync(ca), ...identity });
}

test.skipIf(!(isInstalled('openssl', 'version') && isInstalled('redis-cli') && isInstalled('curl')))(
  'redis-cli, ioredis and curl work with the certificates of security.md, and with both passwords',
  async () => {
    const { cwd, port, client, serve } = await serveFixture();
    const page = readFileSync('docs/operations/security.md', 'utf8');
    const script = /```sh\n(umask.+?)```/s.exec(page)?.[1] ?? 'false';
    await run('sh', ['-ec', script.replaceAll('10.0.0.1', host)], { cwd });
    const flags = [
      ...tlsFlags('n1.pem', 'n1.key', 'ca.pem'),
      '--tls-client-auth',
      'require',
      '--new-cluster',
    ];
    const node = await serve(1, [1], flags, {
      QUORUMLAB_PASSWORD: 'new',
      QUORUMLAB_ALTERNATE_PASSWORD: 'öld',
    });
    expect(node.stdout).toContain(`clients tls://${client(1)},`);
    const identity = ['--cacert', 'ca.pem', '--cert', 'client.pem', '--key', 'client.key'];
    const output = async (program: string, ...args: string[]) =>
      (await run(program, [...identity, ...args], { cwd })).stdout;
    const curl = (path: string, password: string) =>
      output('curl', '-s', '--noproxy', '*', '-u', `:${password}`, `https://${client(1)}${path}`);
    const redisCli = (password: string, ...command: string[]) =>
      output('redis-cli', '--tls', '-h', host, '-p', `${port(1)}`, '-a', password, ...command);
    await until(async () => expect(await curl('/readyz', '')).toBe('ok\n'));
    for (const password of ['new', 'öld']) {
      expect(await redisCli(password, 'INCR', 'n')).toMatch(/^\d\n$/);
      expect(JSON.parse(await curl('/status', password))).toMatchObject({ nodeId: 1 });
    }
    expect(await redisCli('other', 'INCR', 'n')).toContain('NOAUTH');
    expect(await curl('/status', 'other')).toContain('requires the client password');

    const [ca, cert, key] = ['ca.pem', 'client.pem', 'client.key'].map((name) =>
      readFileSync(join(cwd, name)),
    );
    const redis = new Redis(`rediss://:new@${client(1)}`, { tls: { ca, cert, key } });
    onTestFinished(() => redis.disconnect());
    const large = 'v'.repeat(1_000_000);
    await redis.set('large', large);
    expect(await redis.mget('n', 'large')).toEqual(['2', large]);
    expect(node.stderr).toBe('');
  },
);

test('a client without TLS or without the right certificate gets the cause, and its write does not run', async () => {
  const { cwd, port, serve } = await serveFixture();
  const files = writeCertificates(cwd);
  const flags = [
    ...tlsFlags(files.valid, files.key, files.ca),
    '--tls-client-auth',
    'require',
    '--new-cluster',
  ];
  const node = await serve(1, [1], flags);
  const withCertificate = (cert?: string) => secure(port(1), files.ca, cert, files.key);
  const plain = () => connect(port(1), host);
  const get = async () =>
    JSON.parse(await exchange(withCertificate(files.valid), lines({ command: 'get', key: 'k' })));
  await until(async () => expect((await get()).status).toBe('ok'));

  for (const [open, cause, message, status] of [
    [plain, 'plainToTlsPort', 'the server requires TLS', 400],
    [() => withCertificate(), 'certificateMissing', 'a client certificate is required', 403],
    [() => withCertificate(files.expired), 'expired', 'the client certificate has expired', 403],
    [
      () => withCertificate(files.fromOtherCa),
      'unknownAuthority',
      'the client certificate was signed by an unknown',
      403,
    ],
  ] as const) {
    const reply = JSON.parse(await exchange(open(), lines({ command: 'set', key: 'k', value: 'v' })));
    expect(reply).toMatchObject({
      status: 'error',
      tls_cause: cause,
      message: expect.stringContaining(message),
    });
    expect(await exchange(open(), 'SET k v\r\n')).toMatch(new RegExp(`^-ERR ${message}.*\r\n$`));
    expect(await exchange(open(), 'GET /status HTTP/1.1\r\n\r\n')).toMatch(
      new RegExp(`^HTTP/1.1 ${status} .*\r\n\r\n${message}`, 's'),
    );
    await until(() => expect(node.stderr.split(`rejected a client at ${host}: ${message}`)).toHaveLength(2));
  }
  expect(await get()).toMatchObject({ status: 'ok', value: null });

  const scraper = withCertificate(files.valid);
  scraper.write('GET /metrics HTTP/1.0\r\n\r\n');
  const metrics = await text(scraper);
  expect(metrics).toContain('tls_handshake_failures_total{port="client",cause="expired",node_id="1"} 3');
  const expiry = Number(/^quorumlab_tls_certificate_expiry_timestamp_seconds\S+ (\d+)/m.exec(metrics)?.[1]);
  expect(Math.round((expiry - Date.now() / 1000) / 3600)).toBe(24);
});

test('a waiting node names a TLS mismatch with its peer, and the cluster forms once it is corrected', async () => {
  const { cwd, port, serve, start } = await serveFixture();
  const files = writeCertificates(cwd);
  const flags = tlsFlags(files.valid, files.key, files.ca);
  const [first, second] = await Promise.all([serve(1, [1, 2], flags), serve(2, [1, 2], [])]);
  await until(() => {
    expect(first.stderr).toMatch(/n2 at \S+ \(.*TLS/);
    expect(second.stderr).toMatch(/n1 at \S+ \(the server requires TLS/);
    expect(second.stderr).toContain('the client uses TLS, but the server does not');
  });
  second.signal('SIGTERM');
  await second.exited();
  const corrected = await serve(2, [1, 2], flags);
  const set = lines({ command: 'set', key: 'k', value: 'v', forward: true });
  await until(async () => expect(await exchange(secure(port(1), files.ca), set)).toContain('"ok"'));

  corrected.signal('SIGKILL');
  await corrected.exited();
  rmSync(join(cwd, 'n2'), { recursive: true });
  const joining = await start(2, [1, 2], [...flags, '--join']);
  expect(await joining.exited()).toMatchObject({ code: 2 });
  expect(joining.stderr).toContain('n2 is already a voter');
  const alone = await start(2, [2], flags);
  expect(await alone.exited()).toMatchObject({ code: 2 });
  expect(alone.stderr).toContain('n1 belongs to an existing cluster');
});

test('a single node starts without clientAuth, and counts plain clients and alternate passwords', async () => {
  const { cwd, port, serve } = await serveFixture();
  const { serverOnly, key, ca } = writeCertificates(cwd);
  const flags = [...tlsFlags(serverOnly, key, ca), '--tls-mode', 'prefer', '--new-cluster'];
  await serve(1, [1], flags, { QUORUMLAB_PASSWORD: 'new', QUORUMLAB_ALTERNATE_PASSWORD: 'old' });
  for (const password of ['new', 'old', 'wrong'])
    await exchange(secure(port(1), ca), lines({ command: 'auth', password }));
  await exchange(connect(port(1), host), 'AUTH old\r\n');
  const scraper = secure(port(1), ca);
  scraper.write('GET /metrics HTTP/1.0\r\nAuthorization: Bearer old\r\n\r\n');
  const metrics = await text(scraper);
  expect(metrics).toContain('client_alternate_password_logins_total{node_id="1"} 3\n');
  expect(metrics).toContain('tls_plain_client_connections_total{node_id="1"} 1\n');
});

test('/readyz, /metrics and status report a follower that cannot send to its peers', async () => {
  const { cwd, client, serve } = await serveFixture();
  const { valid, serverOnly, key, ca } = writeCertificates(cwd);
  const ids = [1, 2, 3];
  const start = (id: number, cert: string) =>
    serve(id, ids, [...tlsFlags(cert, key, ca), '--tls-mode', 'prefer']);
  const get = async (path: string, id = 1) => (await fetch(`http://${client(id)}${path}`)).text();
  const [first] = await Promise.all(ids.map((id) => start(id, valid)));
  for (const id of ids) await until(async () => expect(await get('/readyz', id)).toBe('ok\n'));
  first.signal('SIGTERM');
  await first.exited();
  await start(1, serverOnly);
  await until(async () => expect(await get('/readyz')).toContain('[-]link failed'));
  expect(await get('/metrics')).toContain('network_peer_connected{to="2",node_id="1"} 0');
  await until(async () =>
    expect((await runHere(['status', '-e', client(1)])).stdout).toMatch(
      /Link down from n1 to n2: .*clientAuth/,
    ),
  );
});

test('serve exits with 2 and names the defect of its TLS settings', async () => {
  const { cwd, client, peer } = await serveFixture();
  const { ca, key, valid, otherKey, expired, future, otherHost, serverOnly } = writeCertificates(cwd);
  const byName = ['--peers', `1=${peer(1)}/${client(1).replace(host, 'localhost')}`];
  for (const [flags, message] of [
    [['--tls-cert', valid], 'Add --tls-key (tlsKey) and --tls-ca (tlsCa)'],
    [['--tls-mode', 'allow'], 'Add --tls-cert'],
    [tlsFlags(join(cwd, 'none.pem'), key, ca), 'none.pem: no such file'],
    [tlsFlags(valid, otherKey, ca), 'does not match the certificate'],
    [tlsFlags(expired, key, ca), 'expired on'],
    [
      [...tlsFlags(serverOnly, key, ca), '--peers', `1=${peer(1)}/${client(1)},2=${peer(2)}/${client(2)}`],
      'cannot connect to its peers',
    ],
    [tlsFlags(future, key, ca), 'is not valid until'],
    [tlsFlags(otherHost, key, ca), "does not list 127.0.0.1, the host of this node's peer address"],
    [
      [...tlsFlags(valid, key, ca), ...byName],
      "does not list localhost, the host of this node's client address",
    ],
  ] as const) {
    const peers = flags.includes('--peers') ? [] : ['--peers', `1=${peer(1)}/${client(1)}`];
    const args = ['serve', '--id', '1', '--data-dir', join(cwd, 'n1'), ...peers];
    expect(await runHere([...args, ...flags])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
  }
});
