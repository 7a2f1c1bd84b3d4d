// The messages between a node process and the process that started it (panel, `quorumlab cluster`, tests):
// through `process.parentPort` in Electron, `process.send` elsewhere.
import type { NodeId } from '../../raft/types.ts';
import type { ClientFaultTrigger, Strike } from './client-fault.ts';
import type { EntriesRead } from './entry-view.ts';
import type { NodeFaults } from './faults.ts';
import type { KillTrigger } from './kill-point.ts';
import type { NodeEvent, NodeStatus } from './node-status.ts';
import type { CapturedMessage, Explanation, StepRequest } from './step-request.ts';

export const CONTROL_VERSION = 1;

/** A utility process sends this before it exits, and its parent sends it back. */
export const READ_RECEIPT = 'readReceipt';

export type NodeAction =
  /** Transfers leadership to `target`, or to the most up-to-date follower. Leader only. */
  | { kind: 'stepDown'; target?: NodeId | undefined }
  /** Starts an election immediately, beginning with the pre-vote. `isAtStart`: all nodes have just started. */
  | { kind: 'campaign'; isAtStart?: true }
  /** Discards or tears unsynced writes, then exits immediately. `seed` selects which are torn; null discards all. */
  | { kind: 'powerCut'; seed: number | null }
  /** With `compact`, the log in memory keeps no entry that the snapshot covers. The files are compacted as usual. */
  | { kind: 'snapshot'; compact?: boolean };

export type ParentMessage =
  | { type: 'setFaults'; requestId: number; faults: NodeFaults }
  | { type: 'act'; requestId: number; action: NodeAction }
  /** Makes the node kill itself if it reaches the kill point as the leader. Null disarms it. */
  | { type: 'armKill'; requestId: number; trigger: KillTrigger | null }
  /** Replaces the armed faults of clients' links. */
  | { type: 'armClientFaults'; requestId: number; triggers: readonly ClientFaultTrigger[] }
  /** Executes a held request. The node replies when the request has its result. */
  | { type: 'releaseRequest'; requestId: number; triggerId: number }
  /** Sets the status interval: at least 20 ms, or 0 to stop status reports. */
  | { type: 'setStatusInterval'; requestId: number; intervalMs: number }
  /** Requests up to ENTRIES_READ_MAX log entries, starting at index `from`. The reply is an `entries` message. */
  | { type: 'readEntries'; requestId: number; from: number; count: number }
  /** The reply is a `stepped` message. */
  | { type: 'step'; requestId: number; request: StepRequest }
  /**
   * Blocks the node's event loop while the file `markerPath` exists. The node replies before it blocks, and exits if the
   * process `parentPid` exits during the pause.
   */
  | { type: 'pause'; requestId: number; markerPath: string; parentPid: number }
  /** Stops the node gracefully: it transfers leadership and closes its files. */
  | { type: 'stop'; requestId: number };

/** A reading of a process's clocks. Absent from the messages of memory nodes. */
export interface ClockReading {
  /** The time of `process.hrtime`, which all processes of a machine share. */
  monotonicMs: number;
  /** The process's wall-clock time minus `monotonicMs`. */
  wallOffsetMs: number;
}

export type NodeMessage =
  | {
      type: 'ready';
      version: typeof CONTROL_VERSION;
      nodeId: NodeId;
      pid: number;
      clientAddress: string;
      peerAddress: string;
    }
  | { type: 'status'; status: NodeStatus; clock?: ClockReading }
  | { type: 'events'; events: readonly NodeEvent[]; clock?: ClockReading }
  | ({ type: 'entries'; requestId: number; clock?: ClockReading } & EntriesRead)
  /** Sent in step mode, in place of sending the messages to their receivers. */
  | { type: 'held'; messages: readonly CapturedMessage[] }
  | { type: 'struck'; strike: Strike }
  | { type: 'stepped'; requestId: number; explanation: Explanation | null }
  | { type: 'done'; requestId: number }
  | { type: 'refused'; requestId: number; message: string };

/** Entries of one data directory that differ from the history that a merge keeps. */
export interface DiscardedHistory {
  folder: string;
  /** The leader against which the node is fenced, or 0. */
  divergedFrom: number;
  /** The inclusive range. It begins after the last entry that is known to be shared. */
  from: number;
  to: number;
}

/** The result of a merge whose histories conflict, if none has a majority of the voters. Nothing is written. [W19] */
export interface HistoryConflict {
  choices: { folders: string[]; discarded: DiscardedHistory[] }[];
}

/** The output of the node program's task `--repair-logs JSON DIR...`, unless that is a HistoryConflict. */
export interface RepairedLogs {
  /** The data directory whose log the others completed. */
  folder: string;
  lastIndex: number;
  /** The highest index that any node may have stored, as far as the remaining files show. */
  highestIndex: number;
  /** The inclusive range that contains every missing or conflicting entry; null if the files show none. */
  lost: { from: number; to: number } | null;
  discarded: DiscardedHistory[];
}

/** Exit codes of a node's process. */
export const ExitCode = {
  stopped: 0,
  /** A flag, port or directory is invalid. The reason is written to standard error. */
  badConfiguration: 2,
  /** The data directory or an open log file was deleted or replaced while the node was running. */
  dataLost: 66,
  /** A write or fsync failed. No later write was acknowledged. */
  diskFailed: 74,
  /** An assertion failed. */
  programmerError: 70,
  /** A power cut was injected. */
  powerCut: 75,
} as const;
