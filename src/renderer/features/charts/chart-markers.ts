// The markers of the charts: which events get one, and where their labels go.
import type { FeedItem } from '../../../../engine/analysis/model/cluster-view.ts';
import {
  diskFaultName,
  LINK_EFFECTS,
  NO_FAULTS,
  type NodeFaults,
} from '../../../../engine/protocol/control/faults.ts';
import type { ProcessState, ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { fittingName } from '../../model/text/appearance.ts';

export interface ChartMarker {
  id: number;
  at: number;
  kind: 'election' | 'kill' | 'fault' | 'recovery';
  label: string;
}

type Description = Pick<ChartMarker, 'kind' | 'label'>;

export const MARKERS_MAX = 24;
/** A partition is reported by several nodes. Equal markers within this time count as one. */
const REPEAT_MS = 500;

/** Returns the newest markers, oldest first. */
export function chartMarkers(feed: readonly FeedItem[]): ChartMarker[] {
  const markers: ChartMarker[] = [];
  const states = new Map<NodeId, ProcessState>();
  const faults = new Map<NodeId, NodeFaults>();
  for (const item of feed) {
    let found: Description | null = null;
    if (item.source === 'process') {
      found = describeProcess(item.process, states.get(item.nodeId));
      states.set(item.nodeId, item.process.state);
    } else if (item.source === 'userAction') {
      if (item.isFault) found = { kind: 'fault', label: 'fault' };
    } else if (item.source === 'node' && item.event.type === 'leaderElected') {
      found = { kind: 'election', label: `${fittingName(item.nodeId)} elected` };
    } else if (item.source === 'node' && item.event.type === 'faultsChanged') {
      found = describeFaults(item.nodeId, faults.get(item.nodeId) ?? NO_FAULTS, item.event.faults);
      faults.set(item.nodeId, item.event.faults);
    }
    if (found === null) continue;
    const last = markers.at(-1);
    if (last?.label !== found.label || item.at - last.at > REPEAT_MS)
      markers.push({ id: item.id, at: item.at, ...found });
  }
  return markers.sort((left, right) => left.at - right.at).slice(-MARKERS_MAX);
}

function describeProcess({ nodeId, state, exit }: ProcessView, before?: ProcessState): Description | null {
  const name = fittingName(nodeId);
  if (state === before) return null;
  if (state === 'crashed')
    return {
      kind: 'kill',
      label: `${name} ${exit?.signal === 'SIGKILL' ? 'killed' : exit?.code ? 'crashed' : 'down'}`,
    };
  if (state === 'stopped' || state === 'unreachable') return { kind: 'kill', label: `${name} ${state}` };
  if (state === 'paused') return { kind: 'fault', label: `${name} paused` };
  if (before === 'crashed' || before === 'stopped') return { kind: 'recovery', label: `${name} restarted` };
  return before === 'paused' ? { kind: 'recovery', label: `${name} resumed` } : null;
}

function describeFaults(nodeId: NodeId, before: NodeFaults, after: NodeFaults): Description | null {
  const known = new Set([...before.disk, ...before.links].map(({ id }) => id));
  const disk = after.disk.find(({ id }) => !known.has(id));
  if (disk !== undefined) return { kind: 'fault', label: `${fittingName(nodeId)} ${diskFaultName(disk)}` };
  const link = after.links.find(({ id }) => !known.has(id));
  if (link !== undefined) return { kind: 'fault', label: `${LINK_EFFECTS[link.effect.kind].adjective} link` };
  return after.disk.length + after.links.length < known.size
    ? { kind: 'recovery', label: 'fault ended' }
    : null;
}

export interface MarkerLabel {
  marker: ChartMarker;
  left: number;
  right: number;
}

/** An upper estimate for the 11 px font of the labels. */
const CHARACTER_PX = 6.1;
const PADDING_PX = 4;
/** A label further than this from its line would be read as the label of another. */
const DISTANCE_MAX_PX = 70;

/**
 * Places labels in one row from 0 to `width`, in the order of their markers and without overlap. A cause stands to the left of its
 * line and an election to the right. Newer labels push older ones to the left; a label without room is omitted.
 */
export function placeLabels(
  markers: readonly ChartMarker[],
  xOf: (at: number) => number,
  width: number,
): MarkerLabel[] {
  const labels: MarkerLabel[] = [];
  let limit = width;
  for (const marker of markers.toReversed()) {
    const [x, length] = [xOf(marker.at), marker.label.length * CHARACTER_PX];
    const wanted = marker.kind === 'election' ? x + PADDING_PX + length : x - PADDING_PX;
    const right = Math.min(Math.max(wanted, length), limit);
    if (right < length || x - right > DISTANCE_MAX_PX) continue;
    labels.unshift({ marker, left: right - length, right });
    limit = right - length - PADDING_PX;
  }
  return labels;
}
