// Times failovers as an outside client sees them: from the last acknowledged write under the old leader to the
// first one under the next.
//
// While clients write, the times of their acknowledgements are used. On an idle cluster nobody would notice when writes work
// again. So during an outage the stopwatch itself sends linearizable reads: a new leader answers none before a majority has
// written an entry of its term [R1], and reads leave nothing in the log.
// Such a gap starts when the panel killed or paused the leader, or when it lost its majority (others died, or links were cut).
// Without such a cause it starts when the loss was noticed, by the end of the leader's process or the start of an election,
// and is a little too short, unless a write that was waiting shows its real length. `measuredFrom` says so.

import type { Timer } from '../../../engine/client/timer.ts';
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import { eventReasonText } from '../../../engine/protocol/control/reason-text.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FailoverGap } from '../../analysis/model/cluster-view.ts';
import { type Undone, WaitingWrites } from './waiting-writes.ts';

/** A client counts as writing when it was acknowledged this shortly before the loss. */
const RECENT_MS_MAX = 250;
const PROBE_INTERVAL_MS_MIN = 8;
const PROBES_IN_FLIGHT_MAX = 40;
/** While a loss is only suspected, one question is enough: most such elections lead nowhere. */
const PROBES_SUSPECTED_MAX = 1;
const PROBE_DEADLINE_MS_MIN = 320;
const PROBE_DEADLINE_MS_MAX = 5_000;
/** When the panel has disrupted the leader, a loss within this time was caused by that. */
const DISRUPTION_MS_MAX = 1_000;
/** A new leader may answer before the end of the old one is known. The report waits so long for the cause. */
const CAUSE_MS_MAX = 100;

export interface Acknowledgement {
  /** When the write was sent and when its reply came: milliseconds since the epoch. */
  startedAt: number;
  at: number;
  /** Who has answered. That may be a follower which has passed the write on, as all members of etcd do. */
  nodeId: NodeId | null;
  term: number | null;
}

/** The answer to a probe: which node it came from, and when. */
export type ProbeAnswer = Omit<Acknowledgement, 'term'>;

export interface FailoverStopwatchOptions {
  /** Milliseconds since the epoch, with a fraction. */
  now: () => number;
  /** One linearizable read; rejects when it was not answered in time. `lostTerm`: that of the leader who is missed. */
  probe: (deadlineMs: number, lostTerm: number) => Promise<ProbeAnswer>;
  /** Whether clients are known to write without a pause. Otherwise their last acknowledgement tells. */
  isLoaded?: () => boolean;
  /** Called when a gap opens and again when it closes, with the same id. */
  onFailover: (gap: FailoverGap) => void;
}

interface Outage {
  since: number;
  /** When the loss was noticed. */
  openedAt: number;
  cause: string;
  /** The cause is the old leader's own end, not what others did about it. */
  isExplained: boolean;
  from: { nodeId: NodeId; term: number };
  /** The lost leader's term. `from.term` is lower if the cluster has lost that term. */
  fromTerm: number;
  hasRestart?: true;
  /** Certain: the leader is gone. Otherwise an election was merely tried. */
  certain: boolean;
  /** Whether the leader was paused. If it is resumed early, it goes on in its term. */
  pause: 'no' | 'paused' | 'resumed';
  lastAcknowledgedAt: number;
  measuredFrom: FailoverGap['measuredFrom'];
  /** The last acknowledgement before it, however long before. */
  lastWriteAt: number;
  /** 0 until it was reported. */
  id: number;
}

export class FailoverStopwatch {
  readonly #options: FailoverStopwatchOptions;
  /** `isGuessed`: it has answered first in that term, and the election is not known yet. */
  #leader: { nodeId: NodeId; term: number; isGuessed?: true } | null = null;
  #lastAcknowledgedAt = Number.NEGATIVE_INFINITY;
  #disruption: { nodeId: NodeId; at: number } | null = null;
  /** Nodes that cannot lead at the moment, and since when. */
  readonly #withoutMajority = new Map<NodeId, number>();
  #outage: Outage | null = null;
  /** An outage that has ended before its cause was known. */
  #unexplained: { outage: Outage; ack: Acknowledgement; timer: Timer } | null = null;
  /** The delay that a slowed cluster adds to a forwarded request. It extends each limit that covers messages. */
  #delayMs = 0;
  #gapsCount = 0;
  #probesInFlight = 0;
  #timer: Timer | null = null;
  #closed = false;
  #isPaused = false;
  readonly #waiting: WaitingWrites;

  constructor(options: FailoverStopwatchOptions) {
    this.#options = options;
    this.#waiting = new WaitingWrites(options.onFailover);
  }

  /** A write of any client was acknowledged. */
  acknowledged(ack: Acknowledgement): void {
    this.#take(ack);
    this.#waiting.acknowledged(ack);
  }

  /** A client's write, sent at that time, has an unknown outcome; or its request has failed. */
  unanswered(startedAt: number, outcome: Undone = 'unknown'): void {
    this.#waiting.unanswered({ startedAt, at: this.#options.now() }, outcome);
  }

  #take(ack: Acknowledgement, { isWrite } = { isWrite: true }): void {
    const outage = this.#outage;
    if (outage === null) {
      this.#acknowledgedWithoutOutage(ack);
      return;
    }
    // A probe tells no term, and goes to the leader where there is one.
    if (this.#isUnderNextLeader(ack, outage.from) || (ack.term === null && isFromOther(ack, outage.from))) {
      this.#resolve(outage, ack);
    } else if (!outage.certain && ack.startedAt >= outage.since) {
      // The election led nowhere: the leader still serves.
      this.#end();
      if (isWrite) this.#lastAcknowledgedAt = ack.at;
    } else if (outage.pause === 'resumed') {
      // Resumed before the others elected a new leader.
      this.#resolve(outage, ack);
    } else if (isWrite && ack.at > outage.lastAcknowledgedAt && this.#wasUnderWay(outage, ack)) {
      outage.lastAcknowledgedAt = ack.at;
      outage.measuredFrom = 'acknowledgement';
    }
  }

  /** A repeated write that the old leader had committed gets its first reply again, with the old term, from the new one. */
  #isUnderNextLeader(ack: Acknowledgement, from: { nodeId: NodeId; term: number }): boolean {
    if (ack.term !== null && ack.term > from.term) return true;
    return ack.nodeId === this.#leaderAfter(from)?.nodeId;
  }

  #leaderAfter({ term }: { term: number }): { nodeId: NodeId; term: number } | null {
    return this.#leader !== null && this.#leader.term > term ? this.#leader : null;
  }

  /** The reply was on its way when the leader was lost. One that is elected again also answers writes of its former term. */
  #wasUnderWay({ certain, from, openedAt }: Outage, ack: Acknowledgement): boolean {
    const leadsAgain = this.#leader?.nodeId === from.nodeId && this.#leader.term > from.term;
    // Another node may have passed it on, or lead already.
    return !leadsAgain && !isFromOther(ack, from) && (!certain || ack.at - openedAt <= RECENT_MS_MAX);
  }

  /** The panel is about to kill, stop or pause this node. */
  disrupted(nodeId: NodeId): void {
    this.#disruption = { nodeId, at: this.#options.now() };
  }

  /** These nodes exchange messages with no majority, and all others do. To be called when that may have changed. */
  withoutMajority(nodeIds: readonly NodeId[]): void {
    for (const nodeId of this.#withoutMajority.keys()) {
      if (!nodeIds.includes(nodeId)) this.#withoutMajority.delete(nodeId);
    }
    for (const nodeId of nodeIds) {
      if (!this.#withoutMajority.has(nodeId)) this.#withoutMajority.set(nodeId, this.#options.now());
    }
  }

  /** To be called for each event of a node. */
  event({ nodeId, event }: NodeEvent): void {
    if (event.type === 'roleChanged' && event.to === 'leader') this.#elected({ nodeId, term: event.term });
    if (event.type === 'started' && this.#outage !== null) this.#outage.hasRestart = true;
    // From here on it takes no writes, though it answers reads. [E10]
    if (event.type === 'transferStarted') this.disrupted(nodeId);
    if (event.type === 'transferEnded' && !event.completed) this.#disruption = null;
    const cause = endIn(nodeId, event);
    if (cause !== null) {
      this.#explain(nodeId, cause);
      if (this.#leader?.nodeId === nodeId) this.#lost(cause, { certain: true, explained: true });
    }
    // One that is cut off says nothing about the leader of the others.
    const isCutOff = this.#withoutMajority.has(nodeId);
    if (
      event.type === 'electionStarted' &&
      !isCutOff &&
      this.#leader !== null &&
      this.#leader.nodeId !== nodeId
    ) {
      this.#lost(`n${nodeId} started an election: ${eventReasonText(event)}`, { certain: false });
    }
  }

  /** To be called when the state of a node's process has changed. */
  process(process: ProcessView): void {
    const { nodeId, state, exit } = process;
    this.#delayMs = 2 * durationsOf(process).roundTripMs;
    const outage = this.#outage;
    if (outage?.pause === 'paused' && outage.from.nodeId === nodeId && state === 'running') {
      outage.pause = 'resumed';
      this.#leader ??= outage.from;
      return;
    }
    const isDead = state === 'crashed' || state === 'stopped';
    if (!isDead && state !== 'paused') return;
    const cause = isDead ? `n${nodeId}: ${exit?.reason ?? state}` : `n${nodeId} was paused`;
    this.#explain(nodeId, cause);
    if (this.#leader?.nodeId === nodeId)
      this.#lost(cause, { certain: true, explained: true, pause: isDead ? 'no' : 'paused' });
  }

  /** All nodes are about to start anew, which is no failover. But a gap that was told to have begun lasts until it ends. */
  allRestart(): void {
    if (this.#outage?.certain !== true) this.forget();
  }

  /** To be called when a new cluster begins. An outage that has not ended is forgotten. */
  forget(): void {
    this.#leader = null;
    this.#disruption = null;
    this.#withoutMajority.clear();
    if (this.#unexplained !== null) clearTimeout(this.#unexplained.timer);
    this.#unexplained = null;
    this.#waiting.forget();
    this.#end();
    this.#lastAcknowledgedAt = Number.NEGATIVE_INFINITY;
  }

  /** While paused, the stopwatch follows elections, but sends no probes and opens no gaps. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
  }

  close(): void {
    this.#closed = true;
    this.forget();
  }

  #acknowledgedWithoutOutage(ack: Acknowledgement): void {
    const from = this.#leader;
    if (from !== null && this.#isUnderNextLeader(ack, from)) {
      // The next leader answers before its election and the end of the old one are known.
      const nodeId = ack.nodeId ?? from.nodeId;
      const how = {
        cause: `n${nodeId} took over`,
        isExplained: false,
        certain: true,
        pause: 'no',
      } as const;
      // It is not known when the outage began, but this write has been waiting since it was sent.
      const outage = this.#newOutage(from, how, ack.startedAt);
      this.#leader = { nodeId, term: ack.term ?? from.term, isGuessed: true };
      this.#awaitExplanation(outage, ack);
    }
    // A follower may have passed it on, or a new leader has repeated the reply: certain is that it was written after it was sent.
    const isUnsure = this.#leader !== null && isFromOther(ack, this.#leader);
    this.#lastAcknowledgedAt = Math.max(this.#lastAcknowledgedAt, isUnsure ? ack.startedAt : ack.at);
  }

  /** The reason for the old leader's end is known now. */
  #explain(nodeId: NodeId, cause: string): void {
    for (const outage of [this.#outage, this.#unexplained?.outage]) {
      if (outage?.from.nodeId !== nodeId || outage.isExplained) continue;
      outage.cause = cause;
      outage.isExplained = true;
    }
    this.#reportExplained();
  }

  #awaitExplanation(outage: Outage, ack: Acknowledgement): void {
    this.#reportUnexplained();
    this.#waiting.gapEnds(ack.at, outage.lastWriteAt);
    const timer = setTimeout(() => this.#reportUnexplained(), CAUSE_MS_MAX);
    this.#unexplained = { outage, ack, timer };
    this.#reportExplained();
  }

  #reportExplained(): void {
    const { outage, ack } = this.#unexplained ?? {};
    if (!outage?.isExplained || ack === undefined) return;
    if (this.#nextTerm(outage, ack) !== null) this.#reportUnexplained();
  }

  #reportUnexplained(): void {
    if (this.#unexplained === null) return;
    const { outage, ack, timer } = this.#unexplained;
    clearTimeout(timer);
    this.#unexplained = null;
    // An election was tried, and a follower has answered the probe.
    if (!outage.certain && this.#nextTerm(outage, ack) === null) return;
    this.#report(outage, ack);
  }

  #newOutage(
    from: { nodeId: NodeId; term: number },
    how: Pick<Outage, 'cause' | 'isExplained' | 'certain' | 'pause'>,
    noticedAt = this.#options.now(),
  ): Outage {
    const now = this.#options.now();
    const isDisrupted =
      this.#disruption?.nodeId === from.nodeId &&
      now - this.#disruption.at <= DISRUPTION_MS_MAX + this.#delayMs;
    const struckAt = isDisrupted ? this.#disruption?.at : undefined;
    const lostAt = this.#withoutMajority.get(from.nodeId);
    const since = Math.min(struckAt ?? noticedAt, lostAt ?? noticedAt, noticedAt);
    const silentMs = since - this.#lastAcknowledgedAt;
    const isWriting = this.#options.isLoaded?.()
      ? Number.isFinite(silentMs)
      : silentMs <= RECENT_MS_MAX + this.#delayMs;
    this.#waiting.gapBegins(since);
    return {
      ...how,
      from,
      fromTerm: from.term,
      since,
      openedAt: now,
      lastAcknowledgedAt: isWriting ? this.#lastAcknowledgedAt : since,
      measuredFrom: isWriting ? 'acknowledgement' : 'loss',
      lastWriteAt: this.#lastAcknowledgedAt,
      id: 0,
    };
  }

  #elected(leader: { nodeId: NodeId; term: number }): void {
    const [before, outage] = [this.#leader, this.#outage];
    // After a lying fsync, restarted nodes can elect a leader in a term that was already used.
    if (outage?.hasRestart && before === null && leader.term <= outage.from.term)
      outage.from = { ...outage.from, term: leader.term - 1 };
    if (before?.isGuessed && leader.term === before.term) this.#leader = leader;
    if (before !== null && leader.term <= before.term) return;
    // When it is the same node in a higher term, it was not lost in between: there would have been an event.
    if (before !== null && before.nodeId !== leader.nodeId) {
      this.#lost(`n${leader.nodeId} was elected in term ${leader.term}`, { certain: true });
    }
    this.#leader = leader;
    // A majority has voted for it.
    this.#withoutMajority.delete(leader.nodeId);
    this.#reportExplained();
  }

  /** Opens an outage, or makes a suspected one certain. `explained`: by the old leader's own end. */
  #lost(
    cause: string,
    {
      certain,
      explained = false,
      pause = 'no',
    }: { certain: boolean; explained?: boolean; pause?: Outage['pause'] },
  ): void {
    const from = this.#leader;
    if (this.#closed || from === null) return;
    if (this.#isPaused) {
      if (certain) this.#leader = null;
      return;
    }
    if (this.#outage === null) {
      this.#outage = this.#newOutage(from, { cause, isExplained: explained, certain, pause });
      this.#scheduleProbe(this.#outage);
    } else if (certain && !this.#outage.certain) {
      this.#outage.certain = true;
      this.#outage.pause = pause;
    }
    if (certain) {
      this.#leader = null;
      this.#report(this.#outage, null);
    }
  }

  #resolve(outage: Outage, ack: Acknowledgement): void {
    this.#end();
    this.#awaitExplanation(outage, ack);
    this.#lastAcknowledgedAt = ack.at;
  }

  /** The term that writes work in again: the reply's own, unless that is of an older write. */
  #nextTerm({ from, pause }: Outage, ack: Acknowledgement): number | null {
    if (ack.term !== null && (ack.term > from.term || pause === 'resumed')) return ack.term;
    return this.#leaderAfter(from)?.term ?? null;
  }

  #nextLeader(outage: Outage, ack: Acknowledgement): NodeId | null {
    const term = this.#nextTerm(outage, ack);
    if (term === outage.from.term) return outage.from.nodeId;
    return this.#leader?.term === term ? this.#leader.nodeId : (ack.nodeId ?? this.#leader?.nodeId ?? null);
  }

  #report(outage: Outage, ack: Acknowledgement | null): void {
    // A gap that has ended before its beginning was reported is reported only once.
    const isNew = outage.id === 0;
    if (isNew) outage.id = ++this.#gapsCount;
    if (!isNew && ack === null) return;
    const gap: FailoverGap = {
      id: outage.id,
      lastAcknowledgedAt: outage.lastAcknowledgedAt,
      firstAcknowledgedAt: ack?.at ?? null,
      gapMs: ack === null ? null : Math.max(0, ack.at - outage.lastAcknowledgedAt),
      measuredFrom: outage.measuredFrom,
      cause: outage.cause,
      fromLeader: outage.from.nodeId,
      fromTerm: outage.fromTerm,
      toLeader: ack === null ? null : this.#nextLeader(outage, ack),
      toTerm: ack === null ? null : this.#nextTerm(outage, ack),
    };
    if (ack !== null) this.#waiting.reported(gap);
    this.#options.onFailover(gap);
  }

  #end(): void {
    this.#outage = null;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  /** The longer it lasts, the less often it asks: a cluster without a majority may stay so for hours. */
  #scheduleProbe(outage: Outage): void {
    const elapsedMs = this.#options.now() - outage.since;
    const deadlineMs =
      this.#delayMs + Math.min(PROBE_DEADLINE_MS_MAX, Math.max(PROBE_DEADLINE_MS_MIN, elapsedMs));
    const intervalMs = Math.max(PROBE_INTERVAL_MS_MIN, deadlineMs / PROBES_IN_FLIGHT_MAX);
    const probesMax = outage.certain ? PROBES_IN_FLIGHT_MAX : PROBES_SUSPECTED_MAX;
    if (!this.#isPaused && this.#probesInFlight < probesMax) this.#probe(deadlineMs, outage.from.term);
    this.#timer = setTimeout(() => {
      if (this.#outage === outage) this.#scheduleProbe(outage);
    }, intervalMs);
  }

  #answered(answer: ProbeAnswer): void {
    const outage = this.#outage;
    if (outage === null) return;
    // What was asked after the loss is not answered without the next leader, whoever passes the answer on.
    const next =
      outage.certain && answer.startedAt >= outage.openedAt ? this.#leaderAfter(outage.from) : null;
    const term = this.#leader?.nodeId === answer.nodeId ? this.#leader.term : (next?.term ?? null);
    // The lost leader may still answer. That does not end the outage.
    const isFromLost = outage.certain && outage.pause !== 'resumed' && answer.nodeId === outage.from.nodeId;
    if (isFromLost && (term ?? 0) <= outage.from.term) return;
    this.#take({ ...answer, term }, { isWrite: false });
  }

  #probe(deadlineMs: number, lostTerm: number): void {
    this.#probesInFlight += 1;
    this.#options
      .probe(deadlineMs, lostTerm)
      .then(
        (answer) => this.#answered(answer),
        // During an outage no answer is expected.
        () => undefined,
      )
      .finally(() => {
        this.#probesInFlight -= 1;
      });
  }
}

/** Why a node does not lead any more, from its own event. Null for other events. */
function endIn(nodeId: NodeId, event: NodeEvent['event']): string | null {
  if (event.type === 'transferEnded' && event.completed)
    return `n${nodeId} transferred leadership to n${event.target}`;
  if (event.type !== 'roleChanged' || event.from !== 'leader') return null;
  return `n${nodeId} stepped down: ${eventReasonText(event)}`;
}

function isFromOther({ nodeId }: Acknowledgement, from: { nodeId: NodeId }): boolean {
  return nodeId !== null && nodeId !== from.nodeId;
}
