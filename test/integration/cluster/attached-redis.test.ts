// The console's Redis commands on an attached cluster.
import { expect, onTestFinished, test } from 'vitest';
import { createAttachedHost } from '../../../src/backend/attached-backend.ts';
import { writeCertificates } from '../../support/certificates.ts';
import { serveFixture, tlsFlags, until } from './serve-fixture.ts';

test('Redis commands use the password and TLS, and a write requires confirmation', async () => {
  const { cwd, client, serve } = await serveFixture();
  const { valid, key, ca } = writeCertificates(cwd);
  const password = 'correct horse battery';
  await serve(1, [1], [...tlsFlags(valid, key, ca), '--new-cluster'], { QUORUMLAB_PASSWORD: password });
  const request = { target: `tls://${client(1)}`, ca, password };
  const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
  const host = await until(() => createAttachedHost({ request, program, canDetach: false }));
  onTestFinished(() => host.close());
  const run = async (line: string, permitted?: string) =>
    (await host.call('console:execute', { line, permitted })).lines[0]?.text;
  await expect(run('at n1 incrbyfloat n 1.5')).rejects.toThrow('requires confirmation');
  expect(await run('incrbyfloat n 1.5', host.info.attached?.id)).toBe('"1.5"');
  expect(await run('randomkey')).toBe('"n"');
});
