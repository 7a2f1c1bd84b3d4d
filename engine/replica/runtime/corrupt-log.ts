// Flips one bit of a record in a node's log files, for the fault "corrupt a log record". The node may be running: it has its
// log in memory, and finds the damage at its next start.
import type { CorruptionRequest, DamageOutlook } from '../../protocol/control/corruption-request.ts';
import type { FileSystem } from '../../storage/files/file-system.ts';
import { seededRandom } from '../../storage/files/seeded-random.ts';
import { type CorruptedRecord, corruptibleRecords, corruptRecord } from '../../storage/log/log-repair.ts';
import { pointOfName } from '../../storage/snapshots/snapshot-format.ts';

/** Rejects if the log has no such entry. `batchEnd` is the last entry of the damaged batch. */
export async function corruptLog(
  fs: FileSystem,
  { folder, seed, index, anyEntry }: CorruptionRequest,
): Promise<CorruptedRecord & { batchEnd: number; outlook: DamageOutlook | undefined }> {
  const random = seededRandom(seed);
  const batches = await readBatches(fs, folder);
  const names = await fs.readdir(folder);
  const snapshotIndex = Math.max(0, ...names.map((name) => pointOfName(name)?.index ?? 0));
  // Without an index, an earlier batch is preferred. Stored links depend on that choice.
  const settled = batches.slice(0, -1).flat();
  const last = batches.at(-1) ?? [];
  // A later record replaces all entries from its index on.
  const end = last[0] ?? (settled.at(-1) ?? 0) + 1;
  const needed = anyEntry ? [] : settled.filter((each) => each > snapshotIndex && each < end);
  const chosen = index ?? choose(needed, random) ?? choose(settled, random) ?? choose(last, random);
  if (chosen === undefined) throw new Error('the log is empty');
  const done = await corruptRecord(fs, folder, { index: chosen, random });
  if (done === null) throw new Error(`the log has no entry ${chosen}: ${rangeOf(batches.flat())}`);
  const batch = batches.findLast((each) => each.includes(chosen)) ?? last;
  const batchEnd = Math.max(chosen, batch.at(-1) ?? 0);
  if (batchEnd <= snapshotIndex) return { ...done, batchEnd, outlook: 'covered' };
  const isTorn = batch === last && fs.emulation?.assumesTornWrite;
  return { ...done, batchEnd, outlook: isTorn ? 'torn' : undefined };
}

/** Returns the entry indexes of each batch, oldest first. */
async function readBatches(fs: FileSystem, folder: string): Promise<number[][]> {
  const batches: number[][] = [[]];
  for await (const record of corruptibleRecords(fs, folder)) {
    if (record.kind === 'batch') batches.push([]);
    else if (record.kind === 'entry') batches.at(-1)?.push(record.index);
  }
  return batches;
}

function rangeOf(indexes: readonly number[]): string {
  return indexes.length === 0 ? 'it is empty' : `it contains entries ${indexes[0]} to ${indexes.at(-1)}`;
}

/** Draws one number for each index, because stored links depend on that sequence. */
function choose(indexes: readonly number[], random: () => number): number | undefined {
  return indexes.filter((_, position) => random() * (position + 1) < 1).at(-1);
}
