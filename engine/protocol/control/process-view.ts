// What a parent process knows about a node's process. Plain data.
import type { NodeId } from '../../raft/types.ts';

/**
 * `crashed`: it ended without being asked to. `unreachable`: it does not answer, and was not started here, so nobody knows
 * whether it runs.
 */
export type ProcessState = 'starting' | 'running' | 'paused' | 'crashed' | 'stopped' | 'unreachable';

export interface ProcessView {
  nodeId: NodeId;
  /** What its own cluster calls it; absent: `n1`. */
  name?: string;
  state: ProcessState;
  /** 0 while there is no process. */
  pid: number;
  clientAddress: string;
  peerAddress: string;
  dataDir: string;
  /** Somebody else has started it: its links may be cut though it answers us. Absent: it runs here. */
  isElsewhere?: true;
  /** It was started so many times slower than it is, to be watched. Absent: 1. */
  pace?: number;
  /** How often this node was started again in this session. */
  restarts: number;
  /** Why the last process ended, in words ("killed by SIGKILL", "disk failed: EIO on sync"); null while none has. */
  exit: { code: number | null; signal: string | null; reason: string; at: number } | null;
  /** Milliseconds since the epoch of the last change of `state`. */
  at: number;
}

/** The reason of the end of a node whose folder was emptied: what its last process said is of no use for the next one. */
export const WIPED = 'its data directory was wiped';

/** What happens to the folder of a removed node. */
export type FolderFate = 'setAside' | 'delete';
