import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer as createPlainServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { writeCertificates } from '../../support/certificates.ts';
import { follows, leads, ScriptedNode } from './scripted-node.ts';

const directory = mkdtempSync(join(tmpdir(), 'quorumlab-client-tls-'));
const files = writeCertificates(directory);
const pem = (name) => readFileSync(files[name], 'utf8');
const ca = pem('ca');
afterAll(() => rmSync(directory, { recursive: true }));

/** Longer than the test's time limit, so that a call that waits for its deadline fails the test. */
const DEADLINE_MS = 600_000;

async function listen(server) {
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${server.address().port}`;
}

/** Starts a scripted node behind a TLS server. */
async function tlsNode(script = leads(1, () => ({ status: 'ok' })), certificate = 'valid', more = {}) {
  const node = new ScriptedNode(script);
  await node.start();
  onTestFinished(() => node.kill());
  const server = createServer({ cert: pem(certificate), key: pem('key'), ca, ...more }, (socket) => {
    const inner = connect(node.port, '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => inner.destroy());
    socket.pipe(inner).pipe(socket);
  });
  return { node, address: await listen(server) };
}

function clientOf(addresses, options = {}) {
  const client = createClient({ addresses, deadlineMs: DEADLINE_MS, connectTimeoutMs: 30_000, ...options });
  onTestFinished(() => client.close());
  return client;
}

const failure = (text) => ({
  code: 'TLS_FAILED',
  outcome: 'definite',
  message: expect.stringContaining(text),
});

test('a client uses TLS for the addresses that it learns, and for watches', async () => {
  const leader = await tlsNode(leads(1, ({ id }) => ({ status: 'ok', id, revision: 7 })));
  const follower = await tlsNode(follows(2, () => leader.address));
  const client = clientOf([`tls://${follower.address}`], { tls: { ca } });
  expect((await client.set('k', 'v')).receipt.node).toBe(leader.address);
  expect(await client.watch().started).toBe(7);
  expect((await client.status({ address: `tls://${follower.address}` })).status.node_id).toBe(2);
});

test('a client matches the IPv6 address in a certificate', async () => {
  const { address } = await tlsNode(undefined, 'ipv6');
  const setAs = (servername) => clientOf([`tls://${address}`], { tls: { ca, servername } }).set('k', 'v');
  expect((await setAs('::1')).receipt.node).toBe(address);
  await expect(setAs('::2')).rejects.toMatchObject(failure('does not match this address'));
});

test.each([
  ['expired', 'has expired'],
  ['future', 'not valid yet'],
  ['otherHost', 'listed in the certificate (etcd.example)'],
  ['fromOtherCa', 'unknown authority'],
])('calls and watches fail before the deadline if every certificate is %s', async (certificate, text) => {
  const nodes = [await tlsNode(undefined, certificate), await tlsNode(undefined, certificate)];
  const client = clientOf(
    nodes.map(({ address }) => address),
    { tls: { ca }, password: 'secret' },
  );
  await expect(client.set('k', 'v')).rejects.toMatchObject(failure(text));
  await expect(client.watch().started).rejects.toMatchObject(failure(text));
  expect(nodes.flatMap(({ node }) => node.requests)).toEqual([]);
});

test('one node with a bad certificate does not fail a call', async () => {
  const nodes = [await tlsNode(undefined, 'expired'), await tlsNode()];
  const client = clientOf(
    nodes.map(({ address }) => address),
    { tls: { ca } },
  );
  expect((await client.set('k', 'v')).receipt.node).toBe(nodes[1].address);
});

test('the verified name is servername, or else the address before routing', async () => {
  const { address } = await tlsNode(undefined, 'otherHost');
  await clientOf([address], { tls: { ca, servername: 'etcd.example' } }).ping();
  await clientOf(['tls://etcd.example:1'], { tls: { ca }, route: () => address }).ping();
  const tunnelled = clientOf(['tls://other.example:1'], { tls: { ca }, route: () => address });
  await expect(tunnelled.ping()).rejects.toMatchObject(failure('does not match this address'));
});

test('a write has a definite outcome if an alert after the handshake requires a client certificate', async () => {
  const { address } = await tlsNode(undefined, 'valid', { requestCert: true, minVersion: 'TLSv1.3' });
  await expect(clientOf([address], { tls: { ca }, stay: true }).set('k', 'v')).rejects.toMatchObject(
    failure('a client certificate is required'),
  );
  await clientOf([address], { tls: { ca, cert: pem('valid'), key: pem('key') } }).set('k', 'v');
});

test.each([
  ['plainToTlsPort', 'the node requires TLS'],
  ['expired', 'rejected the client certificate (expired)'],
])("a node's rejection with the cause %s has a definite outcome", async (cause, text) => {
  const reply = `${JSON.stringify({ status: 'error', code: 'UNAVAILABLE', tls_cause: cause })}\n`;
  const address = await listen(
    createPlainServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(reply))),
  );
  await expect(clientOf([address], { stay: true }).set('k', 'v')).rejects.toMatchObject(failure(text));
});

test('a TLS client does not fall back on a plain port', async () => {
  const firstBytes = new Set();
  const server = createPlainServer((socket) => {
    socket.on('error', () => {});
    socket.once('data', (bytes) => {
      firstBytes.add(bytes[0]);
      socket.end('{"status":"error"}\n');
    });
  });
  const client = clientOf([`tls://${await listen(server)}`], { tls: { ca } });
  await expect(client.get('k')).rejects.toMatchObject(failure('does not use TLS'));
  expect([...firstBytes]).toEqual([0x16]);
});

test.each([
  [{ addresses: ['tls://127.0.0.1:1', '127.0.0.1:2'] }, 'start every address with tls://'],
  [{ tls: false }, 'tls is false'],
  [{ tls: { ca: files.ca } }, 'not its path'],
  [{ tls: { rejectUnauthorized: false } }, 'unknown option tls.rejectUnauthorized'],
  [{ tls: { cert: pem('valid') } }, 'together'],
  [{ tls: { cert: pem('valid'), key: pem('otherKey') } }, 'does not match'],
  [{ tls: { cert: pem('valid'), key: pem('otherTypeOfKey') } }, 'does not match'],
])('createClient rejects invalid TLS settings (%#)', (options, text) => {
  expect(() => createClient({ addresses: ['tls://127.0.0.1:1'], ...options })).toThrow(text);
});
