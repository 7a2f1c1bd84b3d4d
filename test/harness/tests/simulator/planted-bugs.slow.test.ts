// The mutation tests: a named checker must detect each bug that is injected into a copy of the engine.
// See docs/internals/mutation-tests.md.
import { expect, test } from 'vitest';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { MUTATIONS } from './mutations/all-mutations.ts';
import { isExpected, loadHarness, type RunSeed } from './mutations/harnesses.ts';
import { type Detection, WITHOUT_PRE_VOTE_RETRY } from './mutations/mutation.ts';
import { importPatched, NO_PATCH } from './patched-engine.ts';

const IS_EXPLORING = VOLUME > 1;
/** A search without a detection ends after this many seeds. */
const SEEDS_MAX = IS_EXPLORING ? Math.max(2000, VOLUME) : 600;

const CASES = MUTATIONS.flatMap((mutation) =>
  mutation.detections.map((detection) => ({
    title: `[${mutation.rule}] ${mutation.name}: detected by ${detection.checker} (${detection.harness})`,
    mutation,
    detection,
  })),
);

/** Runs at least `seedsMin` of the seeds, and then continues until the expected checker has reported a violation. */
async function search(run: RunSeed, detection: Detection, seeds: readonly number[], seedsMin: number) {
  const detecting: number[] = [];
  const reports: Record<string, number> = {};
  let tried = 0;
  for (const seed of seeds) {
    if (tried >= seedsMin && detecting.length > 0) break;
    const report = await run(seed);
    tried += 1;
    if (isExpected(report, detection)) detecting.push(seed);
    if (report !== null) reports[report.checker] = (reports[report.checker] ?? 0) + 1;
  }
  const summary = `${detecting.length} of ${tried} seeds; all reports: ${JSON.stringify(reports)}`;
  return { seed: detecting[0], summary };
}

function seedsFor({ seed, isRare }: Detection): number[] {
  if (!IS_EXPLORING) return [seed, ...seedsFrom(SEED, SEEDS_MAX)];
  return isRare ? [...seedsFrom(SEED, VOLUME), seed] : seedsFrom(SEED, SEEDS_MAX);
}

test.each(CASES.map((each) => [each.title, each] as const))('%s', async (title, { mutation, detection }) => {
  const run = await loadHarness(mutation, detection);
  const { seed, summary } = await search(run, detection, seedsFor(detection), VOLUME);
  if (seed === undefined) expect.fail(`${detection.checker} detected the mutation in ${summary}`);
  if (IS_EXPLORING) {
    console.log(`${title} in ${summary}; first with ${seed}`);
    // The control run needs the same extensions, or the seed would give another schedule.
    const edits = mutation.edits.filter((edit) => edit === WITHOUT_PRE_VOTE_RETRY);
    const runUnmodified = await loadHarness(
      edits.length > 0 ? { name: 'no retry', edits } : NO_PATCH,
      detection,
    );
    expect(await runUnmodified(seed), `the unmodified engine with ${seed}`).toBeNull();
  } else if (seed !== detection.seed) {
    console.log(`${title}: replace the recorded seed ${detection.seed} with ${seed}`);
  }
});

test('a mutation whose text is not in the source is an error', async () => {
  const edits = [{ file: 'raft/log.ts', from: 'no such text', to: '' }];
  await expect(importPatched({ name: 'outdated', edits })).rejects.toThrow('0 times in engine/raft/log.ts');
});
