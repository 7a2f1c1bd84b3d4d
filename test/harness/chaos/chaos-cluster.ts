// The cluster of a chaos run: its nodes, and the faults that are in force on each.

import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { type DiskFault, diskFaultCost, type LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import type { LocalCluster } from '../../../src/cluster/local/local-cluster.ts';
import { chooseNodePorts, type NodePorts } from '../../../src/cluster/local/node-ports.ts';
import { startLocalCluster } from '../../../src/cluster/local/start-local-cluster.ts';
import { ChaosNode } from './chaos-node.ts';
import { LARGE_VALUE_SETTINGS } from './large-values.ts';

/** Most nodes that can join during a run. Each needs an id of its own, because an id is never used again. [M9] */
const SPARES = 60;
const STATUS_INTERVAL_MS = 100;

export interface ChaosClusterOptions {
  nodes: number;
  /** Leaders serve reads by lease. */
  leaseReads: boolean;
  /** The run writes large values, and its nodes use small segments. */
  hasLargeValues: boolean;
  /** Path of the built engine-node.js. */
  entry: string;
  /** For cluster.json and the nodes' data and logs. */
  folder: string;
  onItem: (item: ClusterItem) => void;
  /** A process has ended though nothing should have ended it. */
  onUnexpectedEnd: (what: string) => void;
}

/** What a fault does on one node. A cut between several nodes has a part on each of them. */
export interface NodeFaultPart {
  node: number;
  disk?: readonly DiskFault[];
  links?: readonly LinkFault[];
}

export const SNAPSHOT_LOG_BYTES = 256 * 1024;

/** With so little log, snapshots are taken and sent all the time. All other settings are the defaults. */
const NODE_SETTINGS = {
  snapshotLogBytes: SNAPSHOT_LOG_BYTES,
  // The same ratio as in the defaults.
  snapshotLogBytesMax: 4 * SNAPSHOT_LOG_BYTES,
  snapshotTrailingBytes: 64 * 1024,
  statusIntervalMs: STATUS_INTERVAL_MS,
};

export class ChaosCluster {
  /** Client ports of the first nodes, which never leave the cluster. */
  readonly addresses: readonly string[];
  readonly #cluster: LocalCluster;
  readonly #onUnexpectedEnd: ChaosClusterOptions['onUnexpectedEnd'];
  /** Also those that have left. */
  readonly #all: ChaosNode[];
  /** For nodes that join later. */
  #sparePorts: NodePorts[] = [];
  /** The faults in force, by their numbers. */
  readonly #parts = new Map<number, readonly NodeFaultPart[]>();

  private constructor(cluster: LocalCluster, { onUnexpectedEnd }: ChaosClusterOptions) {
    this.#cluster = cluster;
    this.#onUnexpectedEnd = onUnexpectedEnd;
    this.#all = cluster.nodes.map((node) => new ChaosNode(cluster, node));
    this.addresses = cluster.addresses;
  }

  /** Resolves when there is a leader. */
  static async start(options: ChaosClusterOptions): Promise<ChaosCluster> {
    const { nodes, leaseReads, entry, folder: path, onItem } = options;
    let started: ChaosCluster | null = null;
    const cluster = await startLocalCluster({
      nodes,
      path,
      launcher: createChildProcessLauncher({ entryPath: entry, isDetached: true }),
      settings: () => ({ leaseReads, ...NODE_SETTINGS, ...(options.hasLargeValues && LARGE_VALUE_SETTINGS) }),
      listener: {
        onProcess: (process) => {
          onItem({ type: 'process', process });
          if (started !== null) started.#changed(process);
        },
        onStatus: (status) => onItem({ type: 'status', status }),
        onEvents: (events) => {
          for (const event of events) onItem({ type: 'event', event });
        },
      },
    });
    started = new ChaosCluster(cluster, options);
    const spareIds = Array.from({ length: SPARES }, (_, at) => nodes + at + 1);
    const { ports } = await chooseNodePorts(spareIds, { anyPorts: true, reserved: cluster.folder.nodes });
    started.#sparePorts = [...ports];
    return started;
  }

  /** The present members, also those that are down for a while. */
  get nodes(): readonly ChaosNode[] {
    return this.#all.filter((node) => !node.isRetired);
  }

  /** Adds a node, which is not a member yet. Null while the last one has not left, and when all spares have been used. */
  add(): ChaosNode | null {
    const ports = this.nodes.length > this.addresses.length ? undefined : this.#sparePorts.shift();
    if (ports === undefined) return null;
    const node = new ChaosNode(this.#cluster, this.#cluster.join(ports));
    this.#all.push(node);
    return node;
  }

  node(id: number): ChaosNode {
    const node = this.#all[id - 1];
    if (node === undefined) throw new RangeError(`no n${id}`);
    return node;
  }

  get ids(): readonly number[] {
    return this.nodes.map((node) => node.id);
  }

  /** Null when there is none, and when it is paused or about to end. */
  get leader(): ChaosNode | null {
    const id = this.#cluster.leader?.nodeId;
    return this.nodes.find((node) => node.id === id && node.isActive) ?? null;
  }

  /** The highest commitIndex of all nodes. */
  get commitIndex(): number {
    return Math.max(...this.nodes.map((node) => node.status?.raft.commitIndex ?? 0));
  }

  /** Sets what the fault does on each node. An empty list ends it. Nodes that start later get their parts too. */
  setParts(faultNumber: number, parts: readonly NodeFaultPart[]): void {
    const touched = new Set([...(this.#parts.get(faultNumber) ?? []), ...parts].map(({ node }) => node));
    if (parts.length === 0) this.#parts.delete(faultNumber);
    else this.#parts.set(faultNumber, parts);
    for (const id of touched) this.pushFaults(this.node(id));
  }

  /** Ends the fault for nodes that start from now on. Those that are running keep it. */
  forgetParts(faultNumber: number): void {
    this.#parts.delete(faultNumber);
  }

  pushFaults(node: ChaosNode): void {
    const own = [...this.#parts.values()].flat().filter((part) => part.node === node.id);
    const disk = own.flatMap((part) => part.disk ?? []);
    if (disk.some((fault) => diskFaultCost(fault) === 'process')) node.expectedCode = ExitCode.diskFailed;
    node.setFaults({ disk, links: own.flatMap((part) => part.links ?? []) });
  }

  /** Resolves when all nodes are well and have the same log, all of it committed. Rejects with what is missing. */
  untilAgreed(deadlineMs: number): Promise<void> {
    const isCommitted = () => this.nodes.every(({ status }) => status?.raft.lastIndex === this.commitIndex);
    return this.#cluster.untilWhole(deadlineMs, isCommitted);
  }

  /** Stops all nodes gracefully. */
  stop(): Promise<void> {
    return this.#cluster.stopAll();
  }

  /** Kills all nodes. Their folder is kept: `quorumlab cluster` can open it. */
  close(): Promise<void> {
    return this.#cluster.close();
  }

  #changed({ nodeId, state, exit }: ProcessView): void {
    const node = this.node(nodeId);
    if (state === 'running') this.pushFaults(node);
    if (node.isRunning || exit === null) return;
    const isExpected = exit.code !== null && exit.code === node.expectedCode;
    // A failed assertion or disk is never expected, even while the node is ending anyway.
    const isItsOwn = exit.code === ExitCode.programmerError || exit.code === ExitCode.diskFailed;
    if (!isExpected && (!node.isEnding || isItsOwn)) {
      this.#onUnexpectedEnd(`n${nodeId} exited unexpectedly: ${exit.reason}`);
    }
  }
}
