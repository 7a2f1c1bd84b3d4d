// What a supervisor needs from the place where its nodes run: directories, ports and a launcher.
// The process host provides them with the operating system, and the memory host with objects in this process.

import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { KillToken } from '../../../engine/protocol/control/kill-point.ts';
import type { FolderFate } from '../../../engine/protocol/control/process-view.ts';
import type { RuleEdits, SafetyRule, SandboxRules } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { LogPager } from '../../../engine/storage/log/log-pager.ts';
import type { NodeLauncher } from './node-launcher.ts';

export const HOST = '127.0.0.1';

/** A file in the folder of a node that has lost its data and has not caught up yet: engine/storage/log/memory-mark.ts. */
export const MEMORY_LOST_MARK = 'memory-lost';

export interface NodePorts {
  nodeId: NodeId;
  client: number;
  peer: number;
}

/** A node that the cluster has or had. Ports are 0 until they are chosen. */
export interface NodeRecord {
  nodeId: NodeId;
  client: number;
  peer: number;
  /** True when it was added to an existing cluster; false for a founder, one of the cluster's first nodes. */
  joined: boolean;
  /**
   * True when its log has a committed change of members. Then the log says who the members are, and the list that the node
   * is started with only says where to find them.
   */
  told: boolean;
  /** False when it has left the cluster. Its record is kept, because its id and ports may still be in the logs of others. */
  present: boolean;
  /** The console command that failed to delete all data. The node must not start until that command succeeds. */
  failedCommand?: string | undefined;
}

export interface ClusterFolder {
  readonly path: string;
  /** The host part of the nodes' addresses. */
  readonly hostname: string;
  readonly ephemeral: boolean;
  /** Whether the directory held no cluster before it was opened. */
  readonly isNew: boolean;
  readonly clusterId: string;
  readonly engine: ClusterEngine;
  /** The nodes store the peer addresses of their first start, so they cannot move to other ports. */
  readonly hasFixedPorts: boolean;
  /** In the order of their ids, with those that have left. */
  readonly nodes: readonly NodeRecord[];
  /** Adds the records, or replaces those with the same IDs, in one write. */
  recordNode(...records: NodeRecord[]): void;
  /** Records that the node has left. It must not be running. Returns where its folder is now; null when it was deleted. */
  retire(nodeId: NodeId, fate: FolderFate): string | null;
  nodeDir(nodeId: NodeId): string;
  /** Describes the result of deleting the node's directory. Returns null unless it is a link now. */
  describeUnlink?(nodeId: NodeId): string | null;
  logPath(nodeId: NodeId): string;
  /** True when the node has run before, so that its folder should have its votes and entries. */
  isMember(nodeId: NodeId): boolean;
  noteMember(nodeId: NodeId): void;
  /** False when the node has lost its data, until it has caught up. */
  hasMemory(nodeId: NodeId): boolean;
  /** Copies the files of one stopped node, or of the stopped cluster. Resolves to the path of the copy; null in memory. */
  keepCopy(nodeId?: NodeId): Promise<string | null>;
  /** Empties one node's folder. The node must not be running. */
  wipe(nodeId: NodeId): void;
  /**
   * Begins a new cluster with a new id and the nodes that this one began with. Deletes the folders of all nodes, and of removed ones. No node
   * may be running.
   */
  reset(): void;
  /** Unlocks the folder. Deletes it when it is ephemeral. */
  close(): Promise<void>;
}

/** Read-only access to a data directory, which may be in use or missing. It holds no open files. */
export interface DirectoryReader {
  readonly log: Pick<LogPager, 'page' | 'record'>;
  /** Returns a value that changes when a file changes. Absent if no other program can reach the files. */
  readVersion?(): Promise<string>;
}

export interface ClusterHost {
  /** True if the nodes, their disks and their network are simulated in this process. */
  readonly isInMemory: boolean;
  readonly launcher: NodeLauncher;
  readonly folder: ClusterFolder;
  readonly ports: readonly NodePorts[];
  /** Chooses the ports of all nodes again. */
  choosePorts(): Promise<readonly NodePorts[]>;
  /** Chooses the ports of a node that joins the cluster. */
  choosePortsOf(nodeId: NodeId): Promise<NodePorts>;
  /** Reports the notes of the launch, such as a port that was in use, and then those of each later choice of ports. */
  onNote(listener: (text: string) => void): void;
  /** The nodes that could not get back the ports at which their peers look for them. */
  moved(): readonly NodePorts[];
  /** Resolves when the nodes in memory have done all work that is due. Resolves immediately for processes. */
  idle(): Promise<void>;
  openReader(dataDir: string): DirectoryReader;
  readonly createKillToken: () => KillToken;
  /** Present only in a sandbox. The rules apply to running, paused and future nodes. */
  readonly setRules?: ((rules: SandboxRules, edits?: RuleEdits) => void) | undefined;
  /** The safety rules whose absence has changed a decision or lost an entry since the last reset. */
  readonly bypassedRules?: BypassedRules;
}

/** The records of a new cluster's nodes, n1 and up. They keep the ports that they had. */
export function founders(count: number, known: readonly NodeRecord[] = []): NodeRecord[] {
  return Array.from({ length: count }, (_, at) => {
    const nodeId = at + 1;
    const { client, peer } = known.find((node) => node.nodeId === nodeId) ?? { client: 0, peer: 0 };
    return { nodeId, client, peer, joined: false, told: false, present: true };
  });
}

/** The state of each rule when it last allowed something that the paper forbids. */
export type BypassedRules = ReadonlyMap<SafetyRule, 'off' | 'edited'>;
