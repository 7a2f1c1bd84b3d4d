// The cluster that `startCluster` returns: node processes on this machine, as the panel has them.
import { type Client, createClient } from '../../../engine/client/client.ts';
import type { ClientOptions } from '../../../engine/client/options.ts';
import {
  type DiskFault,
  diskFaultCost,
  LINK_EFFECTS,
  type LinkEffect,
  NO_FAULTS,
  namedDiskFault,
} from '../../../engine/protocol/control/faults.ts';
import { createChildProcessLauncher } from '../local/child-process-launcher.ts';
import type { LocalTlsSettings } from '../local/cluster-tls.ts';
import type { LocalCluster } from '../local/local-cluster.ts';
import type { ManagedNode } from '../local/managed-node.ts';
import { findNodeEntry } from '../local/node-entry.ts';
import { HOST, reservePort } from '../local/node-ports.ts';
import { startLocalCluster } from '../local/start-local-cluster.ts';
import { SentinelServer } from '../sentinel/sentinel-server.ts';
import { clientTlsOf, nodeTlsOf } from './running-tls.ts';
import type { Target, TestCluster, TestClusterOptions } from './test-cluster.ts';

const NODES_DEFAULT = 3;
const NODES_MAX = 9;
const DEADLINE_MS = 30_000;
const REMIND_MS = 200;
const SETTINGS = { statusIntervalMs: 20 };

export class RunningTestCluster implements TestCluster {
  readonly #cluster: LocalCluster;
  readonly #sentinel: SentinelServer;
  readonly #tls: LocalTlsSettings | undefined;
  readonly #clients: Client[] = [];
  readonly #portReleases: (() => void)[] = [];
  #stopped: Promise<void> | null = null;
  /** Ends with the last call. Calls run one after the other, because each depends on what the others have done to the nodes. */
  #lastCall: Promise<unknown> = Promise.resolve();

  private constructor(cluster: LocalCluster, sentinel: SentinelServer, tls: LocalTlsSettings | undefined) {
    this.#cluster = cluster;
    this.#sentinel = sentinel;
    this.#tls = tls;
  }

  static async start({
    nodes = NODES_DEFAULT,
    tls: files,
    ...others
  }: TestClusterOptions): Promise<RunningTestCluster> {
    const [stray] = Object.keys(others);
    if (stray !== undefined) throw new RangeError(`unknown option "${stray}"; valid options: "nodes", "tls"`);
    if (!Number.isInteger(nodes) || nodes < 1 || nodes > NODES_MAX) {
      throw new RangeError(`"nodes" must be an integer from 1 to ${NODES_MAX}, not ${nodes}`);
    }
    const tls = files === undefined ? undefined : await nodeTlsOf(files, nodes);
    let sentinel: SentinelServer | null = null;
    const cluster = await startLocalCluster({
      ...{ nodes, launcher: createChildProcessLauncher({ entryPath: findNodeEntry() }) },
      settings: () => ({ ...SETTINGS, ...tls }),
      listener: { onStatus: () => sentinel?.look() },
    });
    sentinel = await SentinelServer.listen({
      ...{ host: HOST, port: 0, masterName: 'mymaster' },
      cluster,
      tls,
    }).catch(async (error: Error) => {
      await cluster.close();
      throw error;
    });
    const running = new RunningTestCluster(cluster, sentinel, tls);
    await running.#reservePorts();
    return running;
  }

  async #reservePorts(): Promise<void> {
    for (const port of this.#cluster.folder.nodes.flatMap(({ client, peer }) => [client, peer])) {
      const release = await reservePort(port);
      if (this.#stopped !== null) release?.();
      else if (release !== null) this.#portReleases.push(release);
    }
  }

  get addresses(): readonly string[] {
    return this.#cluster.nodes.map(({ nodeId }) => this.addressOf(nodeId));
  }

  get sentinel(): string {
    return `${this.#tls === undefined ? '' : 'rediss://'}${HOST}:${this.#sentinel.port}`;
  }

  addressOf(node: number): string {
    return `${this.#tls === undefined ? '' : 'tls://'}${this.#cluster.node(node).view.clientAddress}`;
  }

  leader(): Promise<number> {
    return this.#inTurn(async () => (await this.#leading()).nodeId);
  }

  /** Waits for a leader. A node with a fault that keeps it from leading does not count, whatever its last status says. */
  async #leading(): Promise<ManagedNode> {
    const { nodes } = this.#cluster;
    const able = nodes.filter((node) => canLead(node));
    if (able.length * 2 <= nodes.length) {
      const names = nodes.flatMap((node) => (able.includes(node) ? [] : [node.name]));
      throw new Error(`No leader can be elected without ${names.join(' and ')}. Heal the cluster first.`);
    }
    const find = () => able.find(({ nodeId }) => nodeId === this.#cluster.leader?.nodeId);
    // A leader notices its full disk only at its next write, and nobody may be writing.
    const remind = setInterval(() => {
      const leader = nodes.find(({ nodeId }) => nodeId === this.#cluster.leader?.nodeId);
      if (leader !== undefined && leader.faults.disk.length > 0 && !able.includes(leader))
        leader.act({ kind: 'stepDown' }).catch(() => {});
    }, REMIND_MS);
    await this.#cluster
      .until('a leader', () => find() !== undefined, DEADLINE_MS)
      .finally(() => clearInterval(remind));
    return find() as ManagedNode;
  }

  client(options: Omit<ClientOptions, 'addresses'> = {}): Client {
    const client = createClient({
      clusterId: this.#cluster.folder.clusterId,
      ...options,
      tls: options.tls ?? (this.#tls && clientTlsOf(this.#tls)),
      addresses: this.addresses,
    });
    this.#clients.push(client);
    return client;
  }

  #inTurn<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#lastCall.then(() => {
      this.#mustNotBeStopped();
      return act();
    });
    this.#lastCall = done.catch(() => {});
    return done;
  }

  #mustNotBeStopped(): void {
    if (this.#stopped !== null) throw new Error('The cluster has been stopped.');
  }

  #do(target: Target, what: (node: ManagedNode) => Promise<void>): Promise<number> {
    return this.#inTurn(async () => {
      const node = target === 'leader' ? await this.#leading() : this.#cluster.node(target);
      const { alive, name, view } = node;
      if (!alive || (view.state === 'paused' && what !== killNode)) {
        throw new Error(`${name} is ${alive ? 'paused' : 'down'}. Heal the cluster first.`);
      }
      await what(node);
      return node.nodeId;
    });
  }

  kill(target: Target = 'leader'): Promise<number> {
    return this.#do(target, killNode);
  }

  pause(target: Target = 'leader'): Promise<number> {
    return this.#do(target, (node) => {
      node.pause();
      return node.untilPaused();
    });
  }

  cutOff(target: Target = 'leader'): Promise<number> {
    return this.#onLinks(target, 'cut-off', LINK_EFFECTS.cut.of());
  }

  async slowLinks(delayMs: number, target: Target = 'leader'): Promise<number> {
    return await this.#onLinks(target, 'slow-links', LINK_EFFECTS.delay.of(checkedDelay(delayMs)));
  }

  async slowDisk(delayMs: number, target: Target = 'leader'): Promise<number> {
    return await this.#onDisk(target, namedDiskFault('sync-delay', checkedDelay(delayMs)));
  }

  fillDisk(target: Target = 'leader'): Promise<number> {
    return this.#onDisk(target, namedDiskFault('disk-full'));
  }

  #onDisk(target: Target, fault: DiskFault): Promise<number> {
    return this.#do(target, (node) => {
      const others = node.faults.disk.filter(({ id }) => id !== fault.id);
      return node.setFaults({ ...node.faults, disk: [...others, fault] });
    });
  }

  #onLinks(target: Target, name: string, effect: LinkEffect): Promise<number> {
    return this.#do(target, (node) => {
      const peers = this.#cluster.nodes.filter((other) => other !== node);
      const links = peers.map(({ nodeId }) => ({
        ...{ id: `${name}-${nodeId}`, peer: nodeId, effect },
        direction: 'both' as const,
      }));
      const others = node.faults.links.filter(({ id }) => !id.startsWith(name));
      return node.setFaults({ ...node.faults, links: [...others, ...links] });
    });
  }

  cutPower(target: Target = 'leader'): Promise<number> {
    return this.#do(target, (node) => node.cutPower(node.nodeId));
  }

  heal(): Promise<void> {
    return this.#inTurn(async () => {
      const results = await Promise.allSettled(this.#cluster.nodes.map((node) => this.#mend(node)));
      const failure = results.find((result) => result.status === 'rejected');
      if (failure !== undefined) {
        if (!String(failure.reason).includes('EADDRINUSE')) throw failure.reason;
        await this.#replaceTakenPorts();
      }
      const { nodes } = this.#cluster;
      // Only new statuses count: older ones may not know of the last writes.
      const old = new Set(nodes.map(({ status }) => status));
      await this.#cluster.untilWhole(DEADLINE_MS, () => nodes.every(({ status }) => !old.has(status)));
    });
  }

  /** Restarts all nodes, because a node receives the addresses of its peers at startup. */
  async #replaceTakenPorts(): Promise<void> {
    await this.#cluster.kill();
    this.#mustNotBeStopped();
    await this.#cluster.startAll();
    await this.#reservePorts();
    process.emitWarning(
      `Another program took a port of a node that was down, so heal() restarted all nodes. Their addresses are ${this.addresses.join(', ')}.`,
    );
  }

  async #mend(node: ManagedNode): Promise<void> {
    if (node.view.state === 'paused') node.resume();
    // A node whose disk has failed may end just now.
    await node.setFaults(NO_FAULTS).catch((error: Error) => {
      if (node.alive) throw error;
    });
    this.#mustNotBeStopped();
    if (!node.alive) await this.#cluster.start(node);
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#end();
    return this.#stopped;
  }

  async #end(): Promise<void> {
    for (const client of this.#clients) client.close();
    this.#sentinel.close();
    for (const release of this.#portReleases) release();
    await this.#cluster.close();
  }
}

function canLead({ view, faults }: ManagedNode): boolean {
  const isCutOff = faults.links.some(({ effect }) => effect.kind === 'cut');
  return (
    view.state === 'running' &&
    !isCutOff &&
    faults.disk.every((fault) => ['time', 'snapshot'].includes(diskFaultCost(fault)))
  );
}

async function killNode(node: ManagedNode): Promise<void> {
  node.kill();
  await node.gone();
}

/** A test that slows nothing by mistake would pass. */
function checkedDelay(delayMs: number): number {
  if (Number.isFinite(delayMs) && delayMs >= 0) return delayMs;
  throw new TypeError(`the delay must be a non-negative number of milliseconds, not ${delayMs}`);
}
