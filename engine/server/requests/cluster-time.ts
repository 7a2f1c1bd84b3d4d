// The cluster's time on this node. Every proposal carries it, and heartbeats and votes tell it to the other nodes. When a
// key's end has come, the leader proposes an entry with the time: keys end by what the log says, never by a clock alone,
// so that they end alike on all nodes. [K7] [K8]

import { ClusterClock, datesAheadOf } from '../../kv/cluster-clock.ts';
import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { CommandResult, OperationResult } from '../../protocol/operations/command.ts';
import { decodeProposal, encodeProposal, restamp } from '../../protocol/operations/command-codec.ts';
import type { Raft } from '../../raft/raft.ts';
import { carriesClocks, type Entry, type Message } from '../../raft/types.ts';
import { asDate, asDates, inClusterTime } from './expiry-translation.ts';

export interface ClusterTimeOptions {
  raft: Raft;
  keyspace: Keyspace;
  clock: Clock;
  ahead?: ClockNote | undefined;
  /** Whether the leader appends an entry when a key is due to expire. Default: true. */
  advancesTime?: boolean | undefined;
}

/** By how many milliseconds the machine's clock is ahead of the cluster's time. It outlasts the process. [K7] */
export interface ClockNote {
  ms: number;
  keep(ms: number): void;
}

export class ClusterTime {
  readonly #raft: Raft;
  readonly #keyspace: Keyspace;
  readonly #clock: ClusterClock;
  readonly #ahead: ClockNote | undefined;
  readonly #advancesTime: boolean;
  /** Index and term of the entry that was proposed because a key's end has come; 0 when none is under way. */
  #index = 0;
  #term = 0;
  /** As of the last `#compareClocks` that found this node leading. */
  #datesAhead = 0;
  /** The clocks are to be compared in the next turn. */
  #isDue = true;
  /** When they were last compared. */
  #wasLeading = false;
  /** `datesAhead` on the leader, as of its last heartbeat. */
  #leaderDatesAhead = 0;

  constructor({ raft, keyspace, clock, ahead, advancesTime = true }: ClusterTimeOptions) {
    this.#raft = raft;
    this.#keyspace = keyspace;
    this.#ahead = ahead;
    this.#advancesTime = advancesTime;
    this.#clock = new ClusterClock({
      wallClock: clock.wallTime,
      elapsedClock: clock.elapsed,
      wasAheadMs: ahead?.ms ?? 0,
    });
  }

  /**
   * Whole milliseconds since 1970, and never before the time in the log. Each proposal asks anew: a process may stand still
   * within a turn, and a key would end early by a time from before its request. [K8]
   */
  now(): number {
    this.#clock.atLeast(this.#keyspace.time);
    if (this.#raft.role === 'leader') this.#clock.lead();
    return this.#clock.now();
  }

  /**
   * By how many milliseconds the wall clocks are ahead of the cluster's time; 0 unless they have jumped. People give the
   * end of a key as a date by these clocks, so the leader translates it. Followers use its difference for replies, so that
   * both agree.
   */
  get datesAhead(): number {
    return this.#wasLeading ? this.#datesAhead : this.#leaderDatesAhead;
  }

  /** Adds this node's clocks to messages that carry them. */
  tell(messages: readonly Message[]): void {
    for (const message of messages) {
      if (carriesClocks(message))
        message.clocks = this.#clock.clocks({ isLeading: message.type === 'Heartbeat' });
    }
  }

  /** Takes the sender's clocks from messages that carry them. */
  heard(message: Message): void {
    if (!carriesClocks(message) || message.clocks === undefined) return;
    const { type, clocks } = message;
    this.#clock.heard(message.from, clocks);
    if (type === 'Heartbeat' && clocks.time > 0) this.#leaderDatesAhead = datesAheadOf(clocks);
  }

  /** Leader: puts its own time into entries that a follower has encoded, and translates dates in them if need be. */
  admit(entries: readonly Entry[]): Entry[] {
    return entries.map((entry) => {
      if (this.datesAhead === 0 && restamp(entry.data, this.now())) return entry;
      const proposal = decodeProposal(entry.data);
      const command = inClusterTime(proposal.command, this.datesAhead);
      return encodeProposal({ ...proposal, command }, this.now());
    });
  }

  /** The result with its dates by the wall clocks, for people. */
  dated(result: CommandResult): CommandResult {
    const { datesAhead } = this;
    return datesAhead === 0 ? result : asDates(result, datesAhead);
  }

  /** A result that was read outside of the log, with the present time and its date by the wall clocks. */
  asOfNow(result: OperationResult): OperationResult {
    return result.type === 'expiry' ? asDate({ ...result, time: this.now() }, this.datesAhead) : result;
  }

  /** To be called some hundred times a second. Looking at every clock in every turn would take a twentieth of all work. */
  tick(): void {
    this.#isDue = true;
  }

  /** Once a turn, before anything is proposed. Proposes the time if a key's end has come, one entry at a time. */
  turnBegins(): void {
    if (this.#isDue || this.#wasLeading !== (this.#raft.role === 'leader')) this.#compareClocks();
    const end = this.#advancesTime ? this.#keyspace.nextEnd : null;
    if (end === null || this.#raft.role !== 'leader' || end > this.now() || this.waitIndex !== 0) return;
    const entry = encodeProposal({ command: { type: 'advanceTime' }, session: null }, this.now());
    const result = this.#raft.propose([entry]);
    if (!result.accepted) return;
    this.#index = result.firstIndex;
    this.#term = result.term;
  }

  #compareClocks(): void {
    this.#isDue = false;
    this.#wasLeading = this.#raft.role === 'leader';
    // On followers too: the clock learns the log's time, and counts on from there if this node has to lead.
    this.now();
    if (this.#wasLeading) this.#datesAhead = this.#clock.datesAhead;
    this.#ahead?.keep(this.#clock.ownAheadMs);
  }

  /** Reads of this turn wait until this entry is applied, so that they see no key whose end has come. 0: none. */
  get waitIndex(): number {
    if (this.#index <= this.#raft.lastApplied || this.#term !== this.#raft.currentTerm) this.#index = 0;
    return this.#index;
  }
}
