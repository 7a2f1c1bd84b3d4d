// Summarizes the state and the traffic of a link in one label.
import type { NodeId } from '../../../../engine/raft/types.ts';
import {
  briefLinkFaults,
  type LinkState,
  linkCondition,
  linkFaultsInWords,
} from '../../model/cluster/links.ts';
import { dropsOf } from '../../model/cluster/traffic.ts';
import { briefName } from '../../model/text/appearance.ts';
import { milliseconds } from '../../model/text/format.ts';
import { type ActivityState, laneOf } from '../../store/activity-store.ts';

/** A link whose round trip takes this much longer than the cluster's slowdown explains is labeled with that time. */
const SLOW_ROUND_TRIP_MS = 200;

export interface LinkSummary {
  kind: 'fault' | 'entries' | 'heartbeat' | 'idle';
  /** Alternative labels, longest first. */
  texts: readonly string[];
  /** The sender of the summarized messages. */
  from: NodeId | null;
  /** The label describes measured drops or delays, and not a known fault. */
  isMeasured?: true;
}

/** `leaders` are the nodes in the leader role, and `paceRoundTripMs` is the delay of a slowed cluster. */
export function summarizeLink(
  link: LinkState,
  leaders: readonly NodeId[],
  activity: ActivityState,
  paceRoundTripMs: number,
): LinkSummary {
  const silent = (kind: LinkSummary['kind'], ...texts: string[]) => ({ kind, texts, from: null });
  const condition = linkCondition(link);
  if (condition === 'cut') return silent('fault', 'cut');
  if (condition === 'faulty') return silent('fault', linkFaultsInWords(link), briefLinkFaults(link));
  if (condition === 'halfCut') {
    const { from, to } = link.forward.cut ? link.forward : link.backward;
    return silent('fault', `${briefName(from)} → ${briefName(to)} cut`, 'one-way');
  }
  if (!link.runs.a || !link.runs.b) return silent('idle', 'a node is not running or is unresponsive');
  if (!link.connected) return silent('fault', 'disconnected');
  const symptoms = dropTexts(link, activity) ?? delayTexts(link, paceRoundTripMs);
  if (symptoms !== null) return { ...silent('fault', ...symptoms), isMeasured: true };
  const lane = [link.forward, link.backward].find(({ from }) => leaders.includes(from));
  if (lane === undefined) return silent('idle', 'idle');
  const { from, to } = lane;
  const { appendsPerSecond, heartbeatsPerSecond } = laneOf(activity, from, to);
  if (appendsPerSecond >= 1) return { kind: 'entries', texts: ['AppendEntries'], from };
  return heartbeatsPerSecond > 0 ? { kind: 'heartbeat', texts: ['Heartbeat'], from } : silent('idle', 'idle');
}

/** Returns null unless the link is dropping messages. */
function dropTexts({ forward, backward }: LinkState, activity: ActivityState): string[] | null {
  const [first, second] = [forward, backward].flatMap(({ from, to }) => {
    const percent = Math.round(100 * dropsOf(laneOf(activity, from, to), laneOf(activity, to, from)).share);
    return percent === 0 ? [] : { direction: `${briefName(from)} → ${briefName(to)}`, percent };
  });
  if (first === undefined) return null;
  if (second === undefined)
    return [`${first.direction}: ${first.percent}% dropped`, `${first.percent}% dropped`, 'drops'];
  const mean = Math.round((first.percent + second.percent) / 2);
  return [`${mean}% dropped both ways`, `${mean}% dropped`, 'drops'];
}

function delayTexts({ roundTripMs }: LinkState, paceRoundTripMs: number): string[] | null {
  if (roundTripMs === null || roundTripMs < paceRoundTripMs + SLOW_ROUND_TRIP_MS) return null;
  return [`round trip ${milliseconds(roundTripMs)}`, `RTT ${milliseconds(roundTripMs)}`];
}
