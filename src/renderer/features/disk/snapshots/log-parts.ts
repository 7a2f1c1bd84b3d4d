// Divides a node's log at its newest snapshot.
import type { NodeStatus } from '../../../../../engine/protocol/control/node-status.ts';

/** The entries from `first` to `last`. A part without entries has `last` directly below `first`. */
export interface LogPart {
  first: number;
  last: number;
  /** Null if the node does not report the size. */
  bytes: number | null;
}

export interface LogParts {
  /** Covered entries that only the files still hold. The node cannot send them to a follower. */
  stored: LogPart;
  /** Covered entries that are still in memory, for followers that are behind. */
  retained: LogPart;
  /** The entries after the snapshot, which a start must replay. */
  tail: LogPart;
}

export function entriesIn({ first, last }: LogPart): number {
  return last - first + 1;
}

export function logPartsOf({ raft, disk, compaction }: NodeStatus): LogParts {
  const { firstIndex, lastIndex, logBytes } = raft;
  // A received snapshot is on disk before it replaces the log.
  const coveredIndex = Math.max(firstIndex - 1, Math.min(lastIndex, disk.snapshots[0]?.index ?? 0));
  const firstStoredIndex = Math.min(firstIndex, compaction?.firstStoredIndex ?? firstIndex);
  const coveredBytes = compaction?.coveredBytes ?? null;
  return {
    stored: { first: firstStoredIndex, last: firstIndex - 1, bytes: null },
    retained: { first: firstIndex, last: coveredIndex, bytes: coveredBytes },
    tail: {
      first: coveredIndex + 1,
      last: lastIndex,
      bytes: coveredBytes === null ? null : Math.max(0, logBytes - coveredBytes),
    },
  };
}
