// What the command line makes of errors.
import { afterEach, expect, test, vi } from 'vitest';
import { ClientError } from '../../../../engine/client/client-error.ts';
import { readError } from '../../../../engine/node/disk/read-error.ts';
import { explained, FileSystemError } from '../../../../engine/storage/files/file-system.ts';
import { reportError, startupError } from '../../../../src/cli/common/exit-code.ts';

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

const systemError = (code: string) => Object.assign(new Error(`listen ${code}`), { code });

test.each([
  ['EAI_AGAIN', 3],
  ['ENOTFOUND', 3],
  ['EADDRNOTAVAIL', 3],
  ['ENOSPC', 3],
  ['EMFILE', 3],
  ['EACCES', 2],
  ['EADDRINUSE', 2],
])('a start that fails with %s exits with %i', (code, exitCode) => {
  const wrapped = new Error('cannot start', { cause: systemError(code) });
  expect(reportError(startupError(wrapped)).exitCode).toBe(exitCode);
});

test('a full disk is reported with its file and is not an internal error', () => {
  const facts = { operation: 'write', code: 'ENOSPC', path: 'n1/cluster.json' } as const;
  expect(reportError(new FileSystemError(facts, { cause: systemError('ENOSPC') }))).toMatchObject({
    exitCode: 3,
    message: 'write n1/cluster.json: ENOSPC. The disk is full. Free some space and try again',
  });
});

test('EMFILE on node.json advises raising the limit, once', () => {
  const error = readError('n1/node.json', systemError('EMFILE'));
  expect(error.message).toContain('EMFILE; the process has too many open files');
  expect(reportError(startupError(error))).toMatchObject({
    exitCode: 3,
    message:
      'read n1/node.json: EMFILE. The process has too many open files. Raise the limit (ulimit -n) and try again',
  });
});

test.each([
  [
    'syncFolder',
    'directory fsync n1: EINVAL; this file system cannot fsync a directory. Choose a data directory on a local disk',
  ],
  ['write', 'write n1: EINVAL'],
])('EINVAL blames the file system only for the fsync of a directory (%s)', (operation, message) => {
  expect(explained(new FileSystemError({ operation, code: 'EINVAL', path: 'n1' }))).toBe(message);
});
