// Chains many lifetimes of one log. Without damage, nothing is lost and no alarm is raised. With damage, every entry, term
// and vote is present or reported as lost, except as "Undetectable damage" in docs/internals/storage-format.md lists.
// The checks use node:assert, which is several times as fast as `expect`.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { Random } from '../../../engine/platform/random.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { readMarker } from '../../../engine/storage/number-marker.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import type { Recovered } from '../../../engine/storage/types.ts';
import { LOG_OF_0_11 } from '../../../src/sandbox/log-emulation.ts';
import { damaged } from './file-damage.ts';
import { FOLDER, type Image, Lifetime, logOf, type Model, matchIndexOf, open } from './lifetime.ts';
import { commandEntry } from './written-commands.ts';

export const LIFETIMES = 10;
export const DAMAGES_PER_LIFETIME = 4;

function assertOneOf<Value>(name: string, value: Value, allowed: Value[]): void {
  if (allowed.some((each) => isDeepStrictEqual(each, value))) return;
  assert.fail(`${name} is ${JSON.stringify(value)}, but must be one of ${JSON.stringify(allowed)}`);
}

function assertPresentOrReported(recovered: Recovered, model: Model, lacksSnapshot: boolean): void {
  for (const { index, term, data } of recovered.entries)
    assert.equal(
      Buffer.compare(data, commandEntry(index, term, model.salt).data),
      0,
      `entry ${index} has changed`,
    );
  if (model.damage === 'none')
    for (const { kind } of recovered.verdicts)
      assertOneOf('a verdict', kind, ['tornTail', 'leftover', 'folderEmpty']);
  if (model.damage === 'new' && recovered.hasLostMemory) return;
  assertOneOf('hasLostMemory', recovered.hasLostMemory, model.hasLostMemory);
  const { currentTerm, votedFor } = recovered.hardState;
  assertOneOf('the vote', { currentTerm, votedFor }, model.votes);
  const log = logOf(recovered, model);
  // Every start drops a log that has not reached a damaged snapshot again. [W8]
  if (log.refetchIndex !== 0 && (model.damage === 'new' || lacksSnapshot)) {
    // Entries that a pending write replaces were never committed, so the node does not need them.
    const acknowledged = model.logs.map(({ terms, refetchIndex }) =>
      Math.max(matchIndexOf(model.logs[0].terms, terms), refetchIndex),
    );
    const needed = Math.min(...acknowledged);
    assert.ok(log.refetchIndex >= needed, `the refetch index is ${log.refetchIndex}, below ${needed}`);
    return;
  }
  const allowed = model.logs.map(({ terms, refetchIndex }) => ({
    terms,
    refetchIndex: refetchIndex > terms.length ? refetchIndex : 0,
  }));
  assertOneOf('the log', log, allowed);
}

/** Checks a start on a copy of the image, and that `recover` and `wal verify` report the same missing entries. */
async function check({ fs, model }: Image, random: Random): Promise<void> {
  const { recovered } = await open(fs.afterKill(), random);
  const surviving = await readSurvivingLog(fs, FOLDER);
  assertPresentOrReported(recovered, model, surviving.lostSnapshot !== null);
  const point = { index: recovered.lastIncludedIndex, term: recovered.lastIncludedTerm };
  const verified = await verifyLog(fs, FOLDER, point, surviving.lostSnapshot);
  const range = [point.index + recovered.entries.length, recovered.lastDurableIndexKnown];
  assertOneOf('the range of wal verify', [verified.lastIndex, verified.lastDurableIndexKnown], [range]);
  // A recovered cluster also lacks committed entries that reached this node only in a torn batch after the damage.
  const commitIndex = model.damage === 'none' ? 0 : recovered.hardState.commitIndex;
  const highestIndex = Math.max(range[1], commitIndex, readMarker(await fs.readdir(FOLDER), 'lost-through'));
  assertOneOf(
    'the range of recover',
    [surviving.lastIndex, surviving.highestIndex],
    [[range[0], highestIndex]],
  );
  if (range[1] > range[0]) assert.ok(surviving.damage.length > 0, 'recover reports no damage');
}

async function emptyImage(random: Random, emulation = undefined): Promise<Image> {
  const fs = createMemoryFileSystem({ emulation });
  await fs.mkdir(FOLDER);
  const model: Model = {
    logs: [{ terms: [], refetchIndex: 0 }],
    votes: [{ currentTerm: 0, votedFor: 0 }],
    hasLostMemory: [false],
    leader: { term: 1, terms: [], commitIndex: 0 },
    salt: random.below(2 ** 30),
    damage: 'none',
  };
  return { fs, model, isClosed: false, steps: [] };
}

/** Returns a directory in log format 1 after a stop or a kill. format-1.test.ts covers its tears. */
async function oldImage(random: Random): Promise<Image> {
  const lifetime = new Lifetime(await emptyImage(random, LOG_OF_0_11), random);
  await lifetime.serve();
  const image = random.pick(lifetime.images.filter(({ steps }) => !steps.at(-1).startsWith('power cut')));
  const fs = createMemoryFileSystem();
  await fs.mkdir(FOLDER);
  for (const path of image.fs.paths()) fs.plant(path, image.fs.contentOf(path));
  return { ...image, fs, steps: [...image.steps, 'upgrade'] };
}

/** Checks several ends of each lifetime, and continues from one of them. Returns the number of damaged images. */
export async function checkLifetimes(seed: number, damagesPerLifetime: number): Promise<number> {
  const random = new Random(seed);
  let image = await (random.chance(0.25) ? oldImage(random) : emptyImage(random));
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
