import { expect, it } from 'vitest';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { checkLifetimes, DAMAGES_PER_LIFETIME, LIFETIMES } from './lifetime-walk.ts';

it('[S1] [W7] without damage, no sequence of restarts loses data or raises an alarm', async () => {
  for (const seed of seedsFrom(SEED, 2 * VOLUME)) await checkLifetimes(seed, 0);
});

it('[W8] [E11] [E14] with damage, every entry, term and vote is present or reported as lost', async () => {
  const seeds = seedsFrom(SEED, 6 * VOLUME);
  let damagedCount = 0;
  for (const seed of seeds) damagedCount += await checkLifetimes(seed, DAMAGES_PER_LIFETIME);
  expect(damagedCount).toBeGreaterThan((seeds.length * LIFETIMES * DAMAGES_PER_LIFETIME) / 3);
});

it('[W15] recover also counts the committed entries of a torn batch after the damage', async () => {
  await checkLifetimes(1_712_266_351, DAMAGES_PER_LIFETIME);
});

it("[E14] an overwritten head of a segment's only batch is not a torn write", async () => {
  for (const seed of [564, 3_000_429, 3_001_555]) await checkLifetimes(seed, DAMAGES_PER_LIFETIME);
});

it('[E14] a file that ends inside a batch head is not torn, also without newest-segments', async () => {
  for (const seed of [15_695, 22_770]) await checkLifetimes(seed, DAMAGES_PER_LIFETIME);
});

it('[W8] zeros are not an interrupted erasure if a damaged head follows them', async () => {
  await checkLifetimes(34_836, DAMAGES_PER_LIFETIME);
});

it('[W7] a torn write in the place of an erased closing batch raises no alarm', async () => {
  await checkLifetimes(3_002_912, DAMAGES_PER_LIFETIME);
});
