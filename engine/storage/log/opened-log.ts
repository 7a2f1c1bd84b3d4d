// What opening a log hands to its writer.
import type { HardState } from '../../raft/types.ts';
import type { KeptSegment } from './found-log.ts';
import type { LogFormat } from './segment-format.ts';
import type { PreparedSegment } from './segment-pool.ts';

/** The state of a log when it is opened. */
export interface OpenedLog {
  logId: Uint8Array;
  /** The format of new batches. */
  format: LogFormat;
  /** `isSealed`: the next batch begins a new segment. */
  active: PreparedSegment & { positionBytes: number; baseIndex: number; maxIndex: number; isSealed: boolean };
  older: KeptSegment[];
  /** Damaged files that recovery has renamed. Removed by the first compaction after all entries are back. */
  setAside: string[];
  hardState: HardState;
  firstIndex: number;
  lastIndex: number;
  lastTerm: number;
  refetchIndex: number;
  nextBatch: number;
}
