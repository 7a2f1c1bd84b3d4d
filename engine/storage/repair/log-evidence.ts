// Collects what one directory contributes to a merge.
import type { NodeId } from '../../raft/types.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { SurvivingLog } from '../surviving-log.ts';
import { type History, readHistory } from './log-history.ts';
import { type Fragment, type Position, salvageLog } from './salvage-log.ts';

export interface NodeLog extends SurvivingLog {
  fs: FileSystem;
  /** Null if the node is unknown. Its directory then counts for no voter. */
  owner: { nodeId: NodeId; founders: readonly NodeId[] } | null;
}

export interface Evidence<Log extends NodeLog = NodeLog> {
  log: Log;
  /** What a start would read. In a damaged log, its uncommitted entries may have been superseded. */
  prefix: Fragment;
  /** The prefix, with what its snapshot records about earlier entries. */
  history: History;
  fragments: Fragment[];
  superseded: Position[];
}

/** See `readHistory` for `compactedIndex`. */
export async function readEvidence<Log extends NodeLog>(
  log: Log,
  compactedIndex: number,
): Promise<Evidence<Log>> {
  const { snapshot, lostSnapshot, committedIndex, lastIndex, highestIndex } = log;
  const start =
    snapshot === null ? [] : [{ index: snapshot.lastIncludedIndex, term: snapshot.lastIncludedTerm }];
  const prefix = { positions: [...start, ...log.entries], committedIndex, lastIndex };
  const history = await readHistory(log, compactedIndex);
  if (highestIndex === lastIndex) return { log, prefix, history, fragments: [prefix], superseded: [] };
  const { fragments, superseded } = await salvageLog(log.fs, log.folder);
  for (const point of lostSnapshot === null ? start : [...start, lostSnapshot])
    fragments.push({ positions: [point], committedIndex: point.index, lastIndex: point.index });
  // A start counts one extra entry as missing when it cannot rule out a truncation.
  if (highestIndex > lastIndex + 1 && fragments.every((each) => each.lastIndex < highestIndex))
    fragments.push({ positions: [], committedIndex: 0, lastIndex: highestIndex });
  return { log, prefix, history, fragments, superseded };
}
