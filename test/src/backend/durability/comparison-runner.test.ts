import { expect, test } from 'vitest';
import { ComparisonRunner } from '../../../../src/backend/durability/comparison-runner.ts';

const FIRST = { mode: 'each', writesPerSecond: 90, p99Ms: 700, acknowledged: 256, lost: 0 };

test('one comparison runs at a time, and a canceled one keeps its finished modes', async () => {
  let starts = 0;
  const { handlers } = new ComparisonRunner((canceled, onProgress) => {
    starts++;
    onProgress({ results: [FIRST], stage: 'writing' });
    return new Promise((_, reject) => canceled.addEventListener('abort', () => reject(new Error('closed'))));
  });
  handlers['durability:start']();
  handlers['durability:start']();
  expect([starts, handlers['durability:progress']().stage]).toEqual([1, 'writing']);
  await handlers['durability:cancel']();
  expect(handlers['durability:progress']()).toEqual({
    results: [FIRST],
    stage: null,
    failure: 'The comparison was canceled.',
  });
  handlers['durability:start']();
  expect(starts).toBe(2);
  void handlers['durability:cancel']();
  await handlers['durability:start']();
  expect([starts, handlers['durability:progress']().stage]).toEqual([3, 'writing']);
});

test('a host without node processes names the command to use', () => {
  expect(() => new ComparisonRunner(undefined).handlers['durability:start']()).toThrow(
    'quorumlab bench durability',
  );
});
