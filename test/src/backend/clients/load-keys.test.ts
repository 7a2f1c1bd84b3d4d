import { expect, test } from 'vitest';
import { loadKeysCount } from '../../../../src/backend/clients/load-keys.ts';

test('a load stores at most 32 MiB, whatever the size of its values', () => {
  expect([0, 128, 1_048_576].map(loadKeysCount)).toEqual([10_000, 10_000, 32]);
});
