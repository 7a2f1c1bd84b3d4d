// A password must not reach the network when the address of a member that requires TLS lacks https://.
import { expect, onTestFinished, test, vi } from 'vitest';
import { EtcdSource } from '../../../../../src/addons/etcd/attach/etcd-source.ts';
import { rejectUnusedTls } from '../../../../../src/cli/common/tls-flags.ts';
import { rejectingServer } from '../../../cluster/attach/rejecting-server.ts';

const password = 'correct horse';

test('attaching sends no password to an etcd member that requires TLS', async () => {
  const server = await rejectingServer(
    'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n',
  );
  const source = new EtcdSource('http:', { user: 'root', password });
  onTestFinished(() => source.close());
  await expect(source.read(server.address)).rejects.toThrow('use https://');
  expect(await server.received).not.toContain(password);
});

test('with ETCDCTL_CACERT, a password does not leave this machine unencrypted', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const remote = 'http://n1.example.com:2379';
  const check = (address, hasPassword) => () =>
    rejectUnusedTls({}, [address], hasPassword, (to) => `Use ${to}`);
  vi.stubEnv('ETCDCTL_CACERT', '');
  expect(check(remote, true)).not.toThrow();
  vi.stubEnv('ETCDCTL_CACERT', 'ca.pem');
  expect(check(remote, true)).toThrow('Use https://n1.example.com:2379, or unset ETCDCTL_CACERT');
  expect(check(remote, false)).not.toThrow();
  expect(check('http://localhost:2379/', true)).not.toThrow();
});
