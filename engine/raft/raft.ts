// The Raft core as its host sees it. The host calls it with ticks, messages and proposals, carries out each Ready that it
// returns in the order that ready.ts gives, and tells it what has become durable. No I/O, clock or randomness of its own.

import { Core, type RaftStart } from './core.ts';
import { divergeFrom } from './divergence.ts';
import { startPreVote } from './elections.ts';
import { askWhenConnected, leaderConnectionLost } from './fast-failover.ts';
import { idleTicks } from './heartbeats.ts';
import type { LogView } from './log.ts';
import {
  type ChangeResult,
  type ConfigurationChange,
  isCaughtUp,
  proposeConfiguration,
  refusalOfMajority,
  setReportedRemoved,
} from './membership.ts';
import { checkOptions, type RaftOptions } from './options.ts';
import { startPacingInterval, stopPacing } from './pacing.ts';
import type { Progress } from './progress.ts';
import { type ProposeResult, passOn, refusalOf } from './proposals.ts';
import { hasLeft } from './quorum.ts';
import { readIndex } from './reads.ts';
import type { Ready } from './ready.ts';
import { advance, hasReady, takeReady } from './ready-cycle.ts';
import { askWhenReachable } from './rejoin.ts';
import { appendAsLeader, followerConnected, snapshotFailed } from './replication.ts';
import { type InstalledSnapshot, installSnapshot } from './snapshots.ts';
import { type CoreStatus, statusOf } from './status.ts';
import { step } from './step.ts';
import { fireTimer, tick } from './timers.ts';
import { isOvertaken, type TransferRefusal, transferLeadership } from './transfer.ts';
import type { Configuration, Entry, Message, NodeId, Role } from './types.ts';

export class Raft {
  readonly #core: Core;

  constructor(options: RaftOptions, start: RaftStart) {
    checkOptions(options);
    this.#core = new Core(options, start);
  }

  /** One unit of time has passed. After a pause of its process, the host makes up for a few ticks at most. */
  tick(): void {
    tick(this.#core);
  }

  /**
   * For step mode: advances a leader by one heartbeat interval, and another node to its election timeout. That timeout is
   * random, so it is skipped instead of counted: the result must not depend on it.
   */
  fireTimer(): void {
    fireTimer(this.#core);
  }

  /** While suspended, every read needs a round of heartbeats, and no such round counts toward a later lease. [R5] */
  suspendLease(isSuspended: boolean): void {
    const core = this.#core;
    core.lease.isSuspended = isSuspended;
    if (isSuspended) core.lease.end();
  }

  /** The number of ticks that the host may deliver together. */
  get idleTicks(): number {
    return idleTicks(this.#core);
  }

  /** While the host is idle, a leader may use `idleHeartbeatTicks`. */
  setIdle(isIdle: boolean): void {
    this.#core.heartbeats.isIdle = isIdle;
  }

  /** Time that the host does not make up for. It has passed for the followers, so it counts towards the next heartbeat. */
  ticksMissed(count: number): void {
    this.#core.heartbeats.elapsedTicks += count;
  }

  /** A message from a peer. Anything may come, in any order, any number of times. */
  step(message: Message): void {
    step(this.#core, message);
  }

  /** Leader: appends all of the entries, filling in their index and term, or none and says why. */
  propose(entries: readonly Entry[]): ProposeResult {
    const core = this.#core;
    const why = refusalOf(core, entries);
    if (why !== null) return { accepted: false, why };
    const firstIndex = core.log.lastIndex + 1;
    appendAsLeader(core, entries);
    return { accepted: true, firstIndex, term: core.persistent.currentTerm };
  }

  /** Leader: sends deferred entries and starts an interval, which the driver must end within milliseconds. [L13] */
  startPacingInterval(previousIndex: number): void {
    startPacingInterval(this.#core, previousIndex);
  }

  /** Leader: sends deferred entries, and defers none until the next interval. [L13] */
  stopPacing(): void {
    stopPacing(this.#core);
  }

  /** Until it is, this node's messages wait for its disk. [E1] */
  get isTermDurable(): boolean {
    return this.#core.disk.stableTerm === this.#core.persistent.currentTerm;
  }

  /**
   * Follower: passes the entries on to the leader. Where they stand is told in `Ready.proposed`; if the term ends first,
   * never. Call it again only after one of the two. False, without any effect, unless `hasLeader` and `forwarding`.
   */
  passOn(entries: readonly Entry[]): boolean {
    return passOn(this.#core, entries);
  }

  /**
   * Leader: begins a change of members, or says why not. It is in force at once, and done when a configuration that is
   * not joint is committed. If this node stops leading before that, the next leader may complete or undo it.
   */
  proposeConfiguration(change: ConfigurationChange): ChangeResult {
    return proposeConfiguration(this.#core, change);
  }

  /** Asks for a linearizable read; `token` comes back in `Ready.reads`. On a follower the leader is asked. */
  readIndex(token: number): void {
    readIndex(this.#core, token);
  }

  /** Starts an election now, with its pre-vote. No effect on a leader or a node without a vote. */
  campaign(code: 'campaignRequested' | 'clusterStarted' = 'campaignRequested'): void {
    startPreVote(this.#core, { cause: { code }, rule: 'E2' });
  }

  /** Leader: hands leadership to `target`, or (0) to the best follower; steps down when none is up. */
  transferLeadership(target: NodeId): TransferRefusal | null {
    return transferLeadership(this.#core, target);
  }

  /** False while the host's disk takes nothing. See Disk.isWritable. [E13] */
  setEligible(isEligible: boolean): void {
    this.#core.disk.isWritable = isEligible;
  }

  /** The connection to a peer broke: its process has most likely died. [E9] */
  peerLost(peer: NodeId): void {
    const core = this.#core;
    const progress = core.leader.progress.get(peer);
    if (progress !== undefined) progress.isAble = false;
    if (core.role === 'follower' && core.leaderId === peer && peer !== 0) leaderConnectionLost(core);
  }

  /** Bytes of a long message from or to the peer have moved: that counts as hearing from it. [E2] [E8] */
  peerBytesMoved(peer: NodeId): void {
    const core = this.#core;
    const progress = core.leader.progress.get(peer);
    if (progress !== undefined) progress.heardAtTick = core.tickCount;
    else if (core.role === 'follower' && core.leaderId === peer) core.election.elapsedTicks = 0;
  }

  /** A new connection to a peer stands. What was under way on an old one is lost, so the leader probes anew. */
  peerConnected(peer: NodeId): void {
    const core = this.#core;
    core.divergence.resetComparison(peer);
    askWhenConnected(core, peer);
    askWhenReachable(core, peer);
    const progress = core.leader.progress.get(peer);
    if (progress !== undefined) followerConnected(core, progress);
  }

  /** Leader: why the voters could not decide anything without this one now; null when they could. [M8] */
  refusalWithout(id: NodeId): ChangeResult | null {
    const { voters } = this.#core.configuration;
    return refusalOfMajority(
      this.#core,
      voters,
      voters.filter((voter) => voter !== id),
    );
  }

  /** Leader: returns whether the member has caught up enough to be promoted. [M5] */
  isCaughtUp(id: NodeId): boolean {
    return isCaughtUp(this.#core, id);
  }

  /** Whether this node leads and knows that too few voters are reachable and able to write to commit an entry. [M8] */
  get lacksWritableQuorum(): boolean {
    const refusal = this.#core.role === 'leader' ? this.refusalWithout(0) : null;
    return refusal?.accepted === false && refusal.why === 'wouldLoseMajority';
  }

  /** Drops entries up to `index`, which a durable snapshot covers. */
  compact(index: number): void {
    this.#core.log.compact(index);
    this.#core.configurations.compact(index);
  }

  /** Index, term and configuration of the last entry handed to the state machine: those of a snapshot taken now. */
  appliedPoint(): InstalledSnapshot {
    const { log, configurations } = this.#core;
    const index = this.lastApplied;
    return { index, term: log.termAt(index) ?? 0, configuration: configurations.at(index) };
  }

  /** Leader: the host could not send the snapshot that `Ready.snapshotsWanted` asked for. */
  snapshotFailed(follower: NodeId): void {
    snapshotFailed(this.#core, follower);
  }

  /** Replaces the log with a durable snapshot from the leader of `leaderTerm`. Returns false if the log has passed it. */
  installSnapshot(snapshot: InstalledSnapshot, leaderTerm = 0): boolean {
    return installSnapshot(this.#core, snapshot, leaderTerm);
  }

  hasReady(): boolean {
    return hasReady(this.#core);
  }

  /**
   * What the host must do now. Several may be outstanding; `advance` is called for each, in their order. `countMax`
   * limits the committed entries, for a host that has no time to apply more.
   */
  ready(countMax = Number.POSITIVE_INFINITY): Ready {
    return takeReady(this.#core, countMax);
  }

  /** The host is in the middle of a Ready's committed entries. If it stops there, the next Ready has the rest. [C6] */
  appliedUpTo(index: number): void {
    this.#core.log.lastApplied = index;
  }

  /** Everything of this Ready and of all before it is durable. */
  advance(ready: Ready): void {
    advance(this.#core, ready);
  }

  status(): CoreStatus {
    return statusOf(this.#core);
  }

  /** Cheaper than `status`, for what is looked at in every turn. */
  get log(): LogView {
    return this.#core.log;
  }

  /** The leader's records of the other members; empty on any other node. */
  get followers(): Iterable<
    Readonly<
      Pick<Progress, 'id' | 'state' | 'matchIndex' | 'nextIndex' | 'pendingSnapshotIndex' | 'lastLoss'>
    >
  > {
    return this.#core.leader.progress.values();
  }

  get role(): Role {
    return this.#core.role;
  }

  get id(): NodeId {
    return this.#core.id;
  }

  get leaderId(): NodeId {
    return this.#core.leaderId;
  }

  get currentTerm(): number {
    return this.#core.persistent.currentTerm;
  }

  /** Leader: leadership is being handed over, and no proposal is taken meanwhile. [E10] */
  get isTransferring(): boolean {
    return this.#core.transfer.target !== 0;
  }

  /** Leader: a majority, or else a possible successor, has written what this node's own disk has not. [W11] */
  isOvertaken(isOneEnough: boolean): boolean {
    return isOvertaken(this.#core, isOneEnough);
  }

  /** Entries that were lost to corruption, or with the whole folder, are not back yet: this node has no vote. [E11] [E14] */
  get isRefetching(): boolean {
    return this.#core.isRefetching;
  }

  /** Entries that have long been committed are not applied yet. [E15] */
  get hasBacklog(): boolean {
    return this.#core.backlog.isThere;
  }

  /** Whether this node is fenced, because a leader had a different history. [L12] */
  get hasDiverged(): boolean {
    return this.#core.divergence.isFenced;
  }

  /** The last leader that had a different history, or 0 if this node is not fenced. The driver stores it. [L12] */
  get divergedFrom(): NodeId {
    return this.#core.divergence.leaderId;
  }

  /** The host has found that this leader has applied other commands than this node. [L12] */
  divergeFrom(leader: NodeId): void {
    divergeFrom(this.#core, leader);
  }

  /** A number that changes whenever entries have reached the disk of any member, as far as this node knows. */
  get entriesOnDisks(): number {
    const { log, leader } = this.#core;
    let sum = log.stableIndex;
    for (const { matchIndex } of leader.progress.values()) sum += matchIndex;
    return sum;
  }

  /** Leader: of the entries that it has proposed. */
  get uncommittedBytes(): number {
    return this.#core.leader.uncommittedBytes;
  }

  /** Leader: all followers that are there have everything up to this index, or will have it from the snapshot that they are sent. */
  get matchedByAll(): number {
    const core = this.#core;
    const there = [...core.leader.progress.values()].filter(({ id }) => core.isActive(id));
    return Math.min(...there.map((each) => Math.max(each.matchIndex, each.pendingSnapshotIndex)));
  }

  /** It leads, has written the first entry of the log, and that is committed: true of one node only, in one term. */
  get isFirstLeader(): boolean {
    const { role, log } = this.#core;
    return role === 'leader' && this.commitIndex > 0 && log.termAt(1) === this.currentTerm;
  }

  /** A leader is known, and this node will hear from it what is committed: it is not removed. */
  get hasLeader(): boolean {
    return this.#core.hasLeader;
  }

  /** Whether this node's removal is committed, according to its log or its peers. [M7] */
  get isRemoved(): boolean {
    return this.#core.membership.isReportedRemoved || this.isFormerMember(this.#core.id);
  }

  /** Returns whether this node knows that the removal of `id` is committed. [M7] */
  isFormerMember(id: NodeId): boolean {
    return hasLeft(this.#core.committedConfiguration, id);
  }

  setReportedRemoved(isRemoved: boolean): void {
    setReportedRemoved(this.#core, isRemoved);
  }

  /** In force here, committed or not. [M1] */
  get configuration(): Configuration {
    return this.#core.configuration;
  }

  /** Of a member without memory that was started with other members than the cluster has: the true voters. [E14] */
  get votersInstead(): readonly NodeId[] | null {
    return this.#core.rejoin?.votersInstead ?? null;
  }

  get lastApplied(): number {
    return this.#core.volatile.lastApplied;
  }

  /** Of all entries in memory. */
  get logBytes(): number {
    return this.#core.log.bytes;
  }

  /** Where to `compact` so that the newest applied entries, `bytesMax` at most, stay for followers that are a little behind. */
  indexBeforeNewest(bytesMax: number): number {
    return this.#core.log.indexBeforeNewest(bytesMax);
  }

  get commitIndex(): number {
    return this.#core.volatile.commitIndex;
  }
}
