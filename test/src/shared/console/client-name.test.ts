// The name of a client and `get --stale` in console lines, also in stored ones.
import { expect, test } from 'vitest';
import { completeConsoleLine, hintConsoleLine } from '../../../../src/shared/console/completion.ts';
import { redisUnavailable } from '../../../../src/shared/console/equivalents.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseTypedLine } from '../../../../src/shared/console/guards/typed-line.ts';
import { KEY_COMMANDS } from '../../../../src/shared/console/key-commands.ts';
import { withoutTextModifier, withTextModifier } from '../../../../src/shared/legacy/console-v2.ts';

const EXAMPLES = KEY_COMMANDS.filter(({ name }) => !name.endsWith('watch')).flatMap(
  ({ examples }) => examples,
);
const OTHER_FORMS = ['redis incr sold', 'mget a b', '{"command":"get","key":"k"}', 'txn bulk-set a=1; get a'];

test.each(['', 'at n3 '])('a name changes only the client of "%s" and any key command', (node) => {
  for (const line of [...EXAMPLES, ...OTHER_FORMS]) {
    const { command } = parseTypedLine(node + line);
    expect(parseTypedLine(`Bob_2: ${node}${line}`).command, line).toEqual({
      ...command,
      clientName: 'Bob_2',
    });
  }
});

test.each([
  ['alice:', 'Expected a key command after "alice:"'],
  ['alice: kill leader', 'Expected a key command after "alice:"'],
  ['alice: watch', 'other than watch'],
  ['alice: bob: get x', 'Unknown command "bob:"'],
  ['at n1 alice: get x', 'Put alice: before "at"'],
  ['alice: by-text cas k 1 2', 'Put "by-text" before the name'],
  ['7of9: get x', 'starts with a letter'],
  ['alice: set a=1 b=2', 'does not take key=value pairs'],
  ['get --stale', 'takes one key'],
  ['get a b --stale', 'takes one key'],
  ['txn get --stale x', 'A transaction cannot have a stale read'],
])('rejects %j', (line, message) => {
  expect(parseTypedLine(line).message).toContain(message);
});

test.each(['get x --stale', 'get --stale x', 'by-text get x --stale'])('%j is a stale read', (line) => {
  const operations = [{ command: 'get', key: 'x' }];
  expect(parseTypedLine(line).command).toEqual({ type: 'operations', operations, isStale: true });
});

test.each(['get --stale', 'GET --stale x', 'at n1 get --stale x', 'separately get --stale x'])(
  'in a stored %j, --stale is still a key',
  (line) => {
    const stored = withTextModifier(line);
    const { command } = parseConsoleLine(stored);
    const read = command.type === 'at' ? command.command : command;
    expect([read.isStale, read.operations[0].key]).toEqual([undefined, '--stale']);
    expect(withoutTextModifier(stored)).toBe(line);
  },
);

test('a Redis command without a listed equivalent is rejected with general advice', () => {
  expect(redisUnavailable('incr', 'in step mode')).toContain('in step mode. Use a console command');
});

test('completes and describes the command after a name', () => {
  const complete = (line: string) =>
    completeConsoleLine(line, line.length, { nodeIds: [], keys: ['color'] }).candidates;
  expect(complete('alice: inc')).toEqual(['incr']);
  expect(complete('alice: get co')).toEqual(['color']);
  expect(complete('alice: get color --')).toEqual(['--stale']);
  expect(hintConsoleLine('alice: set a ', 13)).toMatchObject({ command: { name: 'set' }, active: 1 });
});

test('a name without its space gets a hint', () => {
  expect(parseConsoleLine('alice:get x')).toEqual({
    ok: false,
    message: 'Put a space after the name of the client, as in "alice: get".',
  });
});
