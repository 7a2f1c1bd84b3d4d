// What the command line makes of errors.
import { afterEach, expect, test, vi } from 'vitest';
import { ClientError } from '../../../../engine/client/client-error.ts';
import { reportError } from '../../../../src/cli/common/exit-code.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

test.each([
  ['', 'set QUORUMLAB_PASSWORD'],
  ['guess', 'the password in QUORUMLAB_PASSWORD is incorrect'],
])('a password that is missing or wrong is asked for by its variable: "%s"', (password, words) => {
  vi.stubEnv('QUORUMLAB_PASSWORD', password);
  const nothing = { attempts: 0, elapsedMs: 0, node: null, session: null };
  const error = new ClientError('send auth first', {
    code: 'UNAUTHENTICATED',
    outcome: 'definite',
    ...nothing,
  });
  expect(reportError(error)).toMatchObject({ exitCode: 3, message: expect.stringContaining(words) });
});
