// A simulated machine with a node of the cluster. It runs the replica of production on simulated clocks, files and
// connections. After a power cut or the end of its process, it starts again with what its disk has kept.

import { Keyspace, type KeyspaceOptions } from '../../../engine/kv/keyspace.ts';
import { OPERATION_LIMITS } from '../../../engine/kv/operation-limits.ts';
import { SILENT_LOG } from '../../../engine/platform/log.ts';
import type { PeerTransport } from '../../../engine/platform/peers.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { DiskFault } from '../../../engine/protocol/control/faults.ts';
import type { Alarm, NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { members } from '../../../engine/raft/quorum.ts';
import type { Raft } from '../../../engine/raft/raft.ts';
import type { HardState, Message, NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import { createCore } from '../../../engine/replica/driver/core.ts';
import { readKeyspace } from '../../../engine/replica/driver/snapshot-receiver.ts';
import { Replica } from '../../../engine/replica/replica.ts';
import {
  createFaultyFileSystem,
  type FaultyFileSystem,
} from '../../../engine/storage/files/faulty-file-system.ts';
import { forgetLoss } from '../../../engine/storage/log/memory-mark.ts';
import { createMarkerWriter } from '../../../engine/storage/number-marker.ts';
import { openStorage } from '../../../engine/storage/open-storage.ts';
import type { SnapshotStore } from '../../../engine/storage/snapshots/snapshot-store.ts';
import { type LogBatch, LogStoreError } from '../../../engine/storage/types.ts';
import { type MachineClock, SimulatedClock } from '../../../src/sandbox/memory/clock.ts';
import { SimulatedProcess } from '../../../src/sandbox/memory/process.ts';
import type { SimulatedStream } from '../../../src/sandbox/memory/stream.ts';
import { TIME_PER_MS, type World } from '../../../src/sandbox/memory/world.ts';
import { type NodeView, Violation } from './checkers/checker.ts';
import type { NodeCheckers } from './checkers/checker-set.ts';
import { SimulatedDisk, SimulatedFiles } from './files.ts';
import { clientAddressOf, configOf, FOLDER } from './node-settings.ts';
import { createTransport, FACTS, NO_CORE } from './node-stubs.ts';
import { observe, sumOf } from './observer.ts';
import type { SimulationPlan } from './plan.ts';
import { ShadowLog } from './shadow-log.ts';
import { DeferralDetector } from './storage-coverage.ts';

/** What a node needs of the simulation. */
export interface NodeWorld extends World {
  readonly send: (message: Message) => void;
  readonly dial: (address: string, node: SimulatedNode) => SimulatedStream;
  readonly checkers: NodeCheckers;
  /** Runs a check. A Violation ends the simulation. */
  readonly runCheck: (check: () => void) => void;
  readonly count: (what: string) => void;
  readonly happened: (node: NodeId, event: RaftEvent) => void;
  /** The events that a real node would send to its parent process. */
  readonly told: (events: readonly NodeEvent[]) => void;
  /** The node has created the file of a snapshot. */
  readonly snapshotBegun: (node: SimulatedNode) => void;
  /** The node has raised the `diverged` alarm. May throw a Violation. */
  readonly diverged: (node: SimulatedNode) => void;
  /** The node has just gone down. */
  readonly died: (node: SimulatedNode, how: Death) => void;
}

export type Death = 'crash' | 'kill' | 'ioError';

export interface NodeOptions {
  id: NodeId;
  plan: SimulationPlan;
  /** Simulated time that a millisecond of its timers takes when nothing is wrong. */
  timePerMs: number;
  /** How far what it shows is ahead of simulated time, in milliseconds. */
  clockAheadMs: number;
}

const SAMPLE_INTERVAL_MS = 50;
const NOTHING_SAVED: HardState = { currentTerm: 0, votedFor: 0, commitIndex: 0 };

export class SimulatedNode implements NodeView {
  readonly id: NodeId;
  readonly disk = new SimulatedDisk();
  readonly clock: MachineClock;
  readonly options: NodeOptions;
  /** Starts so far. */
  life = 0;
  /** The machine belongs to the cluster. Its node may be down for a while. */
  isDeployed: boolean;
  /** A process runs, and may still be reading its disk. */
  isRunning = false;
  /** The process has read its disk, and its core is running. */
  isUp = false;
  isPaused = false;
  raft: Raft = NO_CORE;
  keyspace: Keyspace;
  log = new ShadowLog();
  durableLog = new ShadowLog();
  durableHardState = NOTHING_SAVED;
  /** Entries up to here were acknowledged and are lost; 0 when none are. */
  refetchIndex = 0;
  /** The folder was emptied, and the node does not have its data back yet. */
  hasLostMemory = false;
  /** Its disk was damaged since the last start. The next start will tell how much is lost. */
  isSuspect = false;
  /** The members in its settings. */
  peerIds: readonly NodeId[];
  isJoining: boolean;
  readonly #world: NodeWorld;
  readonly #random: Random;
  /** It has been a member before. Its next start is told so. */
  #wasMember = false;
  /** Its folder was emptied since it was last open. */
  #isForgetful = false;
  #process: SimulatedProcess;
  #replica: Replica | null = null;
  #processClock: SimulatedClock | null = null;
  #snapshots: SnapshotStore | null = null;
  /** Null while no fault can be injected. */
  #faulty: FaultyFileSystem | null = null;
  /** Null unless the theme defers snapshots. */
  #deferrals: DeferralDetector | null = null;
  #sampledAtMs = 0;
  #newestSnapshotIndex = 0;
  #streams = new Set<SimulatedStream>();
  /** Actions until it dies in the middle of a turn; null: it does not. */
  #plannedDeath: { actions: number; how: Death } | null = null;

  constructor(world: NodeWorld, options: NodeOptions, random: Random) {
    const { id, plan, timePerMs, clockAheadMs } = options;
    this.#world = world;
    this.options = options;
    this.#random = random;
    this.id = id;
    this.isDeployed = id <= plan.nodes;
    this.isJoining = !this.isDeployed;
    this.clock = { timePerMs, aheadMs: clockAheadMs, errorMs: 0 };
    this.keyspace = new Keyspace(this.#keyspaceOptions);
    this.peerIds = Array.from({ length: plan.nodes }, (_, at) => at + 1);
    this.#process = new SimulatedProcess(world, random, plan.turnTimeMax);
    this.#process.end();
  }

  /** Null while it is down. */
  get status(): NodeStatus | null {
    return this.#processClock?.unnoticed(() => this.#replica?.status()) ?? null;
  }

  get elapsedMs(): number {
    return this.#world.now() / TIME_PER_MS;
  }

  get newestSnapshotIndex(): number {
    const newest = this.#snapshots?.snapshots[0]?.lastIncludedIndex;
    if (newest !== undefined) this.#newestSnapshotIndex = newest;
    return this.#newestSnapshotIndex;
  }

  get #keyspaceOptions(): KeyspaceOptions {
    const { sessionsMax, historyBytesMax, sizes, replies } = this.options.plan.limits;
    return { sessionsMax, historyBytesMax, operations: sizes?.operations ?? OPERATION_LIMITS, ...replies };
  }

  // --- life and death

  /** Starts a new process, which first reads the disk. */
  start(): void {
    this.life += 1;
    this.isRunning = true;
    this.isPaused = false;
    this.#plannedDeath = null;
    this.raft = NO_CORE;
    const { theme, snapshots } = this.options.plan;
    this.#deferrals = theme === 'disk' ? new DeferralDetector(snapshots.logBytes) : null;
    this.#process = new SimulatedProcess(this.#world, this.#random, this.options.plan.turnTimeMax);
    const process = this.#process;
    this.#open(process).catch((error: unknown) => {
      // A node that cannot open its disk ends, and is started again.
      if (error instanceof LogStoreError) this.#diskFailed(process);
      else
        this.#world.runCheck(() => {
          throw error;
        });
    });
  }

  async #open(process: SimulatedProcess): Promise<void> {
    const { plan } = this.options;
    const random = this.#random.fork(`life ${this.life}`);
    const clock = new SimulatedClock({
      ...{ world: this.#world, process, machine: this.clock },
      random: random.fork('core').next,
    });
    const disk = new SimulatedFiles({
      ...{ world: this.#world, process, disk: this.disk },
      ...{ random: random.fork('disk'), syncTime: plan.syncTime },
      count: this.#world.count,
      onSnapshotBegun: () => this.#world.snapshotBegun(this),
    });
    this.#faulty = plan.faults.has('injected') ? this.#injectable(disk, clock) : null;
    const files = this.#faulty ?? disk;
    const keyspace = new Keyspace(this.#keyspaceOptions);
    const config = {
      ...configOf(plan, this.id, this.peerIds),
      wasMember: this.#wasMember,
      join: this.isJoining,
    };
    const startedAt = clock.now();
    const { log, snapshots, recovered } = await openStorage({
      ...{ fs: files, folder: FOLDER, wasMember: config.wasMember, clock },
      segmentBytes: plan.limits.segmentBytes,
      snapshotBlockBytes: plan.snapshots.fileBlockBytes,
      groupBytesMax: plan.limits.groupBytesMax,
      onFatal: () => this.#diskFailed(process),
      load: async (_snapshot, reader) => keyspace.restore(await readKeyspace(reader)),
      reset: () => keyspace.reset(),
    });
    const raft = createCore({
      config,
      clock,
      recovered,
      keyspace,
      fileNames: this.disk.fileNames,
      bounds: plan.raft,
    });
    this.keyspace = keyspace;
    this.#snapshots = snapshots;
    this.#takeRecovered(recovered);
    this.raft = raft;
    this.isUp = true;
    this.isSuspect = false;
    this.#world.runCheck(() => this.#world.checkers.nodeStarted(this));
    const store = observe(log, {
      ...{ node: this, raft, keyspace, snapshots, checkers: this.#world.checkers },
      stateBlockBytes: plan.snapshots.stateBlockBytes,
      ...{ count: this.#world.count, runCheck: this.#runCheck(process) },
      happened: (event) => this.#world.happened(this.id, event),
      acts: () => this.#acts(process),
      appended: (batch) => this.#appended(batch),
      ticked: () => this.#sampleDeferrals(),
      durable: (batch) => this.#durable(batch),
    });
    const replica = new Replica({
      ...{ config, clock, process: FACTS, startedAt },
      log: { ...SILENT_LOG, warn: (_facts, message) => this.#world.count(message) },
      ...{ keyspace, raft, store, snapshots, recovered, snapshotSizes: plan.snapshots },
      turnLimits: plan.limits.turns,
      // Simulated clients never pause for a whole second.
      idleAfterMs: 40,
      forgetLoss: () => void forgetLoss(files, FOLDER),
      saveFence: createMarkerWriter(files, FOLDER, 'diverged-from'),
      membersStorage: this.disk.membersStorage,
      dial: (address) => this.#hold(this.#world.dial(address, this)),
      serveHttp: (stream) => stream.destroy(),
      events: (events) => this.#tell(events),
      powerCut: async () => this.die('crash'),
    });
    this.#replica = replica;
    this.#processClock = clock;
    replica.start(this.#createPeers(process), { client: clientAddressOf(this.id), peer: '' });
  }

  #injectable(disk: SimulatedFiles, clock: SimulatedClock): FaultyFileSystem {
    const after: SimulatedClock['after'] = (ms, run) =>
      clock.after(ms, () => {
        this.#world.promiseResolves();
        run();
      });
    return createFaultyFileSystem(disk, { clock: { random: clock.random, after } });
  }

  /** Returns a function that runs checks only while this process is alive. */
  #runCheck(process: SimulatedProcess): (check: () => void) => void {
    return (check) => {
      if (!process.isOver) this.#world.runCheck(check);
    };
  }

  #takeRecovered(recovered: Awaited<ReturnType<typeof openStorage>>['recovered']): void {
    const { entries, lastIncludedIndex: index, lastIncludedTerm: term, hardState } = recovered;
    const lastIndex = entries.at(-1)?.index ?? index;
    this.log = new ShadowLog();
    this.log.restartAt({ index, term });
    for (const entry of entries) this.log.put(entry, sumOf(entry));
    this.durableLog = this.log.copy();
    this.durableHardState = hardState;
    this.refetchIndex = recovered.lastDurableIndexKnown > lastIndex ? recovered.lastDurableIndexKnown : 0;
    this.hasLostMemory = recovered.hasLostMemory;
    if (this.#isForgetful && !recovered.hasLostMemory) {
      throw new Violation('durability', 'E14', `n${this.id} has lost its memory and does not know it`);
    }
    this.#isForgetful = false;
    for (const { kind } of recovered.verdicts) this.#world.count(`recovery: ${kind}`);
  }

  #sampleDeferrals(): void {
    const intervalMs = (SAMPLE_INTERVAL_MS * this.clock.timePerMs) / TIME_PER_MS;
    if (this.#deferrals === null || this.elapsedMs - this.#sampledAtMs < intervalMs) return;
    this.#sampledAtMs = this.elapsedMs;
    const { status } = this;
    if (status !== null && this.#deferrals.sample(status)) this.#world.count('snapshot deferred');
  }

  #appended({ hardState }: LogBatch): void {
    const isNewTerm = hardState !== null && hardState.currentTerm > this.durableHardState.currentTerm;
    if (isNewTerm && this.disk.isFull) this.#world.count('full disk: election');
  }

  #durable({ hardState, entries }: LogBatch): void {
    if (hardState !== null) this.durableHardState = hardState;
    for (const entry of entries) this.durableLog.put(entry, sumOf(entry));
    if ((this.refetchIndex === 0 && !this.hasLostMemory) || this.raft.isRefetching) return;
    this.#world.count(this.hasLostMemory ? 'rejoined' : 'refetched');
    // The repair ended below the refetch index. Until a later batch records that, a restart repeats the repair. [E11]
    if (this.durableLog.lastIndex < this.refetchIndex) this.isSuspect = true;
    this.refetchIndex = 0;
    this.hasLostMemory = false;
  }

  #createPeers(process: SimulatedProcess): PeerTransport {
    const send = (messages: readonly Message[]): void => {
      for (const message of messages) {
        if (!this.#acts(process)) return;
        this.#world.runCheck(() => this.#world.checkers.messageLeft(this, message));
        this.#world.send(message);
      }
    };
    return createTransport(send);
  }

  #diskFailed(process: SimulatedProcess): void {
    if (!process.isOver) this.die('ioError');
  }

  #tell(events: readonly NodeEvent[]): void {
    const { count, told } = this.#world;
    told(events);
    for (const { event } of events) {
      if (event.type === 'snapshotFailed') this.#deferrals?.snapshotFailed();
      if (event.type === 'snapshotTaken') count('snapshot taken');
      else if (event.type === 'snapshotInstalled') count('snapshot installed');
      else if (event.type === 'snapshotFailed') count('snapshot failed');
      else if (event.type === 'alarmRaised') this.#alarmRaised(event.alarm);
    }
  }

  #alarmRaised(alarm: Alarm): void {
    this.#world.count(`alarm: ${alarm}`);
    if (alarm === 'diverged') this.#world.runCheck(() => this.#world.diverged(this));
  }

  die(how: Death): void {
    if (!this.isRunning) return;
    this.#end(how === 'kill');
    this.#world.died(this, how);
  }

  #end(keepsWritten: boolean): void {
    this.isRunning = false;
    this.isUp = false;
    this.isPaused = false;
    this.#plannedDeath = null;
    this.#process.end();
    this.#replica = null;
    if (this.raft !== NO_CORE) this.#wasMember ||= members(this.raft.configuration).includes(this.id);
    this.#newestSnapshotIndex = this.newestSnapshotIndex;
    this.#snapshots = null;
    this.disk.isFailing = false;
    const { files } = this.disk;
    this.disk.files = keepsWritten ? files.afterKill() : files.afterPowerCut(this.#random.next);
    for (const stream of this.#streams) stream.destroy();
    this.#streams.clear();
  }

  /** Empties the folder of a node that is down. `leavesSnapshots`: as a clean-up job for old logs would do it. */
  wipe({ leavesSnapshots = false }: { leavesSnapshots?: boolean } = {}): void {
    const { files } = this.disk;
    this.disk.files = new SimulatedDisk().files;
    this.disk.members = null;
    for (const path of leavesSnapshots ? files.paths() : []) {
      if (path.endsWith('.snap')) this.disk.files.plant(path, files.contentOf(path) as Uint8Array);
    }
    this.durableLog = new ShadowLog();
    this.durableHardState = NOTHING_SAVED;
    this.hasLostMemory = this.#wasMember;
    this.#isForgetful = this.#wasMember;
    this.isSuspect = true;
    this.#newestSnapshotIndex = 0;
    // It was never a member, so nothing depends on what it said.
    if (!this.#wasMember) this.#world.checkers.nodeRetired(this);
  }

  /** Taken away for good, with its disk. */
  retire(): void {
    this.isDeployed = false;
    this.life += 1;
    if (this.isRunning) this.#end(true);
    this.isJoining = true;
    this.#wasMember = false;
    this.wipe();
    this.isSuspect = false;
    this.raft = NO_CORE;
  }

  /** Replaces those of its process. They end with it. */
  setDiskFaults(faults: readonly DiskFault[]): void {
    // Calls that hang go on.
    this.#world.promiseResolves();
    this.#faulty?.setFaults(faults);
  }

  /** Lets the process die after so many more actions, which is in the middle of a turn. */
  dieAfter(actions: number, how: Death): void {
    if (this.isUp) this.#plannedDeath = { actions, how };
  }

  cancelDeath(): void {
    this.#plannedDeath = null;
  }

  /** To be called before each action of the process. False when it is dead, or dies now. */
  #acts(process: SimulatedProcess): boolean {
    if (process.isOver) return false;
    const planned = this.#plannedDeath;
    if (planned === null) return true;
    planned.actions -= 1;
    if (planned.actions >= 0) return true;
    this.die(planned.how);
    return false;
  }

  pause(): void {
    this.isPaused = true;
    this.#process.stop();
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.#process.resume();
  }

  // --- inputs

  later(delay: number, kind: string, run: () => void): void {
    this.#process.later(delay, kind, run);
  }

  receive(message: Message): void {
    this.#process.enter(() => this.#replica?.peerListener.onMessages([message]));
  }

  connected(peer: NodeId): void {
    this.#process.enter(() => this.#replica?.peerListener.onConnected(peer));
  }

  lost(peer: NodeId): void {
    this.#process.enter(() => this.#replica?.peerListener.onDisconnected(peer, 'it broke', true));
  }

  /** A client, or another node, has connected. */
  accept(stream: SimulatedStream): void {
    const replica = this.#replica;
    if (replica === null) stream.destroy();
    else replica.clients.accept(this.#hold(stream));
  }

  #hold(stream: SimulatedStream): SimulatedStream {
    this.#streams.add(stream);
    stream.on('close', () => this.#streams.delete(stream));
    return stream;
  }

  /** Calls the core directly. */
  callCore(action: (raft: Raft) => void): void {
    this.#process.enter(() => {
      if (this.#replica === null) return;
      action(this.raft);
      this.#replica.wake();
    });
  }
}
