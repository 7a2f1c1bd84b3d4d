// The small files that identify a node's data directory. Injected disk faults do not affect them.
import type { Configuration } from '../../raft/types.ts';

export interface NodeOwner {
  clusterId: string;
  nodeId: number;
  /** See replica/runtime/cluster-origin.ts. Absent while it is not known. */
  origin?: number;
  /** The peers that have told the same origin. */
  met?: readonly number[];
  /** As this node was told. Empty for one that joined. */
  founders: readonly number[];
  /** The newest configuration that the intact log had, committed or not. Absent if it is unknown. [M11] */
  members?: Configuration;
  /** How long the promises of its last run held that lease reads rest on; 0 without lease reads. [R6] */
  promiseMs: number;
  /** By how much the machine's clock was ahead of the cluster's time; absent where it never was. [K7] */
  clockAheadMs?: number;
}

export interface DirectoryMarkers {
  /** Returns null if the directory has no owner yet, or if the record is damaged. Throws if it cannot be read. */
  readOwner(): NodeOwner | null;
  /** Replaces the record atomically. It is durable when this returns. */
  writeOwner(owner: NodeOwner): void;
  fileNames(): string[];
}
