// Runs the nodes of one cluster on this machine: starts and stops them, and knows which one leads. Whoever needs a cluster uses
// it: the panel, the command line, chaos runs, benchmarks and tests.

import { sleep } from '../../../engine/client/timer.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { MemberAddress, NodeId } from '../../../engine/raft/types.ts';
import { crashedWith } from '../../analysis/model/exit-cause.ts';
import { type ClusterFolder, HOST, type NodePorts, type NodeRecord } from './cluster-host.ts';
import { FirstElection } from './first-election.ts';
import { ManagedNode, type ManagedNodeListener, type ManagedNodeOptions } from './managed-node.ts';
import type { NodeLauncher } from './node-launcher.ts';
import { addressesOf, settingsOf } from './node-settings.ts';

const LEADER_MS_MAX = 60_000;
const START_ATTEMPTS = 4;
const RETRY_MS_MAX = 1_000;

export interface LocalClusterOptions {
  /** Has a record of each node. The chosen `ports` are written there. */
  folder: ClusterFolder;
  ports: readonly NodePorts[];
  /** Called when another program has taken one of the `ports` before a node listened there. */
  choosePorts: () => Promise<readonly NodePorts[]>;
  launcher: NodeLauncher;
  lastingFaults?: ManagedNodeOptions['lastingFaults'];
  detectsSilence?: ManagedNodeOptions['detectsSilence'];
  /** Further settings of a node, such as `statusIntervalMs`. Asked for at each start. */
  settings?: (nodeId: NodeId) => object;
  /** Members that somebody has started by hand, of which the folder knows nothing. */
  outsiders?: () => readonly MemberAddress[];
  /** Whether a start of all nodes skips the first election timeout. By default, it does not. */
  electsEarly?: () => boolean;
  listener?: Partial<ManagedNodeListener>;
  /** Called when `close` has released or deleted the directory. */
  onClosed?: () => void;
}

export class LocalCluster {
  readonly #options: LocalClusterOptions;
  readonly #listener: ManagedNodeListener;
  readonly #firstElection: FirstElection;
  /** By id. */
  #nodes: readonly ManagedNode[] = [];
  /** Why cluster.json could not be written lately; empty when it could. */
  #unwritten = '';
  #waiting: (() => void)[] = [];
  #isStopping = false;

  constructor(options: LocalClusterOptions) {
    this.#options = options;
    const ignore = () => {};
    const silent = { onProcess: ignore, onStatus: ignore, onEvents: ignore, onRemark: ignore };
    this.#listener = { ...silent, ...options.listener };
    this.#firstElection = new FirstElection(() => this.#nodes, options.electsEarly ?? (() => false));
    this.#addAll(options.ports);
  }

  get folder(): ClusterFolder {
    return this.#options.folder;
  }

  get nodes(): readonly ManagedNode[] {
    return this.#nodes;
  }

  /** Throws when there is none of this id. */
  node(nodeId: NodeId): ManagedNode {
    const node = this.#nodes.find((candidate) => candidate.nodeId === nodeId);
    if (node !== undefined) return node;
    const names = this.#nodes.map(({ name }) => name).join(', ');
    throw new Error(`There is no n${nodeId}: this cluster has ${names}.`);
  }

  /** The status of the leader: the node that leads in the highest term that any node has told. Null when there is none. */
  get leader(): NodeStatus | null {
    const statuses = this.#nodes.flatMap(({ status }) => status ?? []);
    const term = Math.max(0, ...statuses.map(({ raft }) => raft.currentTerm));
    return statuses.find(({ raft }) => raft.role === 'leader' && raft.currentTerm === term) ?? null;
  }

  /** The same as an id, which may also be that of a member that runs elsewhere; 0 for none. */
  get leaderId(): NodeId {
    const followed = this.#nodes.flatMap(({ status }) => status?.raft.leaderId || []);
    const elsewhere = followed.find((id) => this.#nodes.every(({ nodeId }) => nodeId !== id));
    return this.leader?.nodeId ?? elsewhere ?? 0;
  }

  /** The client ports of all nodes, members that run elsewhere among them, and the leader's id; 0 for none. */
  get directory() {
    const statuses = this.#nodes.flatMap(({ status }) => status ?? []);
    const isHeard = (id: NodeId) =>
      statuses.some(({ links }) => links.some(({ peer, connected }) => peer === id && connected));
    const known = new Map<NodeId, { address: string; isUp: boolean }>();
    for (const { id, client } of statuses.flatMap(({ members }) => members)) {
      if (client !== '') known.set(id, { address: client, isUp: isHeard(id) });
    }
    for (const { nodeId, view } of this.#nodes) {
      known.set(nodeId, { address: view.clientAddress, isUp: view.state === 'running' });
    }
    const nodes = [...known].map(([id, { address, isUp }]) => {
      const [, host = HOST, port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
      return { id, host, port: Number(port), isUp };
    });
    return { nodes, leaderId: this.leaderId };
  }

  /** The client addresses of all nodes, `host:port`. */
  get addresses(): string[] {
    return this.#nodes.map(({ view }) => view.clientAddress);
  }

  /** Adds a new node, which is not a member yet, without starting it. */
  join(ports: NodePorts): ManagedNode {
    this.folder.recordNode({ ...ports, joined: true, told: false, present: true });
    return this.add(ports);
  }

  /** Adds a node without starting it. */
  add(ports: NodePorts): ManagedNode {
    this.folder.recordNode(this.#recordOf(ports));
    return this.#manage(ports);
  }

  #addAll(ports: readonly NodePorts[]): void {
    this.folder.recordNode(...ports.map((each) => this.#recordOf(each)));
    for (const each of ports) this.#manage(each);
  }

  #recordOf({ nodeId, client, peer }: NodePorts): NodeRecord {
    const known = this.folder.nodes.find((node) => node.nodeId === nodeId);
    return { joined: false, told: false, ...known, nodeId, client, peer, present: true };
  }

  #manage({ nodeId, client, peer }: NodePorts): ManagedNode {
    const { folder, launcher } = this.#options;
    const listener = this.#listener;
    const node = new ManagedNode({
      settings: { nodeId, dataDir: folder.nodeDir(nodeId), ...addressesOf(folder, { client, peer }) },
      engine: folder.engine,
      logPath: folder.logPath(nodeId),
      launcher,
      lastingFaults: this.#options.lastingFaults,
      detectsSilence: this.#options.detectsSilence,
      listener: {
        ...listener,
        onProcess: (view) => {
          this.#firstElection.observeProcesses();
          listener.onProcess(view);
          this.#wakeWaiting();
        },
        onStatus: (status) => {
          this.#firstElection.observeStatus(status);
          this.#remember(() => noteServing(folder, status));
          listener.onStatus(status);
          this.#wakeWaiting();
        },
      },
    });
    this.#nodes = [...this.#nodes, node].sort((left, right) => left.nodeId - right.nodeId);
    return node;
  }

  /** The node is no longer part of the cluster. Does not stop it. */
  forget(node: ManagedNode): void {
    this.#nodes = this.#nodes.filter((other) => other !== node);
  }

  /** If a command failed to delete the node's data, reports and returns that as the reason why the node is down. */
  reportFailedCommand(id: NodeId): string | null {
    const command = this.folder.nodes.find(({ nodeId }) => nodeId === id)?.failedCommand;
    if (command === undefined) return null;
    const reason = `"${command}" could not delete all data; run it again in the app's console`;
    this.node(id).noteWiped(reason, { failedCommand: command });
    return reason;
  }

  requireStartable(node: ManagedNode): void {
    const reason = this.reportFailedCommand(node.nodeId);
    if (reason !== null) throw new Error(`${node.name} cannot start: ${reason}.`);
  }

  /** Resolves when the node accepts requests. Rejects with the reason when its process ends before. */
  async start(node: ManagedNode): Promise<void> {
    this.requireStartable(node);
    this.#isStopping = false;
    const { folder, settings, outsiders } = this.#options;
    await node.start({ ...settingsOf(folder, node.nodeId, outsiders?.()), ...settings?.(node.nodeId) });
    this.#remember(() => folder.noteMember(node.nodeId));
  }

  /**
   * Starts all nodes that are not running. If none was, and a port turns out to be taken, all start again on other ports.
   * Rejects with the first failure, after each node has started or failed.
   */
  async startAll(): Promise<void> {
    const wasDown = this.#nodes.every(({ alive }) => !alive);
    for (let attempt = 1; ; attempt++) {
      const stopped = this.#nodes.filter(({ alive }) => !alive);
      const starts = await Promise.allSettled(stopped.map((node) => this.start(node)));
      const failures = starts.flatMap((start) => (start.status === 'rejected' ? [start.reason] : []));
      if (failures.length === 0) return;
      const isPortTaken = stopped.some(({ view }) => crashedWith(view, 'EADDRINUSE'));
      const canMove = wasDown && !this.folder.hasFixedPorts && !this.#isStopping;
      if (!canMove || !isPortTaken || attempt === START_ATTEMPTS) throw failures[0];
      await this.#moveAll();
    }
  }

  async #moveAll(): Promise<void> {
    for (const node of this.#nodes) if (node.alive) node.kill();
    await Promise.all(this.#nodes.map((node) => node.gone()));
    // Two clusters that have taken each other's ports should not choose at the same moment again.
    await sleep(Math.random() * RETRY_MS_MAX);
    const ports = await this.#options.choosePorts();
    if (this.#isStopping || this.#nodes.some(({ alive }) => alive))
      throw new Error('the cluster was stopped during startup');
    this.#nodes = [];
    this.#addAll(ports);
  }

  /**
   * Resolves when `holds` returns true. It is called again with each status and each change of a process. Rejects after
   * `deadlineMs`, and when the cluster is stopped. `what` is for the error.
   */
  async until(what: string, holds: () => boolean, deadlineMs: number): Promise<void> {
    const end = performance.now() + deadlineMs;
    while (!holds()) {
      const leftMs = end - performance.now();
      if (this.#isStopping) throw new Error(`the cluster was stopped while waiting for ${what}`);
      if (leftMs <= 0) throw new Error(`timed out after ${deadlineMs} ms waiting for ${what}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.#waiting.push(() => {
          clearTimeout(timer);
          resolve();
        });
      });
    }
  }

  /** Resolves to the leader's status as soon as there is one. */
  async untilLeader(deadlineMs = LEADER_MS_MAX): Promise<NodeStatus> {
    await this.until('a leader', () => this.leader !== null, deadlineMs);
    return this.leader as NodeStatus;
  }

  /**
   * Resolves when all nodes follow one leader, have applied what it has committed, and have neither faults nor alarms, and
   * `alsoHolds`, or else when `endsEarly`. Rejects with what is missing after `deadlineMs`.
   */
  async untilWhole(deadlineMs: number, alsoHolds = () => true, endsEarly = () => false): Promise<void> {
    const isDone = () => endsEarly() || (whatIsMissing(this) === null && alsoHolds());
    await this.until('a healthy cluster', isDone, deadlineMs).catch((error: Error) => {
      throw new Error([error.message, whatIsMissing(this)].filter(Boolean).join(': '));
    });
  }

  /** Stops all nodes gracefully, and kills those that do not stop in time. */
  async stopAll(): Promise<void> {
    this.#isStopping = true;
    this.#wakeWaiting();
    await Promise.allSettled(this.#nodes.filter(({ alive }) => alive).map((node) => node.stop()));
  }

  /** Kills all nodes without waiting for their end. Can be called when this process is about to exit. */
  killAll(purpose?: string): void {
    this.#isStopping = true;
    this.#wakeWaiting();
    for (const node of this.#nodes) if (node.alive) node.kill(purpose);
  }

  /** Kills all nodes. Resolves when their processes have ended. `purpose`: see `ManagedNode.kill`. */
  async kill(purpose?: string): Promise<void> {
    this.killAll(purpose);
    await Promise.all(this.#nodes.map((node) => node.gone()));
  }

  /** Kills all nodes and unlocks the folder, or deletes it when it is temporary. */
  async close(): Promise<void> {
    await this.kill();
    await this.folder.close();
    this.#options.onClosed?.();
  }

  #wakeWaiting(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }

  /** A node goes on running when cluster.json cannot be written. The error is reported once, and the next status tries again. */
  #remember(write: () => void): void {
    try {
      write();
      this.#unwritten = '';
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      if (message !== this.#unwritten) this.#listener.onRemark(`Cannot write cluster.json: ${message}`, null);
      this.#unwritten = message;
    }
  }
}

function whatIsMissing({ leader, nodes }: LocalCluster): string | null {
  if (leader === null) return 'there is no leader';
  const { commitIndex, currentTerm } = leader.raft;
  for (const { name, view, status } of nodes) {
    if (view.state !== 'running' || status === null) return `${name} is not running`;
    const { raft, faults, alarms } = status;
    if (faults.disk.length + faults.links.length > 0) return `${name} has active faults`;
    if (alarms.length > 0) return `${name} has active alarms: ${alarms.join(', ')}`;
    if (raft.refetching !== null) return `${name} is missing log entries`;
    if (raft.leaderId !== leader.nodeId || raft.currentTerm !== currentTerm)
      return `${name} is not following n${leader.nodeId}`;
    if (raft.lastApplied < commitIndex)
      return `${name} has applied ${raft.lastApplied} of ${commitIndex} entries`;
  }
  return null;
}

/** Writes what a status says about the node into cluster.json. Each status says it again, so a failed write is made up for. */
function noteServing(folder: ClusterFolder, { nodeId, raft }: NodeStatus): void {
  folder.noteMember(nodeId);
  if (raft.refetching !== null || raft.configurationIndex > raft.commitIndex) return;
  // A snapshot names the members too. If they never changed, the same node may later hold a log that does not.
  const { voters, votersOutgoing, learners, former = [] } = raft.configuration;
  const founders = folder.nodes.flatMap((node) => (node.joined ? [] : node.nodeId));
  const named = [...voters, ...votersOutgoing, ...learners, ...former];
  const isAsFounded = named.length === founders.length && founders.every((id) => voters.includes(id));
  const told = raft.configurationIndex > 0 && !isAsFounded;
  const record = folder.nodes.find((node) => node.nodeId === nodeId);
  if (record !== undefined && record.told !== told) folder.recordNode({ ...record, told });
}
