// Times failovers as a client sees them: from the last write that the lost leader acknowledged to the first reply under
// its successor. Because the cluster may be idle, it also requests linearizable reads (probes) until one is answered. A
// new leader answers none before it has committed an entry of its term [R1], and a read leaves nothing in the log.
// Reports about nodes and replies arrive over different connections, so either can be the first sign of a failover.

import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ActionRequest } from '../model/action.ts';
import { type ClusterView, type FailoverGap, paceOf } from '../model/cluster-view.ts';
import { outageMsMin, STALL_MS_MIN } from '../model/fault-result.ts';
import { leaderOf } from '../model/leader.ts';
import { quorumState } from '../model/quorum.ts';
import { sameJson } from '../reducer/reduce.ts';
import { startOf } from './active-faults.ts';
import type { ProbeReply, Request, WriteAttempt } from './reports.ts';

/** The deadline of a probe grows with the outage, and probes are spaced so that this many are in flight. */
const PROBES_IN_FLIGHT = 40;
const PROBE_DEADLINE_MS_MIN = 320;
const PROBE_DEADLINE_MS_MAX = 5000;
/** A faster write has not waited for a leader. */
const WAITED_MS_MIN = 20;
const NO_WRITES = { done: 0, unknown: 0, failed: 0 };

/** The reducer's current state. */
interface Context {
  readonly now: number;
  readonly view: ClusterView;
  /** The time since which writes have waited without any acknowledgement; null if none waits. */
  readonly waitingSince: number | null;
}

interface Leader {
  nodeId: NodeId;
  term: number;
}

interface Failover {
  gap: FailoverGap;
  noticedAt: number;
  /** Whether a node has started since the loss. After a lying fsync, it can be elected in a term that was already used. */
  hasRestart: boolean;
  writes: typeof NO_WRITES;
}

export class Failovers {
  readonly #context: () => Context;
  readonly #request: (request: Request) => void;
  /** Null from a leader's loss until the next one is known. */
  #leader: Leader | null = null;
  /** The lost leader, while it can still resume in its term. */
  #paused: Leader | null = null;
  #latest: Failover | null = null;
  #count = 0;
  #acknowledgedAt = -Infinity;
  /** The time of a recent fault, transfer or campaign that may end the leadership. */
  #threatenedAt = -Infinity;
  /** The time since which the leader has been without a majority. Time in step mode does not count. */
  #isolatedAt: number | null = null;
  /** The writes that have ended since `waitingSince`, before any loss of the leader was known. */
  #writes = { ...NO_WRITES };

  constructor(context: () => Context, request: (request: Request) => void) {
    this.#context = context;
    this.#request = request;
  }

  get #open(): Failover | null {
    return this.#latest?.gap.gapMs === null ? this.#latest : null;
  }

  get #threatAt(): number | null {
    const { now, view } = this.#context();
    return now - this.#threatenedAt <= outageMsMin(paceOf(view)) ? this.#threatenedAt : null;
  }

  /** Adopts the leader and the last failover of a view that another reducer has followed. */
  continueFrom(view: ClusterView): void {
    const leader = leaderOf(view)?.status;
    const gap = view.failovers.at(-1);
    if (leader) this.#leader = { nodeId: leader.nodeId, term: leader.raft.currentTerm };
    this.#count = gap?.id ?? 0;
    if (gap?.gapMs === null)
      this.#latest = { gap, noticedAt: view.at, hasRestart: false, writes: { ...NO_WRITES } };
  }

  /** A restart of all nodes is no failover, but it continues one that has begun. */
  expectRestart(): void {
    if (this.#open === null) this.reset();
  }

  reset(): void {
    this.#setLeader(null);
    this.#latest = null;
    this.#acknowledgedAt = -Infinity;
  }

  takeView(): void {
    const { now, view } = this.#context();
    const isIsolated = quorumState(view).withoutMajority.includes(this.#leader?.nodeId ?? 0);
    this.#isolatedAt = isIsolated && view.step === undefined ? (this.#isolatedAt ?? now) : null;
  }

  takeFault(action: ActionRequest): void {
    const { now, view } = this.#context();
    const { kind, nodeIds } = action;
    const strikesAtOnce = ['kill', 'killAt', 'pause', 'powerCut', 'wipe'].includes(kind);
    if (strikesAtOnce && nodeIds.includes(this.#leader?.nodeId ?? 0))
      this.#threatenedAt = startOf(action, view, now);
    const latest = this.#latest;
    // A silence or a kill point can be reported after the failover that it has caused.
    const isReportedLate = kind === 'silence' || kind === 'killAt';
    if (isReportedLate && latest?.gap.measuredFrom === 'loss' && nodeIds.includes(latest.gap.fromLeader)) {
      const lastAcknowledgedAt = Math.min(latest.gap.lastAcknowledgedAt, startOf(action, view, now));
      this.#change(latest, { lastAcknowledgedAt });
    }
  }

  takeProcess({ nodeId, state }: ProcessView): void {
    const leader = this.#leader;
    if (nodeId === this.#paused?.nodeId && state !== 'paused')
      this.#setLeader(state === 'running' ? this.#paused : null);
    if (nodeId !== leader?.nodeId || !['crashed', 'stopped', 'paused'].includes(state)) return;
    this.#lose(leader);
    if (state === 'paused') this.#paused = leader;
  }

  takeEvent({ nodeId, event }: NodeEvent): void {
    const { now, view } = this.#context();
    if (event.type === 'started' && this.#open) this.#open.hasRestart = true;
    // During a transfer, the leader answers reads but accepts no writes. [E10]
    if (event.type === 'transferStarted') this.#threatenedAt = now;
    if (event.type === 'transferEnded' && !event.completed) this.#threatenedAt = -Infinity;
    if (event.type === 'electionStarted' && !quorumState(view).withoutMajority.includes(nodeId))
      this.#threatenedAt = this.#threatAt ?? now;
    if (event.type !== 'roleChanged') return;
    if (event.from === 'leader' && nodeId === this.#leader?.nodeId) this.#lose(this.#leader);
    else if (event.to === 'leader') this.#elect({ nodeId, term: event.term });
    // The campaign has failed.
    else if (event.leaderId === this.#leader?.nodeId) this.#threatenedAt = -Infinity;
  }

  takeAttempt({ stage, latencyMs = 0, receipt }: WriteAttempt): void {
    const { now, waitingSince } = this.#context();
    const sentAt = now - latencyMs;
    if (receipt?.term) this.#acknowledge(receipt.nodeId, receipt.term, sentAt);
    if (receipt || waitingSince === null) this.#writes = { ...NO_WRITES };
    const latest = this.#latest;
    const hasWaited = latest !== null && sentAt < (latest.gap.firstAcknowledgedAt ?? Infinity);
    const writes = hasWaited ? latest.writes : this.#writes;
    if (stage === 'unknown' || stage === 'failed') writes[stage] += 1;
    if (receipt && hasWaited && !this.#open && latencyMs >= WAITED_MS_MIN) writes.done += 1;
  }

  takeProbe({ nodeId, startedAt, at }: ProbeReply): void {
    const open = this.#open;
    if (open === null || startedAt < open.noticedAt) return;
    // The lost leader may still answer, as under a lease.
    if (this.#leader === null && nodeId === open.gap.fromLeader) return;
    this.#close(open, Math.max(at, open.noticedAt), null);
  }

  probe(): void {
    const { now, view } = this.#context();
    const gap = this.#open?.gap;
    if (gap === undefined) return;
    const elapsedMs = Math.max(PROBE_DEADLINE_MS_MIN, now - gap.lastAcknowledgedAt);
    const deadlineMs = forwardingMs(view) + Math.min(PROBE_DEADLINE_MS_MAX, elapsedMs);
    if (view.step === undefined) this.#request({ type: 'probe', deadlineMs, lostTerm: gap.fromTerm });
    this.#request({ type: 'timer', name: 'probe', delayMs: deadlineMs / PROBES_IN_FLIGHT });
  }

  /** Records the count of the writes that waited. They end together, so it is not recorded for each of them. */
  recordWrites(): void {
    if (this.#latest === null || this.#open || sameJson(this.#latest.writes, NO_WRITES)) return;
    const { failed, ...others } = this.#latest.writes;
    this.#change(this.#latest, { writes: { ...others, ...(failed > 0 && { failed }) } });
  }

  #setLeader(leader: Leader | null): void {
    this.#leader = leader;
    this.#paused = null;
    this.#threatenedAt = -Infinity;
    this.#isolatedAt = null;
  }

  #elect(leader: Leader): void {
    const before = this.#leader;
    const open = this.#open;
    if (leader.term <= (before?.term ?? (open && !open.hasRestart ? open.gap.fromTerm : 0))) return;
    if (before !== null && leader.nodeId !== before.nodeId) this.#lose(before);
    this.#setLeader(leader);
    const latest = this.#latest;
    // The first reply can precede the report of the election.
    if (latest && !this.#open && (latest.gap.toTerm ?? leader.term) === leader.term)
      this.#change(latest, { toLeader: leader.nodeId, toTerm: leader.term });
  }

  /** Opens a failover, unless one is open or the cluster is in step mode. */
  #lose({ nodeId, term }: Leader): void {
    const { now, view, waitingSince } = this.#context();
    const since = Math.min(this.#threatAt ?? now, this.#isolatedAt ?? now, waitingSince ?? now);
    this.#setLeader(null);
    if (this.#open || view.step !== undefined) return;
    this.recordWrites();
    const wasWriting = since - this.#acknowledgedAt <= STALL_MS_MIN + forwardingMs(view);
    const pace = paceOf(view);
    const gap: FailoverGap = {
      id: ++this.#count,
      lastAcknowledgedAt: wasWriting ? this.#acknowledgedAt : since,
      firstAcknowledgedAt: null,
      gapMs: null,
      measuredFrom: wasWriting || since === waitingSince ? 'acknowledgement' : 'loss',
      fromLeader: nodeId,
      fromTerm: term,
      toLeader: null,
      toTerm: null,
      ...(pace !== undefined && { pace }),
    };
    const writes = waitingSince === null ? NO_WRITES : this.#writes;
    this.#latest = { gap, noticedAt: now, hasRestart: false, writes: { ...writes } };
    this.#request({ type: 'record', item: { type: 'failover', failover: gap } });
    this.probe();
  }

  /** `nodeId` has replied. It can be a follower that forwarded the write, as every member of etcd does. */
  #acknowledge(nodeId: NodeId | null, term: number, sentAt: number): void {
    const { now } = this.#context();
    if (this.#leader !== null && term > this.#leader.term) this.#lose(this.#leader);
    const leader = this.#leader;
    const open = this.#open;
    if (open === null) {
      // Another node can repeat an earlier reply, which proves only that the write was committed after it was sent.
      const isUncertain = leader !== null && nodeId !== leader.nodeId;
      this.#acknowledgedAt = Math.max(this.#acknowledgedAt, isUncertain ? sentAt : now);
    } else if (term > open.gap.fromTerm || term === leader?.term || nodeId === leader?.nodeId) {
      this.#close(open, now, term);
    } else if (nodeId === open.gap.fromLeader && now - open.noticedAt <= STALL_MS_MIN) {
      // The reply was in flight when the leader was lost.
      this.#change(open, { lastAcknowledgedAt: now, measuredFrom: 'acknowledgement' });
    }
  }

  #close(open: Failover, at: number, term: number | null): void {
    this.#acknowledgedAt = at;
    this.#paused = null;
    this.#change(open, {
      firstAcknowledgedAt: at,
      toLeader: this.#leader?.nodeId ?? null,
      toTerm: this.#leader?.term ?? term,
    });
  }

  /** Applies the changes, and records the failover again if it has ended. */
  #change(failover: Failover, changes: Partial<FailoverGap>): void {
    const before = failover.gap;
    const gap = { ...before, ...changes };
    if (gap.firstAcknowledgedAt !== null)
      gap.gapMs = Math.max(0, gap.firstAcknowledgedAt - gap.lastAcknowledgedAt);
    failover.gap = gap;
    if (gap.gapMs !== null && !sameJson(before, gap))
      this.#request({ type: 'record', item: { type: 'failover', failover: gap } });
  }
}

/** Returns the delay that a slowed cluster adds to a forwarded request. */
function forwardingMs(view: ClusterView): number {
  return 2 * durationsOf({ pace: paceOf(view) ?? 1 }).roundTripMs;
}
