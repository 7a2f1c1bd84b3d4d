// The markers of the charts: which events get one, and where their labels go.

import { diskFaultCost } from '../../../../engine/protocol/control/faults.ts';
import { exitedForTiming, type ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { exitCause } from '../../../analysis/model/exit-cause.ts';
import type { Fault, FaultPart } from '../../../analysis/model/fault.ts';
import { isSuspended, type ObservedState, observedState } from '../../../analysis/model/process-state.ts';
import { exitLabel, faultName } from '../../../shared/action-text.ts';
import { fittingName } from '../../model/text/appearance.ts';

export interface ChartMarker {
  id: number;
  at: number;
  kind: 'election' | 'kill' | 'fault' | 'recovery';
  label: string;
}

interface Description extends Pick<ChartMarker, 'kind' | 'label'> {
  /** The label follows the names of these nodes. */
  nodeIds?: NodeId[];
  /** The action that has caused the change, if one has. */
  actionId?: number | undefined;
}

export const MARKERS_MAX = 24;
/** Equal changes that no action has caused share a marker within this time, as they share an episode. */
const TOGETHER_MS = 500;

/** Returns the newest markers, oldest first. */
export function chartMarkers(feed: readonly FeedItem[]): ChartMarker[] {
  const markers: (ChartMarker & Description)[] = [];
  const states = new Map<NodeId, ObservedState>();
  /** The nodes with a fault that can end their process. */
  const failing = new Set<NodeId>();
  /** By node, the action that explains its next start or resumption. */
  const lastActions = new Map<NodeId, number>();
  for (const item of feed) {
    let found: Description | null = null;
    if (item.source === 'process') {
      // A node that is being added is listed as stopped before its first start.
      if (item.process.state === 'stopped' && item.process.pid === 0 && !states.has(item.nodeId)) continue;
      found = describeProcess(item.process, states.get(item.nodeId));
      if (found !== null) {
        found.actionId = item.process.actionId;
        if (found.kind === 'recovery') found.actionId ??= lastActions.get(item.nodeId);
        if (found.actionId === undefined || found.kind === 'recovery') lastActions.delete(item.nodeId);
      }
      states.set(item.nodeId, observedState(item));
      // The fault that has ended the process has a marker already.
      const { exit } = item.process;
      if (found?.kind === 'kill' && exit && failing.delete(item.nodeId) && exitCause(exit) === 'diskError')
        continue;
    } else if (item.source === 'userAction') {
      if (item.isFault) found = { kind: 'fault', label: 'fault' };
    } else if (item.source === 'action') {
      const { id, kind, nodeIds, outcome } = item.action;
      for (const nodeId of kind === 'heal' ? states.keys() : nodeIds) lastActions.set(nodeId, id);
      if (kind === 'corrupt' && outcome === 'done')
        found = { kind: 'fault', label: faultName({ kind }), actionId: id };
    } else if (item.source === 'node' && item.event.type === 'leaderElected') {
      found = { kind: 'election', label: `${fittingName(item.nodeId)} elected` };
    } else if (item.faults !== undefined) {
      found = describeFaults(item.faults, item.at);
      for (const part of item.faults.flatMap(({ parts }) => parts))
        if (part.from === item.at && endsProcess(part)) failing.add(part.nodeId);
    }
    if (found === null) continue;
    const shared = sharedMarker(markers, found, item.at);
    if (shared) shared.nodeIds?.push(...(found.nodeIds ?? []));
    else markers.push({ id: item.id, at: item.at, ...found });
  }
  return markers
    .sort((left, right) => left.at - right.at)
    .slice(-MARKERS_MAX)
    .map(({ nodeIds, actionId: _, ...marker }) => {
      if (nodeIds === undefined) return marker;
      const names =
        nodeIds.length > 3 ? `${nodeIds.length} nodes` : nodeIds.toSorted().map(fittingName).join(', ');
      return { ...marker, label: `${names} ${marker.label}` };
    });
}

/** An action has one marker for each kind of change, although several nodes report it. */
function sharedMarker(
  markers: readonly (ChartMarker & Description)[],
  { label, actionId }: Description,
  at: number,
): Description | undefined {
  const candidates = actionId ? markers : markers.slice(-1).filter((last) => at - last.at <= TOGETHER_MS);
  return candidates.findLast((marker) => marker.label === label && marker.actionId === actionId);
}

/** Returns the markers of the incident that began at `startedAt`. Without an incident, returns the newest marker. */
export function currentMarkers(markers: readonly ChartMarker[], startedAt: number | null): ChartMarker[] {
  // A failover begins at its last acknowledgement, which can arrive after the kill.
  return startedAt === null ? markers.slice(-1) : markers.filter(({ at }) => at >= startedAt - TOGETHER_MS);
}

function describeProcess(process: ProcessView, before?: ObservedState): Description | null {
  const { nodeId, exit } = process;
  const state = observedState({ process });
  const nodeIds = [nodeId];
  if (state === before) return null;
  if (exitedForTiming(process) && (state === 'crashed' || before === 'crashed'))
    return state === 'crashed' ? { kind: 'recovery', label: 'timing changed' } : null;
  const cause = exit && exitCause(exit);
  if (state === 'crashed')
    return { kind: 'kill', nodeIds, label: cause === 'killed' || exit?.code ? exitLabel(cause) : 'down' };
  if (state === 'stopped') return { kind: 'kill', nodeIds, label: faultName({ kind: 'stop' }) };
  if (state === 'unreachable') return { kind: 'kill', nodeIds, label: state };
  if (isSuspended({ process }))
    return { kind: 'fault', nodeIds, label: faultName({ kind: state === 'paused' ? 'pause' : 'silence' }) };
  if (before === 'crashed' || before === 'stopped') return { kind: 'recovery', nodeIds, label: 'restarted' };
  const isResumed = before === 'paused' || before === 'unresponsive';
  return isResumed ? { kind: 'recovery', nodeIds, label: 'resumed' } : null;
}

/** Describes what has begun or ended at `at`. */
function describeFaults(faults: readonly Fault[], at: number): Description | null {
  const parts = faults.flatMap((fault) => fault.parts);
  const begun = parts.findLast(({ from, to }) => from === at && to === null);
  const actionId = begun?.fault.actionId;
  if (begun?.kind === 'disk')
    return { kind: 'fault', nodeIds: [begun.nodeId], label: faultName(begun), actionId };
  if (begun) return { kind: 'fault', label: faultName({ kind: 'link', links: [begun] }), actionId };
  // A fault with a count ends by itself, which is not a recovery.
  const ended = faults.findLast((fault) =>
    fault.parts.some((part) => part.to === at && (part.kind === 'link' || !part.fault.countMax)),
  );
  return ended ? { kind: 'recovery', label: 'fault ended', actionId: ended.endedBy } : null;
}

function endsProcess(part: FaultPart): boolean {
  return part.kind === 'disk' && diskFaultCost(part.fault) === 'process';
}

export interface MarkerLabel {
  marker: ChartMarker;
  /** 0 is the row next to the plot. */
  row: number;
  side: 'left' | 'right';
  left: number;
  right: number;
}

/** An upper estimate for the 11 px font of the labels. */
const CHARACTER_PX = 6.5;
export const LABEL_PADDING_PX = 4;
const PRIORITY: readonly ChartMarker['kind'][] = ['kill', 'fault', 'election', 'recovery'];

/**
 * Places each label directly beside its line, between 0 and `width`, without overlap. A cause prefers the left side and its
 * consequence the right. If there is no room for all labels, those of kills and faults win, and then the newer ones.
 */
export function placeLabels(
  markers: readonly ChartMarker[],
  { xOf, width, rows }: { xOf: (at: number) => number; width: number; rows: number },
): MarkerLabel[] {
  const labels: MarkerLabel[] = [];
  const isFree = ({ row, left, right }: MarkerLabel): boolean =>
    left >= 0 &&
    right <= width &&
    labels.every((other) => other.row !== row || other.right <= left || right <= other.left);
  for (const marker of PRIORITY.flatMap((kind) => markers.filter((each) => each.kind === kind).reverse())) {
    const [x, length] = [xOf(marker.at), marker.label.length * CHARACTER_PX + LABEL_PADDING_PX];
    const sides = [
      { side: 'left', left: x - length, right: x },
      { side: 'right', left: x, right: x + length },
    ] as const;
    const preferred = marker.kind === 'kill' || marker.kind === 'fault' ? sides : sides.toReversed();
    const places = Array.from({ length: rows }, (_, row) =>
      preferred.map((side) => ({ marker, row, ...side })),
    );
    const place = places.flat().find(isFree);
    if (place !== undefined) labels.push(place);
  }
  return labels;
}

/** Returns the label rows through which a marker's line is drawn: those up to its own label that have no other label at `x`. */
export function rowsOfLine(labels: readonly MarkerLabel[], { id, x }: { id: number; x: number }): number[] {
  const own = labels.find(({ marker }) => marker.id === id);
  return Array.from({ length: own === undefined ? 0 : own.row + 1 }, (_, row) => row).filter(
    (row) => !labels.some((other) => other !== own && other.row === row && other.left < x && x < other.right),
  );
}
