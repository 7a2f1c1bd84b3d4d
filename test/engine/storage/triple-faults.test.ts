// The combinations of three or more faults that recovery is known to miss. Each test pins the present result, so that the
// list in "Undetectable damage" of docs/internals/storage-format.md stays true.
import { expect, it } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import {
  emptyBatchBytes,
  SEGMENT_HEADER_BYTES,
  segmentName,
  TRAILER_BYTES,
} from '../../../engine/storage/log/segment-format.ts';
import { appended, batchOf, described, entries, entry } from './log-store-contract.ts';

const FOLDER = '/log';
const FIRST_SEGMENT = `${FOLDER}/${segmentName(1)}`;

function open(fs, snapshot = undefined) {
  const options = { folder: FOLDER, clock: PROCESS_CLOCK, segmentBytes: 1024, idleMarkMs: 0 };
  return openFileLog({
    ...options,
    fs,
    snapshot: snapshot && { ...snapshot, configuration: null },
    onFatal: expect.fail,
  });
}

const usedBytes = (fs) => fs.contentOf(FIRST_SEGMENT).findLastIndex((byte) => byte !== 0) + 1;

/** Kills the node and zeroes the last four bytes of the entries in the batch that ends at `end`. */
function killAndDamage(fs, end) {
  const copy = fs.afterKill();
  copy.plant(
    FIRST_SEGMENT,
    copy.contentOf(FIRST_SEGMENT).fill(0, end - TRAILER_BYTES - 4, end - TRAILER_BYTES),
  );
  return copy;
}

it('abandoned entries reappear if a snapshot covers the damage before them, and all later segments and newest-segments are lost', async () => {
  let fs = createMemoryFileSystem();
  const first = await open(fs);
  await appended(
    first.store,
    batchOf(entries({ from: 1, to: 6 }), { currentTerm: 1, votedFor: 1, commitIndex: 0 }),
  );
  const damageEnd = usedBytes(fs);
  await appended(first.store, batchOf(entries({ from: 7, to: 9 })));
  fs = killAndDamage(fs, damageEnd);

  // After a refetch or `wal repair --accept-loss-of`, the entries 7 to 9 stay in the first segment until compaction.
  const { store } = await open(fs);
  await appended(store, batchOf([entry(6)]));
  store.markRefetched();
  await store.close();
  for (const path of fs.paths())
    if (path.includes('segment') && path !== FIRST_SEGMENT) await fs.unlink(path);

  // They extend the log in the term of `closing-mark`, which therefore counts as outdated and does not reveal the loss.
  const { recovered } = await open(fs, { index: 6, term: 1 });
  expect(described(recovered)).toBe('7:1 8:1 9:1');
  expect(recovered.hasLostMemory).toBe(false);
});

it('acknowledged entries are dropped if damage hid a conflict with an interrupted snapshot installation, and the damaged segment is lost', async () => {
  const snapshot = { index: 5, term: 8 };
  let fs = createMemoryFileSystem();
  const first = await open(fs);
  // The second segment begins exactly at the snapshot's index, with a stale entry whose term is at least the snapshot's.
  // Release 0.10.3 and earlier also continued in such a segment without that entry.
  const dataBytes = 1024 - SEGMENT_HEADER_BYTES - 2 * emptyBatchBytes(2) - 5 * 24;
  const stale = [...entries({ from: 1, to: 4 }, 7, 0), entry(5, 7, dataBytes)];
  await appended(first.store, batchOf(stale, { currentTerm: 9, votedFor: 2, commitIndex: 4 }));
  await appended(first.store, batchOf([entry(6, 9)]));
  fs = killAndDamage(fs, usedBytes(fs));

  await appended((await open(fs, snapshot)).store, batchOf([entry(7, 9)]));
  expect(described((await open(fs.afterKill(), snapshot)).recovered)).toBe('6:9 7:9');

  fs = fs.afterKill();
  await fs.unlink(FIRST_SEGMENT);
  const { recovered } = await open(fs, snapshot);
  expect(recovered).toMatchObject({ entries: [], lastDurableIndexKnown: 5, verdicts: [] });
});
