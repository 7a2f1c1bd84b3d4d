// @vitest-environment node
// The commands that a paste runs.
import { expect, test } from 'vitest';
import { Random } from '../../../../../engine/platform/random.ts';
import { pastedCommands } from '../../../../../src/renderer/model/console/pasted-commands.ts';
import { findCommand } from '../../../../../src/shared/console/commands.ts';
import { parseTypedLine } from '../../../../../src/shared/console/guards/typed-line.ts';
import { MODIFIERS } from '../../../../../src/shared/console/line.ts';
import { SEED, seedsFrom, VOLUME } from '../../../../support/randomised.ts';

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

test.each([
  ['a tab after spaces', '    txn if a = 1 then get a\n\tdelete b'],
  ['less than the transaction', '    txn if a = 1 then get a\n  delete b'],
  ['after an unindented line of the body', 'txn if a = 1 then\n  get a\nget c\n  delete b'],
  [
    'after a JSON transaction',
    'al: at n1 {"command": "txn",\n "then": [{"command": "get", "key": "a"}]}\n  delete b',
  ],
])('a paste runs nothing if a line is indented %s', (_, text) => {
  expect(pastedCommands(text)).toMatch(/^delete b: this line is indented/);
});

test('the brackets, quotes and keywords of one command do not affect the next', () => {
  const lines = ['set r [0,10)', 'set s (0,5]', 'txn set a then', 'delete b'];
  expect(pastedCommands(`# Ada's keys\n${lines.join('\n')}\n# end`)).toEqual(lines);
});

/** A command as it is typed on one line, and as it is laid out in a paste. */
interface Pasted {
  typed: string;
  rows: string[];
}

const NAMES = ['txn', ...(findCommand('txn')?.aliases ?? []), 'TXN', 'Transaction', '"txn"'];
// `separately` does not apply to transactions.
const PREFIXES = ['', ...MODIFIERS.filter((name) => name !== 'separately')].flatMap((modifier) =>
  ['', 'alice:', 'txn:', 'then:', 'B-2_x:'].flatMap((client) =>
    ['', 'at n2', 'AT leader'].map((node) => [modifier, client, node].filter(Boolean)),
  ),
);
const CONDITIONS = ['a = 1', 'lock missing', 'b revision = 12', '"and" != "x; then"', 'txn exists'];
const OPERATIONS: Pasted[] = [
  ...[
    'delete job',
    'del a b',
    'incr n 2',
    'set k then',
    'set k "a; else"',
    'set k #1',
    'mset a=1 b="x y"',
  ].map(row),
  { typed: 'set u { "a": [1, 2] }', rows: ['set u {', '  "a": [1,', '2]', '}'] },
  { typed: 'bulk-set u={ "a": ";" } v=2', rows: ['bulk-set u={', '"a": ";"', '} v=2'] },
];
const OTHERS: Pasted[] = [
  ...['set v:0 1', 'delete other', 'bob: get txn', 'at n1 get a', 'set note and', 'kill leader'].map(row),
  { typed: 'bulk-set { "a": 1 }', rows: ['bulk-set {', '  "a": 1', '}'] },
  { typed: 'mset u=[ 1 ] v=2', rows: ['mset u=[', '  1', '] v=2'] },
  { typed: '{ "command": "ping" }', rows: ['{', '  "command": "ping"', '}'] },
];

function row(text: string): Pasted {
  return { typed: text, rows: [text] };
}

/** Writes a transaction in both forms. Each of its parts stays on the previous row or begins an indented one. */
function transaction(head: string, random: Random): Pasted {
  const indent = random.pick(['  ', '\t', ' ']);
  const pasted = row(head);
  const append = (separator: string, part: Pasted, isKeyword = false): void => {
    pasted.typed += separator + part.typed;
    const [first, ...rest] = part.rows;
    if (random.chance(0.3)) pasted.rows.push(`${pasted.rows.pop()}${separator}${first}`, ...rest);
    else {
      if (random.chance(0.2)) pasted.rows.push(random.pick(['', "# the owner's branch", `${indent}# "`]));
      pasted.rows.push(`${isKeyword && random.chance(0.5) ? '' : indent}${first}`, ...rest);
    }
  };
  const appendOperations = (): void => {
    append(' ', random.pick(OPERATIONS));
    while (random.chance(0.5)) append('; ', random.pick(OPERATIONS));
  };
  if (random.chance(0.8)) {
    append(' ', row(`if ${random.pick(CONDITIONS)}`), true);
    while (random.chance(0.3)) append(' ', row(`and ${random.pick(CONDITIONS)}`), true);
    append(' ', row('then'), true);
    if (random.chance(0.5)) {
      appendOperations();
      append(' ', row('else'), true);
    }
  }
  appendOperations();
  return pasted;
}

test.each(seedsFrom(SEED, 3 * VOLUME))(
  'a transaction stays whole under each name and prefix, at any place of a paste (QUORUMLAB_SEED=%i)',
  (seed) => {
    const random = new Random(seed);
    for (const head of PREFIXES.flatMap((prefix) => NAMES.map((name) => [...prefix, name].join(' ')))) {
      const commands = Array.from({ length: 4 }, () =>
        random.chance(0.3) ? transaction(head, random) : random.pick(OTHERS),
      );
      commands.splice(random.pick([0, 1, 2, 3, 4]), 0, transaction(head, random));
      const margin = random.pick(['', '', '    ']);
      // A blank line ends a transaction whose last row begins with an unindented keyword.
      const rows = commands.flatMap(({ rows }) =>
        rows.some((each) => /^(if|and|then|else)\b(?!:)/.test(each)) ? [...rows, ''] : rows,
      );
      const text = rows.map((each) => margin + each).join(random.pick(['\n', '\r\n']));
      const typed = commands.map((command) => command.typed);
      expect(typed.filter((line) => !parseTypedLine(line).ok)).toEqual([]);
      expect(pastedCommands(text), text).toEqual(typed);
    }
  },
);
