import { expect, onTestFinished, test, vi } from 'vitest';
import { rejectUnusedTls } from '../../../../src/cli/common/tls-flags.ts';

test('with QUORUMLAB_CA, a password does not leave this machine unencrypted', () => {
  const remote = 'n1.example.com:7001';
  onTestFinished(() => void vi.unstubAllEnvs());
  const check = (address, hasPassword) => () =>
    rejectUnusedTls({}, [address], hasPassword, (to) => `Use ${to}`);
  vi.stubEnv('QUORUMLAB_CA', '');
  expect(check(remote, true)).not.toThrow();
  vi.stubEnv('QUORUMLAB_CA', 'ca.pem');
  expect(check(remote, true)).toThrow('Use tls://n1.example.com:7001, or unset QUORUMLAB_CA');
  expect(check(remote, false)).not.toThrow();
  expect(check('[::1]:7001', true)).not.toThrow();
});
