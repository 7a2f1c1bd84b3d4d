// A password must not reach the network when the address of a server that requires TLS lacks tls:// or https://.
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../engine/client/client.ts';
import { NodeSource } from '../../../../src/cluster/attach/node-source.ts';
import { startCluster } from '../../../engine/node/in-process-cluster.ts';
import { rejectingServer } from './rejecting-server.ts';

const password = 'correct horse';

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
