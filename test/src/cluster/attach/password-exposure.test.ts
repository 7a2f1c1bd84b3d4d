// A password must not reach the network when the address of a server that requires TLS lacks tls:// or https://.
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../engine/client/client.ts';
import { EtcdSource } from '../../../../src/addons/etcd/attach/etcd-source.ts';
import { NodeSource } from '../../../../src/cluster/attach/node-source.ts';
import { startCluster } from '../../../engine/node/in-process-cluster.ts';

const password = 'correct horse';

/** Starts a server that sends `reply` to every request. `received` resolves to the text of the first connection. */
async function rejectingServer(reply) {
  const server = createServer();
  const received = new Promise((resolve) => {
    server.on('connection', (socket) => {
      const chunks = [];
      socket.on('data', (chunk) => chunks.push(chunk)).once('data', () => socket.end(reply));
      socket.on('error', () => {}).on('close', () => resolve(chunks.join('')));
    });
  });
  await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
  onTestFinished(() => void server.close());
  return { address: `127.0.0.1:${server.address().port}`, received };
}

/** Returns a client that takes the node at `address` for a remote one. */
function remoteClient(address) {
  const client = createClient({ addresses: ['n1.example:7001'], route: () => address, password, stay: true });
  onTestFinished(() => client.close());
  return client;
}

test.each([
  ['call', (client) => client.get('k')],
  ['watch', (client) => client.watch().started],
])('a %s sends no password to a node that requires TLS', async (_, use) => {
  const server = await rejectingServer(
    '{"status":"error","code":"UNAVAILABLE","tls_cause":"plainToTlsPort"}\n',
  );
  await expect(use(remoteClient(server.address))).rejects.toMatchObject({ code: 'TLS_FAILED' });
  expect(await server.received).not.toContain(password);
});

test('attaching sends no password to a node that requires TLS', async () => {
  const server = await rejectingServer(
    'HTTP/1.1 400 Bad Request\r\nQuorumlab-TLS-Cause: plainToTlsPort\r\n\r\n',
  );
  const source = new NodeSource(password, []);
  onTestFinished(() => source.close());
  await expect(source.read(server.address)).rejects.toThrow('the node requires TLS');
  expect(await server.received).not.toContain('Authorization');
});

test('attaching sends no password to an etcd member that requires TLS', async () => {
  const server = await rejectingServer(
    'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n',
  );
  const source = new EtcdSource('http:', { user: 'root', password });
  onTestFinished(() => source.close());
  await expect(source.read(server.address)).rejects.toThrow('use https://');
  expect(await server.received).not.toContain(password);
});

test('a node that accepts plain connections receives the password', async () => {
  const cluster = await startCluster(1, { password });
  onTestFinished(() => cluster.close());
  const { clientAddress } = (await cluster.elected()).node;
  const client = remoteClient(clientAddress);
  const watch = client.watch({ key: 'k' });
  await watch.started;
  await client.set('k', 'v');
  expect((await watch.next()).value).toMatchObject({ value: 'v' });

  const read = (given) => {
    const source = new NodeSource(given, []);
    return source.read(clientAddress).finally(() => source.close());
  };
  expect((await read(password)).nodeId).toBe(1);
  await expect(read('wrong')).rejects.toThrow('the password is incorrect');
  await expect(read(null)).rejects.toThrow('a password is required');
});
