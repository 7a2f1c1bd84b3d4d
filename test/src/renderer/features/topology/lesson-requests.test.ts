// @vitest-environment node
import { expect, test } from 'vitest';
import { lessonRequests } from '../../../../../src/renderer/features/topology/lesson-requests.ts';

test("the client's card lists Redis commands, also one that received no reply", () => {
  const receipt = { node: 2, elapsedMs: 5 };
  const lines = [
    { line: 'kill leader --at after-commit', ok: true, reply: 'The leader will be killed' },
    { line: 'redis incr sold', ok: false, reply: '127.0.0.1:7001: the connection closed before the reply.' },
    { line: 'redis incr sold', ok: true, reply: '2', receipt },
    { line: 'redis incr name', ok: false, reply: 'ERR', receipt },
  ].map((line) => ({ kind: 'did', ...line }));
  expect(lessonRequests({ lines }).map(({ summary }) => summary)).toEqual([
    'no reply',
    '2 from n2',
    'ERR from n2',
  ]);
  expect(lessonRequests({ lines, show: { view: 'clients' } })).toBeUndefined();
});
