// Derives the state of a Redis Sentinel (master, replicas, flags and events) from the status reports of a cluster's nodes.
// Raft elects the leader; the monitor only observes it and can request a leadership transfer.
import type { NodeAction } from '../../../engine/protocol/control/control.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';

/** A node is down after this long without a status report. A busy node reports every 250 ms. */
export const DOWN_AFTER_MS = 1000;
export const FAILOVER_TIMEOUT_MS = 10_000;
const TRANSFER_RETRY_MS = 1000;
/** A longer gap between two refreshes means that this process was stalled, which is no fault of the nodes. */
const STALL_MS = 500;

interface Member {
  id: number;
  host: string;
  port: number;
}

interface SupervisedNode {
  readonly nodeId: number;
  readonly view: Pick<ProcessView, 'state'>;
  readonly status: NodeStatus | null;
  act(action: NodeAction): Promise<void>;
}

/** The parts of a LocalCluster that the monitor uses. */
export interface MonitoredCluster {
  /** All members, including unmanaged ones, and the leader's ID or 0. */
  readonly directory: { nodes: readonly (Member & { isUp: boolean })[]; leaderId: number };
  readonly nodes: readonly SupervisedNode[];
}

/** A node as the Sentinel reports it. Times are those of the monitor's clock. */
export interface Instance extends Member {
  /** The last report. Null for an unmanaged member and for a node that is not running. */
  status: NodeStatus | null;
  /** False if the process is not running. A paused or stalled process keeps its connections. */
  isConnected: boolean;
  heardAt: number;
  roleChangedAt: number;
  downSince: number | null;
  /** When the node lost its replication link to the master; null while the link is up. */
  linkDownSince: number | null;
  /** The index of the last entry that the node is known to have. */
  offset: number;
}

export interface MonitorOptions {
  cluster: MonitoredCluster;
  masterName: string;
  publish(channel: string, message: string): void;
  /** Returns monotonic milliseconds. */
  now(): number;
}

export class ClusterMonitor {
  readonly masterName: string;
  readonly now: () => number;
  readonly #cluster: MonitoredCluster;
  readonly #publish: MonitorOptions['publish'];
  #instances: readonly Instance[] = [];
  #master: Instance | null = null;
  /** When the master was last seen to be the leader. */
  #ledAt = 0;
  #refreshedAt: number;
  #epoch = 0;
  #configEpoch = 0;
  #failover: { startedAt: number; requestedAt: number } | null = null;

  constructor({ cluster, masterName, publish, now }: MonitorOptions) {
    this.#cluster = cluster;
    this.masterName = masterName;
    this.#publish = publish;
    this.now = now;
    this.#refreshedAt = now();
  }

  /** The last known leader, which remains the master until another node leads. Null before the first election. */
  get master(): Instance | null {
    return this.#master;
  }

  get replicas(): Instance[] {
    return this.#instances.filter(({ id }) => id !== this.#master?.id);
  }

  /** The epoch of the last completed failover. */
  get configEpoch(): number {
    return this.#configEpoch;
  }

  get isFailingOver(): boolean {
    return this.#failover !== null;
  }

  /** Reads the cluster's state and publishes the changes. Must be called several times a second. */
  refresh(): void {
    const now = this.now();
    const gapMs = now - this.#refreshedAt;
    this.#refreshedAt = now;
    if (gapMs > STALL_MS) {
      for (const instance of this.#instances) instance.heardAt += gapMs;
      this.#ledAt += gapMs;
    }
    const { nodes, leaderId } = this.#cluster.directory;
    this.#instances = nodes.map((member) => this.#observe(member, leaderId, now));
    const leader = this.#instances.find(({ id }) => id === leaderId);
    this.#master ??= leader ?? null;
    if (this.#master === null) return;
    if (leader !== undefined) this.#ledAt = now;
    if (leader !== undefined && leader.id !== this.#master.id) {
      if (!this.#isResponsive(this.#master, now)) this.#setDown(this.#master, true, now);
      this.#switchMaster(this.#master, leader, now);
    }
    const master = this.#master;
    this.#setDown(master, !this.#isResponsive(master, now) || now - this.#ledAt > DOWN_AFTER_MS, now);
    for (const replica of this.replicas) {
      this.#setDown(replica, !this.#isResponsive(replica, now), now);
      replica.linkDownSince = isLinkUp(replica, master) ? null : (replica.linkDownSince ?? now);
    }
    this.#continueFailover(master, now);
  }

  /** Starts a leadership transfer. Returns null, or the text of an error reply. */
  startFailover(master: Instance): string | null {
    if (this.#failover !== null) return 'INPROG Failover already in progress';
    const successor = this.#successor(master);
    if (successor === undefined) return 'NOGOODSLAVE No suitable replica to promote';
    if (master.downSince === null && this.#supervised(master.id) === undefined)
      return `ERR the leader n${master.id} is an unmanaged member; send RAFT TRANSFER to ${master.host}:${master.port}`;
    const now = this.now();
    this.#failover = { startedAt: now, requestedAt: Number.NEGATIVE_INFINITY };
    this.#publish('+new-epoch', String(++this.#epoch));
    this.#publish('+try-failover', this.#describe(master));
    this.#publish('+selected-slave', this.#describe(successor));
    this.#continueFailover(master, now);
    return null;
  }

  #supervised(id: number): SupervisedNode | undefined {
    return this.#cluster.nodes.find(({ nodeId }) => nodeId === id);
  }

  #observe({ isUp, ...member }: Member & { isUp: boolean }, leaderId: number, now: number): Instance {
    const instance: Instance = this.#instances.find(({ id }) => id === member.id) ?? {
      ...member,
      status: null,
      isConnected: false,
      heardAt: now,
      roleChangedAt: now,
      downSince: null,
      linkDownSince: null,
      offset: 0,
    };
    const node = this.#supervised(member.id);
    if (node === undefined) {
      // Only its peers report on an unmanaged member.
      const progress = this.#supervised(leaderId)?.status?.raft.progress.find(({ id }) => id === member.id);
      if (isUp && progress?.recentActive !== false) instance.heardAt = now;
      return Object.assign(instance, member, {
        isConnected: isUp,
        offset: progress?.matchIndex ?? instance.offset,
      });
    }
    const { status, view } = node;
    if (status !== null && status !== instance.status) instance.heardAt = now;
    return Object.assign(instance, member, {
      status,
      isConnected: view.state === 'running' || view.state === 'paused',
      offset: status?.raft.lastIndex ?? instance.offset,
    });
  }

  #isResponsive({ id, isConnected, heardAt }: Instance, now: number): boolean {
    return isConnected && this.#supervised(id)?.view.state !== 'paused' && now - heardAt <= DOWN_AFTER_MS;
  }

  /** With a quorum of one Sentinel, a master that is subjectively down is also objectively down. */
  #setDown(instance: Instance, isDown: boolean, now: number): void {
    if (isDown === (instance.downSince !== null)) return;
    instance.downSince = isDown ? now : null;
    const subject = this.#describe(instance);
    this.#publish(isDown ? '+sdown' : '-sdown', subject);
    if (instance.id !== this.#master?.id) return;
    if (isDown) this.#publish('+odown', `${subject} #quorum 1/1`);
    else this.#publish('-odown', subject);
  }

  #switchMaster(from: Instance, to: Instance, now: number): void {
    if (this.#failover === null) this.#publish('+new-epoch', String(++this.#epoch));
    this.#failover = null;
    this.#configEpoch = this.#epoch;
    this.#publish('+promoted-slave', this.#describe(to));
    this.#publish('+failover-end', this.#describe(from));
    this.#master = to;
    // Redis also resets both instances, so an old master that is still down is reported again as a replica.
    for (const instance of [from, to])
      Object.assign(instance, { roleChangedAt: now, downSince: null, linkDownSince: null });
    this.#publish('+switch-master', `${this.masterName} ${from.host} ${from.port} ${to.host} ${to.port}`);
    for (const replica of this.replicas) this.#publish('+slave', this.#describe(replica));
  }

  /** Returns the healthy voter with the longest log, or undefined if no replica can be elected. */
  #successor(master: Instance): Instance | undefined {
    const members = [master, ...this.replicas].find(({ status }) => status !== null)?.status?.members ?? [];
    const voters = members.flatMap(({ id, role }) => (role === 'voter' ? id : []));
    const now = this.now();
    const available = this.#instances.filter(
      (instance) => voters.includes(instance.id) && this.#isResponsive(instance, now),
    );
    if (available.length * 2 <= voters.length) return undefined;
    return available
      .filter(({ id, linkDownSince, status }) => {
        const isHealthy = (status?.alarms ?? []).every((alarm) => alarm === 'storeFull');
        return id !== master.id && isHealthy && (linkDownSince === null || master.downSince !== null);
      })
      .sort((left, right) => right.offset - left.offset)[0];
  }

  /** Requests the transfer until it succeeds or times out. If the master is down, an election completes the failover. */
  #continueFailover(master: Instance, now: number): void {
    const failover = this.#failover;
    if (failover === null) return;
    if (now - failover.startedAt > FAILOVER_TIMEOUT_MS) {
      this.#failover = null;
      this.#publish('-failover-abort-slave-timeout', this.#describe(master));
      return;
    }
    if (master.downSince !== null || now - failover.requestedAt < TRANSFER_RETRY_MS) return;
    const successor = this.#successor(master);
    if (successor === undefined) return;
    failover.requestedAt = now;
    this.#supervised(master.id)
      ?.act({ kind: 'stepDown', target: successor.id })
      .catch(() => {});
  }

  /** Returns the subject of an event, in Redis's format. */
  #describe({ id, host, port }: Instance): string {
    const master = this.#master;
    if (master === null || id === master.id) return `master ${this.masterName} ${host} ${port}`;
    return `slave ${host}:${port} ${host} ${port} @ ${this.masterName} ${master.host} ${master.port}`;
  }
}

/** Returns whether both nodes are up and neither reports that it has lost the other. */
function isLinkUp(replica: Instance, master: Instance): boolean {
  if (replica.downSince !== null || master.downSince !== null) return false;
  if (replica.status !== null && replica.status.raft.leaderId !== master.id) return false;
  return (
    master.status === null ||
    master.status.raft.progress.some(({ id, recentActive }) => id === replica.id && recentActive)
  );
}
