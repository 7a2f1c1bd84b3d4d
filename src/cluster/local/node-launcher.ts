// The interface for starting a node and controlling it. A node is a child process, an Electron utility process, or an
// object in memory (src/sandbox/memory).

import type { NodeMessage, ParentMessage } from '../../../engine/protocol/control/control.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { KillPointReport } from '../../../engine/protocol/control/kill-point.ts';
import type { Secrets } from '../../../engine/protocol/control/secrets.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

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
  /** True on Windows, which reports a killed process with an exit code and no signal. */
  hidesSignal?: boolean;
  /** The last lines it wrote to standard error. */
  errorTail: string;
  /** Present if the node killed itself at an armed kill point. */
  killPoint?: KillPointReport | undefined;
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

/** A `ParentMessage` before it has been given a request ID. */
export type ParentRequest = ParentMessage extends infer M
  ? M extends ParentMessage
    ? Omit<M, 'requestId'>
    : never
  : never;

export interface NodeProcess {
  /** True if `pause` and `resume` send SIGSTOP and SIGCONT. */
  readonly pausesBySignal?: boolean;
  /** Ignored once the process has ended. */
  send(message: ParentMessage): void;
  /** Ends the process as SIGKILL does, even if it is paused or still starting. `onExit` is called after this returns. */
  kill(): void;
  /**
   * Stops the process from running and leaves its connections open. Throws if it cannot be paused. The promise resolves
   * when the pause has taken effect, and never rejects. `request` sends a request to the node and awaits the reply.
   */
  pause(request: (request: ParentRequest) => Promise<unknown>): Promise<unknown>;
  /** Also continues a process that was stopped from outside. Has no effect on one that is running. */
  resume(): void;
}

export interface NodeLaunch {
  /** Our own when absent. */
  engine?: ClusterEngine | undefined;
  settings: NodeSettings;
  /** Passed in the node's environment. Absent: none, whatever the environment of this process holds. */
  secrets?: Secrets;
  /** Standard output and error are appended here. */
  logPath: string;
  listener: NodeProcessListener;
}

export interface NodeLauncher {
  /** Set if its nodes run in memory. */
  readonly isSimulated?: true;
  launch(launch: NodeLaunch): NodeProcess;
  /** Runs the node's program for a single task, until `signal` aborts. Resolves to its output, or rejects with its error. */
  runTask(args: readonly string[], signal?: AbortSignal): Promise<string>;
}
