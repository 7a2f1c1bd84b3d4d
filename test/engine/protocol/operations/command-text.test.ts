// Entries of the log in words.
import { expect, test } from 'vitest';
import { ValueKind } from '../../../../engine/protocol/operations/command.ts';
import { describeCommand } from '../../../../engine/protocol/operations/command-text.ts';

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

test('a key with an end, and the entry that brings it about, are told in words', () => {
  const item = { key: 'b', value: '2', kind: ValueKind.json, returnsPrevious: false };
  const expiry = { type: 'after', ms: 3000 } as const;
  expect(describeCommand({ type: 'setWith', ...item, when: 'absent', expiry })).toBe(
    'set "b" = 2 if absent, expires in 3000 ms',
  );
  expect(describeCommand({ type: 'expire', key: 'b', expiry, when: 'always' })).toBe(
    'expire "b", expires in 3000 ms',
  );
  expect(describeCommand({ type: 'append', key: 'b', value: 'x' })).toBe('append "x" to "b"');
  expect(describeCommand({ type: 'advanceTime' })).toContain('remove expired keys');
});

test('a cas quotes its new value only if it always stores text', () => {
  const expected = { value: '1', json: '1', kind: ValueKind.bytes, byValue: true } as const;
  const cas = { type: 'cas', key: 'n', expected, value: '2', kind: ValueKind.bytes } as const;
  expect(describeCommand(cas)).toBe('cas "n" from 1 to "2"');
  expect(describeCommand({ ...cas, expected: { ...expected, newJson: '2' } })).toBe('cas "n" from 1 to 2');
});
