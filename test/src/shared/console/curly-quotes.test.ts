import { expect, test } from 'vitest';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';

test.each([
  'set a “dark blue”',
  'delete ‘my key’',
  'set a ”b”',
  'bulk-set a=„b“',
  'set a {“b”:1}',
  'txn if a != “b” then get a',
])('rejects %s', (line) => {
  expect(parseConsoleLine(line)).toMatchObject({
    ok: false,
    message: expect.stringContaining('curly quote'),
  });
});

test.each([
  ['"“b”"', '“b”'],
  ["'‘b’'", '‘b’'],
  ['it’s', 'it’s'],
  ['’90s', '’90s'],
  ['{"q":"“b”"}', '{"q":"“b”"}'],
])('stores %s unchanged', (typed, value) => {
  expect(parseConsoleLine(`set a ${typed}`)).toMatchObject({ command: { operations: [{ value }] } });
});

test('a backslash does not escape the single quote that closes a key', () => {
  expect(parseConsoleLine(String.raw`mset 'C:\'='“b”'`)).toMatchObject({
    command: { operations: [{ items: [{ key: 'C:\\', value: '“b”' }] }] },
  });
});

test.each(['NIL', 'null'])('a condition on %s needs quotes', (value) => {
  expect(parseConsoleLine(`txn if a = ${value} then get a`)).toMatchObject({
    message: expect.stringContaining('Write nil'),
  });
  expect(parseConsoleLine(`txn if a = "${value}" then get a`)).toMatchObject({
    command: { request: { compare: [{ value }] } },
  });
});
