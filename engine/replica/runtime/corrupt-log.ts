// Flips one bit of a record in a node's log files, for the fault "corrupt a log record". The node may be running: it has its
// log in memory, and finds the damage at its next start.
import type { CorruptionRequest } from '../../protocol/control/corruption-request.ts';
import type { FileSystem } from '../../storage/files/file-system.ts';
import { seededRandom } from '../../storage/files/seeded-random.ts';
import { inspectLog } from '../../storage/log/log-inspect.ts';
import { type CorruptedRecord, corruptRecord } from '../../storage/log/log-repair.ts';

/** Rejects if the log has no such entry. */
export async function corruptLog(
  fs: FileSystem,
  { folder, seed, index }: CorruptionRequest,
): Promise<CorruptedRecord> {
  const random = seededRandom(seed);
  const chosen = index ?? (await chooseEntry(fs, folder, random));
  const done = chosen === null ? null : await corruptRecord(fs, folder, { index: chosen, random });
  if (done === null)
    throw new Error(
      index === undefined
        ? 'the log is empty'
        : `the log has no entry ${index}: ${await rangeOf(fs, folder)}`,
    );
  return done;
}

async function rangeOf(fs: FileSystem, folder: string): Promise<string> {
  let first = 0;
  let last = 0;
  for await (const record of inspectLog(fs, folder)) {
    if (record.kind !== 'entry') continue;
    first ||= record.index;
    last = record.index;
  }
  return last === 0 ? 'it is empty' : `it contains entries ${first} to ${last}`;
}

/**
 * Chooses any entry, but one of the last batch only when there is no other. Damage in the last batch looks like a write that
 * a crash has interrupted, and the node would just drop it. [W7] [W8]
 */
async function chooseEntry(fs: FileSystem, folder: string, random: () => number): Promise<number | null> {
  let chosen: number | null = null;
  let settled = 0;
  let batch: number[] = [];
  const settle = (): void => {
    for (const index of batch) {
      settled += 1;
      if (random() * settled < 1) chosen = index;
    }
    batch = [];
  };
  for await (const record of inspectLog(fs, folder)) {
    if (record.kind === 'batch') settle();
    else if (record.kind === 'entry') batch.push(record.index);
  }
  if (chosen === null) settle();
  return chosen;
}
