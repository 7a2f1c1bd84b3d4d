import { expect, test } from 'vitest';
import { byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import { jsonString, keyMembers } from '../../../../engine/protocol/operations/json-value.ts';

test('every character is quoted as JSON.stringify does it', () => {
  const texts = Array.from({ length: 0x1_00_00 }, (_, code) => `a${String.fromCharCode(code)}`);
  expect(texts.filter((text) => jsonString(text) !== JSON.stringify(text))).toEqual([]);
  const isWrongKey = (text: string) =>
    keyMembers(byteStringFromText(text)) !== `"key":${JSON.stringify(text)}`;
  expect(texts.slice(0, 0x800).filter(isWrongKey)).toEqual([]);
});
