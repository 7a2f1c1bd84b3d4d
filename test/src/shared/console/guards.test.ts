import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { itemsFromArguments } from '../../../../src/cli/keys/bulk-input/argument-items.ts';
import { duration } from '../../../../src/renderer/model/text/format.ts';
import { COMMAND_HELP } from '../../../../src/shared/console/commands.ts';
import { describeDuration, parseDuration } from '../../../../src/shared/console/durations.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseTypedLine } from '../../../../src/shared/console/guards/typed-line.ts';
import { shownValue } from '../../../../src/shared/console/quoting.ts';
import { property } from '../../../support/property.ts';

const { raw } = String;
const itemsOf = (line) =>
  parseTypedLine(line).command?.operations[0].items.map(({ key, value }) => [key, String(value)]);

function cliItemsOf(words) {
  try {
    return itemsFromArguments(words, {}).map(([key, value]) => [key, String(value)]);
  } catch (error) {
    if (error.name !== 'UsageError') throw error;
  }
}

test.each([
  ['bulk-set "a=new one" "b=new two"', ['a', 'new one', 'b', 'new two'], ['a=new one', 'b=new two']],
  ['mset "a=1" b=2', ['a', '1', 'b', '2'], ['a=1', 'b=2']],
  ['mset dGVzdA== dmFsdWU=', ['dGVzdA', '=', 'dmFsdWU', ''], ['dGVzdA==', 'dmFsdWU=']],
  ['at n1 mset id:YWI= x=1', ['id:YWI', '', 'x', '1'], ['id:YWI=', 'x=1']],
  ['mset /list?page=2 n=1', ['/list?page', '2', 'n', '1'], ['/list?page=2', 'n=1']],
  ['mset {"a": 1} {"b": 2}', ['{"a": 1}', '{"b": 2}']],
  ['bulk-set a=1,b=2', ['a', '1', 'b', '2'], ['a', '1,b=2']],
  ['bulk-set a=1,b=', ['a', '1', 'b', ''], ['a', '1,b=']],
  ['bulk-set a=1;b=2', ['a', '1', 'b', '2'], ['a', '1;b=2']],
  ['bulk-set a=/tmp;b=2', ['a', '/tmp', 'b', '2'], ['a', '/tmp;b=2']],
  ['bulk-set a=1, b=2', ['a', '1', 'b', '2'], ['a', '1,', 'b', '2']],
  ['bulk-set a 1, b 2', ['a', '1', 'b', '2'], ['a', '1,', 'b', '2']],
  ['txn get x; bulk-set a=1,b=2', ['a', '1', 'b', '2'], ['a', '1,b=2']],
])('%s is rejected when typed, with a line for each reading, but not when stored', (line, ...readings) => {
  const suggested = Array.from(parseTypedLine(line).message.matchAll(/write: (.*)/g), ([, each]) => each);
  expect(suggested.map((each) => itemsOf(each).flat())).toEqual(readings);
  expect(parseConsoleLine(line).ok).toBe(true);
});

test('a comma or semicolon after JSON is rejected in a batch, unless it is quoted or stored', () => {
  const json = fc.oneof(
    fc.array(fc.nat(), { maxLength: 2 }),
    fc.record({ n: fc.constantFrom(1, 'a,b', '];', [2]) }),
  );
  const tail = fc.constantFrom(',', ';x', ',b=[3]', ';b={"n":2}', ',x');
  property(fc.tuple(json, tail), ([value, rest]) => {
    const text = JSON.stringify(value) + rest;
    for (const words of [
      [`a=${text}`],
      ['z=1', `a=${text}`],
      ['a', text],
      [`${JSON.stringify(value)},`, '1'],
    ]) {
      expect(parseTypedLine(`bulk-set ${words.join(' ')}`).message).toMatch(/^The (comma|semicolon) after/);
      expect(parseConsoleLine(`bulk-set ${words.join(' ')}`).ok).toBe(true);
      expect(cliItemsOf(words)).toBeUndefined();
    }
    for (const line of [
      `bulk-set "a b"=${text}`,
      `msetnx a ${text}`,
      `txn bulk-set a=${JSON.stringify(value)},x`,
    ])
      expect(parseTypedLine(line).message).toMatch(/^The (comma|semicolon) after/);
    expect(itemsOf(`bulk-set a='${text}'`)).toEqual([['a', text]]);
    const [, suggested] = /write: (.*)/.exec(parseTypedLine(`bulk-set a=${text}`).message);
    expect(itemsOf(suggested)).toEqual([['a', text]]);
  });
});

test.each([
  ['a= b=', ['a', '', 'b', '']],
  ['token=dGVzdA== salt=dmFsdWU=', ['token', 'dGVzdA==', 'salt', 'dmFsdWU=']],
  ['dn=cn=Ann,dc=org url=http://x/?a=1,b=2', ['dn', 'cn=Ann,dc=org', 'url', 'http://x/?a=1,b=2']],
  ['list=1,2,3 {user}:1=ann', ['list', '1,2,3', '{user}:1', 'ann']],
  ['k a=b', ['k', 'a=b']],
  ['a=[0,10),[10,20) b={x},y', ['a', '[0,10),[10,20)', 'b', '{x},y']],
  ['foo= bar=1', ['foo', '', 'bar', '1']],
  ['API_KEY= DEBUG=1', ['API_KEY', '', 'DEBUG', '1']],
  ['k=id,dmFsdWU=', ['k', 'id,dmFsdWU=']],
  ['type=text/html;charset=utf-8', ['type', 'text/html;charset=utf-8']],
  ['img=data:image/png;base64,iVBORw0KGgo=', ['img', 'data:image/png;base64,iVBORw0KGgo=']],
  ['tokens=abc,dGVzdA==', ['tokens', 'abc,dGVzdA==']],
  ['map=http://x/@1.2,3.4?hl=en', ['map', 'http://x/@1.2,3.4?hl=en']],
])('the console and the CLI accept bulk-set %s', (words, items) => {
  expect([itemsOf(`bulk-set ${words}`).flat(), cliItemsOf(words.split(' ')).flat()]).toEqual([items, items]);
});

test('the console and the CLI store the same keys for the same words, or one of them rejects', () => {
  const part = fc.constantFrom(...'ab1=== ,;[]{}?', 'dGVzdA==', '{"a":"b=c"}', '["x"]', '{u}:1', 'k=v');
  const text = fc.array(part, { maxLength: 4 }).map((parts) => parts.join(''));
  // The shell removes these quotes, which enclose the word, its value or nothing.
  const quoted = fc.tuple(text, fc.nat(2)).map(([word, style]) => {
    const [, key, value] = /^(\w+=)(.*)$/.exec(word) ?? [];
    if (style === 0 && /^\S+$/.test(word)) return { word, typed: word };
    return { word, typed: style === 1 && key !== undefined ? `${key}'${value}'` : `'${word}'` };
  });
  let agreed = 0;
  property(
    fc.array(quoted, { minLength: 1, maxLength: 4 }),
    (words) => {
      const line = `bulk-set ${words.map(({ typed }) => typed).join(' ')}`;
      const [inConsole, inCli] = [itemsOf(line), cliItemsOf(words.map(({ word }) => word))];
      if (inConsole === undefined || inCli === undefined) return;
      expect(inConsole, line).toEqual(inCli);
      agreed++;
    },
    { runs: 20_000 },
  );
  expect(agreed).toBeGreaterThan(500);
});

test.each([
  raw`set p "C:\temp\report.txt"`,
  raw`set p "\\nas\temp"`,
  raw`set p "C:\\temp\new"`,
  raw`set p "D:\x64\release"`,
  raw`set p "saved to c:\tmp"`,
  raw`set p "..\tests"`,
  raw`set p "%APPDATA%\npm"`,
  raw`set p "logs\today.txt"`,
  raw`set p "\temp\report.txt"`,
  raw`set p "src\test\resources"`,
  raw`set p "[C:\temp]"`,
  raw`get "C:\temp"`,
  raw`bulk-set p="C:\temp"`,
  raw`bulk-set {"p":"C:\bin"}`,
  raw`{"command":"set","key":"p","value":"C:\temp"}`,
  raw`txn set p "C:\temp"`,
])('the path in %s is rejected when typed, but not when stored', (line) => {
  expect(parseTypedLine(line).message).toContain('Windows path');
  expect(parseConsoleLine(line).ok).toBe(true);
});

test.each([
  [raw`"C:\\temp\\report.txt"`, raw`C:\temp\report.txt`],
  [raw`"\\\\nas\\temp"`, raw`\\nas\temp`],
  [raw`"Saved to C:\\temp\nDone\n"`, 'Saved to C:\\temp\nDone\n'],
  [raw`"a:\n\tb"`, 'a:\n\tb'],
  [raw`"line\nbreak"`, 'line\nbreak'],
  [raw`"Plan B:\nRun"`, 'Plan B:\nRun'],
  [raw`"a:\n  b: 1"`, 'a:\n  b: 1'],
  [raw`"C:\u0009emp"`, 'C:\temp'],
])('%s has one reading, and is printed so', (typed, value) => {
  expect(parseTypedLine(`set p ${typed}`).command.operations[0].value).toBe(value);
  expect(shownValue(value)).toBe(typed);
});

test('a printed value that resembles a path can be typed again', () => {
  const part = fc.constantFrom(...'\\\t\n\r\b "tx', 'C:', '..', '\\\\nas', '%A%', 'a.txt', '\u200b');
  property(
    fc.array(part, { maxLength: 6 }).map((parts) => parts.join('')),
    (value) => {
      expect(parseTypedLine(`set p ${shownValue(value)}`).command?.operations[0].value).toBe(value);
    },
    { runs: 5000 },
  );
});

test.each(["delete a'b c'", 'txn set q name="a; delete b"', 'mset a {x: 1 b'])(
  'the stray quote or bracket in %s matters only when it is typed',
  (line) => expect([parseTypedLine(line).ok, parseConsoleLine(line).ok]).toEqual([false, true]),
);

test.each([
  [`bulk-set '{"a": 1}'`, 'Remove them to set a JSON batch'],
  ['bulk-set "a=new one"', 'Quote only the value, as in a="new one"'],
  ['bulk-set a=1 b', 'The key "b" has no value'],
  ['set k --ttl 5s', 'The value is missing before --ttl'],
  ['set k --keep-ttl', 'The value is missing before --keep-ttl'],
  ['set a=1 b=2', 'Use bulk-set for pairs'],
  ['txn if a = then get a', 'the value after = is missing'],
  ['txn if a >= 5 then get a', 'write k > 4 instead of k >= 5'],
  ['txn if a => 5 then get a', 'write k > 4 instead of k >= 5'],
  ['txn if a<=5 then get a', 'write k < 6 instead of k <= 5'],
  ['txn if a=5 then get a', 'put spaces around ='],
])('the error for %s names its cause', (line, cause) => {
  expect(parseTypedLine(line).message).toContain(cause);
});

test.each(['set dGVzdA== dmFsdWU=', 'set /list?page=2 a=b'])('%s has no pairs', (line) => {
  expect(parseTypedLine(line).command.operations[0].key).toBe(line.split(' ')[1]);
});

test('every printed duration can be typed', () => {
  const ttlOf = (line) => parseTypedLine(line).command.operations[0].ttlMs;
  property(
    fc.oneof(fc.integer({ min: 1000, max: 7_200_000 }), fc.integer({ min: 1000, max: 2 ** 40 })),
    (ms) => {
      for (const text of [describeDuration(ms), duration(ms)]) {
        const typed = ttlOf(`expire k ${text}`);
        // A printed duration has at most two units.
        expect(Math.abs(typed - ms), text).toBeLessThan(Math.max(1000, ms / 24));
        expect(ttlOf(`set k v --ttl ${text} --only-if absent`)).toBe(typed);
      }
    },
    { runs: 500 },
  );
  expect(['1h30m', '1,500 ms', '3 min 0 s'].map(parseDuration)).toEqual([5_400_000, 1500, 180_000]);
  expect(['1h30', '5m 1h', '1m1m', '1,500h', '1h ', ''].map(parseDuration)).toEqual(Array(6).fill(null));
});

/** The manual shows these lines as examples of rejected input. */
const REJECTED = /^(delete a'b c'|mset dGVzdA== dmFsdWU=|bulk-set (a=1,b=2|"a=1" "b=2")|set p "C:\\temp")$/;

test('every example in the manual, the help and the lessons passes the guards', () => {
  const pages = ['docs', 'lessons'].flatMap((directory) =>
    readdirSync(directory, { recursive: true })
      .filter((name) => /\.(md|yaml)$/.test(name))
      .map((name) => readFileSync(`${directory}/${name}`, 'utf8')),
  );
  const candidates = pages.flatMap((page) => [
    ...Array.from(page.matchAll(/`([^`\n]+)`/g), ([, code]) => code),
    ...page.split('\n').map((line) => line.replace(/^\s*(- |quorumlab )?/, '')),
  ]);
  const examples = [...candidates, ...COMMAND_HELP.flatMap(({ examples }) => examples)].filter(
    (line) => parseConsoleLine(line).command && !REJECTED.test(line),
  );
  expect(examples.length).toBeGreaterThan(300);
  expect(examples.filter((line) => !parseTypedLine(line).ok)).toEqual([]);
});
