import { expect, test } from 'vitest';
import { byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import { keyMembers } from '../../../../engine/protocol/operations/json-value.ts';

test('every character is quoted as JSON.stringify does it', () => {
  const texts = Array.from({ length: 0x800 }, (_, code) => `a${String.fromCharCode(code)}`);
  const isWrongKey = (text: string) =>
    keyMembers(byteStringFromText(text)) !== `"key":${JSON.stringify(text)}`;
  expect(texts.filter(isWrongKey)).toEqual([]);
});
