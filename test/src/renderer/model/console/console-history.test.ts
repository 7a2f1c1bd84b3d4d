// @vitest-environment node
// The console's memory, and what a paste and the history give to run and to complete.
import { expect, test } from 'vitest';
import { recentKeys } from '../../../../../src/renderer/features/console/recent-keys.ts';
import {
  HISTORY_MAX,
  historyOf,
  newer,
  older,
  remembered,
} from '../../../../../src/renderer/model/console/console-history.ts';
import { pastedCommands } from '../../../../../src/renderer/model/console/pasted-commands.ts';

test('lines are remembered once in a row, without blanks, and bounded', () => {
  let history = historyOf([]);
  for (const line of ['get a', 'get a', '  ', 'get b', 'get a ']) history = remembered(history, line);
  expect(history.lines).toEqual(['get a', 'get b', 'get a']);
  for (let step = 0; step < HISTORY_MAX + 20; step++) history = remembered(history, `get ${step}`);
  expect(history.lines).toHaveLength(HISTORY_MAX);
  expect(history.lines.at(-1)).toBe(`get ${HISTORY_MAX + 19}`);
});

test('up and down walk through the lines and back to what was being typed', () => {
  const history = historyOf(['set a 1', 'get a', 'kill n1']);
  const first = older(history, '');
  const second = older(first.history, first.text);
  expect([first.text, second.text]).toEqual(['kill n1', 'get a']);
  const back = newer(second.history, second.text);
  expect(back.text).toBe('kill n1');
  expect(newer(back.history, back.text).text).toBe('');
});

test('what is typed filters the walk, and is there again after it', () => {
  const history = historyOf(['set a 1', 'get a', 'set b 2', 'kill n1']);
  const first = older(history, 'set');
  const second = older(first.history, first.text);
  expect([first.text, second.text]).toEqual(['set b 2', 'set a 1']);
  const end = older(second.history, second.text);
  expect(end.text).toBe('set a 1');
  const forward = newer(newer(end.history, end.text).history, 'set b 2');
  expect(forward.text).toBe('set');
});

test('a cleared or edited line starts at the newest command, and returns after Up and Down', () => {
  const first = older(historyOf(['delete a', 'set a 1', 'get a']), '');
  const { history } = older(first.history, first.text);
  expect(older(history, '').text).toBe('get a');
  expect(newer(history, 'set a 12').text).toBe('set a 12');
  const up = older(history, 'ge');
  expect([up.text, newer(up.history, up.text).text]).toEqual(['get a', 'ge']);
});

test('down without having gone up changes nothing', () => {
  expect(newer(historyOf(['get a']), 'half a li').text).toBe('half a li');
});

test('keys of key commands are offered again, newest first', () => {
  const lines = ['set user:1 x', 'get "two words"', 'kill n1', 'nonsense q', 'incr visits', 'get user:1'];
  expect(recentKeys(lines)).toEqual(['user:1', 'visits', 'two words']);
  expect(recentKeys([String.raw`get "k\xff"`, String.raw`get "m \u00e9"`])).toEqual(['m é']);
});

test('a paste runs its commands and leaves out comments and blank lines', () => {
  expect(pastedCommands('set a 1\r\n\n  # not this\n  get a  \n')).toEqual(['set a 1', 'get a']);
});

test('a pasted transaction of several lines is one command', () => {
  const lines = ['txn if lock missing then', '  set lock me', '  delete job', 'else', '  get lock'];
  expect(pastedCommands(`${lines.join('\n')}\n\nget a`)).toEqual([
    'txn if lock missing then set lock me; delete job else get lock',
    'get a',
  ]);
  expect(pastedCommands('txn then set a "1\n  2"')).toMatch(/line break inside quotes/);
  expect(pastedCommands('txn if a exists then get a;\ndelete job')).toMatch(/^delete job: indent this line/);
  expect(pastedCommands('txn if a exists then get a\n  delete job')).toHaveLength(1);
  expect(pastedCommands('txn if a exists then get a\nget b')).toHaveLength(2);
});

test('a paste can contain clear in any letter case', () => {
  expect(pastedCommands('CLEAR\nget a\nClear')).toEqual(['CLEAR', 'get a', 'Clear']);
});

test('of a paste with a line that is no command, nothing is run', () => {
  expect(pastedCommands('buy milk\ndelete job\n')).toMatch(/^buy milk: /);
});

test('indentation says which pasted lines belong to a transaction, and where it does not, nothing runs', () => {
  expect(pastedCommands('txn if a = 9 then\n  set b 1\n\n  delete a\nget a')).toEqual([
    'txn if a = 9 then set b 1; delete a',
    'get a',
  ]);
  expect(pastedCommands('  txn if a = 9 then set b 3\n  set c 1\n  clear')).toHaveLength(3);
  expect(pastedCommands('txn if a = 9\nthen get a\nelse get b\nset c 1')).toMatch(
    /^set c 1: indent this line/,
  );
  expect(pastedCommands('txn if a = 9 then\nset b 1\n\ndelete a')).toMatch(/^delete a: indent this line/);
});

test('pasted JSON of several lines is one command', () => {
  expect(pastedCommands('set u [\r\n  "a  b"\r\n]\n{\n  "command": "ping"\n}\n')).toEqual([
    'set u [ "a  b" ]',
    '{ "command": "ping" }',
  ]);
});

test('pasted operations are separated without a condition, and the lines of a condition are not', () => {
  expect(pastedCommands('txn\n  set a 1\n  set b 2')).toEqual(['txn set a 1; set b 2']);
  expect(pastedCommands('at n1 txn if a = 1\n  and b = 2\n  then get a')).toEqual([
    'at n1 txn if a = 1 and b = 2 then get a',
  ]);
});
