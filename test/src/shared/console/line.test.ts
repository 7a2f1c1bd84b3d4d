import fc from 'fast-check';
import { expect, test } from 'vitest';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import { findCommand } from '../../../../src/shared/console/commands.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseTypedLine } from '../../../../src/shared/console/guards/typed-line.ts';
import { parseArguments } from '../../../../src/shared/console/key-grammar.ts';
import { shownKey, shownValue } from '../../../../src/shared/console/quoting.ts';
import { property } from '../../../support/property.ts';

const typed = parseTypedLine;
const hex = (data) => Buffer.from(data).toString('hex');
const awkward = fc.constantFrom(
  ...'\\"\'=;#-—“’(]}< \n\r\b\f\0xubfn{[ä\u00a0\u200b\u200d\u2028\ufeff😀🏴\u3164\u{e0041}',
);
const data = fc.oneof(fc.string({ unit: awkward }), fc.string({ unit: 'binary' }), fc.uint8Array());

test('any key and value survive printing and typing', () => {
  property(
    fc.tuple(data, data),
    ([key, value]) => {
      for (const line of [
        `set ${shownKey(key)} ${shownValue(value)}`,
        `txn set ${shownKey(key)} ${shownValue(value)}; set z ']'`,
        `getset ${shownKey(key)} ${shownValue(value)}`,
      ]) {
        const { command } = typed(line);
        const [operation] = command.operations ?? command.request.success;
        expect([hex(operation.key), hex(operation.value)]).toEqual([hex(key), hex(value)]);
      }
    },
    { runs: 1000 },
  );
});

test.each(['a;', 'a;b', 'a,', 'a=b', '--absent', '--ttl', 'then', 'and', '#c', 'if', 'get', '//x', '|'])(
  'the printed key %s is read as that key in every position',
  (key) => {
    const shown = shownKey(key);
    for (const line of [
      `txn then delete ${shown}`,
      `bulk-set ${shown}=1`,
      `cas ${shown} 1 2`,
      `mget a ${shown} b`,
    ])
      expect(JSON.stringify(typed(line).command), line).toContain(JSON.stringify(key));
  },
);

test('a JSON value survives printing and typing', () => {
  property(
    fc.dictionary(fc.string({ unit: awkward }), fc.jsonValue()),
    (value) => {
      const text = JSON.stringify(value);
      const [operation] = typed(`set k ${shownValue(new JsonText(text))}`).command.operations;
      expect(JSON.parse(operation.value)).toEqual(JSON.parse(text));
    },
    { runs: 300 },
  );
});

test.each([
  [String.raw`set k "\xff\u0041"`, Uint8Array.of(255, 65)],
  [String.raw`set k "\xc3\xa4"`, 'ä'],
  [String.raw`set k '\xff'`, String.raw`\xff`],
  [String.raw`set k '\\server\my share\'`, '\\\\server\\my share\\'],
  [String.raw`set k '{"path":"C:\\Users"}'`, String.raw`{"path":"C:\\Users"}`],
  ['set k 👩‍💻', '👩‍💻'],
  ['set k "—dash"', '—dash'],
  ['txn set job {"steps":"build; delete cache now"}', '{"steps":"build; delete cache now"}'],
  ['txn set a [x;y]', '[x;y]'],
  ['txn set a {"x":"p;get q"};', '{"x":"p;get q"}'],
])('%s has one operation with its value', (line, value) => {
  const { command } = typed(line);
  expect((command.operations ?? command.request.success).map((each) => each.value)).toEqual([value]);
});

test.each([
  ['del —prefix job', 'long dash (—)'],
  ['set k v –ttl 5s', 'Type "--ttl"'],
  ['del job\u200b', 'U+200B after "del job"'],
  ['\ufeffget job', 'U+FEFF at its start'],
  ['{"command":"delete","key":"a\u00ad"}', 'U+00AD'],
  [String.raw`scan "\xff"`, 'only UTF-8'],
  [String.raw`set k "C:\Program Files\nodejs"`, String.raw`\P in double quotes. Use single quotes`],
  [String.raw`delete 'it\'s'`, 'Single quotes have no escapes'],
  [String.raw`delete 'dogs\' bowl'`, 'Single quotes have no escapes'],
  ['delete "a"b', 'Expected a space'],
  ['set "a";', 'Expected a space'],
  ['txn set job {"steps":"build; delete cache now"', 'not valid JSON'],
  ['txn set q name="a; delete b"', 'does not group text'],
  ["txn set k a'b;delete cache'", "The quote in a'b does not start its word"],
  ["delete a'b c d'", 'the whole key or value in quotes'],
  ["mset k=a'b c=d'", 'does not group text'],
  ["mset a {'x': 1} b {'x': 2}", 'put it in single quotes'],
  ['mset a {x: 1 b', 'put it in single quotes'],
  ['mset a { x:1 b', 'put it in single quotes'],
  ['mset a={x=1 y=2', 'put it in single quotes'],
  ['mset a [1, 2 b', 'put it in single quotes'],
  ['txn set a [{x:1; delete cache', 'put it in single quotes'],
  ['mset a=[1, b=2]', 'put it in single quotes'],
  ['mset b={c:"d e=f"}', 'put it in single quotes'],
  ["mset k a='b'", 'its quotes would be stored'],
  ['bulk-set -f prices.csv', 'quorumlab bulk-set --file'],
  ['mset --file="prices.csv"', 'quorumlab bulk-set --file'],
])('%s is rejected', (line, message) => {
  expect(typed(line).message).toContain(message);
});

test.each([
  ["txn set a it's; set b o'clock", ["it's", "o'clock"]],
  ["txn set a dogs'; set b 'x y'", ["dogs'", 'x y']],
  [`txn set a "it's"; set b dogs'`, ["it's", "dogs'"]],
  [`txn set a it's; set b ${shownKey("dogs'")}`, ["it's", "dogs'"]],
])('%s keeps its apostrophes', (line, values) => {
  expect(typed(line).command.request.success.map((each) => each.value)).toEqual(values);
});

test('a long dash among the keys of a delete is rejected on the command line and in a transaction', () => {
  expect(parseArguments(findCommand('delete'), ['—prefix', 'job'])).toContain('long dash');
  expect(parseConsoleLine('txn then del —prefix job').message).toContain('long dash');
});

test('replies show invisible characters', () => {
  expect([shownKey('job\u200b'), shownValue('a\u00a0b')]).toEqual(['"job\\u200b"', '"a\\u00a0b"']);
});

test.each([
  ['txn if open = true then get a', { value: 'true', orJson: true }],
  ['txn if user != {"a": 1} then get a', { value: '{"a": 1}', orJson: true }],
  ['txn if n = 5 then get a', { value: new JsonText('5') }],
  ['txn if n > 1,000 then get a', { value: '1,000', orJson: true }],
  ['txn if n > "5" then get a', { value: '5' }],
  ['legacy txn if open = true then get a', { value: 'true', byText: true }],
  ['legacy txn if n > 5 then get a', { value: new JsonText('5'), byText: true, bytesFallback: true }],
])('the condition of %s has its comparison', (line, operand) => {
  const { key: _key, op: _op, ...rest } = typed(line).command.request.compare[0];
  expect(rest).toEqual(operand);
});

test('a long line can have many unclosed brackets', () => {
  expect(parseConsoleLine(`get ${'[ '.repeat(1_000_000)}`).message).toContain('25000 words');
  expect(typed(`get ${'[0 '.repeat(900)}${'x'.repeat(5_000_000)}`).command.operations).toHaveLength(901);
});

const itemsOf = ({ command }) =>
  (command.command ?? command).operations[0].items.map(({ key, value }) => [key, value?.text ?? value]);

test.each([
  [
    'bulk-set {"next":"/list?page=2","tries":3}',
    [
      ['next', '/list?page=2'],
      ['tries', '3'],
    ],
  ],
  ['at n2 MSET [["a=b",1]]', [['a=b', '1']]],
  ['bulk_set [{"key":"a","value":"x=1 y=2"}]', [['a', 'x=1 y=2']]],
  [`bulk-set {"a":"x='y' z=1"}`, [['a', `x='y' z=1`]]],
  [String.raw`bulk-set {"a=\u0041":1}`, [['a=A', '1']]],
  [
    String.raw`bulk-set a={"x":"it's\n=1 q=2"} b=2`,
    [
      ['a', String.raw`{"x":"it's\n=1 q=2"}`],
      ['b', '2'],
    ],
  ],
  ['mset {user}:2={"q":"a=1 b=2"}', [['{user}:2', '{"q":"a=1 b=2"}']]],
  [
    'mset "a=b c"=["p=1 q=2"] d="[1]"',
    [
      ['a=b c', '["p=1 q=2"]'],
      ['d', '[1]'],
    ],
  ],
  ['mset a {"x":"p=1"}', [['a', '{"x":"p=1"}']]],
  ['mset a {"x":"aGk="}', [['a', '{"x":"aGk="}']]],
  [
    'mset a=[0,10) b=[5,20)',
    [
      ['a', '[0,10)'],
      ['b', '[5,20)'],
    ],
  ],
  [
    'mset r1=[0,10) r2=[10,20) name="Ann Lee"',
    [
      ['r1', '[0,10)'],
      ['r2', '[10,20)'],
      ['name', 'Ann Lee'],
    ],
  ],
  [`mset k "a='b'"`, [['k', "a='b'"]]],
  [
    String.raw`mset dir='C:\a\' note="it's"`,
    [
      ['dir', 'C:\\a\\'],
      ['note', "it's"],
    ],
  ],
  [
    'mset a [0,10) b [1, 2, 3] c "x y"',
    [
      ['a', '[0,10)'],
      ['b', '[1, 2, 3]'],
      ['c', 'x y'],
    ],
  ],
  [
    'mset a=[0,10) b={"k":"x y=z"}',
    [
      ['a', '[0,10)'],
      ['b', '{"k":"x y=z"}'],
    ],
  ],
  [`MSET '{"a":"b=c"}'=1`, [['{"a":"b=c"}', '1']]],
  [
    'mset {user}:1=ann {"user"}:2=bob [1]=[2]',
    [
      ['{user}:1', 'ann'],
      ['{"user"}:2', 'bob'],
      ['[1]', '[2]'],
    ],
  ],
])('%s sets its keys', (line, items) => {
  const { command } = typed(line);
  expect(itemsOf({ command })).toEqual(items);
});

const FRAGMENTS = [...`="'\\{}[],:; \n#a`, '="', "='", ' k=v', ';get k', '{"u":"a=1"}', '\\x41', '--ttl'];
const jsonString = fc
  .array(fc.oneof(fc.constantFrom(...FRAGMENTS), fc.base64String({ maxLength: 8 })), { maxLength: 4 })
  .map((parts) => parts.join(''));
const { object: jsonObject, container: jsonContainer } = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 2 }, jsonString, fc.constantFrom(1, -2.5, true, null), tie('container')),
  object: fc.dictionary(jsonString.filter(Boolean), tie('value'), { minKeys: 1, maxKeys: 3 }),
  container: fc.oneof(tie('object'), fc.array(tie('value'), { maxLength: 3 })),
}));
const printed = (values) =>
  fc.tuple(values, fc.constantFrom(0, 1)).map(([value, indent]) => JSON.stringify(value, null, indent));
const bulkSet = fc.constantFrom('bulk-set', 'MSET', 'at n2 mset', 'bulk_set');

/** Returns the keys and values of a typed line, which must be accepted. */
function itemsOfTyped(line) {
  const parsed = parseConsoleLine(line);
  expect(parsed.message, line).toBeUndefined();
  const { command } = parsed;
  return itemsOf(command.type === 'txn' ? { command: { operations: command.request.success } } : parsed);
}

test('a typed JSON batch sets the keys and values that JSON.parse reads from it', () => {
  const batch = fc.oneof(jsonObject, jsonObject.map(Object.entries));
  property(
    fc.tuple(bulkSet, printed(batch)),
    ([name, json]) => {
      const parsed = JSON.parse(json);
      const pairs = Array.isArray(parsed) ? parsed : Object.entries(parsed);
      // A string is stored without its quotes, and any other value as JSON.
      const items = itemsOfTyped(`${name} ${json}`).map(([key, text], at) => [
        key,
        typeof pairs[at][1] === 'string' ? text : JSON.parse(text),
      ]);
      expect(items).toEqual(pairs);
    },
    { runs: 500 },
  );
});

test.each([
  ['a pair', '=', fc.oneof(bulkSet, fc.constant('txn then bulk-set'))],
  ["Redis's form", ' ', bulkSet],
])('a JSON value in %s is stored as typed', (_form, separator, names) => {
  const key = fc.constantFrom('a', 'session:1', '{user}:1', '{"user"}:2');
  const pairs = fc.array(fc.tuple(key, printed(jsonContainer)), { minLength: 1, maxLength: 3 });
  property(
    fc.tuple(names, pairs),
    ([name, items]) => {
      const line = `${name} ${items.map((item) => item.join(separator)).join(' ')}`;
      expect(itemsOfTyped(line)).toEqual(items);
    },
    { runs: 500 },
  );
});

test.each([
  ['bulk-set {"a":"b=c",}', 'not valid JSON'],
  ['bulk-set {"a":"b=c"', 'not valid JSON'],
  ['bulk-set {"a":"b=c"},', 'not valid JSON'],
  ['mset {a:"b=c"}', 'not valid JSON'],
  ['bulk-set {"a":"b=c"} x=1', 'expected key=value'],
  ['bulk-set {"a":"b=c"} {"d":1}', 'expected key=value'],
  ['bulk-set a=1 {"b":"c=d"}', 'expected key=value'],
  ['txn then bulk-set {"a":"b=c"}', 'expected key=value'],
])('the typed line %s is rejected instead of being read as a pair', (line, message) => {
  expect(typed(line).message).toContain(message);
});

test('each stored key and value is a span of the line, apart from escapes in double quotes', () => {
  const pieces = fc.constantFrom(...FRAGMENTS, ...'ab1 ()', '[1, 2]', '"x y"', "'x y'", '; set a ', ' b=');
  const text = fc.array(pieces, { minLength: 1, maxLength: 5 }).map((parts) => parts.join(''));
  const name = fc.constantFrom(
    'set k ',
    'set ',
    'txn set k ',
    'mset k ',
    'mset k=',
    'txn mset k=',
    'append k ',
  );
  let accepted = 0;
  property(
    fc.tuple(name, text),
    (parts) => {
      const line = parts.join('');
      const { ok, command } = typed(line);
      if (!ok) return;
      accepted++;
      const operations = command.operations ?? command.request.success;
      const spans = operations
        .flatMap((each) => each.items ?? each)
        .flatMap(({ key, value }) => [key, value ?? '']);
      const unescaped = line.replace(/\\(x41|["\\])/g, (_, found) => (found === 'x41' ? 'A' : found));
      for (const span of spans)
        expect(line.includes(span) || unescaped.includes(`"${span}"`), line).toBe(true);
    },
    { runs: 3000 },
  );
  expect(accepted).toBeGreaterThan(0);
});
