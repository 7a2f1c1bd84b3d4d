// What a test can do with a cluster. Only types, which are part of the published package.
import type { Client } from '../../client/client.ts';
import type { ClientOptions } from '../../client/options.ts';

/** The number of a node, or the present leader. */
export type Target = number | 'leader';

export interface TestClusterOptions {
  /** From 1 to 9; 3 when absent. */
  nodes?: number;
}

/**
 * A cluster on this machine, on free ports and in a temporary folder. It ends with the process that has started it, even if
 * that is killed. Calls that do something to a node take the leader unless a node is given, and resolve to the number of the
 * node. A call that is not possible rejects with an Error that says why.
 */
export interface TestCluster {
  /** `host:port` of every node, for Quorumlab and Redis clients. */
  readonly addresses: readonly string[];
  addressOf(node: number): string;
  /** `host:port` of a Redis Sentinel that knows the leader under the name `mymaster`. */
  readonly sentinel: string;
  /** Resolves to the number of the leader, as soon as there is one. */
  leader(): Promise<number>;
  /** Creates a client, which is closed with the cluster. */
  client(options?: Omit<ClientOptions, 'addresses'>): Client;
  /** Kills the node's process with SIGKILL. */
  kill(node?: Target): Promise<number>;
  /** Stops the process with SIGSTOP: its connections stay open, but it does not answer. */
  pause(node?: Target): Promise<number>;
  /** Cuts all links between the node and the others. Clients still reach it. */
  cutOff(node?: Target): Promise<number>;
  /** Delays all messages between the node and the others by `delayMs`. */
  slowLinks(delayMs: number, node?: Target): Promise<number>;
  /** Makes each sync of the node's disk take `delayMs` longer. */
  slowDisk(delayMs: number, node?: Target): Promise<number>;
  fillDisk(node?: Target): Promise<number>;
  /** Ends the node's process, and removes from its disk what was not synced. */
  cutPower(node?: Target): Promise<number>;
  /** Ends all faults, starts all dead nodes, and resolves when all nodes follow one leader and have applied all writes. */
  heal(): Promise<void>;
  /** Ends the nodes and removes their folder. */
  stop(): Promise<void>;
}
