// Which operations of the panel's clients are recorded.
import { expect, test } from 'vitest';
import { SlowOperations } from '../../../../src/backend/recorder/slow-operations.ts';

test('the slowest three of each tenth of a second, each in a row that is free', () => {
  const operations = new SlowOperations();
  for (let position = 0; position < 40; position++) {
    const from = 1000 + position * 5;
    const tookMs = position % 20 === 7 ? 60 : 1 + (position % 20) / 100;
    operations.add({ from, to: from + tookMs, outcome: 'ok', words: () => `set ${position}` });
  }
  const taken = operations.take();
  expect(taken.map(({ client, words }) => `${client} ${words}`)).toEqual([
    ...['c1 set 7', 'c2 set 18', 'c1 set 19'],
    ...['c1 set 27', 'c2 set 38', 'c1 set 39'],
  ]);
  expect(taken.reduce((sum, { untold }) => sum + 1 + untold, 0)).toBeCloseTo(40);
  expect(operations.take()).toEqual([]);
});

test('writes go before reads that have waited as long', () => {
  const operations = new SlowOperations();
  for (const [at, name] of ['get', 'get', 'get', 'set'].entries())
    operations.add({ from: 1000 + at, to: 1050, outcome: 'ok', isRead: name === 'get', words: () => name });
  expect(operations.take().map(({ words }) => words)).toEqual(['get', 'get', 'set']);
});
