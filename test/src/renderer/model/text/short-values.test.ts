import { expect, test } from 'vitest';
import { withShortValues } from '../../../../../src/renderer/model/text/short-values.ts';

test.each([
  ['a="1" memo="Alice pays Bob 30." b="2"', 'a="1" memo="Alice pays …" b="2"'],
  ['"a" = "1", a sentence between quotes, "b"', '"a" = "1", a sentence between quotes, "b"'],
  ['"123456789012"', '"123456789012"'],
  ['"1234567890\\"234" x', '"1234567890\\"…" x'],
  ['memo = "Alice pays Bob…', 'memo = "Alice pays …"'],
])('%s is shown as %s', (text, shown) => {
  expect(withShortValues(text)).toBe(shown);
});
