// Linearizable reads without the disk: ReadIndex (Raft thesis §6.4). All reads of a turn share one round of
// heartbeats; a round is confirmed when a majority has answered it or a later one.
import type { Core } from './core.ts';
import { sendHeartbeats } from './heartbeats.ts';
import { leaseHolds } from './lease.ts';
import { takeLastIndex } from './log-repair.ts';
import { quorumValue } from './quorum.ts';
import { takeGoal } from './rejoin.ts';
import type { ReadOrigin } from './state/reads.ts';
import type { HeartbeatResponse, ReadIndex, ReadIndexResponse } from './types.ts';

/** Reads that wait for a new leader's first commit. Further ones fail at once. */
const READS_WAITING_MAX = 10_000;
/** For one read of a follower. Its host has given it up long before, unless entries keep arriving. */
const QUESTIONS_MAX = 60;

/** Requests a read index. The result appears in `Ready.reads`, with index 0 on failure. */
export function readIndex(core: Core, token: number): void {
  take(core, { token });
}

function take(core: Core, origin: ReadOrigin): void {
  if (core.reads.waiting.length < READS_WAITING_MAX) core.reads.waiting.push(origin);
  else answer(core, origin, 0);
}

/** Returns whether a read round can start. A new leader knows the commit index only after its first commit. [R1] [C4] */
export function canStartReadRound(core: Core): boolean {
  if (core.reads.waiting.length === 0) return false;
  const { commitIndex } = core.volatile;
  if (core.role === 'leader') return core.log.termAt(commitIndex) === core.persistent.currentTerm;
  // A follower's state may belong to another history until it is compared with the leader's. [L12]
  return core.leaderId === 0 || core.comparedIndex >= commitIndex;
}

/** Starts one heartbeat round for all waiting reads. Called once per event-loop iteration, before the Ready is built. */
export function startReadRound(core: Core): void {
  if (!canStartReadRound(core)) return;
  if (core.role === 'leader') {
    const origins = core.reads.waiting;
    core.reads.waiting = [];
    if (!core.options.safetyRules.mustConfirmLeadership(leaseHolds(core))) {
      for (const origin of origins) answer(core, origin, core.volatile.commitIndex);
      return;
    }
    core.reads.round += 1;
    core.reads.rounds.push({ round: core.reads.round, index: core.volatile.commitIndex, origins });
    sendHeartbeats(core);
    confirmRounds(core);
    return;
  }
  forwardReads(core);
}

/** A follower asks its leader once for all reads of the turn. [R4] */
function forwardReads(core: Core): void {
  const origins = core.reads.waiting;
  core.reads.waiting = [];
  if (core.leaderId === 0 || !core.options.extensions.forwarding) {
    for (const origin of origins) answer(core, origin, 0);
    return;
  }
  const tokens: number[] = [];
  for (const origin of origins) {
    if ('token' in origin) tokens.push(origin.token);
    else answer(core, origin, 0);
  }
  if (tokens.length === 0) return;
  core.reads.requestId = core.reads.requestId === 0 ? core.drawRequestId() : core.reads.requestId + 1;
  core.reads.forwarded.set(core.reads.requestId, { tokens, sentAtTick: core.tickCount });
  core.send({ type: 'ReadIndex', to: core.leaderId, requestId: core.reads.requestId });
}

/** Leader: records a response, which proves that the follower accepted this leader after the round started. [R2] */
export function confirmReadRound(core: Core, message: Pick<HeartbeatResponse, 'from' | 'readRound'>): void {
  const progress = core.leader.progress.get(message.from);
  if (progress === undefined || message.readRound <= progress.readRound) return;
  progress.readRound = message.readRound;
  confirmRounds(core);
}

function confirmRounds(core: Core): void {
  if (core.reads.rounds.length === 0) return;
  const confirmed = quorumValue(core.configuration, (id) =>
    id === core.id ? core.reads.round : (core.leader.progress.get(id)?.readRound ?? 0),
  );
  let done = 0;
  for (const round of core.reads.rounds) {
    if (round.round > confirmed) break;
    for (const origin of round.origins) answer(core, origin, round.index);
    done++;
  }
  if (done > 0) core.reads.rounds.splice(0, done);
}

/** Leader: handles a follower's request for a read index. [R4] */
export function handleReadIndex(core: Core, message: ReadIndex): void {
  const origin = { from: message.from, requestId: message.requestId };
  if (core.role !== 'leader') answer(core, origin, 0);
  else if (message.wantsLastIndex) answer(core, origin, core.log.lastIndex);
  else take(core, origin);
}

export function handleReadIndexResponse(core: Core, message: ReadIndexResponse): void {
  if (takeGoal(core, message) || takeLastIndex(core, message)) return;
  const forwarded = core.reads.forwarded.get(message.requestId);
  if (forwarded === undefined) return;
  core.reads.forwarded.delete(message.requestId);
  for (const token of forwarded.tokens) core.outbox.reads.push({ token, index: message.readIndex });
}

/**
 * Follower: resends unanswered read index requests. A response to any attempt is valid, because all were sent after the
 * reads arrived. [R4]
 */
export function repeatForwardedReads(core: Core): void {
  for (const [requestId, { tokens, sentAtTick }] of core.reads.forwarded) {
    const asked = (core.tickCount - sentAtTick) / core.silenceTicksMax;
    // The oldest comes first.
    if (asked < 1) return;
    if (asked >= QUESTIONS_MAX || core.leaderId === 0) {
      core.reads.forwarded.delete(requestId);
      for (const token of tokens) core.outbox.reads.push({ token, index: 0 });
    } else if (Number.isInteger(asked)) core.send({ type: 'ReadIndex', to: core.leaderId, requestId });
  }
}

/** Fails all pending reads with index 0, so that the driver retries them. [R3] */
export function failReads(core: Core): void {
  const origins: ReadOrigin[] = core.reads.rounds.flatMap((round) => round.origins);
  core.reads.rounds = [];
  for (const origin of [...origins, ...core.reads.waiting]) answer(core, origin, 0);
  core.reads.waiting = [];
  for (const { tokens } of core.reads.forwarded.values()) {
    for (const token of tokens) core.outbox.reads.push({ token, index: 0 });
  }
  core.reads.forwarded.clear();
}

function answer(core: Core, origin: ReadOrigin, index: number): void {
  if ('token' in origin) core.outbox.reads.push({ token: origin.token, index });
  else
    core.send({ type: 'ReadIndexResponse', to: origin.from, requestId: origin.requestId, readIndex: index });
}
