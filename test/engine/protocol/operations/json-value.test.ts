import fc from 'fast-check';
import { expect, test } from 'vitest';
import { byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import { hasRiskyNumber, keyMembers } from '../../../../engine/protocol/operations/json-value.ts';
import { property } from '../../../support/property.ts';

test('every character is quoted as JSON.stringify does it', () => {
  const texts = Array.from({ length: 0x800 }, (_, code) => `a${String.fromCharCode(code)}`);
  const isWrongKey = (text: string) =>
    keyMembers(byteStringFromText(text)) !== `"key":${JSON.stringify(text)}`;
  expect(texts.filter(isWrongKey)).toEqual([]);
});

const RISKY = ['1e5', '-2E-3', '9007199254740993', '0.12345678901234'];
const SAFE = ['1', '-2.5', 'true', 'null', '123456789012345'];

test('a number that parsing may change is found only outside strings', () => {
  const text = fc.string({ unit: fc.constantFrom('"', '\\', ':', ',', ...RISKY), maxLength: 4 });
  const token = fc.oneof(
    { arbitrary: text.map((each) => JSON.stringify(each)), weight: 8 },
    fc.constantFrom(...SAFE),
    fc.constantFrom(...RISKY),
  );
  property(fc.array(token), (tokens) => {
    expect(hasRiskyNumber(`[${tokens}]`)).toBe(tokens.some((each) => RISKY.includes(each)));
  });
});
