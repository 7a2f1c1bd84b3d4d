// The durations that follow from a cluster's timing: its effective timeouts, and the thresholds of the analysis.
import { DEFAULT_TIMING, GRACE_PERIOD_MS } from './election-timing.ts';
import { messageDelayMs } from './pace.ts';
import type { ProcessView } from './process-view.ts';

/** The timing with which a node was started. An absent field has its default. */
export type NodeTiming = Pick<ProcessView, 'pace' | 'timing' | 'gracePeriodMs'>;

interface Durations {
  /** Added to the election timeout while the leader's connection is open. [E2] */
  gracePeriodMs: number;
  /** How long a follower waits for a silent leader, including the slowdown and the grace period. */
  effectiveTimeoutMs: readonly [min: number, max: number];
  /** The delay that the slowdown adds to a request and its response. */
  roundTripMs: number;
  /** A response that takes longer is late. */
  responseMs: number;
  /** A write that takes longer is waiting. Forwarding and replication take a round trip each. */
  writeMs: number;
  /** A running leader reaches its followers within this time. */
  contactMs: number;
  /** Events that are closer together are related, and a follower that lags for longer is catching up. */
  nearMs: number;
  /** Campaigns that are further apart belong to different elections. */
  electionMs: number;
}

/** Returns the timing fields of a process, or undefined for the default timing in real time. */
export function nodeTimingOf({ pace, timing, gracePeriodMs }: NodeTiming = {}): NodeTiming | undefined {
  if (pace === undefined && timing === undefined) return undefined;
  return { ...(pace && { pace }), ...(timing && { timing }), ...(gracePeriodMs && { gracePeriodMs }) };
}

/** Each threshold is an allowance for a busy machine, extended by the timers and messages that it must cover. */
export function durationsOf(node: NodeTiming = {}): Durations {
  const { pace = 1, timing = DEFAULT_TIMING } = node;
  const gracePeriodMs = timing.fastDetection ? (node.gracePeriodMs ?? GRACE_PERIOD_MS * pace) : 0;
  const [min, max] = timing.electionTimeoutMs;
  const timeoutMsMax = max * pace + gracePeriodMs;
  const roundTripMs = 2 * messageDelayMs(pace);
  const heartbeatsMs = 2 * timing.heartbeatIntervalMs * pace;
  return {
    gracePeriodMs,
    effectiveTimeoutMs: [min * pace + gracePeriodMs, timeoutMsMax],
    roundTripMs,
    responseMs: 500 + roundTripMs,
    writeMs: 500 + 2 * roundTripMs,
    contactMs: Math.max(500, heartbeatsMs),
    nearMs: 1500 + 2 * roundTripMs,
    electionMs: Math.max(5000, 2 * timeoutMsMax),
  };
}

/** Returns a sentence about the effective timeout, or null if it equals the configured one. */
export function describeEffectiveTimeout(node: NodeTiming = {}): string | null {
  const { effectiveTimeoutMs, gracePeriodMs } = durationsOf(node);
  if (gracePeriodMs === 0 && (node.pace ?? 1) === 1) return null;
  const range = effectiveTimeoutMs.map((ms) => ms / 1000).join('–');
  const grace = gracePeriodMs === 0 ? '' : `, including a grace period of ${gracePeriodMs / 1000} s`;
  return `Followers wait ${range} s for a silent leader${grace}.`;
}
