// Keys and values as text, JSON and hex, and back without loss.
import { expect, test } from 'vitest';
import { byteStringFromText } from '../../../../../engine/protocol/bytes/byte-string.ts';
import { writeText } from '../../../../../src/renderer/features/log/logs-text.ts';
import {
  copyText,
  endWords,
  inlineCommand,
  keyWords,
  storedFrom,
  usualForm,
  valueText,
} from '../../../../../src/renderer/model/text/keys.ts';
import { stateText } from '../../../../../src/renderer/model/text/state-text.ts';

test('keys that could be misread are quoted, bytes are spelled out', () => {
  expect(['colour', 'two words', ' x', '', 'a"b', 'tab\there', '\xff\x00a'].map(keyWords)).toEqual([
    ...['colour', '"two words"', '" x"', '""', '"a\\"b"', '"tab\\there"', '"\\xff\\x00\\x61"'],
  ]);
});

test('keys that differ only in invisible characters look different', () => {
  const keys = ['a b', 'a  b', 'a\u00a0b', 'a\u200b', 'a\ufeff'];
  expect(keys.map((key) => keyWords(byteStringFromText(key)))).toEqual([
    '"a b"',
    '"a \\u0020b"',
    '"a\\u00a0b"',
    '"a\\u200b"',
    '"a\\ufeff"',
  ]);
  expect(stateText({ keys: 1, bytes: 5, revision: 1, preview: [['a\u200b', '1']] })).toBe('"a\\u200b" = 1');
});

test('a right-to-left key and its value are isolated from each other', () => {
  const write = { id: 1, index: 4, command: 'set', key: 'שם', keyCount: 1, value: 'דן' };
  expect(writeText(write)).toBe('\u2068שם\u2069 = \u2068דן\u2069');
  expect(inlineCommand('שם←1\u200b')).toBe('\u2068שם\u2069←1\\u200b');
});

test('a TTL of a day or more is shown in days', () => {
  expect([86_399_000, 30 * 86_400_000 - 1].map((at) => endWords(at, 0))).toEqual([
    '23 h 59 min',
    '29 d 23 h',
  ]);
});

test('JSON is set out with all its digits, and stored as it was', () => {
  const bytes = '{"id":9007199254740993,"of":[1.10,{}],"s":"{, \\""}';
  const value = { bytes, isJson: true };
  expect(usualForm(value)).toBe('json');
  const text = valueText(value, 'json') ?? '';
  expect(text).toBe('{\n  "id": 9007199254740993,\n  "of": [\n    1.10,\n    {}\n  ],\n  "s": "{, \\""\n}');
  expect(storedFrom(text, 'json')).toEqual(value);
  expect(storedFrom('{', 'json')).toBe('The value is not valid JSON.');
});

test('a key that holds JSON keeps doing so in each form, and so does a text', () => {
  expect(storedFrom('"abc"', 'json', false)).toEqual({ bytes: '"abc"', isJson: false });
  expect(storedFrom('{\n  "a": 1\n}', 'json', false)).toEqual({ bytes: '{"a":1}', isJson: false });
  expect(storedFrom('{"a": 1}', 'text', true)).toEqual({ bytes: '{"a":1}', isJson: true });
  expect(storedFrom('5b 5d', 'hex', true)).toEqual({ bytes: '[]', isJson: true });
  for (const form of ['text', 'hex'] as const) expect(storedFrom('ab', form, true)).toMatch(/stores JSON/);
});

test('bytes go to hex and back', () => {
  const bytes = '\xff\x00\x10'.repeat(6);
  expect(usualForm({ bytes, isJson: false })).toBe('hex');
  expect(valueText({ bytes, isJson: false }, 'text')).toBeNull();
  expect(storedFrom(valueText({ bytes, isJson: false }, 'hex') ?? '', 'hex')).toEqual({
    bytes,
    isJson: false,
  });
  expect(storedFrom('f', 'hex')).toMatch(/two digits/);
});

test('the end of a key counts down', () => {
  expect([endWords(null, 0), endWords(61_000, 0), endWords(5, 10)]).toEqual([null, '1 min 1 s', 'expired']);
});

test('a long key is shown by its two ends', () => {
  expect(keyWords(`a${'x'.repeat(60_000)}z`)).toBe(`a${'x'.repeat(249)} … ${'x'.repeat(249)}z`);
});

test('a key with a combining accent differs from its composed form', () => {
  expect(['\u00e9', 'e\u0301'].map((key) => keyWords(byteStringFromText(key)))).toEqual(['é', 'e\\u0301']);
});

test.each([
  ['light blue', 'light blue'],
  ['{"a":1}', '{"a":1}'],
  ['', '""'],
  [' ', '" "'],
  ['a\nb', '"a\\nb"'],
  ['sum\u202e1200', '"sum\\u202e1200"'],
  ['\u05d0', '\u2068\u05d0\u2069'],
])('a copy of a value hides and reorders nothing (%#)', (value, shown) => {
  const bytes = byteStringFromText(value);
  expect(copyText({ bytes, isJson: false, valueBytes: bytes.length, revision: 1, expiresAt: null })).toBe(
    shown,
  );
});
