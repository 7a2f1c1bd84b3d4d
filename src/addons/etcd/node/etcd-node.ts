// A member of an etcd cluster on this machine, which its parent process and its clients deal with as with one of our own nodes.
// It starts etcd, answers JSON lines on the client port and passes everything else there on to etcd, and lends it its links.

import type { ChildProcess } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import getPort from 'get-port';
import { sleep } from '../../../../engine/client/timer.ts';
import type { ServedNode } from '../../../../engine/node/control/serve-parent.ts';
import { FILE_MANAGER_FILES } from '../../../../engine/node/disk/file-manager-files.ts';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { type ClientServer, openClientServer } from '../../../../engine/node/server/client-server.ts';
import type { Logger } from '../../../../engine/platform/log.ts';
import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import { printableLines } from '../../../../engine/protocol/bytes/printable.ts';
import type { NodeAction } from '../../../../engine/protocol/control/control.ts';
import { ETCD_PROFILE, linkRefusal } from '../../../../engine/protocol/control/engine-profile.ts';
import { NO_FAULTS, type NodeFaults } from '../../../../engine/protocol/control/faults.ts';
import { addressParts } from '../../../../engine/protocol/control/member-address.ts';
import { type NodeConfig, nodeConfigSchema } from '../../../../engine/protocol/control/node-config.ts';
import type { NodeEvent, NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import { DEFAULT_JSON_LIMITS } from '../../../../engine/protocol/json-lines/line.ts';
import { ActionRefused } from '../../../../engine/replica/driver/node-actions.ts';
import { JsonLinesHandler } from '../../../../engine/server/json-lines/handler.ts';
import type { ClientConnection } from '../../../../engine/server/requests/client-connection.ts';
import { ClientPort } from '../../../../engine/server/requests/client-port.ts';
import type { ProtocolHandler } from '../../../../engine/server/requests/client-protocol.ts';
import { startEtcd } from './etcd-process.ts';
import { EtcdGateway } from './gateway.ts';
import { createHttpProxy } from './http-proxy.ts';
import { EtcdLog } from './log-events.ts';
import { MemberIds } from './member-ids.ts';
import { MemberReader } from './member-reader.ts';
import { PeerGate } from './peer-gate.ts';
import { EtcdRequests } from './requests.ts';

const NEEDED_FOR = { campaign: 'elections', snapshot: 'snapshots', powerCut: 'disks' } as const;

const HOST = '127.0.0.1';
/** Calls of tools and clients that speak gRPC. */
const HTTP_CONNECTIONS_MAX = 1_000;
/** etcd gives up a request after 7 s. */
const DEADLINE_MS = 8_000;
const STATUS_DEADLINE_MS = 2_000;
/** A new leader's status is read at this interval until its first commit, for a limited time. */
const FIRST_COMMIT_INTERVAL_MS = 5;
const FIRST_COMMIT_MS_MAX = 500;
const STOP_MS_MAX = 2_000;
const START_ATTEMPTS = 3;
const NO_REDIS =
  '-ERR this is an etcd member: the port supports JSON lines and gRPC, but not the Redis protocol\r\n';

export interface EtcdNodeHost {
  events(events: readonly NodeEvent[]): void;
  log: Logger;
  /** etcd has ended without being asked to. `reason`: what it said last. */
  ended(end: { code: number | null; signal: NodeJS.Signals | null; reason: string }): void;
}

export class EtcdNode implements ServedNode {
  readonly config: NodeConfig;
  readonly #host: EtcdNodeHost;
  readonly #log: EtcdLog;
  readonly #nodeIds: MemberIds;
  readonly #gate: PeerGate;
  readonly #etcd: ChildProcess;
  readonly #gateway: EtcdGateway;
  readonly #reader: MemberReader;
  readonly #requests: EtcdRequests;
  readonly #ended: Promise<void>;
  /** Resolves when etcd has taken its ports. Rejects when it ends before. */
  readonly #serves: Promise<void>;
  #served = () => {};
  #server: ClientServer | null = null;
  #faults = NO_FAULTS;
  #sequence = 0;
  #last: NodeStatus | null = null;
  #isNew = false;
  #isReading = false;
  #isStopping = false;
  #lastError = '';

  private constructor(
    config: NodeConfig,
    host: EtcdNodeHost,
    { gate, ports, nodeIds }: { gate: PeerGate; ports: { client: number; peer: number }; nodeIds: MemberIds },
  ) {
    this.config = config;
    this.#host = host;
    this.#gate = gate;
    this.#nodeIds = nodeIds;
    this.#log = new EtcdLog(config.nodeId, nodeIds.nodeIdOf);
    this.#gateway = new EtcdGateway({ url: `http://${HOST}:${ports.client}` });
    this.#gateway.headers = { Host: config.clusterId };
    this.#reader = new MemberReader(this.#gateway, ({ ID }) => nodeIds.nodeIdOf(BigInt(ID).toString(16)));
    this.#requests = new EtcdRequests(this.#gateway, { status: () => this.#last, deadlineMs: DEADLINE_MS });
    const own = config.peers.find(({ id }) => id === config.nodeId);
    let ended = () => {};
    this.#ended = new Promise((resolve) => {
      ended = resolve;
    });
    this.#serves = new Promise((resolve, reject) => {
      this.#served = resolve;
      void this.#ended.then(() => reject(new Error(`etcd exited during startup: ${this.#lastError}`)));
    });
    this.#etcd = startEtcd({
      ...{ name: `n${config.nodeId}`, dataDir: config.dataDir, clusterId: config.clusterId, ports },
      addresses: { client: own?.client ?? '', peer: own?.peer ?? '' },
      founders: config.peers.map(({ id, peer }) => ({ name: `n${id}`, peer })),
      pace: config.heartbeatIntervalMs / nodeConfigSchema.shape.heartbeatIntervalMs.parse(undefined),
      onLine: (line) => this.#read(line),
      onExit: (end) => {
        ended();
        if (!this.#isStopping && this.#server !== null) host.ended({ ...end, reason: this.#lastError });
      },
    });
  }

  /** Rejects when a port is taken, or when the folder cannot be used. */
  static async start(config: NodeConfig, host: EtcdNodeHost): Promise<EtcdNode> {
    const isEmpty =
      !existsSync(config.dataDir) ||
      readdirSync(config.dataDir).every((name) => FILE_MANAGER_FILES.has(name));
    if (config.wasMember && isEmpty) {
      throw new Error(
        'the data directory is empty, and an etcd member cannot rejoin after losing its data; reset the cluster',
      );
    }
    for (let attempt = 1; ; attempt++) {
      try {
        return await EtcdNode.#startOnFreePorts(config, host);
      } catch (error) {
        // Another process can take a free port before etcd does.
        const lostItsPort = /etcd exited during startup.*address already in use/s.test(String(error));
        if (attempt === START_ATTEMPTS || !lostItsPort) throw error;
      }
    }
  }

  static async #startOnFreePorts(config: NodeConfig, host: EtcdNodeHost): Promise<EtcdNode> {
    const nodeIds = new MemberIds(config);
    const ports = { client: await getPort({ host: HOST }), peer: await getPort({ host: HOST }) };
    const others = config.peers.filter(({ id }) => id !== config.nodeId);
    const gate = new PeerGate({
      nodeId: config.nodeId,
      peers: new Map(others.map(({ id, peer }) => [id, addressParts(peer)])),
      etcdPort: ports.peer,
      nodeIdOf: nodeIds.nodeIdOf,
    });
    await gate.listen(config.peer.port);
    const { linkFaults: links = [] } = config;
    await gate.connect(links);
    const node = new EtcdNode(config, host, { gate, ports, nodeIds });
    if (links.length > 0) node.setFaults({ disk: [], links });
    await node.#serves.catch((error: unknown) => {
      gate.close();
      throw error;
    });
    await node.#serveClients(ports.client);
    return node;
  }

  get pid(): number {
    return this.#etcd.pid ?? 0;
  }

  get clientAddress(): string {
    return this.#server?.listening.address ?? '';
  }

  get peerAddress(): string {
    return `${HOST}:${this.config.peer.port}`;
  }

  /** What etcd said since the last call; asks it again for the next one. */
  status(): NodeStatus | null {
    void this.#readStatus();
    if (!this.#isNew) return null;
    this.#isNew = false;
    return this.#last;
  }

  setFaults(faults: NodeFaults): void {
    if (faults.disk.length > 0) throw new ActionRefused(ETCD_PROFILE.unsupported.disks);
    for (const { effect } of faults.links) {
      const refusal = linkRefusal(ETCD_PROFILE, effect);
      if (refusal !== null) throw new ActionRefused(refusal);
    }
    this.#faults = faults;
    // The next report is the status of the previous poll, which must not list the old faults.
    this.#last &&= { ...this.#last, faults };
    this.#gate.setFaults(faults.links);
    this.#tell([{ type: 'faultsChanged', faults }], Date.now());
  }

  async act(action: NodeAction): Promise<void> {
    if (action.kind !== 'stepDown')
      throw new ActionRefused(ETCD_PROFILE.unsupported[NEEDED_FOR[action.kind]]);
    const { raft } = this.#last ?? {};
    if (raft?.role !== 'leader') throw new ActionRefused(`n${this.config.nodeId} is not the leader`);
    const best = raft.progress
      .filter(({ recentActive, learner }) => recentActive && !learner)
      .reduce((most, each) => (each.matchIndex > most.matchIndex ? each : most), { id: 0, matchIndex: -1 });
    const target = action.target ?? best.id;
    if (target === 0) throw new ActionRefused('no other member is available to become the leader');
    if (target === this.config.nodeId) throw new ActionRefused(`n${target} is already the leader`);
    const targetID = BigInt(`0x${this.#nodeIds.memberIdOf(target)}`).toString();
    await this.#gateway.call('/v3/maintenance/transfer-leadership', { targetID }).catch((error: Error) => {
      throw new ActionRefused(error.message);
    });
  }

  readEntries(): never {
    throw new ActionRefused(ETCD_PROFILE.unsupported.entries);
  }

  async stop(reason: string): Promise<void> {
    this.#isStopping = true;
    this.#tell(this.#log.beginShutdown(reason), Date.now());
    this.#etcd.kill('SIGTERM');
    // A leader first looks for a successor, in vain when all members stop. What it has acknowledged is on disk.
    const timer = setTimeout(() => this.#etcd.kill('SIGKILL'), STOP_MS_MAX);
    await this.#ended;
    clearTimeout(timer);
    this.#gate.close();
    this.#requests.close();
    this.#reader.close();
    await this.#server?.close();
  }

  async #serveClients(etcdPort: number): Promise<void> {
    const { log } = this.#host;
    const limits = { ...DEFAULT_JSON_LIMITS, ...this.config.limits };
    const clients = new ClientPort({
      ...{ clock: PROCESS_CLOCK, log, limits: { httpConnectionsMax: HTTP_CONNECTIONS_MAX } },
      serve: (connection, protocol) =>
        protocol === 'resp'
          ? refuseRedis(connection)
          : new JsonLinesHandler(connection, { limits, onRequests: this.#requests.take }),
      // Whatever is no JSON is for etcd: gRPC, its pages, and its JSON gateway.
      serveHttp: createHttpProxy({ host: HOST, port: etcdPort, hostName: this.config.clusterId }),
      onClosed: (connection) => this.#requests.closed(connection),
    });
    this.#server = await openClientServer(this.config.client, { clients, log });
  }

  async #readStatus(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      const told = await this.#reader.read(STATUS_DEADLINE_MS);
      this.#last = this.#withOwn(told);
      this.#isNew = true;
    } catch {
      // A member that is paused, or has not found its cluster yet, says nothing. What it said before may be wrong by now.
      this.#last = null;
    }
    this.#isReading = false;
  }

  /** The time of the status with the first commit ends a failover that no write has measured. */
  async #readFirstCommit(): Promise<void> {
    const before = this.#last?.raft.commitIndex;
    const endsAt = performance.now() + FIRST_COMMIT_MS_MAX;
    while (this.#last?.raft.commitIndex === before && performance.now() < endsAt && !this.#isStopping) {
      await sleep(FIRST_COMMIT_INTERVAL_MS);
      await this.#readStatus();
    }
  }

  /** Adds what only this process knows. */
  #withOwn(told: NodeStatus): NodeStatus {
    const { clusterId, dataDir, nodeId } = this.config;
    const [writes, reads] = [this.#requests.writeLatency, this.#requests.readLatency].map((latency) =>
      latency.read(performance.now()),
    );
    const { connected } = this.#log;
    const progress = told.raft.progress.map((each) => ({ ...each, recentActive: connected.has(each.id) }));
    return {
      ...told,
      ...{ nodeId, clusterId, sequence: this.#sequence, faults: this.#faults },
      raft: { ...told.raft, progress, ...this.#newerRole(told.raft) },
      links: told.links.map((link) => ({ ...link, connected: connected.has(link.peer) })),
      clients: {
        ...told.clients,
        ...{ writeP50Ms: writes?.p50Ms ?? 0, writeP99Ms: writes?.p99Ms ?? 0 },
        ...{ readP50Ms: reads?.p50Ms ?? 0, readP99Ms: reads?.p99Ms ?? 0 },
      },
      process: {
        ...{ ...told.process, pid: this.pid, dataDir },
        ...{ clientAddress: this.clientAddress, peerAddress: this.peerAddress },
      },
    };
  }

  /** etcd's log tells of an election earlier than its status, and only the log tells who campaigns. */
  #newerRole({ currentTerm }: NodeStatus['raft']): Partial<NodeStatus['raft']> {
    const { term, role, leaderId } = this.#log;
    return term === 0 || term < currentTerm ? {} : { currentTerm: term, role, leaderId };
  }

  #read(line: string): void {
    process.stderr.write(`${printableLines(line)}\n`);
    if (line.includes('serving peer')) this.#served();
    const told = this.#log.read(line);
    if (told === null) {
      this.#lastError = errorIn(line, this.#lastError) ?? this.#lastError;
      return;
    }
    this.#tell(told.events, told.at);
    if (told.events.some(({ type }) => type === 'leaderElected')) void this.#readFirstCommit();
    if (this.#last !== null) {
      this.#last = { ...this.#last, raft: { ...this.#last.raft, ...this.#newerRole(this.#last.raft) } };
    }
  }

  #tell(events: readonly NodeEvent['event'][], at: number): void {
    const { nodeId } = this.config;
    this.#host.events(events.map((event) => ({ nodeId, sequence: ++this.#sequence, at, event })));
  }
}

/** What a line of etcd's log says is wrong; null when nothing is. `before`: what an earlier one said. */
function errorIn(line: string, before: string): string | null {
  const entry = parseJson<Record<string, unknown> | null>(line);
  // Before etcd starts its log, the first line reports the error, and the following lines explain its usage.
  if (entry === undefined || entry === null) return before === '' ? line : null;
  const { level, msg, error } = entry;
  if (level !== 'error' && level !== 'fatal' && level !== 'panic') return null;
  return error === undefined ? String(msg) : `${msg}: ${error}`;
}

function refuseRedis(connection: ClientConnection): ProtocolHandler {
  return {
    onBytes: () => {
      connection.reply(connection.reserve(), NO_REDIS);
      connection.endInput();
    },
    onEnd: () => {},
    bufferedBytes: 0,
    keptBytes: 0,
  };
}
