import { expect, onTestFinished, test, vi } from 'vitest';
import { rejectUnusedTls } from '../../../../src/cli/common/tls-flags.ts';

test.each([
  ['QUORUMLAB_CA', 'n1.example.com:7001', 'tls://n1.example.com:7001', '[::1]:7001'],
  ['ETCDCTL_CACERT', 'http://n1.example.com:2379', 'https://n1.example.com:2379', 'http://localhost:2379/'],
])('with %s, a password does not leave this machine unencrypted', (variable, remote, secure, local) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const check = (address, hasPassword) => () =>
    rejectUnusedTls({}, [address], hasPassword, (to) => `Use ${to}`);
  vi.stubEnv(variable, '');
  expect(check(remote, true)).not.toThrow();
  vi.stubEnv(variable, 'ca.pem');
  expect(check(remote, true)).toThrow(`Use ${secure}, or unset ${variable}`);
  expect(check(remote, false)).not.toThrow();
  expect(check(local, true)).not.toThrow();
});
