// Translates a node's configuration, in milliseconds, into the options of the core, in ticks.

import type { Clock } from '../../platform/clock.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import { configurationCodec } from '../../protocol/operations/configuration-codec.ts';
import { ALL_EXTENSIONS } from '../../raft/extensions.ts';
import { DEFAULT_RAFT_OPTIONS, type RaftOptions } from '../../raft/options.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import { createLeaseClock } from './lease-clock.ts';

/** At least this many heartbeats of an idle leader fit in the time for which a follower tolerates silence. */
const IDLE_HEARTBEATS_MIN = 5;

/** From 1 to 10 ms: short enough that election timeouts seldom coincide, long enough that ticks cost little. */
export function tickIntervalMsOf(config: NodeConfig): number {
  return Math.max(1, Math.min(10, Math.floor(config.heartbeatIntervalMs / 5)));
}

/** `hasLostMemory`: a member lost its folder. Unlike a node that joins, it knows the members of its configuration. [E14] */
export function raftOptionsOf(config: NodeConfig, clock: Clock, hasLostMemory = false): RaftOptions {
  const tickIntervalMs = tickIntervalMsOf(config);
  const ticks = (milliseconds: number): number => Math.max(1, Math.round(milliseconds / tickIntervalMs));
  const [minMs, maxMs] = config.electionTimeoutMs;
  const minTicks = ticks(minMs);
  const silenceMs = minMs + config.leaderPatienceMs;
  return {
    ...DEFAULT_RAFT_OPTIONS,
    extensions: {
      ...ALL_EXTENSIONS,
      preVote: config.preVote ?? true,
      fastFailover: config.fastFailover ?? true,
    },
    nodeId: config.nodeId,
    configurationCodec,
    configuration: configurationOf(
      config.join && !hasLostMemory ? [] : config.peers.map(({ id }) => id),
      config,
    ),
    tickIntervalMs,
    electionTimeoutTicks: [minTicks, Math.max(minTicks + 1, ticks(maxMs))],
    leaderPatienceTicks: Math.round(config.leaderPatienceMs / tickIntervalMs),
    heartbeatTicks: Math.min(ticks(config.heartbeatIntervalMs), Math.max(1, Math.floor(minTicks / 2))),
    idleHeartbeatTicks: Math.floor(
      Math.min(config.idleHeartbeatIntervalMs, silenceMs / IDLE_HEARTBEATS_MIN) / tickIntervalMs,
    ),
    leaderLostStaggerTicks: ticks(30),
    uncommittedBytesMax: config.limits.uncommittedBytesMax,
    leaseClock: config.leaseReads ? leaseClockOf(clock, tickIntervalMs) : null,
    random: clock.random,
  };
}

function leaseClockOf({ now, wallTime }: Clock, tickIntervalMs: number): () => number {
  const leaseClock = createLeaseClock({ monotonic: now, wall: wallTime });
  return () => leaseClock() / tickIntervalMs;
}

/**
 * With the addresses that are known, which the first change of members writes into the log for later members. [M10]
 * Without voters for a node that joins: it has not heard yet who the members are. [M9]
 */
export function configurationOf(voters: readonly NodeId[], { peers }: NodeConfig): Configuration {
  const addresses = peers.filter(({ id }) => voters.includes(id)).sort((a, b) => a.id - b.id);
  const sorted = voters.toSorted((a, b) => a - b);
  return { voters: sorted, votersOutgoing: [], learners: [], ...(voters.length > 0 && { addresses }) };
}
