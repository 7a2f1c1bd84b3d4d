// The dependencies and settings of a LogWriter.
import type { FileSystem, FolderLock } from '../files/file-system.ts';
import type { LogStoreError } from '../types.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { VoteFile } from './vote-file.ts';

export interface WriterOptions {
  fs: FileSystem;
  folder: string;
  lock: FolderLock;
  pool: SegmentPool;
  voteFile: VoteFile;
  onFatal: (error: LogStoreError) => void;
  /** Called whenever a write finds the disk full. */
  onNoSpace: () => void;
  /** See FileLogOptions. */
  onSynced?: ((firstIndex: number, lastIndex: number) => void) | undefined;
  /** Largest size of one write, unless a single batch is larger. */
  groupBytesMax: number;
  /** See FileLogOptions. */
  syncsEachEntry?: boolean | undefined;
  /** See FileLogOptions. */
  idleMarkMs: number;
  /** Milliseconds between two attempts to write to a full disk. */
  retryMs: number;
  now: () => number;
  wait: (ms: number) => Promise<void>;
}
