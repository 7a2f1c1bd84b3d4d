import fc from 'fast-check';
import { expect, test } from 'vitest';
import { controlMarks } from '../../../../../src/renderer/model/text/control-marks.ts';
import { parseConsoleLine } from '../../../../../src/shared/console/grammar.ts';
import { shownKey, shownValue } from '../../../../../src/shared/console/quoting.ts';
import { property } from '../../../../support/property.ts';

const { raw } = String;
const NAMES = { '\t': 'TAB', '\n': 'LF', '\r': 'CR', '\b': 'BS', '\x1b': 'ESC', '\x85': 'U+0085' };
const symbolsIn = (text, notation) => controlMarks(text, notation).map(({ symbol }) => symbol);
const controlsOf = (text) => [...text].flatMap((character) => NAMES[character] ?? []);
const textsOf = (parts) => fc.array(fc.constantFrom(...parts), { maxLength: 8 }).map((each) => each.join(''));

test('a printed key and value have a mark for each of their control characters, and no other', () => {
  const text = textsOf([...Object.keys(NAMES), '\\', 't', 'n', 'u0009', '"', "'", ' ', '=', 'é']);
  const check = ([key, value]) => {
    const expected = controlsOf(key + value);
    expect(symbolsIn(`${shownKey(key)}  ${shownValue(value)}`, 'quoted')).toEqual(expected);
    expect(symbolsIn(`set ${shownValue(key)} ${shownValue(value)}`, 'typed')).toEqual(expected);
    expect(symbolsIn(key + value, 'raw')).toEqual(expected);
  };
  property(fc.tuple(text, text), check, { runs: 500 });
});

test('a typed line has a mark for each control character that the console reads from it', () => {
  const content = textsOf([
    raw`\t`,
    raw`\n`,
    raw`\\`,
    raw`\u001b`,
    raw`\x09`,
    raw`\u0041`,
    raw`\b`,
    't',
    'a',
  ]);
  const forms = fc.constantFrom(
    ...['set k "#"', "set k '#'", 'set k a#', 'set k {"a":"#"}', 'at n1 bulk-set "a#"="#" b=c#'],
    ...['bulk-set [["k","#"]]', 'bulk-set k=["#"]', '{"command":"set","key":"k","value":"#"}'],
  );
  const check = ([form, text]) => {
    const line = form.replaceAll('#', text);
    const { ok, command } = parseConsoleLine(line);
    fc.pre(ok && (!/^bulk-set \[|^\{/.test(line) || !text.includes('x')));
    const [operation] = (command.command ?? command).operations;
    const read = (operation.items ?? [operation]).map(
      ({ key, value }) => key + (value.text ? JSON.parse(value.text) : value),
    );
    expect(symbolsIn(line, 'typed')).toEqual(controlsOf(read.join('')));
  };
  property(fc.tuple(forms, content), check, { runs: 500 });
});

test('an escape is marked while its quote is still open, but not in a word that a reply repeats in single quotes', () => {
  expect(controlMarks(raw`set p "a\t`, 'typed')).toEqual([{ start: 8, end: 10, symbol: 'TAB' }]);
  expect(symbolsIn(raw`getset p '"a\tb"' returned "\n"`, 'quoted')).toEqual(['LF']);
});
