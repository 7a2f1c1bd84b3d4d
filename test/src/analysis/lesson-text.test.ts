import { expect, test } from 'vitest';
import { tallyWords } from '../../../src/analysis/model/lesson-text.ts';

test('delayed acknowledgments are not counted as outages', () => {
  const stops = [260, 1200, 300].map((ms, position) => ({ from: position * 2000, ms }));
  expect(tallyWords({ acknowledged: 9, unknown: 0, lost: 0, stops })).toBe(
    'Totals for the lesson’s client: 9 of 9 acknowledged writes verified. The longest interval without an acknowledged write was 1.2 s.',
  );
});
