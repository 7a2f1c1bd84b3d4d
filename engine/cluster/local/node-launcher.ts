// The interface for starting a node's process and talking to it. In the desktop app it is Electron's utilityProcess, elsewhere
// child_process. Processes are ended by their pid, in managed-node.ts.

import { dirname, join } from 'node:path';
import type { NodeMessage, ParentMessage } from '../../protocol/control/control.ts';
import type { ClusterEngine } from '../../protocol/control/engine-profile.ts';
import { nodeConfigSchema } from '../../protocol/control/node-config.ts';
import type { NodeId } from '../../raft/types.ts';
import { ENGINES } from '../engines.ts';

export interface SocketAddress {
  host: string;
  port: number;
}

/** Passed to the node's program as `--config JSON`. */
export interface NodeSettings {
  clusterId: string;
  nodeId: NodeId;
  dataDir: string;
  /** True when it has run in this cluster before. If its folder is empty, it has lost its data and must not vote yet. */
  wasMember: boolean;
  /** For a founder: the cluster's first nodes. They vote as long as its log names no others, whoever is in `peers`. */
  founders?: readonly NodeId[];
  client: SocketAddress;
  peer: SocketAddress;
  /** Set when it was added to an existing cluster. It learns from the others who the members are. */
  join?: true;
  /** The first members of a new cluster, or nodes that a joining one can ask. Addresses as `host:port`. */
  peers: readonly { id: NodeId; peer: string; client: string }[];
  /** Client ports of the other present nodes, which `peers` may lack. */
  seeds?: readonly string[];
  /** All others are in protocol/control/node-config.ts. */
  [setting: string]: unknown;
}

/** How a process has ended. `code` is null after a signal, and both are null when it could not be started. */
export interface ProcessEnd {
  code: number | null;
  signal: string | null;
  /** The last lines it wrote to standard error. */
  errorTail: string;
}

export interface NodeProcessListener {
  /** The process exists. Comes before any message. */
  onSpawned(pid: number): void;
  onMessage(message: NodeMessage): void;
  /** A line of standard error. For a line of the node's log, only its message. */
  onLine(line: string): void;
  /** Called once, also when the process could not be started. No other call follows. */
  onExit(end: ProcessEnd): void;
}

export interface NodeProcess {
  /** Ignored once the process has ended. */
  send(message: ParentMessage): void;
}

export interface NodeLaunch {
  /** Our own when absent. */
  engine?: ClusterEngine | undefined;
  /** Starts the sandbox node in place of the production node. */
  isSandbox?: boolean;
  settings: NodeSettings;
  /** Standard output and error are appended here. */
  logPath: string;
  listener: NodeProcessListener;
}

export interface NodeLauncher {
  launch(launch: NodeLaunch): NodeProcess;
  /** Runs the node's program for a single task. Resolves to its output; rejects with what it wrote to standard error. */
  runTask(args: readonly string[]): Promise<string>;
}

/** The program of a node beside that of our own nodes, `entryPath`. */
export function programOf(entryPath: string, { engine = 'quorumlab', isSandbox }: NodeLaunch): string {
  if (isSandbox) return join(dirname(entryPath), 'sandbox-node.js');
  const { adapter } = ENGINES[engine];
  return adapter === undefined ? entryPath : join(dirname(entryPath), adapter);
}

/**
 * Returns the arguments of a node's program. Valid settings are also passed with their defaults filled in, so that the node
 * need not load the schema. The node reports invalid settings itself.
 */
export function argumentsOf(settings: NodeSettings): string[] {
  const { stepping: _, ...config } = settings;
  const { data } = nodeConfigSchema.safeParse(config);
  const validated = data === undefined ? [] : ['--validated-config', JSON.stringify(data)];
  return ['--config', JSON.stringify(settings), ...validated];
}

/** Only checks that there is a `type`: the node is trusted with the rest. */
export function isNodeMessage(message: unknown): message is NodeMessage {
  return typeof message === 'object' && message !== null && 'type' in message;
}
