import { expect, test } from 'vitest';
import { parseTransaction } from '../../../../src/cli/keys/txn-input.ts';

test.each([
  ['then\nset a 1 # first\nset b 2 # second', 'line 2: "# first" is not read as a comment'],
  ['then\nset a #fff // white', 'line 2: "// white" is not read as a comment'],
  ['// note\nthen get a', 'line 1: "// note" is not read as a comment'],
  ['# note\nthen\nset a #fff white', 'line 3: Quote a value that contains spaces'],
  ['if a missing\nand b is 2\nthen get a', 'line 2: Invalid condition'],
  ['then\nset a "open\nget b', 'line 2: Unterminated quote'],
  ['\n# note\n{"then":[]}', "Unexpected token '#'"],
  ['{\n"then":[] // none\n}', /Expected ',' or '}' .* in line 2$/],
  ['{\n"then":[],\n}', 'property name in line 3'],
  ['{\n"compare":[],\n"then":\nnone,\n"else":[]}', /Unexpected token 'o' in line 4$/],
])('names the line and the cause in %j', (text, message) => {
  expect(() => parseTransaction(text)).toThrow(message);
});

test('keeps a value that starts with # and a value with many escapes', () => {
  expect(parseTransaction(`then set a #fff\nset b "${'x\\n'.repeat(5000)}"`)).toMatchObject({
    success: [{ value: '#fff' }, { value: 'x\n'.repeat(5000) }],
  });
});

test('lines can end with CR alone', () => {
  expect(parseTransaction('# note\rset a 1\rget a\r')).toEqual(parseTransaction('set a 1; get a'));
});
