// What a test can do with a cluster. Only types, which are part of the published package.
import type { Client } from '../../engine/client/client.ts';
import type { ClientOptions } from '../../engine/client/options.ts';
import type { NamedDiskFault } from '../../engine/protocol/control/faults.ts';
import type { KillPoint as ControlKillPoint } from '../../engine/protocol/control/kill-point.ts';
import type { ClientRequest, RequestList } from '../analysis/model/client-request.ts';

/** A node ID, the current leader, or a running follower. */
export type Target = number | 'leader' | 'follower';
export type AnyTarget = Target | 'all';
/** The ID of the affected node, or for `all` the IDs of the affected nodes. */
export type Affected<T extends AnyTarget> = T extends 'all' ? number[] : number;

export interface RecordingOptions {
  /** Includes the clients' requests, with their keys, values and client names. The default is false. */
  withRequests?: boolean;
}

/** `before-replication`: no other node has the write. `after-commit`: the write is committed, and no reply has left. */
export type KillPoint = ControlKillPoint;
export type DiskFaultName = NamedDiskFault;

/** Selects a write by `key` or by `prefix`. With neither, any key outside `quorumlab:` counts. */
export interface KillOptions {
  key?: string | undefined;
  prefix?: string | undefined;
  /** The position of the write among the selected ones that follow the call. Default: 1. */
  nth?: number | undefined;
}

export interface ArmedKill {
  /**
   * Resolves to the ID of the killed leader when its process has exited. If the kill is disarmed first, it rejects with
   * the writes that the kill saw.
   */
  killed: Promise<number>;
}

/** Selects a read or write of keys, by any client but those of the window. A transaction is one request. */
export interface ClientFaultOptions {
  /** The client's `name`, or its Redis client name. */
  client?: string | undefined;
  key?: string | undefined;
  prefix?: string | undefined;
  /** The position of the request among the selected ones that arrive after the call. Default: 1. */
  nth?: number | undefined;
}

export interface ArmedClientFault {
  /**
   * Resolves when the selected request has arrived, to its node, its client's name and its abridged command. Rejects if
   * the fault is disarmed first.
   */
  struck: Promise<{ node: number; client: string; text: string }>;
}

export interface TestRequest extends ClientRequest {
  /** What the nodes observed, in words, such as `OK` or `committed, no reply: n1 was killed`. */
  outcome: string;
}

export interface TestRequests extends RequestList {
  requests: TestRequest[];
}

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
  /** Waits for a leader and resolves to its node ID. It changes nothing in the cluster. */
  leader(): Promise<number>;
  /**
   * Creates a client that is closed when the cluster stops. Unless `options.tls` is set, the client of a TLS cluster
   * trusts the cluster's CA, and presents the cluster's certificate if one is required.
   */
  client(options?: Omit<ClientOptions, 'addresses'>): Client;
  /** Kills the node's process with SIGKILL. */
  kill<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /**
   * Arms a SIGKILL of the leader at a write. Resolves when it is armed. `heal()`, `stop()` and another `killAt()`
   * disarm it.
   */
  killAt(point: KillPoint, options?: KillOptions): Promise<ArmedKill>;
  /**
   * Closes the connection of the selected request, which is never executed. Like `loseReply` and `holdRequest`, it
   * resolves when it is armed and strikes once. `heal()` and `stop()` disarm it.
   */
  loseRequest(options?: ClientFaultOptions): Promise<ArmedClientFault>;
  /** Executes the selected request, and closes its connection before any of its reply leaves. */
  loseReply(options?: ClientFaultOptions): Promise<ArmedClientFault>;
  /** Holds the selected request, and those behind it on its connection, until `releaseRequests()` or `heal()`. */
  holdRequest(options?: ClientFaultOptions): Promise<ArmedClientFault>;
  /** Executes the held requests, of all clients or of one, even if a client has left. Resolves to their number. */
  releaseRequests(options?: Pick<ClientFaultOptions, 'client'>): Promise<number>;
  /** Pauses the node's process. Its connections stay open, but it does not respond. */
  pause<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /** Starts the node. A node that is running is stopped gracefully first. Link faults and a full or slow disk remain. */
  restart<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /** Partitions the node from the other nodes. Clients can still reach it. */
  cutOff<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /** Delays all messages between the node and the other nodes by `delayMs`. */
  slowLinks<T extends AnyTarget = Target>(delayMs: number, node?: T): Promise<Affected<T>>;
  /** Drops a percentage of the messages between the node and the other nodes. */
  dropMessages<T extends AnyTarget = Target>(percent: number, node?: T): Promise<Affected<T>>;
  /** Adds `delayMs` to every fsync on the node. */
  slowDisk<T extends AnyTarget = Target>(delayMs: number, node?: T): Promise<Affected<T>>;
  /** Makes the node's disk writes fail as if the disk were full. */
  fillDisk<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /** Simulates a disk fault of the console's `fault` command, such as `sync-lies`. */
  diskFault<T extends AnyTarget = Target>(name: DiskFaultName, node?: T): Promise<Affected<T>>;
  /** Flips a bit of a record in the node's log file. The node detects it at its next start. */
  corruptRecord<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /** Kills the node and empties its data directory. */
  wipe(node?: Target): Promise<number>;
  /** Simulates a power failure: stops the node's process. Data that was not fsynced is kept, lost or torn. */
  cutPower<T extends AnyTarget = Target>(node?: T): Promise<Affected<T>>;
  /** Runs a console command without asking for confirmation, and resolves to its reply. Rejects if it fails. */
  run(line: string): Promise<string>;
  /**
   * Clears all faults, restarts nodes that are down and repairs damaged ones from the leader. Resolves when all nodes have
   * caught up with one leader.
   */
  heal(): Promise<void>;
  /** Serves the window on this cluster to a browser on this machine, and resolves to its address. */
  windowUrl(): Promise<string>;
  /** Resolves to the requests on keys that the nodes have received from any client, except those of `run()` and the window. */
  requests(): Promise<TestRequests>;
  /** Writes the cluster's recording with mode 0600. A name that ends in `.html` gets a page that opens at the first fault. */
  saveRecording(path: string, options?: RecordingOptions): Promise<void>;
  /** Stops the nodes and deletes their data directories. */
  stop(): Promise<void>;
}
