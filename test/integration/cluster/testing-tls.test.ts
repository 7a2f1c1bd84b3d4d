// Test clusters that require TLS, from the library and from the command line.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../../src/testing/testing.ts';
import { writeCertificates } from '../../support/certificates.ts';
import { eventually, program } from './harness.ts';
import { startCli } from './run-cli.ts';

const host = '127.0.0.1';
const directory = mkdtempSync(join(tmpdir(), 'quorumlab-testing-tls-'));
const files = writeCertificates(directory);
const paths = { cert: files.valid, key: files.key, ca: files.ca };
const pem = { cert: readFileSync(paths.cert), key: readFileSync(paths.key), ca: readFileSync(paths.ca) };
const flags = ['--tls-cert', paths.cert, '--tls-key', paths.key, '--tls-ca', paths.ca];

beforeAll(async () => {
  await program('engine-node.js');
});
afterAll(() => rmSync(directory, { recursive: true }));

const portOf = (url) => Number(new URL(url).port);

/** Returns all replies to PING and QUIT. Without `tls`, the connection is plain. */
function ping(url, tls) {
  const port = portOf(url);
  const socket = tls === undefined ? connect({ host, port }) : connectTls({ host, port, ...tls });
  socket.write('PING\r\nQUIT\r\n');
  return text(socket);
}

test('ioredis follows a failover through the Sentinel, and both ports require a client certificate', async () => {
  const cluster = await startCluster({ tls: { ...paths, clientAuth: 'require' } });
  onTestFinished(() => cluster.stop());
  expect(cluster.addressOf(1)).toMatch(/^tls:\/\/127\.0\.0\.1:\d+$/);
  expect(cluster.sentinel).toMatch(/^rediss:\/\/127\.0\.0\.1:\d+$/);
  for (const url of [cluster.sentinel, cluster.addressOf(1)]) {
    expect(await ping(url)).toMatch(/^-.*requires TLS/);
    expect(await ping(url, { ca: pem.ca })).toMatch(/^-.*client certificate is required/);
  }
  const untrusted = { ...pem, cert: readFileSync(files.fromOtherCa) };
  expect(await ping(cluster.sentinel, untrusted)).toMatch(/^-ERR .*unknown authority/);

  const redis = new Redis({
    sentinels: [{ host, port: portOf(cluster.sentinel) }],
    name: 'mymaster',
    sentinelTLS: pem,
    enableTLSForSentinelMode: true,
    tls: pem,
    maxRetriesPerRequest: null,
  });
  onTestFinished(() => redis.disconnect());
  redis.on('error', () => {});
  await redis.set('before', '1');
  const killed = await cluster.kill();
  await redis.set('after', '2');
  expect(redis.stream.encrypted).toBe(true);
  expect(redis.stream.remotePort).not.toBe(portOf(cluster.addressOf(killed)));
  await cluster.heal();

  const partitioned = await cluster.cutOff();
  await eventually('another node leads', async () => (await cluster.leader()) !== partitioned);
  const client = cluster.client();
  expect([(await client.get('before')).value, (await client.get('after')).value].map(String)).toEqual([
    '1',
    '2',
  ]);
});

test.each([
  [{ cert: files.expired }, 'expired on'],
  [{ cert: files.otherHost }, 'does not list 127.0.0.1'],
  [{ cert: files.serverOnly }, 'serverAuth and clientAuth'],
  [{ ca: files.otherCa }, 'was not signed by a CA'],
  [{ key: files.otherKey }, 'does not match the certificate'],
  [{ key: String(pem.key) }, /^"tls.key" must be the path of a PEM file$/],
  [{ clientAuth: true }, '"tls.clientAuth" must be'],
  [{ requestCert: true }, 'unknown option "tls.requestCert"'],
])('unusable TLS option %# is rejected with its cause', async (change, cause) => {
  await expect(startCluster({ tls: { ...paths, ...change } })).rejects.toThrow(cause);
});

test('quorumlab testbed applies its TLS flags to its clusters', async () => {
  const command = await startCli(['testbed', ...flags]);
  onTestFinished(() => command.signal('SIGTERM'));
  const { url } = await command.firstJson();
  const create = (body) =>
    fetch(`${url}/clusters`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  expect((await create({ tls: paths })).status).toBe(400);
  const { leader_address: leader, sentinel } = await (await create({ nodes: 1 })).json();
  expect(leader).toMatch(/^tls:/);
  for (const address of [leader, sentinel])
    expect(await ping(address, { ca: pem.ca })).toBe('+PONG\r\n+OK\r\n');
  command.signal('SIGTERM');
  await command.exited();
});

test('quorumlab cluster serves TLS and prints TLS addresses', async () => {
  const command = await startCli([
    'cluster',
    '-n',
    '1',
    '--ephemeral',
    '--sentinel-port',
    '0',
    '--json',
    ...flags,
  ]);
  onTestFinished(() => command.signal('SIGTERM'));
  const { nodes, sentinel } = await command.firstJson();
  const addresses = [nodes[0].client, sentinel];
  expect(addresses.map((address) => new URL(address).protocol)).toEqual(['tls:', 'rediss:']);
  for (const address of addresses) expect(await ping(address, { ca: pem.ca })).toBe('+PONG\r\n+OK\r\n');
  command.signal('SIGTERM');
  expect(await command.exited()).toEqual({ code: 0, signal: null });
});
