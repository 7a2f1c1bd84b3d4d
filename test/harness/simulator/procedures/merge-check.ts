// Merges directories as `recover` does, and compares the result with the tree of all histories. [W19]
import type { HistoryConflict } from '../../../../engine/protocol/control/control.ts';
import { type MergedLog, mergeLogs } from '../../../../engine/storage/repair/merge-logs.ts';
import { replayLog } from '../../../../engine/storage/repair/rebuild-state.ts';
import { Violation } from '../checkers/checker.ts';
import type { Cluster } from './cluster.ts';
import type { Directory } from './directories.ts';
import { contains, KEY, type Link, linkAt } from './history-tree.ts';

interface Located {
  directory: Directory;
  committed: Link | null;
  last: Link | null;
}

export async function mergeAndCheck(
  cluster: Cluster,
  directories: readonly Directory[],
): Promise<MergedLog<Directory> | HistoryConflict> {
  const logs: Located[] = [];
  for (const directory of directories) {
    const committed = await linkOf(cluster, directory, directory.committedIndex);
    logs.push({ directory, committed, last: await linkOf(cluster, directory, directory.lastIndex) });
  }
  const result = await mergeLogs(directories);
  if ('choices' in result) {
    cluster.note('merge without a majority');
    if (!logs.some(({ committed }) => logs.some(({ last }) => haveForked(committed, last))))
      fail('the merge reports a conflict within one history');
    return result;
  }
  if (result.discarded.length > 0) cluster.note('merge discards a history');
  const kept = await linkOf(cluster, result.merged, result.merged.lastIndex);
  for (const { directory, committed, last } of logs) {
    const range = result.discarded.find(({ folder }) => folder === directory.folder);
    const isReported = ({ index }: Link): boolean =>
      range !== undefined && range.from <= index && index <= range.to;
    const unreported = forkedWrites(last, kept).find((each) => !isReported(each));
    const write = committed?.lastWrite ?? null;
    if (write !== null && (kept === null || !contains(kept, write))) {
      const subject = `the write at ${write.index} that n${directory.nodeId} has committed`;
      if (isCommittedOnMajority(write, logs)) fail(`the merge discards ${subject} with a majority`);
      if (!isReported(write)) fail(`the merge discards ${subject}, and does not report it`);
    }
    if (unreported !== undefined)
      fail(
        `the merge does not report the write at ${unreported.index} of n${directory.nodeId}, which proves a fork`,
      );
  }
  return result;
}

/** Returns the writes up to `last` for which the kept history has another write with the same index and term. */
function forkedWrites(last: Link | null, kept: Link | null): Link[] {
  const forked: Link[] = [];
  if (kept === null) return forked;
  for (let own = last; own !== null && !contains(kept, own); own = own.parent) {
    const other = linkAt(kept, own.index);
    const areWrites = own.lastWrite === own && other.lastWrite === other;
    if (areWrites && other.index === own.index && other.term === own.term) forked.push(own);
  }
  return forked;
}

/** Returns null for an empty log, and for a repair's snapshot on which no node has started. */
async function linkOf({ histories }: Cluster, directory: Directory, index: number): Promise<Link | null> {
  const { fs, entries, snapshot } = directory;
  const term = entries.find((entry) => entry.index === index)?.term ?? snapshot?.lastIncludedTerm ?? 0;
  const { keyspace } = await replayLog(fs, directory, index);
  return histories.find({ index, term, value: Number(keyspace.get(KEY)?.value ?? 0) });
}

function haveForked(one: Link | null, other: Link | null): boolean {
  return one !== null && other !== null && !contains(one, other) && !contains(other, one);
}

/** The majority must hold in the configuration of every directory. */
function isCommittedOnMajority(write: Link, logs: readonly Located[]): boolean {
  const holders = logs.filter(({ committed }) => committed !== null && contains(committed, write));
  const isMajority = (voters: readonly number[]): boolean =>
    2 * holders.filter(({ directory }) => voters.includes(directory.nodeId)).length > voters.length;
  return logs.every(({ directory: { configuration, owner } }) => {
    const { voters = owner?.founders ?? [], votersOutgoing = [] } = configuration ?? {};
    return isMajority(voters) && (votersOutgoing.length === 0 || isMajority(votersOutgoing));
  });
}

function fail(message: string): never {
  throw new Violation('merged history', 'W19', message);
}
