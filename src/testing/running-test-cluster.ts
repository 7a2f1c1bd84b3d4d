// The cluster that `startCluster` returns: the app's backend on temporary nodes, with a Redis Sentinel.

import { type Client, createClient } from '../../engine/client/client.ts';
import type { ClientOptions } from '../../engine/client/options.ts';
import type { ClientFault } from '../../engine/protocol/control/client-fault.ts';
import { crashedWith } from '../analysis/model/exit-cause.ts';
import type { KillPoints } from '../backend/cluster/kill-points.ts';
import type { Supervisor } from '../backend/cluster/supervisor.ts';
import type { PanelHost } from '../backend/local-backend.ts';
import type { LocalTlsSettings } from '../cluster/local/cluster-tls.ts';
import type { LocalCluster } from '../cluster/local/local-cluster.ts';
import { HOST, reservePort } from '../cluster/local/node-ports.ts';
import { SentinelServer } from '../cluster/sentinel/sentinel-server.ts';
import { outcomeText } from '../shared/requests/request-rows.ts';
import { builtFiles } from './built-files.ts';
import type { FailureSource } from './failure-files.ts';
import { killRequestOf, requireClientFaultOptions, requireOptions } from './kill-options.ts';
import {
  CORRUPT_RECORD,
  CUT_OFF,
  CUT_POWER,
  diskFault,
  dropMessages,
  KILL,
  type NodeFault,
  PAUSE,
  RESTART,
  slowDisk,
  slowLinks,
  WIPE,
} from './node-faults.ts';
import { readRequests } from './request-report.ts';
import { clientTlsOf, nodeTlsOf } from './running-tls.ts';
import { saveRecording } from './save-recording.ts';
import { ClusterSpares } from './spare-nodes.ts';
import { type ServedWindow, serveWindow, startBackend, stopBackend } from './start-backend.ts';
import { requireState, selectNodes, waitForLeader } from './targets.ts';
import type {
  Affected,
  AnyTarget,
  ArmedClientFault,
  ArmedKill,
  ClientFaultOptions,
  KillOptions,
  KillPoint,
  RecordingOptions,
  Target,
  TestCluster,
  TestClusterOptions,
  TestRequests,
} from './test-cluster.ts';

const NODES_DEFAULT = 3;
const NODES_MAX = 9;
const HEAL_MS_MAX = 30_000;

export class RunningTestCluster implements TestCluster {
  readonly #backend: PanelHost;
  readonly #supervisor: Supervisor;
  readonly #cluster: LocalCluster;
  readonly #sentinel: SentinelServer;
  readonly #tls: LocalTlsSettings | undefined;
  readonly #spares: ClusterSpares;
  readonly #clients: Client[] = [];
  readonly #portReleases: (() => void)[] = [];
  #window: Promise<ServedWindow> | null = null;
  #stopped: Promise<void> | null = null;
  /** Ends with the last call. Calls run one after the other, because each depends on what the others have done to the nodes. */
  #lastCall: Promise<unknown> = Promise.resolve();

  private constructor(
    backend: PanelHost,
    sentinel: SentinelServer,
    tls: LocalTlsSettings | undefined,
    spares: ClusterSpares,
  ) {
    this.#backend = backend;
    this.#supervisor = backend.processes.supervisor;
    this.#cluster = this.#supervisor.cluster;
    this.#sentinel = sentinel;
    this.#tls = tls;
    backend.processes.events.on('status', () => sentinel.look());
    this.#spares = spares;
    backend.processes.events.on('action', ({ kind, outcome }) =>
      kind === 'heal' && outcome === 'done' ? spares.release() : spares.hold(),
    );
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
    const spares = new ClusterSpares(builtFiles().nodeEntry, nodes);
    try {
      const running = await RunningTestCluster.#open(nodes, tls, spares);
      spares.release();
      return running;
    } catch (error) {
      spares.close();
      throw error;
    }
  }

  static async #open(
    nodes: number,
    tls: LocalTlsSettings | undefined,
    spares: ClusterSpares,
  ): Promise<RunningTestCluster> {
    const backend = await startBackend(nodes, tls, spares.launcher);
    const sentinel = await SentinelServer.listen({
      host: HOST,
      port: 0,
      masterName: 'mymaster',
      cluster: backend.processes.supervisor.cluster,
      tls,
    }).catch(async (error: Error) => {
      await stopBackend(backend);
      throw error;
    });
    const running = new RunningTestCluster(backend, sentinel, tls, spares);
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
    return this.#inTurn(async () => (await waitForLeader(this.#cluster)).nodeId);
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
    const done = this.#lastCall.then(async () => {
      await this.#supervisor.killPoints.dyingNode()?.gone();
      this.#mustNotBeStopped();
      return act();
    });
    this.#lastCall = done.catch(() => {});
    return done;
  }

  #mustNotBeStopped(): void {
    if (this.#stopped !== null) throw new Error('The cluster has been stopped.');
  }

  #inject<T extends AnyTarget>({ states, inject }: NodeFault, target: T | undefined): Promise<Affected<T>> {
    return this.#inTurn(async () => {
      const selected = await selectNodes(this.#cluster, target === undefined ? 'leader' : target);
      const nodeIds = requireState(selected, states).map(({ nodeId }) => nodeId);
      await inject(this.#supervisor, nodeIds);
      return (target === 'all' ? nodeIds : nodeIds[0]) as Affected<T>;
    });
  }

  kill<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(KILL, target);
  }

  pause<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(PAUSE, target);
  }

  restart<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(RESTART, target);
  }

  cutOff<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(CUT_OFF, target);
  }

  async slowLinks<T extends AnyTarget>(delayMs: number, target?: T): Promise<Affected<T>> {
    return this.#inject(slowLinks(delayMs), target);
  }

  async dropMessages<T extends AnyTarget>(percent: number, target?: T): Promise<Affected<T>> {
    return this.#inject(dropMessages(percent), target);
  }

  async slowDisk<T extends AnyTarget>(delayMs: number, target?: T): Promise<Affected<T>> {
    return this.#inject(slowDisk(delayMs), target);
  }

  fillDisk<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(diskFault('disk-full'), target);
  }

  async diskFault<T extends AnyTarget>(name: string, target?: T): Promise<Affected<T>> {
    return this.#inject(diskFault(name), target);
  }

  corruptRecord<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(CORRUPT_RECORD, target);
  }

  wipe(target?: Target): Promise<number> {
    return this.#inject(WIPE, target);
  }

  cutPower<T extends AnyTarget>(target?: T): Promise<Affected<T>> {
    return this.#inject(CUT_POWER, target);
  }

  async killAt(point: KillPoint, options: KillOptions = {}): Promise<ArmedKill> {
    const request = killRequestOf(point, options);
    const { killed } = await this.withKillPoints((killPoints) => killPoints.arm(request));
    // A test that has timed out, or that does not await the kill, never shows this error.
    killed.catch((error: Error) => process.emitWarning(error.message));
    return { killed };
  }

  loseRequest(options: ClientFaultOptions = {}): Promise<ArmedClientFault> {
    return this.#armClientFault('loseRequest', 'lose-request', options);
  }

  loseReply(options: ClientFaultOptions = {}): Promise<ArmedClientFault> {
    return this.#armClientFault('loseReply', 'lose-reply', options);
  }

  holdRequest(options: ClientFaultOptions = {}): Promise<ArmedClientFault> {
    return this.#armClientFault('holdRequest', 'hold-request', options);
  }

  async #armClientFault(
    method: string,
    fault: ClientFault,
    options: ClientFaultOptions,
  ): Promise<ArmedClientFault> {
    requireClientFaultOptions(method, options);
    const { struck } = await this.#inTurn(() => this.#supervisor.clientFaults.arm({ ...options, fault }));
    struck.catch((error: Error) => process.emitWarning(error.message));
    return { struck };
  }

  async releaseRequests(options: Pick<ClientFaultOptions, 'client'> = {}): Promise<number> {
    requireOptions(options, 'releaseRequests', ['client']);
    requireClientFaultOptions('releaseRequests', options);
    return this.#inTurn(() => this.#supervisor.clientFaults.release(options.client));
  }

  /** Calls `act` after the pending calls. It is not part of the public interface. */
  withKillPoints<T>(act: (killPoints: KillPoints) => T | Promise<T>): Promise<T> {
    return this.#inTurn(async () => {
      this.#spares.hold();
      return act(this.#supervisor.killPoints);
    });
  }

  /** Does not wait for pending calls. It is not part of the public interface. */
  disarmKill(reason: string): void {
    this.#supervisor.killPoints.disarm(reason);
  }

  run(line: string): Promise<string> {
    return this.#inTurn(async () => {
      const { ok, lines } = await this.#backend.call('console:execute', { line, confirmed: true });
      const text = lines.map((each) => each.text).join('\n');
      if (!ok) throw new Error(text);
      return text;
    });
  }

  heal(): Promise<void> {
    return this.#inTurn(() => this.#heal());
  }

  async #heal(): Promise<void> {
    await this.#supervisor.heal({ repair: true }).catch(async (error: unknown) => {
      if (!this.#cluster.nodes.some(({ view }) => crashedWith(view, 'EADDRINUSE'))) throw error;
      await this.#replaceTakenPorts();
      await this.#supervisor.heal({ repair: true });
    });
    const { nodes } = this.#cluster;
    // Only new statuses count: older ones may not know of the last writes.
    const old = new Set(nodes.map(({ status }) => status));
    const isFresh = (): boolean => nodes.every(({ status }) => !old.has(status));
    // The kill of `everyKillPoint` stays armed, so a pending write can reach it during the heal.
    const isKilled = (): boolean =>
      nodes.some(({ alive, view }) => !alive && view.exit?.killPoint !== undefined);
    await this.#cluster.untilWhole(HEAL_MS_MAX, isFresh, isKilled);
    if (isKilled()) await this.#heal();
  }

  /** Restarts all nodes, because a node receives the addresses of its peers at startup. */
  async #replaceTakenPorts(): Promise<void> {
    await this.#cluster.kill('to replace a port');
    this.#mustNotBeStopped();
    await this.#cluster.startAll();
    await this.#reservePorts();
    process.emitWarning(
      `Another program took a port of a node that was down, so heal() restarted all nodes. Their addresses are ${this.addresses.join(', ')}.`,
    );
  }

  async windowUrl(): Promise<string> {
    this.#mustNotBeStopped();
    this.#window ??= serveWindow(this.#backend);
    return (await this.#window).url;
  }

  async requests(): Promise<TestRequests> {
    const list = await this.#inTurn(() => readRequests(this.#backend));
    return {
      ...list,
      requests: list.requests.map((request) => ({ ...request, outcome: outcomeText(request) })),
    };
  }

  /** It is not part of the public interface. */
  get backend(): FailureSource {
    return this.#backend;
  }

  async saveRecording(path: string, options: RecordingOptions = {}): Promise<void> {
    this.#mustNotBeStopped();
    await saveRecording(this.#backend, path, options);
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#end();
    return this.#stopped;
  }

  async #end(): Promise<void> {
    for (const client of this.#clients) client.close();
    this.#sentinel.close();
    for (const release of this.#portReleases) release();
    this.#spares.beginStop();
    const windowClosed = this.#window?.then((window) => window.close());
    await Promise.all([stopBackend(this.#backend), windowClosed]).finally(() => this.#spares.close());
  }
}
