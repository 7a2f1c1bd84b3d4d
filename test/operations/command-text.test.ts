// Entries of the log in words.
import { expect, test } from 'vitest';
import { describeCommand } from '../../engine/operations/command-text.ts';

test('a transaction reads as it is typed', () => {
  const compare = [
    { type: 'exists', key: 'a', exists: false },
    { type: 'revision', key: 'b', relation: '<', revision: 7 },
  ] as const;
  const txn = {
    type: 'txn',
    onFailure: 'abort',
    success: [{ type: 'delete', key: 'c' }],
    failure: [],
  } as const;
  expect(describeCommand({ ...txn, compare })).toBe(
    'txn if "a" missing and "b" revision < 7 then delete "c"',
  );
  expect(describeCommand({ ...txn, compare: [] })).toBe('txn then delete "c"');
});
