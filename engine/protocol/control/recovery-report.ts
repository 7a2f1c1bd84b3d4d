// The result of crash recovery, either predicted from a node's files or reported by the node after its start.
import type { NodeId } from '../../raft/types.ts';

/** An inclusive range of log indexes. */
export interface EntryRange {
  from: number;
  to: number;
}

export type RecoveryStep =
  | { kind: 'startEmpty' }
  | { kind: 'dropLeftover' | 'skipSnapshot'; file: string }
  | { kind: 'loadSnapshot'; index: number }
  /** `entries` is null if the log has no usable entry after the snapshot. */
  | { kind: 'readLog'; entries: EntryRange | null }
  /** `skipCorrupt`: the damaged bytes held no entry after the snapshot. `discardCorrupt`: the log ends at them. */
  | {
      kind: 'discardTorn' | 'skipCorrupt' | 'discardCorrupt';
      file: string;
      offsetBytes: number;
      lostBytes: number;
    }
  /** The log is unusable because the segments or the snapshot before it are lost. */
  | { kind: 'discardLog' }
  | { kind: 'restoreVote'; term: number; votedFor: NodeId }
  /** The node may have acknowledged the lost `entries`. Null if it cannot know what it lost. [E11] [E14] */
  | { kind: 'suspendVoting'; entries: EntryRange | null };

export type RecoveryReport =
  | { outcome: 'recovered'; steps: readonly RecoveryStep[] }
  /** The node cannot start on this directory. */
  | { outcome: 'failed'; message: string };

/** The data that a node received between its start and the moment at which it had caught up. */
export interface CatchUp {
  /** `waiting`: no leader has contacted the node. `elected`: the node became the leader first. */
  state: 'waiting' | 'fetching' | 'complete' | 'elected';
  /** The leaders that sent the snapshot and the entries. */
  sources: readonly NodeId[];
  /** The last index of the installed snapshot, or 0. */
  snapshotIndex: number;
  entries: EntryRange | null;
  /** Recovered entries that the node removed because they conflicted with the leader's log. */
  truncated: EntryRange | null;
}

/** The time that a start took to read the files. */
export interface LoadTimes {
  /** The time until a snapshot was loaded; 0 if none was. */
  snapshotMs: number;
  logMs: number;
}

/** The time that a start took to rebuild the state from its own files. It includes no wait for a leader. */
export interface RecoveryTimes extends LoadTimes {
  /** The number of applied entries after the snapshot that the files mark as committed. Later ones wait for a leader. */
  replayedEntries: number;
  /** The number of such entries that were not applied, because a snapshot from the leader ended the replay. */
  skippedEntries?: number;
  replayMs: number;
}

export interface RecoveryStatus {
  steps: readonly RecoveryStep[];
  /** Absent until the replay has ended, and in older recordings. */
  times?: RecoveryTimes;
  catchUp: CatchUp;
}
