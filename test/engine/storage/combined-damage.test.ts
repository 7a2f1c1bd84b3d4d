// Two or three kinds of damage in one directory: every durable entry, term and vote is present or reported as lost, except
// as "Undetectable damage" in docs/internals/storage-format.md lists. [W8] [E14]
import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { Random } from '../../../engine/platform/random.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { inspectLog } from '../../../engine/storage/log/log-inspect.ts';
import { forgetLoss } from '../../../engine/storage/log/memory-mark.ts';
import { SEGMENT_HEADER_BYTES } from '../../../engine/storage/log/segment-format.ts';
import { type OpenedStorage, openStorage } from '../../../engine/storage/open-storage.ts';
import type { Recovered } from '../../../engine/storage/types.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { appended, batchOf, entries } from './log-store-contract.ts';

const FOLDER = '/data';
const NOTE = `${FOLDER}/newest-segments`;
const MARK = `${FOLDER}/closing-mark`;
const SEGMENT_BYTES = 1024;
const DAMAGES_PER_HISTORY = 25;

function open(fs: MemoryFileSystem): Promise<OpenedStorage> {
  return openStorage({
    fs,
    folder: FOLDER,
    clock: PROCESS_CLOCK,
    segmentBytes: SEGMENT_BYTES,
    idleMarkMs: 0,
    onFatal: (error) => {
      throw error;
    },
    load: async (_snapshot, reader) => {
      while ((await reader.read()) !== null);
    },
    reset: () => {},
  });
}

interface History {
  fs: MemoryFileSystem;
  /** The term of each durable entry, from index 1. */
  terms: number[];
  vote: { currentTerm: number; votedFor: number };
  /** Whether the node was stopped, and not killed. */
  isClosed: boolean;
  /** Earlier contents of `newest-segments`. */
  notes: Uint8Array[];
  lastBatch: { path: string; offsetBytes: number; endBytes: number };
}

/** Writes entries, votes, replaced entries and snapshots, with restarts in between. */
async function writeHistory(random: Random): Promise<History> {
  const fs = createMemoryFileSystem();
  const terms: number[] = [];
  const notes: Uint8Array[] = [];
  let vote = { currentTerm: 1, votedFor: 1 };
  let commitIndex = 0;
  let storage = await open(fs);
  fs.plant(`${FOLDER}/node.json`, new Uint8Array(10));
  const append = async (count: number) => {
    const list = entries({ from: terms.length + 1, to: terms.length + count }, vote.currentTerm, 60);
    terms.push(...list.map(({ term }) => term));
    await appended(storage.log, batchOf(list, { ...vote, commitIndex }));
  };
  await append(2);
  for (let step = random.within([4, 24]); step > 0; step--) {
    notes.push(fs.contentOf(NOTE));
    const action = random.pick(['append', 'append', 'append', 'vote', 'replace', 'snapshot', 'restart']);
    if (action === 'vote' || action === 'replace')
      vote = { currentTerm: vote.currentTerm + 1, votedFor: random.within([1, 3]) };
    if (action === 'replace') terms.length = random.within([commitIndex, terms.length]);
    if (action === 'restart') {
      await storage.log.close();
      storage = await open(fs);
    } else if (action === 'snapshot' && terms.length > commitIndex) {
      commitIndex = terms.length;
      const writer = await storage.snapshots.begin({
        lastIncludedIndex: commitIndex,
        lastIncludedTerm: terms.at(-1),
        configuration: { voters: [1, 2, 3], votersOutgoing: [], learners: [] },
      });
      await writer.write(new Uint8Array(50));
      await writer.finish();
      await storage.snapshots.removeOld();
      await storage.log.compact(storage.snapshots.compactableIndex);
    } else await append(action === 'vote' ? 0 : random.within([1, 4]));
  }
  // The memory file system uses only microtasks, so the next segment is prepared after this.
  await new Promise(setImmediate);
  const killed = fs.afterKill();
  await storage.log.close();
  const isClosed = random.chance(0.7);
  const left = isClosed ? fs : killed;
  return { fs: left, terms, vote, isClosed, notes, lastBatch: await findLastBatch(left) };
}

async function findLastBatch(fs: MemoryFileSystem): Promise<History['lastBatch']> {
  const batches = [];
  for await (const record of inspectLog(fs, FOLDER)) if (record.kind === 'batch') batches.push(record);
  const { file, offsetBytes, batchBytes } = batches.at(-1);
  return { path: `${FOLDER}/${file}`, offsetBytes, endBytes: offsetBytes + batchBytes };
}

/** Each function returns the new contents of a file, or null to delete it. `at` is an offset in its used part. */
const CHANGES: Record<string, (bytes: Uint8Array, at: number) => Uint8Array | null> = {
  flipped: (bytes, at) => bytes.fill(bytes[at] ^ 4, at, at + 1),
  'partly zeroed': (bytes, at) => bytes.fill(0, at, at + 200),
  'zeroed to its end': (bytes, at) => bytes.fill(0, at),
  truncated: (bytes, at) => bytes.slice(0, at),
  zeroed: (bytes) => bytes.fill(0),
  overwritten: (bytes) => bytes.fill(0xff),
  emptied: () => new Uint8Array(0),
  deleted: () => null,
};

/** Applies one kind of damage, and returns its description. */
async function damage(fs: MemoryFileSystem, history: History, random: Random): Promise<string> {
  if (random.chance(0.1)) {
    fs.plant(NOTE, random.pick(history.notes));
    return 'an earlier newest-segments';
  }
  const segments = fs.paths().filter((path) => path.endsWith('.log'));
  const others = fs.paths().filter((path) => !segments.includes(path));
  const anyOf = (paths: string[]) => (paths.length === 0 ? [] : [random.pick(paths)]);
  const newest = segments.slice(random.below(segments.length + 1));
  const paths = random.pick([anyOf(segments), [history.lastBatch.path], newest, anyOf(others), [NOTE]]);
  const change = random.pick(Object.keys(CHANGES));
  const descriptions = [];
  for (const path of paths) {
    const bytes = fs.contentOf(path);
    if (bytes === null) continue;
    const at = random.below(bytes.findLastIndex((byte) => byte !== 0) + 2);
    const changed = CHANGES[change](bytes, at);
    if (changed === null) await fs.unlink(path);
    else fs.plant(path, changed);
    descriptions.push(`${path} ${change} (${at})`);
  }
  return descriptions.join(', ');
}

/** Returns true if the damage is one that the manual lists: the last batch is damaged, and no other file records it. */
function isUndetectable(fs: MemoryFileSystem, history: History): boolean {
  const isIntact = (path: string, start?: number, end?: number) =>
    isDeepStrictEqual(
      fs.contentOf(path)?.subarray(start, end),
      history.fs.contentOf(path)?.subarray(start, end),
    );
  const { path, offsetBytes, endBytes } = history.lastBatch;
  // A segment's header is written with its first batch.
  if (isIntact(path, offsetBytes === SEGMENT_HEADER_BYTES ? 0 : offsetBytes, endBytes)) return false;
  if (history.isClosed && isIntact(MARK)) return false;
  const bytes = fs.contentOf(path) ?? new Uint8Array(0);
  const isSegmentLost = bytes.length < SEGMENT_BYTES || bytes.every((byte) => byte === bytes[0]);
  return !(isSegmentLost && isIntact(NOTE));
}

function expectPresentOrReported(recovered: Recovered, { terms, vote }: History, context: string): void {
  if (recovered.hasLostMemory) return;
  expect(recovered.hardState, context).toMatchObject(vote);
  const { lastIncludedIndex, lastDurableIndexKnown } = recovered;
  const found = recovered.entries.map(({ term }) => term);
  if (lastDurableIndexKnown > lastIncludedIndex + found.length)
    expect(lastDurableIndexKnown, context).toBeGreaterThanOrEqual(terms.length);
  else expect(found, context).toEqual(terms.slice(lastIncludedIndex));
}

async function checkHistory(seed: number): Promise<number> {
  const random = new Random(seed);
  const history = await writeHistory(random);
  let checked = 0;
  for (let round = 0; round < DAMAGES_PER_HISTORY; round++) {
    const fs = history.fs.afterKill();
    const damages = [];
    for (let left = random.within([2, 3]); left > 0; left--) damages.push(await damage(fs, history, random));
    if (isUndetectable(fs, history)) continue;
    const replay = `QUORUMLAB_SEED=${seed} npm run test:unit -- combined-damage`;
    const context = `${history.isClosed ? 'stopped' : 'killed'}, ${damages.join('; ')}\nReplay: ${replay}\n`;
    const first = (await open(fs)).recovered;
    expectPresentOrReported(first, history, `first start, ${context}`);
    const restarted = fs.afterKill();
    expectPresentOrReported((await open(restarted)).recovered, history, `second start, ${context}`);
    if (first.hasLostMemory) {
      // The loss is reported only until the node has caught up.
      await forgetLoss(restarted, FOLDER);
      expect((await open(restarted.afterKill())).recovered.hasLostMemory, context).toBe(false);
    }
    checked++;
  }
  return checked;
}

it('[W8] [E14] after combined damage, every entry, term and vote is present or reported as lost', async () => {
  const seeds = seedsFrom(SEED, 20 * VOLUME);
  let checked = 0;
  for (const seed of seeds) checked += await checkHistory(seed);
  expect(checked).toBeGreaterThan((seeds.length * DAMAGES_PER_HISTORY) / 2);
});
