// What a test can do with a cluster. Only types, which are part of the published package.
import type { Client } from '../../../engine/client/client.ts';
import type { ClientOptions } from '../../../engine/client/options.ts';

/** A node ID, or `leader` for the current leader. */
export type Target = number | 'leader';

/** The paths of PEM files, which all nodes and the Sentinel use. */
export interface TestClusterTls {
  /** A certificate for the IP address 127.0.0.1 that is valid for both servers and clients. */
  cert: string;
  /** The certificate's private key. */
  key: string;
  /** The CA certificates that verify nodes and client certificates. */
  ca: string;
  /** Whether clients must present a certificate. Default: `none`. */
  clientAuth?: 'none' | 'optional' | 'require' | undefined;
}

export interface TestClusterOptions {
  /** The number of nodes, from 1 to 9. Default: 3. */
  nodes?: number;
  /** Makes the nodes and the Sentinel require TLS. */
  tls?: TestClusterTls | undefined;
}

/**
 * A local cluster that uses free ports and a temporary directory. It stops when the process that started it exits or
 * is killed. Fault methods target the leader by default and resolve to the ID of the affected node. They reject with
 * an Error if the fault cannot be injected.
 */
export interface TestCluster {
  /** The `host:port` of every node, for Quorumlab and Redis clients. With TLS, `tls://host:port`. */
  readonly addresses: readonly string[];
  /** Returns the address of a node, in the form of `addresses`. */
  addressOf(node: number): string;
  /**
   * The `host:port` of a Redis Sentinel endpoint that reports the leader as the master `mymaster`. With TLS,
   * `rediss://host:port`.
   */
  readonly sentinel: string;
  /** Waits for a leader and resolves to its node ID. */
  leader(): Promise<number>;
  /**
   * Creates a client that is closed when the cluster stops. Unless `options.tls` is set, the client of a TLS cluster
   * trusts the cluster's CA, and presents the cluster's certificate if one is required.
   */
  client(options?: Omit<ClientOptions, 'addresses'>): Client;
  /** Kills the node's process with SIGKILL. */
  kill(node?: Target): Promise<number>;
  /** Pauses the node's process. Its connections stay open, but it does not respond. */
  pause(node?: Target): Promise<number>;
  /** Partitions the node from the other nodes. Clients can still reach it. */
  cutOff(node?: Target): Promise<number>;
  /** Delays all messages between the node and the other nodes by `delayMs`. */
  slowLinks(delayMs: number, node?: Target): Promise<number>;
  /** Adds `delayMs` to every fsync on the node. */
  slowDisk(delayMs: number, node?: Target): Promise<number>;
  /** Makes the node's disk writes fail as if the disk were full. */
  fillDisk(node?: Target): Promise<number>;
  /** Simulates a power failure: stops the node's process. Data that was not fsynced is kept, lost or torn. */
  cutPower(node?: Target): Promise<number>;
  /** Clears all faults and restarts nodes that are down. Resolves when all nodes have caught up with one leader. */
  heal(): Promise<void>;
  /** Stops the nodes and deletes their data directories. */
  stop(): Promise<void>;
}
