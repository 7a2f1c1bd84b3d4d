// Lease reads, where they are switched on: while a majority has promised to elect nobody else, a leader serves
// linearizable reads without a round of heartbeats. Raft thesis §6.4.1. The promises are not in the thesis: they are
// needed because followers here campaign as soon as their connection to the leader breaks. [E9]

import type { Core } from './core.ts';
import { quorumValue } from './quorum.ts';
import type { Heartbeat, HeartbeatResponse, NodeId } from './types.ts';

/** A follower's clock may run faster than the leader's by this share, so that its promise ends sooner. */
const DRIFT_SHARE_MAX = 0.2;
/**
 * A follower may count this many ticks after its promise for time that passed before it. The driver catches up
 * before it handles a heartbeat and loses less than one tick. The rest is a safety margin [R5].
 */
const PROMISE_TICKS_LOST = 3;

/** What a promise for the smallest election timeout is worth, for a follower that is late. */
function promiseMs({ options }: Core): number {
  return (options.electionTimeoutTicks[0] - PROMISE_TICKS_LOST) * options.tickIntervalMs;
}

function leaseTicks(core: Core): number {
  return (promiseMs(core) / core.options.tickIntervalMs) * (1 - DRIFT_SHARE_MAX);
}

/** Leader: records the start of a heartbeat round. The lease counts from now, before any follower promises. [R5] */
export function noteHeartbeatRound(core: Core): void {
  const { leaseClock } = core.options;
  if (leaseClock !== null && !core.lease.isSuspended)
    core.lease.sent(core.reads.round, leaseClock(), leaseTicks(core));
}

/** Leader: records a follower's promise. In joint consensus, both majorities must promise. [R5] [M2] */
export function takePromise(core: Core, message: HeartbeatResponse): void {
  const progress = core.leader.progress.get(message.from);
  if (core.options.leaseClock === null || progress === undefined) return;
  // One with a smaller election timeout, or longer ticks, promises too little.
  if (message.promiseMs === undefined || message.promiseMs < promiseMs(core)) return;
  if (message.readRound <= progress.promisedRound) return;
  progress.promisedRound = message.readRound;
  const round = quorumValue(core.configuration, (id) =>
    // The leader itself votes for nobody while it leads, which is as good as a promise.
    id === core.id ? core.reads.round : (core.leader.progress.get(id)?.promisedRound ?? 0),
  );
  core.lease.promised(round);
}

/** Leader: returns whether the lease rules out another leader. False if leases are off. [R5] */
export function leaseHolds(core: Core): boolean {
  const { leaseClock } = core.options;
  return leaseClock !== null && core.lease.holds(leaseClock(), leaseTicks(core));
}

/**
 * Follower: promises not to elect another node for the minimum election timeout, even if the connection closes. Returns
 * the duration, or undefined if leases are off. [R6]
 */
export function promise(core: Core, heartbeat: Heartbeat): number | undefined {
  if (core.options.leaseClock === null) return undefined;
  core.lease.promisedTo = heartbeat.from;
  core.lease.promisedUntilTick = core.tickCount + core.options.electionTimeoutTicks[0];
  return promiseMs(core);
}

/** Returns whether a promise to another node forbids supporting `candidate`, which may be this node. [R6] */
export function isPromised(core: Core, candidate: NodeId): boolean {
  return core.tickCount < core.lease.promisedUntilTick && candidate !== core.lease.promisedTo;
}
