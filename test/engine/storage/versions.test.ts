// Directories of an earlier or a later release.
import { describe, expect, it } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { writeU16, writeU32 } from '../../../engine/protocol/bytes/little-endian.ts';
import { sealFrame } from '../../../engine/protocol/operations/entry-frame.ts';
import { ENTRY_VERSION } from '../../../engine/protocol/operations/entry-version.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import { inspectLog, verifyLog } from '../../../engine/storage/log/log-inspect.ts';
import { repairLog } from '../../../engine/storage/log/log-repair.ts';
import {
  LOG_FORMAT_VERSION,
  readSegmentHeader,
  segmentName,
} from '../../../engine/storage/log/segment-format.ts';
import { salvageLog } from '../../../engine/storage/repair/salvage-log.ts';
import { repairClusterLogs } from '../../../engine/storage/repair-cluster-logs.ts';
import { snapshotName } from '../../../engine/storage/snapshots/snapshot-format.ts';
import { readSurvivingLog } from '../../../engine/storage/surviving-log.ts';
import { FOLDER, open } from './lifetime.ts';
import { appended, batchOf, described, entries, entry } from './log-store-contract.ts';
import { setHeaderVersions } from './older-headers.ts';

const VOTE = { currentTerm: 2, votedFor: 3, commitIndex: 2 };
const CURRENT = { format: LOG_FORMAT_VERSION, entryVersion: ENTRY_VERSION };
const random = new Random(1);
const clock = { random: random.next };

async function writeDirectory(end: 'stop' | 'kill'): Promise<MemoryFileSystem> {
  const fs = createMemoryFileSystem();
  const { log } = await open(fs, random);
  await appended(log, batchOf(entries({ from: 1, to: 3 }, 2), VOTE));
  const killed = fs.afterKill();
  await log.close();
  return end === 'kill' ? killed : fs;
}

function contentsOf(fs: MemoryFileSystem): Record<string, Uint8Array> {
  return Object.fromEntries(fs.paths().map((path) => [path, fs.contentOf(path)]));
}

function headersOf(fs: MemoryFileSystem): object[] {
  return fs.paths().flatMap((path) => readSegmentHeader(fs.contentOf(path)).header ?? []);
}

describe.each([
  ['log format', 32, LOG_FORMAT_VERSION + 1],
  ['entry version', 36, ENTRY_VERSION + 1],
])('[W9] a directory with a later %s', (_, offset, version) => {
  it.each([
    ['a start', (fs) => open(fs, random)],
    ['wal dump', (fs) => inspectLog(fs, FOLDER).next()],
    ['wal verify', (fs) => verifyLog(fs, FOLDER)],
    ['wal repair', (fs) => repairLog({ fs, folder: FOLDER, clock, loseAcknowledged: true })],
    ['recover', (fs) => readSurvivingLog(fs, FOLDER)],
    ['a merge', (fs) => salvageLog(fs, FOLDER)],
    ['Repair', (fs) => repairClusterLogs([{ fs, folder: FOLDER }], clock, null)],
  ])('is rejected unchanged by %s', async (_, use) => {
    const fs = await writeDirectory('stop');
    const path = `${FOLDER}/${segmentName(1)}`;
    const bytes = fs.contentOf(path);
    writeU32(bytes, offset, version);
    for (const [at, part] of [7, 300, 2].entries()) writeU16(bytes, 72 + 2 * at, part);
    sealFrame(bytes.subarray(0, 88), { index: 0, term: 0, kind: 65 });
    fs.plant(path, bytes);
    const snapshot = `${FOLDER}/${snapshotName({ lastIncludedIndex: 2, lastIncludedTerm: 2 })}`;
    for (const name of [snapshot, `${snapshot}.tmp`]) fs.plant(name, new Uint8Array(200).fill(9));
    const before = contentsOf(fs);

    await expect(use(fs)).rejects.toMatchObject({
      code: 'EVERSION',
      message: expect.stringContaining('needs Quorumlab 7.300.2 or later'),
    });
    expect(contentsOf(fs)).toEqual(before);
  });
});

describe.each([
  ['log format', { format: 2, entryVersion: 0 }],
  ['entry version', { format: 3, entryVersion: ENTRY_VERSION - 1 }],
])('a directory with an earlier %s', (_, versions) => {
  it.each(['stop', 'kill'])(
    '[W1] survives a power cut at any step of the first start after a %s',
    async (end) => {
      const fs = await writeDirectory(end);
      setHeaderVersions(fs, versions);
      const oldSegment = fs.contentOf(`${FOLDER}/${segmentName(1)}`);
      const images: MemoryFileSystem[] = [];
      fs.onStep(() => {
        images.push(fs.afterKill());
        for (let tear = 0; tear < 4; tear++) images.push(fs.afterPowerCut(random.next));
      });
      const { log } = await open(fs, random);
      expect(headersOf(fs.afterPowerCut(random.next))).toMatchObject([versions, CURRENT]);
      await log.close();

      expect(images.length).toBeGreaterThan(50);
      for (const image of images) {
        const { log, recovered } = await open(image, random);
        expect(described(recovered)).toBe('1:2 2:2 3:2');
        expect(recovered).toMatchObject({ hardState: VOTE, hasLostMemory: false, lastDurableIndexKnown: 3 });
        await appended(log, batchOf([entry(4, 2)]));
        await log.close();
        expect(image.contentOf(`${FOLDER}/${segmentName(1)}`)).toEqual(oldSegment);
        expect(headersOf(image).at(-1)).toMatchObject(CURRENT);
      }
    },
  );

  it('has the current versions after Repair', async () => {
    const fs = await writeDirectory('stop');
    setHeaderVersions(fs, versions);
    await repairClusterLogs([{ fs, folder: FOLDER }], clock, null);
    expect(headersOf(fs)).toMatchObject([CURRENT]);
  });
});
