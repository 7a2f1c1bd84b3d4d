// Follows one incident: which faults are active, what the nodes did about them, and whether they have recovered.

import { profileOf, reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { type Action, type ActionRequest, isObserved } from '../model/action.ts';
import { assess } from '../model/assessment.ts';
import {
  type ClusterItem,
  type ClusterView,
  type NodeView,
  paceOf,
  timingOf,
} from '../model/cluster-view.ts';
import { isCovered } from '../model/covered-damage.ts';
import { exitCause } from '../model/exit-cause.ts';
import {
  electionsOf,
  type FaultObservation,
  type IncidentSetup,
  type InjectedFault,
} from '../model/fault-result.ts';
import { entriesBehind } from '../model/lag.ts';
import { leaderOf } from '../model/leader.ts';
import { isDown } from '../model/process-state.ts';
import {
  confirms,
  effectiveState,
  faultsOf,
  followPartition,
  hasBegun,
  noteUse,
  type TrackedFault,
  wasLeaderAt,
} from './active-faults.ts';
import type { Measurements } from './conclusion.ts';
import { findPlace } from './fault-place.ts';
import { firstTrigger, nextTrigger } from './fault-trigger.ts';
import { trimObservations } from './observations.ts';

const LAG_MS_MIN = 150;
/** A node whose disk has failed sends no status, so one that reports this long after a disk error has survived it. */
const SURVIVAL_MS = 500;
/** The rules of recovery events: a torn write at the end of the log, and damage to durable data. */
const TORN_RULE = 'W7';
const DAMAGE_RULES: readonly string[] = ['W8', 'S3'];

type View = Pick<ClusterView, 'at' | 'nodes'>;
type Observed<Kind> = Extract<FaultObservation, { kind: Kind }>;

/** A node that has yet to catch up. */
interface Recovery {
  /** The last index that the node reported before it went down. */
  hadIndex: number;
  /** The last index that it recovered from its disk. */
  startIndex?: number;
  /** The leader's commit index when the node was able to follow again. */
  target?: { index: number; term: number };
  isLagging?: true;
  powerCut?: { seen: Observed<'discarded'>; lastIndex: number };
  detected?: Observed<'damageDetected'>;
  /** Its disk has failed, and its process has not exited yet. */
  isExiting?: boolean;
  wasWiped?: boolean;
  bySnapshot?: boolean;
}

export class Incident {
  readonly startedAt: number;
  endedAt: number | null = null;
  /** Increases whenever something happens that calls for a new read-back. */
  revision = 0;
  readonly #setup: IncidentSetup | undefined;
  /** The term at the start, or the highest that has been won since. */
  #term: number;
  #faults: TrackedFault[] = [];
  #observations: FaultObservation[] = [];
  #electionCount = 0;
  readonly #processes = new Map<NodeId, ProcessView>();
  readonly #recoveries = new Map<NodeId, Recovery>();

  constructor(view: View, startedAt: number, isComparable: boolean) {
    this.startedAt = startedAt;
    const setup = setupOf(view);
    this.#setup = isComparable ? setup : undefined;
    this.#term = setup.term;
    for (const { process } of view.nodes) this.#processes.set(process.nodeId, process);
  }

  /** Whether no fault has been injected or is being injected. */
  get isEmpty(): boolean {
    return this.#faults.length === 0;
  }

  /** Whether a fault of the action has been injected or is being injected. */
  has({ id }: Action): boolean {
    return this.#faults.some(({ fault }) => fault.actionId === id);
  }

  /** A failover has no `actionId`, and needs no `settle`. */
  begin(action: ActionRequest, actionId: number | undefined, view: ClusterView, at: number): TrackedFault[] {
    // An incident that still waits for its verdict continues.
    this.endedAt = null;
    const begun = faultsOf(action).map((own): TrackedFault => {
      const node = nodeIn(view, own.nodeId);
      const before = node?.status;
      // A successor may have been elected by the time that a fault is observed.
      const wasLeader = isObserved(own)
        ? node !== undefined && wasLeaderAt(node, view, at)
        : own.kind === 'failover' || leaderOf(view)?.process.nodeId === own.nodeId;
      const fault: InjectedFault = { ...own, actionId, at, wasLeader, endedAt: null };
      if (own.kind === 'disk' || own.kind === 'powerCut') fault.lastIndex = lastIndexOf(node);
      if (own.kind === 'powerCut' && before?.injectedPlaces?.unsynced)
        fault.place = before.injectedPlaces.unsynced;
      const awaits = firstTrigger(fault);
      if (awaits) fault.awaits = awaits;
      return { fault, appliedAt: null, before, wasSeen: false };
    });
    this.#faults.push(...begun);
    if (actionId === undefined) for (const tracked of begun) this.#apply(tracked, at);
    return begun;
  }

  /** Takes an action that has ended, and drops the faults that were rejected. Returns false for one of another incident. */
  settle(action: Action, at: number): boolean {
    const own = this.#faults.filter(({ fault }) => fault.actionId === action.id);
    const rejectedIds = action.outcome === 'failed' ? (action.failedNodeIds ?? action.nodeIds) : [];
    for (const tracked of own.filter(({ appliedAt }) => appliedAt === null)) {
      const { fault } = tracked;
      if (rejectedIds.includes(fault.nodeId)) this.#faults = this.#faults.filter((each) => each !== tracked);
      else this.#apply(tracked, at);
      if (action.kind !== 'corrupt' || action.record === undefined) continue;
      const { index, file, offsetBytes, outlook, batchEnd } = action.record;
      Object.assign(fault, { index, place: { file, offsetBytes } }, outlook && { outlook });
      tracked.batchEnd = batchEnd;
    }
    return own.length > 0;
  }

  #apply(tracked: TrackedFault, at: number): void {
    const { kind, nodeId } = tracked.fault;
    tracked.appliedAt = at;
    this.revision += 1;
    if (kind === 'wipe') {
      this.#recovery(nodeId).wasWiped = true;
      delete this.#recovery(nodeId).powerCut;
    }
    if (kind !== 'powerCut') return;
    const powerCut = this.#processes.get(nodeId)?.exit?.powerCut;
    const entries = powerCut?.isLossless ? 0 : null;
    const seen = this.#observe({ kind: 'discarded', nodeId, at, entries, bytes: powerCut?.bytes ?? null });
    if (powerCut && entries === null)
      this.#recovery(nodeId).powerCut = { seen, lastIndex: powerCut.lastIndex };
  }

  take(item: ClusterItem, view: View): void {
    if (item.type === 'process') this.#takeProcess(item.process, view);
    if (item.type === 'event') this.takeEvent(item.event);
    if (item.type === 'nodeGone') this.#observe({ kind: 'left', nodeId: item.nodeId, at: view.at });
    for (const tracked of this.#faults) {
      const { fault, before } = tracked;
      if (tracked.appliedAt === null && confirms(item, fault)) this.#apply(tracked, view.at);
      if (item.type === 'clusterAction' && item.action.ends?.includes(fault.actionId ?? 0))
        tracked.isRemoved = true;
      const place = findPlace(fault, before?.injectedPlaces, item);
      const status = item.type === 'status' && item.status.nodeId === fault.nodeId ? item.status : null;
      if (place && !fault.place && place === status?.injectedPlaces?.bitFlip)
        tracked.batchEnd = status.raft.lastIndex;
      if (place) fault.place ??= place;
      if (!status || !fault.place || tracked.batchEnd === undefined) continue;
      if (isCovered(fault.place, tracked.batchEnd, status)) fault.outlook = 'covered';
      if (fault.outlook === 'torn' && status.disk.syncedIndex > tracked.batchEnd) delete fault.outlook;
    }
  }

  /** Ends the faults that are over, and the incident once every node has recovered. */
  update(view: ClusterView, now: number): void {
    const leader = leaderOf(view)?.status;
    if (leader) this.#watchLag(leader, view, now);
    // A leader's status can precede the report of its election.
    if (leader && leader.raft.currentTerm > this.#term)
      this.#elected(leader.nodeId, leader.raft.currentTerm, now);
    for (const [nodeId, recovery] of this.#recoveries) {
      const node = nodeIn(view, nodeId);
      const isRejoining = assess(view).problems.some(
        (each) => each.kind === 'rejoining' && each.nodeId === nodeId,
      );
      if (node === undefined) this.#recoveries.delete(nodeId);
      else if (leader && !isRejoining) this.#watchRecovery(node, recovery, { leader, now });
    }
    for (const tracked of this.#faults) {
      const { fault } = tracked;
      const node = nodeIn(view, fault.nodeId);
      // An idle node reports the use of a fault in its status before the event.
      if (node?.status) noteUse(tracked, node.disk, now);
      this.#watchTrigger(tracked, view);
      if (fault.endedAt !== null || this.#isActive(tracked, view)) continue;
      fault.endedAt = now;
      this.revision += 1;
    }
    const isOver = this.#faults.every(({ fault }) => fault.endedAt !== null);
    const isIntact = this.#recoveries.size === 0 && !view.nodes.some(({ process }) => process.damage);
    this.endedAt = isOver && leader && isIntact ? (this.endedAt ?? now) : null;
  }

  /** Returns a copy that later changes do not affect. */
  describe(): Omit<Measurements, 'id' | 'verdict'> {
    const droppedElections = this.#electionCount - electionsOf({ observations: this.#observations }).length;
    return {
      ...(droppedElections > 0 && { droppedElections }),
      setup: this.#setup,
      startedAt: this.startedAt,
      endedAt: this.endedAt,
      faults: this.#faults.filter(hasBegun).map(({ fault }) => ({ ...fault })),
      observations: this.#observations.map((each) => ({ ...each })).sort((a, b) => a.at - b.at),
    };
  }

  #observe<Observation extends FaultObservation>(observation: Observation): Observation {
    this.#observations = trimObservations([...this.#observations, observation]);
    if (observation.kind === 'leaderElected') this.#electionCount += 1;
    if (observation.kind !== 'lagging') this.revision += 1;
    return observation;
  }

  #recovery(nodeId: NodeId): Recovery {
    const recovery = this.#recoveries.get(nodeId) ?? { hadIndex: 0 };
    this.#recoveries.set(nodeId, recovery);
    return recovery;
  }

  #takeProcess(process: ProcessView, view: View): void {
    const { nodeId, exit } = process;
    const previous = this.#processes.get(nodeId);
    const state = effectiveState(process);
    const before = previous && effectiveState(previous);
    // The end of a silence does not change `process.at`.
    const at = process.state === previous?.state ? view.at : process.at;
    this.#processes.set(nodeId, process);
    if (before === state || before === undefined) return;
    if (state === 'running' && before === 'paused') this.#observe({ kind: 'resumed', nodeId, at });
    if (state === 'starting' && exit !== null) this.#observe({ kind: 'restarted', nodeId, at });
    for (const tracked of this.#faults) {
      if (state !== 'starting' || tracked.fault.nodeId !== nodeId) continue;
      delete tracked.batchEnd;
      if (tracked.fault.outlook === 'torn') delete tracked.fault.outlook;
    }
    if (state === 'running' || state === 'starting') return;
    const recovery = this.#recovery(nodeId);
    delete recovery.target;
    if (state === 'paused' || exit === null || exit.reason === WIPED) return;
    delete recovery.startIndex;
    delete recovery.isExiting;
    recovery.hadIndex = Math.max(recovery.hadIndex, lastIndexOf(nodeIn(view, nodeId)));
    const cause = exitCause(exit);
    this.#observe({ kind: 'exited', nodeId, at: exit.at, cause, code: exit.code });
  }

  takeEvent({ nodeId, at, event }: Omit<NodeEvent, 'sequence'>): void {
    switch (event.type) {
      case 'diskFailed':
        if (this.#processes.get(nodeId)?.state === 'running') this.#recovery(nodeId).isExiting = true;
        this.#observe({ kind: 'diskError', nodeId, at, operation: event.operation, code: event.code });
        break;
      case 'faultsChanged':
        for (const tracked of this.#faults)
          if (tracked.fault.nodeId === nodeId) noteUse(tracked, event.faults.disk, at);
        break;
      case 'alarmRaised':
      case 'alarmCleared':
        this.#observe({ kind: event.type, nodeId, at, alarm: event.alarm });
        break;
      case 'snapshotFailed':
        this.#observe({ kind: event.type, nodeId, at });
        break;
      case 'transferStarted':
        this.#observe({ kind: 'leadershipTransfer', nodeId, at, to: event.target });
        break;
      case 'roleChanged':
        if (event.from === 'leader') this.#observe({ kind: 'steppedDown', nodeId, at });
        break;
      case 'leaderElected':
        this.#elected(nodeId, event.term, at);
        break;
      case 'logTruncated':
        this.#observe({ kind: 'truncated', nodeId, at, entries: event.toIndex - event.fromIndex + 1 });
        break;
      case 'snapshotInstalled': {
        const recovery = this.#recoveries.get(nodeId);
        if (recovery !== undefined) recovery.bySnapshot = true;
        break;
      }
      case 'recovery':
        // A node reports covered damage at every start, until compaction deletes the segment.
        if (event.isCovered) break;
        // Damage to the last batch looks like a torn write.
        if (DAMAGE_RULES.includes(event.rule) || (this.#isCorrupted(nodeId) && event.rule === TORN_RULE))
          this.#recovery(nodeId).detected ??= this.#observe({
            kind: 'damageDetected',
            nodeId,
            at,
            index: null,
          });
        break;
      case 'started':
        this.#started(nodeId, event.lastIndex);
        break;
    }
  }

  /** A node wins a term only once between two starts. After a lying fsync, it can win that term again. */
  #elected(nodeId: NodeId, term: number, at: number): void {
    const last = this.#observations.findLast(
      (each) => each.nodeId === nodeId && (each.kind === 'leaderElected' || each.kind === 'restarted'),
    );
    if (last?.kind === 'leaderElected' && last.term === term) last.at = at;
    else this.#observe({ kind: 'leaderElected', nodeId, at, term });
    this.#term = Math.max(this.#term, term);
  }

  #isCorrupted(nodeId: NodeId): boolean {
    const cause = this.#processes.get(nodeId)?.damage?.cause;
    return cause === 'corruption' || cause === 'bitFlip';
  }

  #started(nodeId: NodeId, lastIndex: number): void {
    if (!this.#processes.has(nodeId)) return;
    const recovery = this.#recovery(nodeId);
    const { powerCut, detected } = recovery;
    recovery.startIndex = lastIndex;
    // Entries that were lost to corruption cannot be told from those that the power cut discarded.
    if (powerCut !== undefined && !this.#isCorrupted(nodeId))
      powerCut.seen.entries = Math.max(0, powerCut.lastIndex - lastIndex);
    delete recovery.powerCut;
    recovery.hadIndex = Math.max(recovery.hadIndex, this.#processes.get(nodeId)?.damage?.index ?? 0);
    // The log can end before the corrupted entry, as with a torn batch, or after it, at a snapshot.
    const corrupted = this.#faults.flatMap(({ fault }) =>
      fault.kind === 'corrupt' && fault.nodeId === nodeId && fault.endedAt === null
        ? (fault.index ?? [])
        : [],
    );
    const isAtDamage = corrupted.length === 0 || corrupted.includes(lastIndex + 1);
    if (detected && isAtDamage && lastIndex < recovery.hadIndex) detected.index ??= lastIndex + 1;
  }

  #watchTrigger({ fault, before, appliedAt }: TrackedFault, view: View): void {
    if (appliedAt === null || fault.awaits === undefined) return;
    const statusOf = (nodeId: NodeId) => nodeIn(view, nodeId)?.status;
    const awaits = nextTrigger(fault, { before, statusOf, observations: this.#observations });
    if (awaits !== fault.awaits) this.revision += 1;
    if (awaits) fault.awaits = awaits;
    else delete fault.awaits;
  }

  #watchLag({ raft }: NodeStatus, view: View, now: number): void {
    for (const follower of raft.progress) {
      const { id: nodeId, lagMs } = follower;
      const entries = entriesBehind(view, follower) ?? 0;
      const state = nodeIn(view, nodeId)?.process.state;
      if (entries === 0 || lagMs < LAG_MS_MIN * (paceOf(view) ?? 1)) continue;
      if ((state !== 'running' && state !== 'paused') || !this.#isImpaired(nodeId)) continue;
      const recovery = this.#recovery(nodeId);
      if (!recovery.isLagging) this.#observe({ kind: 'lagging', nodeId, at: now });
      recovery.isLagging = true;
    }
  }

  #watchRecovery(
    { process, status }: NodeView,
    recovery: Recovery,
    { leader, now }: { leader: NodeStatus; now: number },
  ): void {
    if (effectiveState(process) !== 'running' || status === null || recovery.isExiting) return;
    const { nodeId } = process;
    const { isLagging, startIndex, hadIndex } = recovery;
    if (isLagging && this.#isImpaired(nodeId)) return;
    const { currentTerm: term, commitIndex } = leader.raft;
    if (recovery.target?.term !== term) recovery.target = { term, index: commitIndex };
    const { raft, disk } = status;
    const follows = raft.currentTerm === term && raft.leaderId === leader.nodeId && raft.refetching === null;
    const storedIndex = reports(status, 'log') ? disk.syncedIndex : raft.lastApplied;
    if (!follows || Math.min(raft.commitIndex, storedIndex) < recovery.target.index) return;
    const to = Math.min(hadIndex, disk.syncedIndex);
    const wasDamaged = recovery.detected !== undefined || recovery.wasWiped;
    const bySnapshot = recovery.bySnapshot === true;
    if (wasDamaged && startIndex !== undefined && startIndex < to && leader.nodeId !== nodeId) {
      this.#observe({
        kind: 'repaired',
        nodeId,
        at: now,
        from: startIndex + 1,
        to,
        leader: leader.nodeId,
        bySnapshot,
      });
    }
    this.#observe({
      kind: 'caughtUp',
      nodeId,
      at: now,
      index: raft.commitIndex,
      ...(bySnapshot && { bySnapshot }),
    });
    this.#recoveries.delete(nodeId);
  }

  /** Whether an active fault can keep the node from following. */
  #isImpaired(nodeId: NodeId): boolean {
    return this.#faults.some(({ fault }) => {
      if (fault.endedAt !== null || fault.kind === 'corrupt') return false;
      if (fault.kind === 'partition')
        return fault.groups.some((side) => side.includes(fault.nodeId) && side.includes(nodeId));
      const peers = fault.kind === 'link' ? fault.links.map((link) => link.fault.peer) : [];
      return fault.nodeId === nodeId || peers.includes(nodeId);
    });
  }

  #isActive(tracked: TrackedFault, view: ClusterView): boolean {
    const { fault, appliedAt } = tracked;
    if (appliedAt === null) return true;
    if (fault.kind === 'failover') return view.failovers.at(-1)?.gapMs === null;
    if (fault.kind === 'partition') return followPartition(fault, view, appliedAt);
    const node = nodeIn(view, fault.nodeId);
    if (node === undefined) return false;
    if (fault.kind === 'corrupt') return fault.outlook !== 'covered' && node.process.damage !== undefined;
    if (fault.kind !== 'disk' && fault.kind !== 'link') return effectiveState(node.process) !== 'running';
    const isReported = [...node.disk, ...node.links].some(({ actionId }) => actionId === fault.actionId);
    tracked.wasSeen ||= isReported;
    // A node's reply can arrive before its report of the fault.
    const isEarly =
      !tracked.wasSeen && node.process.state === 'running' && (node.status?.at ?? 0) <= appliedAt;
    const mayExit = (node.status?.at ?? 0) <= (tracked.usedUpAt ?? -Infinity) + SURVIVAL_MS;
    const isExiting = fault.kind === 'disk' && (mayExit || this.#recoveries.get(fault.nodeId)?.isExiting);
    return isReported || isEarly || (isExiting === true && !isDown(node));
  }
}

function setupOf(view: View): IncidentSetup {
  const statuses = view.nodes.flatMap(({ status, lastWords }) => status ?? lastWords ?? []);
  const highestTerm = Math.max(0, ...statuses.map(({ raft }) => raft.currentTerm));
  return {
    nodes: view.nodes.length,
    term: leaderOf(view)?.status?.raft.currentTerm ?? highestTerm,
    pace: paceOf(view) ?? 1,
    timing: statuses.some((status) => profileOf(status).unsupported.timing) ? null : timingOf(view),
  };
}

function nodeIn(view: View, nodeId: NodeId): NodeView | undefined {
  return view.nodes.find(({ process }) => process.nodeId === nodeId);
}

function lastIndexOf(node: NodeView | undefined): number {
  return (node?.status ?? node?.lastWords)?.raft.lastIndex ?? 0;
}
