// Summarizes the state and the traffic of a link in one label.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { type LinkState, linkCondition, linkFaultsInWords } from '../../model/cluster/links.ts';
import { SILENT } from '../../model/cluster/traffic.ts';
import { briefName } from '../../model/text/appearance.ts';
import type { ActivityState } from '../../store/activity-store.ts';

export interface LinkSummary {
  kind: 'fault' | 'entries' | 'heartbeat' | 'idle';
  /** Alternative labels, longest first. */
  texts: readonly string[];
  /** The sender of the summarized messages. */
  from: NodeId | null;
}

/** `leaders` are the nodes in the leader role. The rates are in the link's details. */
export function summarizeLink(
  link: LinkState,
  leaders: readonly NodeId[],
  activity: ActivityState,
): LinkSummary {
  const silent = (kind: LinkSummary['kind'], ...texts: string[]) => ({ kind, texts, from: null });
  const condition = linkCondition(link);
  if (condition === 'cut') return silent('fault', 'cut');
  if (condition === 'faulty') return silent('fault', linkFaultsInWords(link), 'faulty');
  if (condition === 'halfCut') {
    const { from, to } = link.forward.cut ? link.forward : link.backward;
    return silent('fault', `${briefName(from)} → ${briefName(to)} cut`, 'one-way');
  }
  if (!link.runs.a || !link.runs.b) return silent('idle', 'a node is not running or is unresponsive');
  if (!link.connected) return silent('fault', 'disconnected');
  const lane = [link.forward, link.backward].find(({ from }) => leaders.includes(from));
  if (lane === undefined) return silent('idle', 'idle');
  const { from, to } = lane;
  const { appendsPerSecond, heartbeatsPerSecond } = activity[from]?.lanes.get(to) ?? SILENT;
  if (appendsPerSecond >= 1) return { kind: 'entries', texts: ['AppendEntries'], from };
  return heartbeatsPerSecond > 0 ? { kind: 'heartbeat', texts: ['Heartbeat'], from } : silent('idle', 'idle');
}
