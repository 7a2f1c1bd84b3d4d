import { expect, it } from 'vitest';
import { OPERATIONS } from '../../../engine/protocol/operations/command.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { checkLifetimes, DAMAGES_PER_LIFETIME, LIFETIMES } from './lifetime-walk.ts';
import { PROPOSALS } from './written-commands.ts';

it('[S1] [W7] without damage, no sequence of restarts loses data or raises an alarm', async () => {
  for (const seed of seedsFrom(SEED, 2 * VOLUME)) await checkLifetimes(seed, 0);
});

it('[W8] [E11] [E14] with damage, every entry, term and vote is present or reported as lost', async () => {
  const seeds = seedsFrom(SEED, 6 * VOLUME);
  let damagedCount = 0;
  for (const seed of seeds) damagedCount += await checkLifetimes(seed, DAMAGES_PER_LIFETIME);
  expect(damagedCount).toBeGreaterThan((seeds.length * LIFETIMES * DAMAGES_PER_LIFETIME) / 3);
});

it('the walk writes every kind of command', () => {
  const written = new Set(PROPOSALS.map(({ command }) => command.type));
  expect([...written]).toEqual(
    expect.arrayContaining([...Object.keys(OPERATIONS), 'bulkSet', 'txn', 'openSession']),
  );
});
