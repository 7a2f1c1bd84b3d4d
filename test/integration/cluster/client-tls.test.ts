// The commands and the attached window against nodes that require TLS and a client certificate.
import { expect, onTestFinished, test } from 'vitest';
import { createAttachedHost } from '../../../src/backend/attached-backend.ts';
import { writeCertificates } from '../../support/certificates.ts';
import { runHere } from './run-here.ts';
import { serveFixture, tlsFlags, until } from './serve-fixture.ts';

test('commands and attach reach a TLS cluster through a follower, and name each mistake', async () => {
  const { cwd, client, serve } = await serveFixture();
  const files = writeCertificates(cwd);
  const flags = [
    ...tlsFlags(files.valid, files.key, files.ca),
    '--tls-client-auth',
    'require',
    '--new-cluster',
  ];
  await Promise.all([1, 2].map((id) => serve(id, [1, 2], flags)));
  const env = { QUORUMLAB_CA: files.ca, QUORUMLAB_CERT: files.valid, QUORUMLAB_KEY: files.key };
  const identity = ['--ca', files.ca, '--cert', files.valid, '--key', files.key];
  const findLeader = async () => {
    const { code, stdout } = await runHere(['status', '--json', '-e', `tls://${client(1)}`], { env });
    expect(code).toBe(0);
    return JSON.parse(stdout).leader;
  };
  const leader = await until(findLeader);
  const follower = client(3 - leader);
  const target = `tls://${follower}`;
  const at = ['-e', target, '-d', '30000'];

  expect(await runHere(['set', 'k', 'v', ...at, ...identity])).toMatchObject({ code: 0 });
  expect((await runHere(['backup', ...at], { env })).stdout).toContain('"key":"k"');
  const watch = ['watch', 'k', '--key', '--from', '1', '--count', '1', '--key-file', files.key, ...at];
  expect((await runHere(watch, { env: { ...env, QUORUMLAB_KEY: '' } })).stdout).toContain('k = v');
  expect(
    await until(async () => {
      const status = await runHere(['status', ...at], { env });
      expect(status.code).toBe(0);
      return status.stdout;
    }),
  ).toContain(target);
  expect((await runHere(['attach', target, '--print'], { env })).stdout).toContain(`tls://${client(leader)}`);

  const withCertificate = (cert, key = files.key) => ['--ca', files.ca, '--cert', cert, '--key', key];
  const mistakes = [
    [follower, [], 3, 'the node requires TLS; start the address with tls://'],
    [target, [], 3, 'specify the CA certificate that signed it. Pass --ca, or set QUORUMLAB_CA'],
    [target, ['--ca', files.ca], 3, 'Pass --cert and --key, or set QUORUMLAB_CERT'],
    [target, withCertificate(files.expired), 3, 'rejected the client certificate (expired)'],
    [target, withCertificate(files.valid, files.otherKey), 2, 'does not match the certificate'],
    [target, ['--cert', files.valid], 2, 'needs its key'],
    [`https://${follower}`, identity, 3, `not etcd; use ${target}`],
  ];
  for (const [address, more, code, text] of mistakes) {
    const expected = { code, stderr: expect.stringContaining(text) };
    expect(await runHere(['set', 'k', 'other', '-e', address, '-d', '600000', ...more])).toMatchObject(
      expected,
    );
    expect(await runHere(['attach', address, '--print', ...more])).toMatchObject(expected);
  }
  expect(await runHere(['get', 'k', '-e', follower, '--ca', files.ca])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`Pass --endpoints ${target}`),
  });

  const request = { target, ca: files.ca, certificate: files.valid, key: files.key };
  const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
  const host = await createAttachedHost({ request, program, canDetach: false });
  onTestFinished(() => host.close());
  await until(async () => {
    const nodeId = 3 - (await findLeader());
    await host.call('node:lead', { nodeId, probeKey: null, permitted: host.info.attached?.id });
  });
  expect(await host.call('console:execute', { line: 'get k' })).toMatchObject({ ok: true });
  expect((await runHere(['get', 'k', ...at], { env })).stdout).toBe('v\n');
});
