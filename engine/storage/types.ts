// The interface of the log on disk. Tests have another implementation in memory.
import type { RecentSyncs } from '../protocol/control/recent-syncs.ts';
import type { Configuration, Entry, HardState } from '../raft/types.ts';

/** What one Ready of the core has to write. It becomes durable as a whole, and after all batches before it. */
export interface LogBatch {
  /** Null when unchanged. */
  hardState: HardState | null;
  /** Without gaps. If the log has an entry at the first one's index, that entry and all after it are replaced. */
  entries: readonly Entry[];
}

/** What a node finds on its disk. */
export interface Recovered {
  hardState: HardState;
  /** All entries after `lastIncludedIndex`, without gaps. Their `data` may share one buffer; `frame` may be absent. */
  entries: Entry[];
  /** The last entry that the loaded snapshot covers; 0 without a snapshot. */
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  configuration: Configuration | null;
  /**
   * Highest index that this node may have acknowledged. If it is above that of the last entry, entries were lost to
   * corruption, and the node must not vote before it has fetched them again. [E11]
   */
  lastDurableIndexKnown: number;
  /** The node's files were lost, with votes and acknowledged entries, and it has not caught up yet. [E14] */
  hasLostMemory: boolean;
  verdicts: RecoveryVerdict[];
}

/** Damage that recovery has found. `message` says in words what was done about it. */
export interface RecoveryVerdict {
  kind: 'tornTail' | 'corruption' | 'snapshotCorrupt' | 'folderEmpty' | 'memoryLost' | 'leftover';
  file: string;
  offsetBytes: number;
  lostBytes: number;
  /** Set for corruption that affects no entry after the snapshot. */
  isCovered?: true;
  message: string;
}

/** Asked for many times a second. */
export interface LogHealth {
  /** Counted since start. */
  bytesSyncedTotal: number;
  /** Milliseconds since the disk last finished a piece of the write in flight; 0 when there is none. */
  syncInFlightMs: number;
  /** The disk is full: nothing is acknowledged until there is room. */
  noSpace: boolean;
}

export interface LogStoreStatus extends LogHealth {
  firstIndex: number;
  lastIndex: number;
  /** Everything up to here is durable. */
  syncedIndex: number;
  segments: number;
  /** The file name of the oldest segment. */
  oldestSegment?: string;
  /** The index at which the oldest segment begins. It may be below `firstIndex`, because only whole segments are deleted. */
  firstStoredIndex?: number;
  bytes: number;
  /** Counted since start. */
  syncsTotal: number;
  entriesSyncedTotal: number;
  /** Of the last sync and those of the three seconds before it, in milliseconds; 0 before the first. */
  syncP50Ms: number;
  syncP99Ms: number;
  recent?: RecentSyncs;
  batchesQueued: number;
}

export interface LogStore {
  /**
   * Writes a batch. `onDurable` is called when it and all earlier batches are durable, in their order, and never before
   * `append` has returned. Batches that come while a write is running share the next one (group commit).
   */
  append(batch: LogBatch, onDurable: () => void): void;
  /**
   * Stores the term and vote in reserved space, ahead of batches that wait for room on the disk. The same hard state must
   * also be appended. The caller waits for `onDurable` before the next call. Absent if the store reserves no space. [W12]
   */
  saveVote?(hardState: HardState, onDurable: () => void): void;
  /**
   * A durable snapshot covers the entries up to `index`, so they may be removed. If the log ends before that, it restarts
   * there: see `restartAt`.
   */
  compact(index: number): Promise<void>;
  /**
   * A durable snapshot from the leader, which ends at `point`, replaces the whole log and all batches so far (Raft paper,
   * figure 13, rule 7). The next entry has the index after it.
   */
  restartAt(point: { index: number; term: number }): Promise<void>;
  /** The lost entries are back: see `Recovered.lastDurableIndexKnown`. */
  markRefetched(): void;
  /**
   * The entries up to `index`, all appended before, are committed. Written when the log rests or is closed, so that a node
   * which starts without a majority still knows its last writes. Nobody waits for it. [C7]
   */
  noteCommitted(index: number): void;
  health(): LogHealth;
  /** Slower than `health`, because it sorts the durations of thousands of syncs. */
  status(): LogStoreStatus;
  /** Waits for a running write, then closes all files and releases the folder. */
  close(): Promise<void>;
}

/** The log cannot be opened, or a write or sync has failed, after which the store does nothing more. */
export class LogStoreError extends Error {
  override readonly name = 'LogStoreError';
  /** The file-system call that failed: `write`, `sync`, `rename`, … */
  readonly operation: string;
  /** The operating system's code: `EIO`, `ENOSPC`, … */
  readonly code: string;

  constructor(message: string, operation: string, code: string, options?: ErrorOptions) {
    super(message, options);
    this.operation = operation;
    this.code = code;
  }
}
