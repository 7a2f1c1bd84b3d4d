// The messages between a node process and the process that started it (panel, `quorumlab cluster`, tests):
// through `process.parentPort` in Electron, `process.send` elsewhere.
import type { NodeId } from '../../raft/types.ts';
import type { EntriesRead } from './entry-view.ts';
import type { NodeFaults } from './faults.ts';
import type { NodeEvent, NodeStatus } from './node-status.ts';

export const CONTROL_VERSION = 1;

export type NodeAction =
  /** Leader only: hand leadership to the most up-to-date follower, or to `target`. */
  | { kind: 'stepDown'; target?: NodeId | undefined }
  /** Start an election now (with its pre-vote). */
  | { kind: 'campaign' }
  /** Lose and tear what was not synced, then end the process at once. `seed` decides what is torn. */
  | { kind: 'powerCut'; seed: number }
  | { kind: 'snapshot' };

export type ParentMessage =
  | { type: 'setFaults'; requestId: number; faults: NodeFaults }
  | { type: 'act'; requestId: number; action: NodeAction }
  /** 0 stops the statuses; otherwise 20 or more. */
  | { type: 'setStatusInterval'; requestId: number; intervalMs: number }
  /** Answered by `entries`: up to ENTRIES_READ_MAX entries of the log, from index `from` on. */
  | { type: 'readEntries'; requestId: number; from: number; count: number }
  /** Graceful: leadership is handed away, files are closed. */
  | { type: 'stop'; requestId: number };

export type NodeMessage =
  | {
      type: 'ready';
      version: typeof CONTROL_VERSION;
      nodeId: NodeId;
      pid: number;
      clientAddress: string;
      peerAddress: string;
    }
  | { type: 'status'; status: NodeStatus }
  | { type: 'events'; events: readonly NodeEvent[] }
  | ({ type: 'entries'; requestId: number } & EntriesRead)
  | { type: 'done'; requestId: number }
  | { type: 'refused'; requestId: number; message: string };

/** Exit codes of a node's process. */
export const ExitCode = {
  stopped: 0,
  /** A flag, a port or a folder is unusable; the reason is on standard error. */
  badConfiguration: 2,
  /** A write or sync failed; nothing after it was acknowledged. */
  diskFailed: 74,
  /** An assertion did not hold. */
  programmerError: 70,
  /** A power cut was injected. */
  powerCut: 75,
} as const;
