// One node: a Replica with its data directory and its ports, on the parts that a NodePlatform supplies.

import { Keyspace } from '../../kv/keyspace.ts';
import { wait } from '../../platform/clock.ts';
import type { Logger } from '../../platform/log.ts';
import type { PeerTransport } from '../../platform/peers.ts';
import type { NodeAction } from '../../protocol/control/control.ts';
import { ExitCode } from '../../protocol/control/control.ts';
import type { EntriesRead } from '../../protocol/control/entry-view.ts';
import { diskOperationName, type NodeFaults } from '../../protocol/control/faults.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { NodeEvent, NodeStatus, OutsideClient } from '../../protocol/control/node-status.ts';
import { members } from '../../raft/quorum.ts';
import type { Raft } from '../../raft/raft.ts';
import { EntryKind, type NodeId } from '../../raft/types.ts';
import type { LogStoreError } from '../../storage/types.ts';
import { createCore } from '../driver/core.ts';
import { configurationOf } from '../driver/raft-options.ts';
import { Replica } from '../replica.ts';
import type { HoldMessages, StepMode } from '../steps/step-mode.ts';
import { ClusterOrigin } from './cluster-origin.ts';
import { claimFolder, clockNoteOf, firstVoters, membersStorageOf, outlastPromises } from './folder-owner.ts';
import { type NodeDisk, openNodeDisk } from './node-disk.ts';
import type { ExtendedNode, NodeExtension } from './node-extension.ts';
import type { ClientListener, LostFile, NodePlatform } from './node-platform.ts';
import { type NodeVariant, PRODUCTION_VARIANT } from './node-variant.ts';
import { RemovalNotices } from './removal-notices.ts';
import { inTime } from './with-timeout.ts';

export interface NodeHost {
  events(events: readonly NodeEvent[]): void;
  /** The node has failed and closed its ports. The process should end with this exit code. */
  fatal(exitCode: number, message: string): void;
  log: Logger;
  /** Called when the node stops being idle. */
  onActive?(): void;
  /** If present, the node starts in step mode and hands its peer messages to this function. */
  hold?: HoldMessages | undefined;
  /** Creates the node's extension. Absent if the node has no parent. */
  extend?: ((node: ExtendedNode) => NodeExtension) | undefined;
  /** Turns group commit off. Only a parent process sets it, to measure the difference. */
  syncsEachEntry?: boolean;
}

/** A stop waits for the disk only so long. Everything that was acknowledged is synced already. */
const DISK_CLOSE_MS_MAX = 1500;
const MEMBERS_LOOK_MS = 200;
const ORIGIN_LOOK_MS = 20;

export interface NodeParts {
  host: NodeHost;
  platform: NodePlatform;
  /** Default: the production node. */
  variant?: NodeVariant | undefined;
}

interface OpenedParts {
  host: NodeHost;
  platform: NodePlatform;
  variant: NodeVariant;
  disk: NodeDisk;
  keyspace: Keyspace;
  startedAt: number;
}

/** Opens the folder and the ports. When one of them cannot be opened, closes the others and rejects. */
export async function runNode(config: NodeConfig, parts: NodeParts): Promise<RunningNode> {
  const { host, platform, variant = PRODUCTION_VARIANT } = parts;
  const startedAt = platform.clock.now();
  const { watchHistoryBytesMax, keyspaceBytesMax } = config.limits;
  const keyspace = new Keyspace({ historyBytesMax: watchHistoryBytesMax, bytesMax: keyspaceBytesMax });
  let node: RunningNode | null = null;
  const opened = await openNodeDisk(platform, {
    folder: config.dataDir,
    wasMember: config.wasMember,
    segmentBytes: config.logSegmentBytes,
    syncsEachEntry: host.syncsEachEntry,
    faults: config.diskFaults,
    keyspace,
    onFatal: (error) => node?.diskFailed(error),
    onFileLost: (file) => node?.fileLost(file),
    onFaultsChanged: (faults) => node?.diskFaultsChanged(faults),
  });
  const disk = variant.wrapDisk(opened);
  try {
    node = new RunningNode(config, { host, platform, variant, disk, keyspace, startedAt });
    await outlastPromises(platform.markers, config, {
      log: host.log,
      wait: (ms) => wait(platform.foregroundTimers, ms),
    });
    await node.open();
  } catch (error) {
    await disk.close();
    throw error;
  }
  return node;
}

export class RunningNode {
  readonly config: NodeConfig;
  readonly extension: NodeExtension | undefined;
  readonly #host: NodeHost;
  readonly #platform: NodePlatform;
  readonly #variant: NodeVariant;
  readonly #keyspace: Keyspace;
  readonly #disk: NodeDisk;
  readonly #replica: Replica;
  readonly #raft: Raft;
  readonly #origin: ClusterOrigin;
  #ports: { peers: PeerTransport; clients: ClientListener } | null = null;
  #isStopping = false;
  #stopped: Promise<void> | null = null;
  #diskHangs = false;
  #hasFailed = false;

  constructor(config: NodeConfig, { host, platform, variant, disk, keyspace, startedAt }: OpenedParts) {
    const { clock, markers } = platform;
    this.config = config;
    this.#host = host;
    this.#platform = platform;
    this.#variant = variant;
    this.#keyspace = keyspace;
    this.#disk = disk;
    const { recovered, store, snapshots } = disk;
    const isTold =
      recovered.configuration !== null ||
      recovered.entries.some(({ kind }) => kind === EntryKind.configuration);
    const { entries, hasLostMemory } = recovered;
    const voters = isTold
      ? null
      : firstVoters(markers, config, { hasEntries: entries.length > 0, hasLostMemory });
    let raiseDiverged = (message: string): void => {
      throw new Error(message);
    };
    const bounds = {
      ...(voters !== null && { configuration: configurationOf(voters, config) }),
      ...variant.raftOptions(
        (message) => raiseDiverged(message),
        // The replica does not exist yet while the core is being created.
        (decision) => this.#replica?.steps.observeDecision(decision),
      ),
    };
    const raft = createCore({ config, clock, recovered, keyspace, fileNames: markers.fileNames(), bounds });
    this.#raft = raft;
    claimFolder(
      markers,
      config,
      isTold ? raft.configuration : null,
      raft.isRefetching ? undefined : raft.configuration,
    );
    this.#origin = new ClusterOrigin({
      nodeId: config.nodeId,
      markers,
      randomInt: platform.randomInt,
      log: host.log,
      isFounding: !config.join && !raft.isRefetching && raft.status().lastIndex === 0,
      leaderId: () => raft.leaderId,
    });
    if (variant.drawsClusterUid && this.#origin.value === 0 && raft.commitIndex === 0) this.#drawOrigin(raft);
    if (recovered.hasLostMemory) this.#endWithWrongMembers(raft);
    this.#replica = new Replica({
      ...{ config, startedAt, keyspace, recovered, store, snapshots },
      clock,
      loadTimes: disk.loadTimes,
      clockNote: clockNoteOf(markers, host.log),
      origin: this.#origin,
      process: platform.process,
      log: host.log,
      raft,
      forgetLoss: () => disk.forgetLoss(),
      membersStorage: membersStorageOf(markers),
      saveFence: (leaderId) => this.#saveFence(leaderId),
      dial: platform.dial,
      serveHttp: platform.serveHttp({
        status: () => this.status(),
        counters: () => this.#replica.counters,
        raft,
      }),
      advancesTime: variant.advancesTime,
      events: (events) => {
        if (!this.#hasFailed) host.events(events);
      },
      onActive: () => host.onActive?.(),
      powerCut: (seed) => this.#powerCut(seed),
    });
    raiseDiverged = (message) => this.#replica.record({ type: 'alarmRaised', alarm: 'diverged', message });
    const reportStatus = (): void => host.onActive?.();
    this.extension = host.extend?.({ clock, raft, keyspace, replica: this.#replica, reportStatus });
    if (host.hold !== undefined) this.steps.enter(host.hold);
  }

  /** A failure is safe, because a restarted node compares its history again before it serves a default read. [L12] */
  #saveFence(leaderId: NodeId): void {
    this.#disk.saveFence(leaderId).catch((error: unknown) => {
      this.#host.log.warn({ error: String(error) }, 'failed to save the fence in the data directory');
    });
  }

  #drawOrigin(raft: Raft): void {
    const stop = this.#platform.clock.every(ORIGIN_LOOK_MS, () => {
      if (this.#isStopping || raft.commitIndex > 0) stop();
      if (!this.#isStopping && raft.isFirstLeader) this.#origin.draw();
    });
  }

  /** It would wait for its vote for ever. [E14] */
  #endWithWrongMembers(raft: Raft): void {
    const stop = this.#platform.clock.every(MEMBERS_LOOK_MS, () => {
      const { votersInstead: voters, isRefetching } = raft;
      if (this.#isStopping || !isRefetching || voters !== null) stop();
      if (this.#isStopping || voters === null) return;
      void this.#closePorts();
      const names = voters.map((id) => `n${id}`).join(', ');
      const way = 'Stop its service, empty its data directory, and list exactly those members in --peers';
      this.#host.fatal(
        ExitCode.badConfiguration,
        `the cluster's members are ${names}, but this node was started with a different list. ${way}`,
      );
    });
  }

  async open(): Promise<void> {
    const replica = this.#replica;
    const peers = await this.#platform.openPeers({
      origin: this.#origin,
      peers: replica.members.addresses.links(),
      listener: replica.peerListener,
      isFormerMember: (id) => this.#raft.isFormerMember(id),
      removalNotices: this.#createRemovalNotices(),
    });
    const { diskFaults: disk = [], linkFaults: links = [] } = this.config;
    peers.setLinkFaults(links);
    try {
      const clients = await this.#platform.listenForClients(replica.clients);
      this.#ports = { peers, clients };
    } catch (error) {
      await peers.close();
      throw error;
    }
    replica.start(peers, { client: this.clientAddress, peer: this.peerAddress });
    replica.faultsChanged({ disk, links });
  }

  #createRemovalNotices(): RemovalNotices {
    const { nodeId, dataDir } = this.config;
    return new RemovalNotices({
      otherMembers: () => members(this.#raft.configuration).filter((id) => id !== nodeId),
      onChanged: (isRemoved) => {
        const message = isRemoved
          ? `n${nodeId} was removed from the cluster and no longer takes part in elections. Stop it and delete its data directory, ${dataDir}. If it runs as a service, disable the service first. To add this machine again, use --join with a new ID`
          : `a member accepts n${nodeId} again, so the node resumes taking part in elections`;
        this.#host.log.warn({}, message);
        this.#raft.setReportedRemoved(isRemoved);
        if (this.#ports !== null) this.#replica.wake();
      },
    });
  }

  get #open(): { peers: PeerTransport; clients: ClientListener } {
    if (this.#ports === null) throw new Error('the node is not open');
    return this.#ports;
  }

  get clientAddress(): string {
    return this.#open.clients.address;
  }

  get peerAddress(): string {
    return this.#open.peers.address;
  }

  /** True when the log could not be closed in time, because the disk hangs. */
  get diskHangs(): boolean {
    return this.#diskHangs;
  }

  /** Its power was cut or its disk has failed. It tells nothing more, though its process needs a moment to end. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  get isIdle(): boolean {
    return this.#replica.idle.isIdle;
  }

  get steps(): StepMode {
    return this.#replica.steps;
  }

  status(): NodeStatus {
    const status = this.#replica.status();
    const preview = this.#variant.previewState?.(this.#keyspace);
    const injectedDamage = this.#disk.injectedDamage();
    const injectedPlaces = this.#disk.injectedPlaces();
    return {
      ...status,
      ...(preview && { keyspace: { preview, ...status.keyspace } }),
      ...(injectedDamage && { injectedDamage }),
      ...(Object.keys(injectedPlaces).length > 0 && { injectedPlaces }),
    };
  }

  outsideClients(): OutsideClient[] | undefined {
    return this.#platform.isReachable ? this.#replica.outsideClients() : undefined;
  }

  /** Replaces all faults. */
  setFaults(faults: NodeFaults): void {
    this.#replica.faultsChanged(faults);
    this.#disk.setFaults(faults.disk);
    this.#open.peers.setLinkFaults(faults.links);
  }

  /** Called also when a fault ends by itself. */
  diskFaultsChanged(disk: NodeFaults['disk']): void {
    this.#replica.faultsChanged({ ...this.#replica.faults, disk });
  }

  /** Rejects with ActionRefused when the node cannot do it now. */
  act(action: NodeAction): Promise<void> {
    return this.#replica.act(action);
  }

  /** Throws ActionRefused when the range is not valid. */
  readEntries(range: { from: number; count: number }): EntriesRead {
    const read = this.#replica.readEntries(range);
    for (const { index, life } of read.entries)
      if (life.synced !== undefined && this.#disk.isSyncSkipped(index)) life.isSyncSkipped = true;
    return read;
  }

  async #powerCut(seed: number | null): Promise<void> {
    const { raft, disk } = this.status();
    this.#fail();
    const lost: object = JSON.parse(await this.#disk.powerCut(seed));
    // The parent process reads this report to count the discarded entries.
    const report = JSON.stringify({ ...lost, lastIndex: raft.lastIndex, syncedIndex: disk.syncedIndex });
    this.#host.fatal(
      ExitCode.powerCut,
      `power cut (${seed === null ? 'discard' : `seed ${seed}`}): ${report}`,
    );
  }

  diskFailed({ operation, code, message }: LogStoreError): void {
    if (this.#isStopping) return;
    const place = this.#disk.injectedPlaces().failed;
    this.#replica.record({
      type: 'diskFailed',
      operation,
      code,
      message,
      rule: 'W10',
      ...(place && { place }),
    });
    this.#fail();
    this.#host.fatal(
      ExitCode.diskFailed,
      `disk failed: ${code} on ${diskOperationName(operation)}: ${message}`,
    );
  }

  /** Stops the node, because a restart would not find the entries that it writes from now on. [W16] */
  fileLost({ path, how }: LostFile): void {
    if (this.#isStopping) return;
    const message = `${path} was ${how === 'missing' ? 'deleted or moved' : 'replaced'} while the node was running`;
    const code = how === 'missing' ? 'ENOENT' : 'ESTALE';
    this.#replica.record({ type: 'diskFailed', operation: 'stat', code, message, rule: 'W16' });
    this.#fail();
    this.#host.fatal(
      ExitCode.dataLost,
      `${message}. If the data directory was moved, move it back only if the node has not run since, for example by an automatic restart: an outdated directory can lose acknowledged writes. If the node has run, keep its new directory. If files were lost, set the rest aside and recover the node as a member that lost its data`,
    );
  }

  /** Its last words date its death, so they come before any peer notices. */
  #fail(): void {
    this.#replica.flushEvents();
    this.#hasFailed = true;
    void this.#closePorts();
  }

  /** From now on nothing is acknowledged. Resolves when the ports are closed. */
  async #closePorts(): Promise<void> {
    this.#isStopping = true;
    this.#replica.silence();
    await Promise.all([this.#ports?.clients.close(), this.#ports?.peers.close()]);
  }

  /** Hands leadership over, closes the ports and then the log. May be called more than once. */
  stop(reason: string): Promise<void> {
    this.#stopped ??= this.#stop(reason);
    return this.#stopped;
  }

  async #stop(reason: string): Promise<void> {
    if (this.#isStopping) return;
    this.#replica.record({ type: 'stopping', reason });
    if (this.#variant.transfersLeadershipOnStop) await this.#replica.stepDown();
    await this.close();
  }

  /** Closes the ports and then the log, without a transfer of leadership. */
  async close(): Promise<void> {
    await this.#closePorts();
    const closed = this.#replica.closeSnapshots().then(() => this.#disk.close());
    // If the disk hangs, what it has not written was never acknowledged. [W11]
    this.#diskHangs = !(await inTime(closed, DISK_CLOSE_MS_MAX, this.#platform.foregroundTimers));
    this.#replica.flushEvents();
  }
}
