// One member of a cluster: the Raft core, its log, its keys and its clients. Clock, files and connections are passed in:
// real ones by engine/node, simulated ones by src/sandbox/memory and test/harness/simulator.

import { wait } from '../platform/clock.ts';
import type { PeerTransport, PeerTransportListener } from '../platform/peers.ts';
import type { NodeAction } from '../protocol/control/control.ts';
import type { EntriesRead } from '../protocol/control/entry-view.ts';
import { NO_FAULTS, type NodeFaults } from '../protocol/control/faults.ts';
import type { HostEvent, NodeEvent, NodeStatus, OutsideClient } from '../protocol/control/node-status.ts';
import { DEFAULT_JSON_LIMITS } from '../protocol/json-lines/line.ts';
import type { RaftEvent } from '../raft/types.ts';
import { JsonLinesHandler } from '../server/json-lines/handler.ts';
import { JsonRequests } from '../server/json-lines/requests.ts';
import { RespServer } from '../server/redis/server.ts';
import { ClientCounters } from '../server/requests/client-counters.ts';
import { CLIENT_LIMITS_DEFAULT, type ClientLimits } from '../server/requests/client-limits.ts';
import { ClientPort } from '../server/requests/client-port.ts';
import { ClusterTime } from '../server/requests/cluster-time.ts';
import { RequestQueue } from '../server/requests/request-queue.ts';
import { Alarms } from './driver/alarms.ts';
import { readEntries } from './driver/entry-reader.ts';
import { EntryTimes } from './driver/entry-times.ts';
import { EventRecorder } from './driver/event-recorder.ts';
import { FollowerLag } from './driver/follower-lag.ts';
import { HistoryCheck } from './driver/history-check.ts';
import { HostLoop } from './driver/host-loop.ts';
import { IdleDetector } from './driver/idle-detector.ts';
import { carryOutAction } from './driver/node-actions.ts';
import { NodeMembers } from './driver/node-members.ts';
import { NodeSnapshots } from './driver/node-snapshots.ts';
import { countOutsideClients } from './driver/outside-clients.ts';
import { tickIntervalMsOf } from './driver/raft-options.ts';
import { recoveryEvent } from './driver/recovery-event.ts';
import { RecoveryTracker } from './driver/recovery-tracker.ts';
import { buildStatus, statusReplyOf } from './driver/status-builder.ts';
import { Ticker } from './driver/ticker.ts';
import { Watchdog } from './driver/watchdog.ts';
import type { ReplicaParts } from './replica-parts.ts';
import { StepMode } from './steps/step-mode.ts';

/** Where the node can be reached, `host:port`. */
export interface Addresses {
  client: string;
  peer: string;
}

const HOUSEKEEPING_MS = 50;
/** The longest sleep of a node that has work, and of an idle one. The first exceeds the default heartbeat interval. */
const ACTIVE_SLEEP_TICKS_MAX = 7;
const IDLE_SLEEP_TICKS_MAX = 25;
const POLL_MS = 5;
const NO_ADDRESSES: Addresses = { client: '', peer: '' };

export class Replica {
  /** Takes the streams of clients that connect to the node. */
  readonly clients: ClientPort;
  /** Must be told what happens on the connections to the other members. */
  readonly peerListener: PeerTransportListener;
  readonly members: NodeMembers;
  readonly steps: StepMode;
  readonly idle: IdleDetector;
  readonly #parts: ReplicaParts;
  readonly #events: EventRecorder;
  readonly #alarms: Alarms;
  readonly #entryTimes: EntryTimes;
  readonly #counters = new ClientCounters();
  readonly #lag = new FollowerLag();
  readonly #startedAt: number;
  readonly #limits: ClientLimits;
  readonly #ticker: Ticker;
  readonly #loop: HostLoop;
  readonly #queue: RequestQueue;
  readonly #time: ClusterTime;
  readonly #json: JsonRequests;
  readonly #resp: RespServer;
  readonly #snapshots: NodeSnapshots;
  readonly #watchdog: Watchdog;
  readonly #recovery: RecoveryTracker;
  #peers: PeerTransport | null = null;
  #addresses = NO_ADDRESSES;
  #faults: NodeFaults = NO_FAULTS;
  #ticksSinceHousekeeping = 0;
  #housekeepingAt = 0;
  #isSilent = false;

  constructor(parts: ReplicaParts) {
    const { config, clock, raft, store, keyspace, recovered, snapshots } = parts;
    this.#parts = parts;
    this.#startedAt = parts.startedAt;
    this.#limits = { ...CLIENT_LIMITS_DEFAULT, ...config.limits };
    this.#events = this.#createEvents();
    this.#alarms = new Alarms(this.#events);
    this.#entryTimes = new EntryTimes(clock, raft);
    this.#recovery = new RecoveryTracker(parts);
    this.#ticker = new Ticker({
      clock,
      intervalMs: tickIntervalMsOf(config),
      idleTicks: () => this.#planSleep(),
      tick: (count, missed) => this.#tick(count, missed),
    });
    this.idle = new IdleDetector({
      raft,
      counters: this.#counters,
      events: this.#events,
      idleAfterMs: parts.idleAfterMs,
      onActive: parts.onActive,
    });
    const wake = (): void => this.#loop.wake();
    this.#watchdog = new Watchdog({
      ...parts,
      alarms: this.#alarms,
      knowsPeers: () => this.members.addresses.links().length > 0,
      onMemoryRestored: recovered.hasLostMemory ? parts.forgetLoss : null,
    });
    this.members = new NodeMembers({ ...parts, wake });
    this.#time = new ClusterTime({
      clock,
      raft,
      keyspace,
      ahead: parts.clockNote,
      advancesTime: parts.advancesTime,
    });
    this.#queue = new RequestQueue({
      ...{ raft, keyspace, wake, time: this.#time, counters: this.#counters, now: clock.now },
      requestTimeoutMs: config.requestTimeoutMs,
      replyBytesPerTurnMax: this.#limits.replyBytesPerTurnMax,
      isInputHeld: () => this.clients.gate.waiting > 0,
      isDiskFull: () => this.#alarms.has('noSpace'),
      syncInFlightMs: () => store.health().syncInFlightMs,
      onTraced: (event) => this.#events.record(event),
    });
    this.#json = this.#createJson();
    this.#resp = this.#createResp();
    this.#snapshots = new NodeSnapshots({
      ...{ clock, config, raft, store, snapshots, keyspace, wake },
      ...{ sizes: parts.snapshotSizes, origin: parts.origin },
      send: (messages) => this.#loop.send(messages),
      record: (event) => this.record(event),
    });
    this.clients = this.#createClients();
    this.#loop = new HostLoop(
      {
        ticker: this.#ticker,
        recovery: this.#recovery,
        ...{ clock, raft, store, queue: this.#queue, json: this.#json, resp: this.#resp },
        ...{ clients: this.clients, history: new HistoryCheck(raft, keyspace) },
        ...{ time: this.#time, entryTimes: this.#entryTimes, events: this.#events },
        ...{ members: this.members, snapshots: this.#snapshots, counters: this.#counters },
      },
      parts.turnLimits,
    );
    this.steps = new StepMode({
      clock,
      raft,
      loop: this.#loop,
      events: this.#events,
      snapshots: this.#snapshots,
      watchdog: this.#watchdog,
      requestTimeoutMs: config.requestTimeoutMs,
      faults: () => this.#faults,
      isConnecting: (id) =>
        this.#peers?.status().some(({ peer, connected }) => peer === id && !connected) ?? false,
    });
    this.peerListener = this.#createPeerListener();
  }

  /** Both ports are open. */
  start(peers: PeerTransport, addresses: Addresses): void {
    const { clock, recovered, raft } = this.#parts;
    this.#peers = peers;
    this.#addresses = addresses;
    this.members.start(peers);
    for (const verdict of recovered.verdicts) this.record(recoveryEvent(verdict));
    this.record({
      type: 'started',
      clientAddress: addresses.client,
      peerAddress: addresses.peer,
      lastIndex: raft.status().lastIndex,
      recoveryMs: clock.now() - this.#startedAt,
    });
    this.#ticker.start();
    // Raises alarms about what is wrong from the start, even if that is over soon.
    this.#watchdog.watch(0);
    this.#housekeepingAt = clock.now();
    this.#loop.start(peers);
  }

  /** The core was changed from outside: runs a turn. */
  wake(): void {
    this.#loop.wake();
  }

  record(event: RaftEvent | HostEvent): void {
    if (event.type === 'snapshotInstalled') this.#recovery.snapshotInstalled(event.index, event.from);
    this.#events.record(event);
  }

  /** Records an event, and delivers it immediately. */
  recordNow(event: NodeEvent['event']): void {
    this.#events.record(event);
    this.#events.flush();
  }

  /** Returns the wall-clock time at which this node learned of an entry's commit, if it is known. */
  commitTimeOf(index: number): number | undefined {
    return this.#entryTimes.commitTimeOf(index);
  }

  #createEvents(): EventRecorder {
    const { config, clock } = this.#parts;
    const deliver = (events: readonly NodeEvent[]): void => {
      this.steps.observe(events);
      this.#parts.events(events);
    };
    return new EventRecorder(config, clock, deliver, () => this.#loop.isTurnDue && !this.steps.isOn);
  }

  #createJson(): JsonRequests {
    const { config, clock, raft, keyspace, turnLimits } = this.#parts;
    return new JsonRequests({
      wake: () => this.#loop.wake(),
      ...{ clock, raft, keyspace, counters: this.#counters, queue: this.#queue, time: this.#time },
      members: this.members.requests,
      password: config.password ?? null,
      alternatePassword: config.alternatePassword,
      replyBytesOwedMax: this.#limits.replyBytesOwedMax,
      requestTimeoutMs: config.requestTimeoutMs,
      watchesPerConnectionMax: config.limits.watchesPerConnectionMax,
      looksMax: turnLimits?.looksMax,
      clientAddressOf: (id) => this.members.addresses.clientAddressOf(id),
      statusReply: (id) =>
        statusReplyOf(id, this.status(), config.limits, {
          ...this.#parts.origin?.status,
          ...(raft.isRemoved && { removed: true }),
        }),
    });
  }

  #createResp(): RespServer {
    const { config, clock, process, raft, keyspace } = this.#parts;
    return new RespServer({
      ...{ config, clock, process, raft, keyspace },
      ...{ counters: this.#counters, queue: this.#queue, time: this.#time },
      replyBytesOwedMax: this.#limits.replyBytesOwedMax,
      wake: () => this.#loop.wake(),
      status: () => this.status(),
      clientStatus: () => this.clients.status(),
      act: (action) => this.act(action),
      clientAddressOf: (id) => this.members.addresses.clientAddressOf(id),
    });
  }

  #createClients(): ClientPort {
    const { config, clock, log, serveHttp } = this.#parts;
    return new ClientPort({
      ...{ clock, log, serveHttp, limits: config.limits },
      serve: (connection, protocol) =>
        protocol === 'resp'
          ? this.#resp.connect(connection)
          : new JsonLinesHandler(connection, {
              limits: { ...DEFAULT_JSON_LIMITS, ...config.limits },
              isAdmitted: this.#json.isAdmitted,
              keptBytes: this.#json.watches.keptBytes,
              onRequests: this.#json.take,
            }),
      onClosed: (connection) => this.#resp.disconnected(connection),
    });
  }

  #createPeerListener(): PeerTransportListener {
    const { raft } = this.#parts;
    const { steps } = this;
    return {
      onMessages: (messages) => (steps.isOn ? steps.hold(messages) : this.#loop.receive(messages)),
      onBytesMoved: (peer) => {
        this.#ticker.catchUp();
        if (!steps.isOn) raft.peerBytesMoved(peer);
      },
      onLost: (message) => this.#events.recordLost(message),
      onConnected: (peer) => {
        this.#ticker.catchUp();
        this.record({ type: 'peerConnected', peer });
        if (!steps.isOn) raft.peerConnected(peer);
        this.#loop.wake();
      },
      onUnknownNode: (peer) => this.members.unknownNodeRefused(peer),
      onDisconnected: (peer, reason, broken) => {
        this.#ticker.catchUp();
        this.record({ type: 'peerDisconnected', peer, reason });
        const wasLeader = raft.leaderId === peer;
        if (broken && !this.#isSilent && !steps.isOn) raft.peerLost(peer);
        if (wasLeader && raft.leaderId === 0) this.#json.statusWaiters.hold();
        this.#loop.wake();
      },
    };
  }

  /** Runs up to a hundred times a second or more, so it does as little as possible. */
  #tick(count: number, missed: number): void {
    const { raft, config } = this.#parts;
    if (!this.steps.isOn) {
      raft.ticksMissed(missed);
      for (let done = 0; done < count; done++) raft.tick();
    }
    this.#time.tick();
    this.#ticksSinceHousekeeping += count;
    const isDue = this.#ticksSinceHousekeeping * tickIntervalMsOf(config) >= HOUSEKEEPING_MS;
    if (isDue) this.#runHousekeeping();
    if (isDue || raft.hasReady()) this.#loop.wake();
  }

  /** Updates whether the node is idle, and returns the ticks for which it may sleep. */
  #planSleep(): number {
    const { clock, raft, keyspace } = this.#parts;
    this.idle.observe(clock.now());
    const isIdle = this.idle.isIdle && !this.steps.isOn;
    raft.setIdle(isIdle);
    const needsHousekeeping = !isIdle || keyspace.nextEnd !== null;
    return Math.min(raft.idleTicks, needsHousekeeping ? ACTIVE_SLEEP_TICKS_MAX : IDLE_SLEEP_TICKS_MAX);
  }

  /** Timeouts and checks that need not run at every tick. */
  #runHousekeeping(): void {
    const now = this.#parts.clock.now();
    const { isOn: isStepping, timeoutsFrom } = this.steps;
    if (now >= timeoutsFrom) this.#queue.expire();
    this.#json.tick();
    if (now >= timeoutsFrom) this.members.tick(now);
    this.#snapshots.watch(isStepping ? Number.NEGATIVE_INFINITY : now);
    this.#watchdog.watch(isStepping ? 0 : now - this.#housekeepingAt);
    this.#housekeepingAt = now;
    this.#ticksSinceHousekeeping = 0;
    this.#events.tellMessages(this.#entryTimes);
  }

  status(): NodeStatus {
    const { config, clock, process, raft, store, keyspace } = this.#parts;
    const recovery = this.#recovery.status();
    const status = buildStatus({
      config,
      clock,
      process,
      counters: this.#counters,
      lag: this.#lag,
      snapshots: this.#snapshots,
      members: this.members.addresses.list(),
      tickIntervalMs: tickIntervalMsOf(config),
      startedAt: this.#startedAt,
      sequence: this.#events.sequence,
      raft: raft.status(),
      lastIncludedTerm: raft.log.lastIncludedTerm,
      store: store.status(),
      links: this.#peers?.status() ?? [],
      keyspace: keyspace.status(),
      connections: this.clients.status().connections,
      faults: this.#faults,
      // The watchdog looks only now and then.
      alarms: this.#alarms.list.filter((alarm) => alarm !== 'noQuorum' || raft.leaderId === 0),
      clientAddress: this.#addresses.client,
      peerAddress: this.#addresses.peer,
    });
    if (raft.hasDiverged) status.divergedFrom = raft.divergedFrom;
    return recovery === undefined ? status : { ...status, recovery };
  }

  /** Throws ActionRefused for a range that makes no sense. */
  readEntries(range: { from: number; count: number }): EntriesRead {
    const { raft, keyspace } = this.#parts;
    const read = readEntries(raft, this.#entryTimes, range);
    return range.from < read.firstIndex ? { ...read, termSpans: keyspace.checksums.termSpans } : read;
  }

  outsideClients(): OutsideClient[] {
    return countOutsideClients(this.clients.connections);
  }

  get counters(): ClientCounters {
    return this.#counters;
  }

  get faults(): NodeFaults {
    return this.#faults;
  }

  /** Other faults are injected from now on. Only for the status and an event. */
  faultsChanged(faults: NodeFaults): void {
    if (JSON.stringify(faults) === JSON.stringify(this.#faults)) return;
    this.#faults = faults;
    this.record({ type: 'faultsChanged', faults });
  }

  /** Rejects with ActionRefused, saying why, when the node cannot do it now. */
  act(action: NodeAction): Promise<void> {
    const { config, raft, powerCut } = this.#parts;
    this.#ticker.catchUp();
    return carryOutAction(action, {
      ...{ nodeId: config.nodeId, raft, powerCut },
      wake: () => this.#loop.wake(),
      takeSnapshot: (options) => this.#snapshots.take(options),
    });
  }

  /** Hands leadership over. Resolves when this node no longer leads, or after an election timeout if nobody takes over. */
  async stepDown(): Promise<void> {
    const { raft, clock, config } = this.#parts;
    // In step mode no successor could answer.
    if (raft.role !== 'leader' || this.steps.isOn) return;
    raft.transferLeadership(0);
    this.#loop.wake();
    const deadline = clock.now() + config.electionTimeoutMs[1];
    while (raft.role === 'leader' && clock.now() <= deadline) await wait(clock, POLL_MS);
  }

  get loop(): Pick<HostLoop, 'hook' | 'send'> {
    return this.#loop;
  }

  /** Stops the node's work: from now on it answers no client and no peer. */
  silence(): void {
    this.#isSilent = true;
    this.#ticker.stop();
    this.#loop.stop();
    this.members.stop();
  }

  /** Closes the files of snapshots that are being sent or received. */
  closeSnapshots(): Promise<void> {
    return this.#snapshots.close();
  }

  /** Delivers recorded events now instead of at the end of the turn. */
  flushEvents(): void {
    this.#events.tellMessages(this.#entryTimes);
    this.#events.flush();
  }
}
