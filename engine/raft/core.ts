// The state of one node, grouped as in Figure 2 of the Raft paper. Each group is defined in state/, and the files beside
// this one contain the rules that change it. docs/internals/figure-2.md maps the figure to them.

import { assert } from './assert.ts';
import { Backlog } from './backlog.ts';
import { Configurations } from './configurations.ts';
import { RaftLog } from './log.ts';
import { lostIndexOf } from './loss-entry.ts';
import { PRODUCTION_VARIANT, type RaftOptions, type RaftVariant } from './options.ts';
import { Progress } from './progress.ts';
import { hasLeft, isOnlyVoter, isVoter, members } from './quorum.ts';
import { Disk } from './state/disk.ts';
import { Divergence } from './state/divergence.ts';
import { Election } from './state/election.ts';
import { FastFailover } from './state/fast-failover.ts';
import { LeaderState, type PersistentState, type VolatileState } from './state/figure-2.ts';
import { Forwarding } from './state/forwarding.ts';
import { Heartbeats } from './state/heartbeats.ts';
import { Lease } from './state/lease.ts';
import { Membership } from './state/membership.ts';
import { Outbox } from './state/outbox.ts';
import { PreVoteRetry } from './state/pre-vote-retry.ts';
import { Reads } from './state/reads.ts';
import { Rejoin } from './state/rejoin.ts';
import { Repair } from './state/repair.ts';
import { Transfer } from './state/transfer.ts';
import {
  type Configuration,
  type CoreEvent,
  type Entry,
  EntryKind,
  type HardState,
  type Message,
  type NodeId,
  type ProposalPlace,
  type Role,
} from './types.ts';

type DistributiveOmit<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never;
/** A message without the fields that `send` fills in. `term` defaults to `currentTerm`. */
export type Outgoing = DistributiveOmit<Message, 'from' | 'term'> & { term?: number };

/** Request ids in messages have 48 bits; this leaves room to count on. */
const FIRST_REQUEST_ID_MAX = 2 ** 46;

/** The state that a node recovered from disk at startup. */
export interface RaftStart {
  hardState: HardState;
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  entries: readonly Entry[];
  /** The snapshot's configuration; null or absent when there is no snapshot. [M1] */
  configuration?: Configuration | null;
  /** See Repair.refetchIndex. */
  refetchIndex?: number;
  /** Whether this node was a member and lost its data directory. See Core.rejoin. */
  hasLostMemory?: boolean;
  /** See Divergence.leaderId. */
  divergedFrom?: NodeId;
  /** See Core.lostIndex. */
  lostIndex?: number;
}

export class Core {
  readonly id: NodeId;
  readonly options: RaftOptions & RaftVariant;

  // The state of Figure 2.
  readonly persistent: PersistentState;
  readonly volatile: VolatileState;
  leader = new LeaderState();

  // What the rules of Figure 2 need in addition: a role, timers, the members, and a way to the disk and the network.
  role: Role = 'follower';
  /** The leader of `currentTerm`, or 0 if none is known. */
  leaderId: NodeId = 0;
  /** Ticks since this core was created. */
  tickCount = 0;
  readonly election = new Election();
  readonly heartbeats = new Heartbeats();
  readonly configurations: Configurations;
  readonly disk: Disk;
  readonly outbox = new Outbox();

  // Extensions.
  readonly backlog: Backlog;
  readonly divergence: Divergence;
  readonly fastFailover = new FastFailover();
  readonly forwarding = new Forwarding();
  readonly lease = new Lease();
  /** The last index of an accepted loss, as far as this node knows; 0 for none. See lost-indexes.ts. [W18] */
  lostIndex: number;
  readonly membership = new Membership();
  readonly preVoteRetry = new PreVoteRetry();
  readonly reads = new Reads();
  /** Set while this member is catching up after losing its data directory. [E14] */
  rejoin: Rejoin | null;
  readonly repair: Repair;
  readonly transfer = new Transfer();

  constructor(options: RaftOptions, start: RaftStart) {
    const { hardState, refetchIndex = 0 } = start;
    this.id = options.nodeId;
    this.options = { ...PRODUCTION_VARIANT, ...options };
    const lastIndex = start.lastIncludedIndex + start.entries.length;
    this.repair = new Repair(refetchIndex > lastIndex ? refetchIndex : 0, hardState);
    this.divergence = new Divergence(start.divergedFrom ?? 0);
    this.lostIndex = start.entries.reduce(
      (max, entry) => Math.max(max, lostIndexOf(entry)),
      start.lostIndex ?? 0,
    );
    this.rejoin = start.hasLostMemory === true ? new Rejoin() : null;
    // Lost entries may have replaced some that are still here, so the saved commit index may not fit this log. [C7]
    const commitIndex = this.isRefetching ? start.lastIncludedIndex : hardState.commitIndex;
    const log = new RaftLog({ ...start, commitIndex }, this.options.onViolation);
    this.persistent = { currentTerm: hardState.currentTerm, votedFor: hardState.votedFor, log };
    this.volatile = log;
    this.backlog = new Backlog(log, options.electionTimeoutTicks[0]);
    // The snapshot's index does not count: it may be found damaged at the next start, which then goes by the log alone.
    const stableCommitIndex = this.isRefetching ? 0 : Math.min(hardState.commitIndex, lastIndex);
    this.disk = new Disk({ ...hardState, commitIndex: stableCommitIndex });
    this.configurations = findConfigurations(options, start);
    this.membership.reportedIndex = this.configurations.latestIndex;
    this.membership.configurationIsNew = start.configuration != null || this.configurations.latestIndex > 0;
    // A promise that this node gave before it was restarted may still hold. [R6]
    if (options.leaseClock !== null && hardState.currentTerm > 0) {
      this.lease.promisedUntilTick = options.electionTimeoutTicks[0];
    }
    this.resetElectionTimer();
  }

  get log(): RaftLog {
    return this.persistent.log;
  }

  /** The active configuration: the latest in the log, committed or not. [M1] */
  get configuration(): Configuration {
    return this.configurations.latest;
  }

  get mayCampaign(): boolean {
    if (this.membership.isReportedRemoved) return false;
    const isNeeded = isVoter(this.configuration, this.id) || this.#isRemovalUncommitted;
    // A fenced node that won with its own vote would lift its fence without any comparison. [L12]
    const isAble = isOnlyVoter(this.configuration, this.id)
      ? !this.divergence.isFenced
      : this.disk.isWritable;
    return this.role !== 'leader' && isNeeded && !this.isRefetching && isAble;
  }

  /**
   * The newest configuration removes this voter, but is not committed. The others may lack that entry, and then only
   * this node can be elected. Thesis §4.2.2 [M7]
   */
  get #isRemovalUncommitted(): boolean {
    const { configurations } = this;
    const { commitIndex } = this.volatile;
    return configurations.latestIndex > commitIndex && isVoter(configurations.at(commitIndex), this.id);
  }

  /**
   * Whether entries that this node may have acknowledged are still missing. Voting could then lose them permanently.
   * [E11] [E14]
   */
  get isRefetching(): boolean {
    return this.repair.refetchIndex !== 0 || this.rejoin !== null;
  }

  /**
   * The highest index that a heartbeat may commit. It is normally the whole log, because the leader commits no more
   * than this node has acknowledged. After a loss of entries, which the leader may not know of yet, it is only the part
   * that was compared with the leader's log. [C5]
   */
  get heartbeatCommitMax(): number {
    if (!this.isRefetching) return this.log.lastIndex;
    return this.repair.matchedIndex(this.persistent.currentTerm);
  }

  /** Whether followers compare checksums with their leader. [L12] */
  get comparesHistory(): boolean {
    return this.options.checksumAt !== undefined && this.options.extensions.divergenceFence;
  }

  /** Follower: the index up to which the log is known to equal the leader's; unlimited without comparisons. [L12] */
  get comparedIndex(): number {
    if (!this.comparesHistory) return Number.POSITIVE_INFINITY;
    return this.divergence.matchedIndex(this.leaderId, this.persistent.currentTerm);
  }

  /** See RaftOptions.checksumAt. */
  checksumAt(index: number): number | null {
    return this.options.checksumAt?.(this.log, index) ?? null;
  }

  /** Whether this node is joining and has not received a configuration yet. [M9] */
  get hasNoConfiguration(): boolean {
    return this.configuration.voters.length === 0;
  }

  /** The newest configuration that is committed, as far as this node knows. */
  get committedConfiguration(): Configuration {
    return this.configurations.at(this.volatile.commitIndex);
  }

  get isJoint(): boolean {
    return this.configuration.votersOutgoing.length > 0;
  }

  /** Returns all other members, including learners. */
  peers(): NodeId[] {
    return members(this.configuration).filter((id) => id !== this.id);
  }

  /** Returns all other voters. */
  voterPeers(): NodeId[] {
    return this.peers().filter((id) => isVoter(this.configuration, id));
  }

  /**
   * Creates a follower's progress. It starts as active, so that a new leader does not step down before the first
   * responses.
   */
  newProgress(id: NodeId): Progress {
    const { inflightMessagesMax: messagesMax, inflightBytesMax: bytesMax } = this.options;
    const start = { id, nextIndex: this.log.lastIndex + 1, heardAtTick: this.tickCount };
    return new Progress(start, { messagesMax, bytesMax });
  }

  /** The ticks of silence after which a connected peer counts as down. [E7] [E8] */
  get silenceTicksMax(): number {
    return this.options.electionTimeoutTicks[0] + this.options.leaderPatienceTicks;
  }

  /** After so many ticks without hearing from a leader, this node campaigns. [E2] */
  get campaignAfterTicks(): number {
    // A candidate asks the others only when its own vote is on disk: that may take long, and is no failed campaign.
    const isPatient = this.leaderId !== 0 || (this.role === 'candidate' && !this.election.votes.has(this.id));
    const { leaderPatienceTicks, electionTimeoutTicks } = this.options;
    const backlogTicks = this.backlog.isThere ? electionTimeoutTicks[1] : 0;
    const delayTicks = (isPatient ? leaderPatienceTicks : 0) + backlogTicks + this.fenceDelayTicks;
    return this.election.timeoutTicks + delayTicks;
  }

  /** The ticks by which a fenced node campaigns later than any other node. [L12] */
  get fenceDelayTicks(): number {
    const { leaderPatienceTicks, electionTimeoutTicks } = this.options;
    return this.divergence.isFenced ? electionTimeoutTicks[1] + leaderPatienceTicks : 0;
  }

  /** Leader: returns whether it has heard from the member recently. True for the leader itself. [E8] */
  isActive(id: NodeId): boolean {
    const heardAtTick = id === this.id ? this.tickCount : this.leader.progress.get(id)?.heardAtTick;
    return heardAtTick !== undefined && this.tickCount - heardAtTick < this.silenceTicksMax;
  }

  resetElectionTimer(): void {
    const [min, max] = this.options.electionTimeoutTicks;
    this.election.elapsedTicks = 0;
    this.fastFailover.lostLeaderId = 0;
    this.preVoteRetry.stop();
    this.election.timeoutTicks = min + Math.floor(this.options.random() * (max - min));
  }

  /**
   * Returns a request ID. IDs start at a random value, so that a late response from before a restart matches no
   * request. [R4]
   */
  drawRequestId(): number {
    return 1 + Math.floor(this.options.random() * FIRST_REQUEST_ID_MAX);
  }

  /** Whether a leader is known and this node, as a member, will receive its commits. */
  get hasLeader(): boolean {
    return this.leaderId !== 0 && !this.divergence.isFenced && !hasLeft(this.committedConfiguration, this.id);
  }

  /** Follower: records the log position that the leader assigned to its last `Propose`. [L11] */
  noteProposalPlace({ requestId, firstIndex }: ProposalPlace): void {
    if (this.forwarding.pending?.requestId !== requestId) return;
    this.forwarding.pending = null;
    this.outbox.proposed = { firstIndex, term: this.persistent.currentTerm };
  }

  /** Sends the message as soon as `currentTerm` is durable on this node. [E1] */
  send(outgoing: Outgoing): void {
    const message = this.#address(outgoing);
    if (this.disk.stableTerm === this.persistent.currentTerm) this.outbox.messages.push(message);
    else this.outbox.messagesAfterSync.push(message);
  }

  /** Sends a vote or acknowledgement once all pending disk writes are durable. [E3] [L8] */
  sendAfterSync(outgoing: Outgoing): void {
    this.outbox.messagesAfterSync.push(this.#address(outgoing));
  }

  /** In place: to copy objects of so many shapes is slow. */
  #address(outgoing: Outgoing & { from?: NodeId }): Message {
    outgoing.term ??= this.persistent.currentTerm;
    outgoing.from = this.id;
    return outgoing as Message;
  }

  /** Reports a failed invariant. With the default handler, this throws. */
  violate(message: string): void {
    this.options.onViolation({ kind: 'assertion', message });
  }

  emit(event: CoreEvent): void {
    this.outbox.events.push(event);
  }
}

/** A configuration in the log beats the snapshot's, and that one beats what the node was started with. [M1] */
function findConfigurations(options: RaftOptions, start: RaftStart): Configurations {
  const configurations = new Configurations(
    start.lastIncludedIndex,
    start.configuration ?? options.configuration,
  );
  for (const { index, kind, data } of start.entries) {
    if (kind !== EntryKind.configuration) continue;
    const configuration = options.configurationCodec.decode(data);
    assert(configuration !== null, `the configuration at index ${index} cannot be read`);
    configurations.add(index, configuration);
  }
  return configurations;
}
