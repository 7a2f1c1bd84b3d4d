// How fast a cluster is. At pace 20 everything between its nodes takes twenty times longer, so that elections can be
// watched: the settings with which they start, and a delay on every link.

import { durationsOf, type NodeTiming } from '../../../engine/protocol/control/durations.ts';
import {
  DEFAULT_TIMING,
  type ElectionTiming,
  GRACE_PERIOD_MS,
  isSameTiming,
} from '../../../engine/protocol/control/election-timing.ts';
import type { LinkEffect, LinkFault, NodeFaults } from '../../../engine/protocol/control/faults.ts';
import { type NodeConfigInput, nodeConfigSchema } from '../../../engine/protocol/control/node-config.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { messageDelayMs, PACE_FAULT } from '../../../engine/protocol/control/pace.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export interface Timing {
  /** From 1, which is as fast as the machine, to PACE_MAX. */
  pace: number;
  /** Election timeouts in milliseconds, before the pace, of nodes that do not draw theirs at random. */
  timeouts: Readonly<Record<NodeId, number>>;
  /** Absent for the default settings. */
  election?: ElectionTiming | undefined;
  /** Whether the pace also multiplies the grace period. The stored expectations of lessons rely on that. */
  scalesGracePeriod?: boolean;
}

export const USUAL_TIMING: Timing = { pace: 1, timeouts: {} };

export function isUsualTiming({ pace, timeouts, election = DEFAULT_TIMING }: Timing): boolean {
  return pace === 1 && Object.keys(timeouts).length === 0 && isSameTiming(election, DEFAULT_TIMING);
}

/** An election and the write that waited for it take at most so many messages in a row. */
const MESSAGES_MAX = 16;
const DELAY_MS_MAX = 60_000;
/** Heartbeats are most of the CPU time that an idle cluster uses. */
const IDLE_HEARTBEAT_MS = 200;

export function timingSettings(timing: Timing, nodeId: NodeId): Partial<NodeConfigInput> {
  const { pace, timeouts, election = DEFAULT_TIMING } = timing;
  const usual = nodeConfigSchema.shape;
  const times = (ms: number) => ms * pace;
  const own = timeouts[nodeId];
  const [min, max] = own === undefined ? election.electionTimeoutMs : [own, own + 1];
  return {
    electionTimeoutMs: [times(min), times(max)],
    heartbeatIntervalMs: times(election.heartbeatIntervalMs),
    preVote: election.preVote,
    fastFailover: election.fastDetection,
    // In slow mode, the heartbeats are there to be watched. An interval that the user has chosen also applies when idle.
    idleHeartbeatIntervalMs: pace === 1 && election === DEFAULT_TIMING ? IDLE_HEARTBEAT_MS : 0,
    leaderPatienceMs: durationsOf(reportedTiming(timing)).gracePeriodMs,
    requestTimeoutMs: times(usual.requestTimeoutMs.parse(undefined)),
  };
}

/** Returns the fields of a process report. The grace period covers a busy machine, which the pace does not slow. */
export function reportedTiming({ pace, election, scalesGracePeriod }: Timing): NodeTiming {
  const slowdown = scalesGracePeriod ? { pace } : { pace, gracePeriodMs: GRACE_PERIOD_MS };
  return { ...(pace !== 1 && slowdown), ...(election && { timing: election }) };
}

/** Adds the settings that differ from the default to a process report. */
export function withTiming(process: ProcessView, timing: Timing): ProcessView {
  return { ...process, ...reportedTiming(timing) };
}

/** The same faults, and the delay of each message that this node sends. */
export function withPace(
  faults: NodeFaults,
  { pace }: Timing,
  { nodeId, nodeIds }: { nodeId: NodeId; nodeIds: readonly NodeId[] },
): NodeFaults {
  const others = pace === 1 ? [] : nodeIds.filter((id) => id !== nodeId);
  const delays = others.map(
    (peer): LinkFault => ({
      ...{ id: `${PACE_FAULT}n${peer}`, peer, direction: 'outbound' },
      effect: { kind: 'delay', delayMs: messageDelayMs(pace), jitterMs: 0 },
    }),
  );
  return { ...faults, links: [...withoutPace(faults).links, ...delays] };
}

/** Multiplies the delays of a link fault by the pace. Otherwise they would not be noticed in a slow cluster. */
export function paced(effect: LinkEffect, { pace }: Pick<Timing, 'pace'>): LinkEffect {
  if (effect.kind !== 'delay') return effect;
  const longer = (ms: number) => Math.min(DELAY_MS_MAX, ms * pace);
  return { ...effect, delayMs: longer(effect.delayMs), jitterMs: longer(effect.jitterMs) };
}

/** How long to wait for an answer in a slowed cluster, if at pace 1 it is `deadlineMs`. */
export function pacedDeadlineMs(deadlineMs: number, { pace }: Timing, messages = MESSAGES_MAX): number {
  return deadlineMs + messages * messageDelayMs(pace);
}

/** Removes the delays that make the pace, because they are not shown as faults. */
export function withoutPace(faults: NodeFaults): NodeFaults {
  return { ...faults, links: faults.links.filter(({ id }) => !id.startsWith(PACE_FAULT)) };
}

export function statusWithoutPace(status: NodeStatus): NodeStatus {
  return { ...status, faults: withoutPace(status.faults) };
}
