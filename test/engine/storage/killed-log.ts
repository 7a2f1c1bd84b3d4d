// A killed log whose last batch the tests damage.
import { expect } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { LogPager } from '../../../engine/storage/log/log-pager.ts';
import { segmentName } from '../../../engine/storage/log/segment-format.ts';
import { LOG_OF_0_11 } from '../../../src/sandbox/log-emulation.ts';
import { appended, batchOf, entries, entry } from './log-store-contract.ts';

export const FOLDER = '/log';
export const EARLIER = { currentTerm: 1, votedFor: 1, commitIndex: 0 };
export const VOTE = { currentTerm: 5, votedFor: 3, commitIndex: 3 };

export function open(fs, segmentBytes = 4096) {
  const options = { folder: FOLDER, clock: PROCESS_CLOCK, idleMarkMs: 0, retryMs: 1 };
  return openFileLog({ ...options, fs, segmentBytes, onFatal: expect.fail });
}

/**
 * Writes the entries 1 to 3 and then `last`. Returns a function that copies the killed node's files to a disk with the
 * properties `disk`, and damages the segment `sequence`.
 */
export async function logEndingIn(
  last,
  { format = 3, hardState = VOTE, segmentBytes = 4096, sequence = 1, disk = {}, earlierBytes = 20 } = {},
) {
  const fs = createMemoryFileSystem({ emulation: format === 1 ? LOG_OF_0_11 : undefined });
  const { store } = await open(fs, segmentBytes);
  await appended(store, batchOf([...entries({ from: 1, to: 2 }, 1, 20), entry(3, 1, earlierBytes)], EARLIER));
  await appended(store, batchOf(last, hardState));
  const killed = fs.afterKill();
  // The node can be killed before it notes a new segment.
  await killed.unlink(`${FOLDER}/newest-segments`);
  return (damage) => {
    const copy = createMemoryFileSystem(disk);
    for (const path of killed.paths()) {
      const bytes = killed.contentOf(path);
      if (path.endsWith(segmentName(sequence))) damage(bytes);
      copy.plant(path, bytes);
    }
    return copy;
  };
}

export const flip =
  (at, bit = at % 8) =>
  (bytes) =>
    bytes.fill(bytes[at] ^ (1 << bit), at, at + 1);
export const fill =
  (value, from, to = undefined) =>
  (bytes) =>
    bytes.fill(value, from, to);
export const zeroEntry = (index, bytes) => ({
  index,
  term: 5,
  kind: 1,
  data: new Uint8Array(bytes).fill(7, 0, 4),
});
export const kindsOf = ({ verdicts }) => verdicts.map(({ kind }) => kind);

export async function damageShown(fs) {
  const page = await new LogPager(fs, FOLDER).page({ anchor: { kind: 'newest' }, limit: 50, isLive: false });
  return [...new Set(page.batches.flatMap(({ damage }) => damage ?? []))];
}
