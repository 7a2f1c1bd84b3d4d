import fc from 'fast-check';
import { expect, test } from 'vitest';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import { shownInline } from '../../../../src/cli/common/values.ts';
import { showLines } from '../../../../src/cli/keys/scan-lines.ts';
import { property } from '../../../support/property.ts';

function fieldOf(name, encoding, data) {
  if (data instanceof Uint8Array)
    return `"${name}":"${Buffer.from(data).toString('base64')}","${encoding}":"base64"`;
  return `"${name}":${data instanceof JsonText ? data : JSON.stringify(data)}`;
}

function expectShown(items, isKeysOnly) {
  const lines = items.map(
    ({ key, value, expiry = '' }) =>
      `{${fieldOf('key', 'key_encoding', key)},${fieldOf('value', 'encoding', value)}${expiry}}\n`,
  );
  const expected = items.map(({ key, value }) =>
    (isKeysOnly ? [key] : [key, value]).map(shownInline).join('\t'),
  );
  const shown = showLines(Buffer.from(lines.join('')), isKeysOnly);
  expect(shown.toString().split('\n')).toEqual([...expected, '']);
}

test('every key and value is shown as a single one is', () => {
  const text = fc.string({
    unit: fc.constantFrom(...'aaa é世🙂"\\}\n\x7f\u202e', ',"expires_at":5'),
    maxLength: 3,
  });
  const bytes = fc.constant(Uint8Array.of(0xff));
  const json = fc
    .oneof(
      fc.double({ noNaN: true, noDefaultInfinity: true }),
      fc.boolean(),
      fc.array(text),
      fc.record({ a: fc.constant({}), expires_at: fc.nat() }),
    )
    .map((value) => new JsonText(JSON.stringify(value)));
  const item = fc.record({
    key: fc.oneof(fc.constant('k'), text, bytes),
    value: fc.oneof(text, json, bytes),
    expiry: fc.constantFrom('', ',"expires_at":7'),
  });
  property(fc.tuple(fc.array(item, { size: 'medium' }), fc.boolean()), ([items, isKeysOnly]) =>
    expectShown(items, isKeysOnly),
  );
});

test('no unprintable character of the Basic Multilingual Plane is copied', () => {
  const characters = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code));
  expectShown(
    characters.filter((value) => value.isWellFormed()).map((value) => ({ key: 'k', value })),
    false,
  );
});

test('text that the node sent as base64 is shown as text', () => {
  const line = `{"key":"k",${fieldOf('value', 'encoding', Buffer.from('"é"\n'))}}\n`;
  expect(showLines(Buffer.from(line), false).toString()).toBe('k\t"\\"é\\"\\n"\n');
});
