// Sandbox lessons through the command line. test/src/backend/memory-backend.slow.test.ts runs the whole course.
import { expect, it } from 'vitest';
import { cli } from './run-cli.ts';

it('Figure 8 loses a committed entry only without current-term-commit', { timeout: 120_000 }, async () => {
  const { code, stdout } = await cli(['lesson', 'figure-8', '--json']);
  const events = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(events.filter(({ ok, outcome }) => ok === false || outcome?.held === false)).toEqual([]);
  const verdicts = events
    .map(({ line, written }) => line ?? written ?? '')
    .filter((text) => /^rule|violat/.test(text));
  expect(verdicts).toEqual([
    'no violation',
    'rule current-term-commit off',
    'no violation',
    'violates committedEntryLost',
    'violates committedEntryLost',
  ]);
  expect(events.findLast(({ outcome }) => outcome).outcome.found).toMatch(/n1 .*entry 2 .*n5/);
  expect(code).toBe(0);
});

it('rejects a sandbox lesson on etcd', async () => {
  const { code, stderr } = await cli(['lesson', 'figure-8', '--engine', 'etcd']);
  expect(stderr).toContain('figure-8 cannot run on etcd');
  expect(code).toBe(2);
});
