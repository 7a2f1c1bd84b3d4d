// How fast things move along each link, from the counters in two statuses of the same process.
import { durationsOf, type NodeTiming } from '../../../../engine/protocol/control/durations.ts';
import type { LinkStatus, NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { droppedOutbound, offeredMessages } from '../../../analysis/model/link-counts.ts';

/** One direction of a link, smoothed over about a second, or longer if heartbeats are rare. */
export interface LaneTraffic {
  entriesPerSecond: number;
  bytesPerSecond: number;
  appendsPerSecond: number;
  /** Heartbeats and the answers to them. */
  heartbeatsPerSecond: number;
  acknowledgementsPerSecond: number;
  /** Messages of all types, including those that are dropped. */
  messagesPerSecond: number;
  droppedPerSecond: number;
  /** The peer's messages that this node drops. They belong to the opposite direction. */
  droppedInboundPerSecond: number;
  /** The time since this node last dropped a message in either direction. */
  dropFreeMs: number;
}

export const SILENT: LaneTraffic = {
  entriesPerSecond: 0,
  bytesPerSecond: 0,
  appendsPerSecond: 0,
  heartbeatsPerSecond: 0,
  acknowledgementsPerSecond: 0,
  messagesPerSecond: 0,
  droppedPerSecond: 0,
  droppedInboundPerSecond: 0,
  dropFreeMs: Number.POSITIVE_INFINITY,
};

const SMOOTHING_MS_MIN = 700;
/** A lane with fewer messages per smoothing period is silent. Otherwise, its rate would never reach zero. */
const MESSAGES_MIN = 0.14;
/** A link has stopped dropping messages after this time without a drop, although its smoothed rate still fades. */
const DROP_FREE_MS = 1000;

/** Returns the messages that either end drops in one direction. `opposite` is the receiver's lane to the sender. */
export function dropsOf(lane: LaneTraffic, opposite: LaneTraffic): { perSecond: number; share: number } {
  const atSender = lane.dropFreeMs < DROP_FREE_MS ? lane.droppedPerSecond : 0;
  const atReceiver = opposite.dropFreeMs < DROP_FREE_MS ? opposite.droppedInboundPerSecond : 0;
  const perSecond = atSender + atReceiver;
  return { perSecond, share: perSecond === 0 ? 0 : perSecond / Math.max(perSecond, lane.messagesPerSecond) };
}

/** Rates of everything that `latest`'s node sends, by peer. `before` are its smoothed rates so far. */
export function laneTraffic(
  before: ReadonlyMap<NodeId, LaneTraffic>,
  previous: NodeStatus | null,
  latest: NodeStatus,
  timing?: NodeTiming,
): Map<NodeId, LaneTraffic> {
  const smoothingMs = Math.max(SMOOTHING_MS_MIN, durationsOf(timing).contactMs);
  const rates = new Map<NodeId, LaneTraffic>();
  const passedMs = previous === null ? 0 : latest.process.uptimeMs - previous.process.uptimeMs;
  const samePid = previous?.process.pid === latest.process.pid;
  for (const link of latest.links) {
    const earlier = previous?.links.find(({ peer }) => peer === link.peer);
    if (!samePid || earlier === undefined || passedMs <= 0) {
      rates.set(link.peer, SILENT);
      continue;
    }
    const now = ratesBetween(earlier, link, passedMs);
    const old = before.get(link.peer) ?? now;
    rates.set(link.peer, blend(old, now, passedMs, smoothingMs));
  }
  return rates;
}

function ratesBetween(earlier: LinkStatus, later: LinkStatus, passedMs: number): LaneTraffic {
  const perSecond = (from: number, to: number) => (Math.max(0, to - from) * 1000) / passedMs;
  const sent = (type: keyof LinkStatus['sent']) => perSecond(earlier.sent[type] ?? 0, later.sent[type] ?? 0);
  return {
    entriesPerSecond: perSecond(earlier.entriesSent, later.entriesSent),
    bytesPerSecond: perSecond(earlier.bytesSent, later.bytesSent),
    appendsPerSecond: sent('AppendEntries') + sent('InstallSnapshot'),
    heartbeatsPerSecond: sent('Heartbeat') + sent('HeartbeatResponse'),
    acknowledgementsPerSecond: sent('AppendEntriesResponse'),
    messagesPerSecond: perSecond(offeredMessages(earlier), offeredMessages(later)),
    droppedPerSecond: perSecond(droppedOutbound(earlier), droppedOutbound(later)),
    droppedInboundPerSecond: perSecond(earlier.droppedInbound ?? 0, later.droppedInbound ?? 0),
    dropFreeMs: later.dropped > earlier.dropped ? 0 : Number.POSITIVE_INFINITY,
  };
}

function blend(old: LaneTraffic, now: LaneTraffic, passedMs: number, smoothingMs: number): LaneTraffic {
  const share = 1 - Math.exp(-passedMs / smoothingMs);
  const mix = (key: keyof LaneTraffic) => {
    const value = old[key] + (now[key] - old[key]) * share;
    return (value * smoothingMs) / 1000 < MESSAGES_MIN ? 0 : value;
  };
  return {
    entriesPerSecond: mix('entriesPerSecond'),
    bytesPerSecond: mix('bytesPerSecond'),
    appendsPerSecond: mix('appendsPerSecond'),
    heartbeatsPerSecond: mix('heartbeatsPerSecond'),
    acknowledgementsPerSecond: mix('acknowledgementsPerSecond'),
    messagesPerSecond: mix('messagesPerSecond'),
    droppedPerSecond: mix('droppedPerSecond'),
    droppedInboundPerSecond: mix('droppedInboundPerSecond'),
    dropFreeMs: Math.min(now.dropFreeMs, old.dropFreeMs + passedMs),
  };
}
