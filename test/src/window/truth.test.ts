// Compares the window with the truth while a random user clicks its enabled actions. The properties are:
// 1. The backend accepts every enabled action.
// 2. Healthy implies that a write succeeds, and that the cluster works after a restart of all nodes.
// 3. No verdict is green while an acknowledged write is missing. A reported loss is real.
// 4. An outage is reported if writes failed for lack of a quorum, and not while a quorum worked throughout.
// 5. The offered way out reaches Healthy in a bounded number of steps, and loses nothing without a warning.
// 6. Every text can be derived and is complete.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { click, plans, RELAUNCH, runPlan, type Step, WRITE } from './user-steps.ts';

/** Limits the time for shrinking. A run that has begun always finishes, because it owns the global clock. */
const SHRINK_MS_MAX = 30_000;

/** 810054: on an idle cluster, a node waited for a lost entry that the leader did not have. */
const FOUND = { running: [810_054], step: [], sandbox: [] };

for (const [mode, count] of [
  ['running', 3],
  ['step', 1],
  ['sandbox', 1],
] as const) {
  test.each([...FOUND[mode], ...seedsFrom(SEED, count * VOLUME)])(
    `the window is true in ${mode} mode (%i)`,
    async (seed) => {
      const property = fc.asyncProperty(plans(seed, mode), async (plan) => void (await runPlan(plan)));
      const result = await fc.check(property, {
        seed,
        numRuns: 1,
        unbiased: true,
        skipAllAfterTimeLimit: SHRINK_MS_MAX,
      });
      if (!result.failed) return;
      const replay = `QUORUMLAB_SEED=${seed} npx vitest run test/src/window`;
      throw new Error(`seed ${seed}: ${fc.stringify(result.counterexample)}\nReplay: ${replay}`, {
        cause: result.errorInstance,
      });
    },
  );
}

const CASES: Record<string, Step[]> = {
  'two disk faults with Heal all between them': [
    click('bit-flip'),
    click('heal'),
    click('corrupt', 2),
    RELAUNCH,
  ],
  "a power cut that loses another client's writes": [
    click('sync-lies', 3),
    click('powerCutAll'),
    click('heal'),
  ],
  'a loss that only the next launch can detect, and another launch': [
    click('sync-lies', 3),
    click('powerCutAll'),
    RELAUNCH,
    RELAUNCH,
  ],
  'a power cut that lets a term repeat': [
    click('sync-lies', 3),
    click('stepDown'),
    click('stepDown'),
    click('powerCutAll'),
    click('heal'),
    WRITE,
    WRITE,
  ],
  'a rejected write on an idle cluster': [click('kill', 2), WRITE, click('heal')],
};

test.each(Object.entries(CASES))('the window is true after %s', async (_name, steps) => {
  await runPlan({ seed: 1, nodes: 3, setup: ['load stop'], steps });
});

test('a plan gives the same transcript each time', async () => {
  const plan = {
    seed: SEED,
    nodes: 3,
    setup: ['load 5 --clients 1'],
    steps: [click('corrupt'), click('powerCutAll')],
  };
  expect(await runPlan(plan)).toEqual(await runPlan(plan));
});
