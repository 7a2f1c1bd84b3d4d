import { expect, test } from 'vitest';
import { ALL_EXTENSIONS } from '../../../../engine/raft/extensions.ts';
import { drawPlan } from '../../simulator/plan.ts';
import { GRANTED_ON_RETRY } from '../../simulator/pre-vote-retries.ts';
import { simulate } from '../../simulator/simulation.ts';

const SEEDS_MAX = 20;

/** Runs kills on three nodes, which notice a closed connection up to three ticks apart. */
async function countGrantedRetries(seed: number, preVoteRetry: boolean): Promise<number> {
  const plan = drawPlan(seed, { theme: 'mixed', nodes: 3, steps: 3000, clients: 1, faults: [] });
  const raft = { ...plan.raft, leaderLostStaggerTicks: 5, extensions: { ...ALL_EXTENSIONS, preVoteRetry } };
  const { violation, counts } = await simulate(
    { ...plan, raft, hasLeases: false, faults: new Map([['kill', 1]]), faultRate: 1 },
    () => new Promise((resolve) => process.nextTick(resolve)),
  );
  expect(violation, `seed ${seed}`).toBeNull();
  return counts.get(GRANTED_ON_RETRY) ?? 0;
}

test('[E9] a voter that notices a kill late grants the repeated pre-vote in the same round', async () => {
  let seed = 1;
  while (seed <= SEEDS_MAX && (await countGrantedRetries(seed, true)) === 0) seed++;
  expect(seed).toBeLessThanOrEqual(SEEDS_MAX);
  expect(await countGrantedRetries(seed, false)).toBe(0);
});
