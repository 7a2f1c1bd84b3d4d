// Chains many lifetimes of one log. Without damage, nothing is lost and no alarm is raised. With damage, every entry, term
// and vote is present or reported as lost, except as "Undetectable damage" in docs/internals/storage-format.md lists.
import { expect, it } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { readMarker } from '../../../engine/storage/number-marker.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import type { Recovered } from '../../../engine/storage/types.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { damaged } from './file-damage.ts';
import { FOLDER, type Image, Lifetime, logOf, type Model, matchIndexOf, open } from './lifetime.ts';

const LIFETIMES = 10;
const DAMAGES_PER_LIFETIME = 4;

function expectPresentOrReported(recovered: Recovered, model: Model, lacksSnapshot: boolean): void {
  if (model.damage === 'none')
    for (const { kind } of recovered.verdicts)
      expect(['tornTail', 'leftover', 'folderEmpty']).toContain(kind);
  if (model.damage === 'new' && recovered.hasLostMemory) return;
  expect(model.hasLostMemory).toContain(recovered.hasLostMemory);
  const { currentTerm, votedFor } = recovered.hardState;
  expect(model.votes).toContainEqual({ currentTerm, votedFor });
  const log = logOf(recovered, model);
  // Every start drops a log that has not reached a damaged snapshot again. [W8]
  if (log.refetchIndex !== 0 && (model.damage === 'new' || lacksSnapshot)) {
    // Entries that a pending write replaces were never committed, so the node does not need them.
    const acknowledged = model.logs.map(({ terms, refetchIndex }) =>
      Math.max(matchIndexOf(model.logs[0].terms, terms), refetchIndex),
    );
    expect(log.refetchIndex).toBeGreaterThanOrEqual(Math.min(...acknowledged));
    return;
  }
  const allowed = model.logs.map(({ terms, refetchIndex }) => ({
    terms,
    refetchIndex: refetchIndex > terms.length ? refetchIndex : 0,
  }));
  expect(allowed).toContainEqual(log);
}

/** Checks a start on a copy of the image, and that `recover` and `wal verify` report the same missing entries. */
async function check({ fs, model }: Image, random: Random): Promise<void> {
  const { recovered } = await open(fs.afterKill(), random);
  const surviving = await readSurvivingLog(fs, FOLDER);
  expectPresentOrReported(recovered, model, surviving.lostSnapshot !== null);
  const point = { index: recovered.lastIncludedIndex, term: recovered.lastIncludedTerm };
  const verified = await verifyLog(fs, FOLDER, point, surviving.lostSnapshot);
  const range = [point.index + recovered.entries.length, recovered.lastDurableIndexKnown];
  expect([verified.lastIndex, verified.lastDurableIndexKnown], 'wal verify').toEqual(range);
  // A recovered cluster also lacks committed entries that reached this node only in a torn batch after the damage.
  const commitIndex = model.damage === 'none' ? 0 : recovered.hardState.commitIndex;
  expect([surviving.lastIndex, surviving.highestIndex], 'recover').toEqual([
    range[0],
    Math.max(range[1], commitIndex, readMarker(await fs.readdir(FOLDER), 'lost-through')),
  ]);
  if (range[1] > range[0]) expect(surviving.damage, 'the findings of recover').not.toEqual([]);
}

async function emptyImage(): Promise<Image> {
  const fs = createMemoryFileSystem();
  await fs.mkdir(FOLDER);
  const model: Model = {
    logs: [{ terms: [], refetchIndex: 0 }],
    votes: [{ currentTerm: 0, votedFor: 0 }],
    hasLostMemory: [false],
    leader: { term: 1, terms: [], commitIndex: 0 },
    damage: 'none',
  };
  return { fs, model, isClosed: false, steps: [] };
}

/** Checks several ends of each lifetime, and continues from one of them. Returns the number of damaged images. */
async function checkLifetimes(seed: number, damagesPerLifetime: number): Promise<number> {
  const random = new Random(seed);
  let image = await emptyImage();
  let damagedCount = 0;
  for (let left = LIFETIMES; left > 0; left--) {
    const lifetime = new Lifetime(image, random);
    await (random.chance(0.15) ? lifetime.repair() : lifetime.serve());
    const ends = [...lifetime.images];
    const anyEnd = () => (random.chance(0.4) ? ends.at(-1) : random.pick(ends));
    const damages = [];
    for (let round = 0; round < damagesPerLifetime; round++) {
      const end = anyEnd();
      const copy = end.model.damage === 'new' ? null : await damaged(end, image, random);
      if (copy !== null) damages.push(copy);
    }
    for (const each of [...ends, ...damages]) {
      await check(each, random).catch((error) => {
        error.message += `\n${each.steps.join('\n')}\nReplay: QUORUMLAB_SEED=${seed} npm run test:unit -- storage/lifetimes`;
        throw error;
      });
    }
    damagedCount += damages.length;
    image = damages.length > 0 && random.chance(0.5) ? random.pick(damages) : anyEnd();
  }
  return damagedCount;
}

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
  for (const seed of [3_000_429, 3_001_555]) await checkLifetimes(seed, DAMAGES_PER_LIFETIME);
});

it('[W7] a torn write in the place of an erased closing batch raises no alarm', async () => {
  await checkLifetimes(3_002_912, DAMAGES_PER_LIFETIME);
});
