// Decides when a fault has begun, and whether it is still in effect.

import { type DiskFault, diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessState, ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { type ActionDetails, type ActionRequest, isObserved, separatedBy } from '../model/action.ts';
import {
  type ClusterItem,
  type ClusterView,
  type FeedItem,
  type NodeView,
  paceOf,
} from '../model/cluster-view.ts';
import { endsOf, isCutPart, isOpen } from '../model/fault.ts';
import { type InjectedFault, outageMsMin } from '../model/fault-result.ts';
import { isCut } from '../model/partition.ts';

export interface TrackedFault {
  fault: InjectedFault;
  /** Null while the fault is being injected. */
  appliedAt: number | null;
  /** The node's status when the fault was injected. */
  before: NodeStatus | null | undefined;
  wasSeen: boolean;
  /** Whether an action has removed the disk fault. */
  isRemoved?: true;
  /** When the node used up a one-time fault that can end its process. */
  usedUpAt?: number;
  /** The highest index that the damaged batch can hold. Unset once the node has restarted. */
  batchEnd?: number | undefined;
}

/** Splits an action into the fault of each of its nodes. */
export function faultsOf({ nodeIds, ...action }: ActionRequest): (ActionDetails & { nodeId: NodeId })[] {
  if (action.kind === 'partition') return [{ ...action, nodeId: separatedBy(action.groups)[0] ?? 0 }];
  return nodeIds.map((nodeId) => {
    if (action.kind === 'link')
      return { ...action, nodeId, links: action.links.filter((link) => link.nodeId === nodeId) };
    const isKilled = action.kind === 'powerCut' && action.killedIds?.includes(nodeId);
    return isKilled ? { kind: 'kill', nodeId } : { ...action, nodeId };
  });
}

/** Whether the item shows that the node has executed the action, which may still wait for another node. */
export function confirms(item: ClusterItem, { kind, nodeId, actionId }: InjectedFault): boolean {
  // A wipe continues after the exit.
  if (item.type === 'process')
    return item.process.nodeId === nodeId && item.process.actionId === actionId && kind !== 'wipe';
  if (item.type !== 'event' || item.event.nodeId !== nodeId) return false;
  const { event } = item.event;
  return event.type === 'faultsChanged' && event.faults.disk.some((fault) => fault.actionId === actionId);
}

/** A kill or power cut is confirmed only by the exit, and a node can use up a fault before its reply arrives. */
export function hasBegun({ fault, appliedAt, usedUpAt }: TrackedFault): boolean {
  const awaitsExit = fault.kind === 'powerCut' || fault.kind === 'kill';
  return appliedAt !== null || usedUpAt !== undefined || awaitsExit;
}

/** A fault that leaves the node's list without a command has been triggered. */
export function noteUse(tracked: TrackedFault, listed: readonly DiskFault[], at: number): void {
  const { fault } = tracked;
  if (fault.kind !== 'disk' || fault.endedAt !== null || diskFaultCost(fault.fault) !== 'process') return;
  if (listed.some(({ id }) => id === fault.fault.id)) tracked.wasSeen = true;
  else if (tracked.wasSeen && !tracked.isRemoved) {
    tracked.usedUpAt ??= at;
    delete fault.awaits;
  }
}

/** An incident follows an unresponsive node as it follows a paused one. */
export function effectiveState({ state, silentSince }: ProcessView): ProcessState {
  return silentSince === undefined ? state : 'paused';
}

/** An observed fault is noticed late, so it is dated to the start of the node's shutdown, or else to its last report. */
export function startOf(action: ActionRequest, view: ClusterView, now: number): number {
  if (action.kind === 'killAt') return Math.min(now, action.since ?? now);
  if (action.kind === 'failover') return failoverStartOf(view, now);
  const node = view.nodes.find(({ process }) => action.nodeIds.includes(process.nodeId));
  if (!isObserved(action) || !node?.status || effectiveState(node.process) !== 'running') return now;
  const [stopping] = shutdownOf(node, view);
  return Math.min(now, stopping?.at ?? Math.max(node.status.at, node.process.at));
}

/** The latest failover begins at its last acknowledged write, unless a transfer or a later term was reported late. */
function failoverStartOf(view: ClusterView, now: number): number {
  const { lastAcknowledgedAt = now, fromTerm = 0 } = view.failovers.at(-1) ?? {};
  const since = lastAcknowledgedAt - outageMsMin(paceOf(view));
  const causes = view.feed.filter((item) => {
    if (item.source !== 'node' || item.at < since || !('term' in item.event)) return false;
    return item.event.type === 'transferStarted' ? item.event.term === fromTerm : item.event.term > fromTerm;
  });
  return Math.min(lastAcknowledgedAt, ...causes.map(({ at }) => at));
}

/** An incident includes every shutdown that is in progress at its first fault, because a leader may have transferred. */
export function incidentStartOf(view: ClusterView, faultAt: number): number {
  const running = view.nodes.filter(({ process }) => process.state === 'running');
  return Math.min(faultAt, ...running.map((node) => shutdownOf(node, view)[0]?.at ?? faultAt));
}

/** Whether the node led when its observed fault began at `at`. A leader that shuts down reports as a follower by its exit. */
export function wasLeaderAt(node: NodeView, view: ClusterView, at: number): boolean {
  const { nodeId } = node.process;
  const win = view.feed.findLast(
    (item) =>
      item.source === 'node' &&
      item.event.type === 'leaderElected' &&
      (item.at < at || item.nodeId === nodeId),
  );
  // A node that was frozen reports its old role until it learns of its successor.
  if (win !== undefined && win.nodeId !== nodeId) return false;
  const hasTransferred = shutdownOf(node, view).some(
    ({ event }) =>
      event.type === 'transferStarted' || (event.type === 'roleChanged' && event.from === 'leader'),
  );
  return hasTransferred || node.status?.raft.role === 'leader';
}

/** Returns the node's events from the start of its graceful shutdown, or none if it has not begun one. */
function shutdownOf({ process }: NodeView, { feed }: ClusterView): (FeedItem & { source: 'node' })[] {
  const events = feed
    .filter((item) => item.source === 'node')
    .filter(({ nodeId, at }) => nodeId === process.nodeId && at >= process.at);
  // A simulated node can restart within the millisecond of its previous shutdown.
  const start = events.findLastIndex(({ event }) => event.type === 'stopping' || event.type === 'started');
  return events[start]?.event.type === 'stopping' ? events.slice(start) : [];
}

/** Returns whether the account still has a cut of the partition, and updates its `remainingCuts`. */
export function followPartition(
  fault: InjectedFault & { kind: 'partition' },
  view: ClusterView,
  appliedAt: number,
): boolean {
  const parts = view.faults?.find(({ actionId }) => actionId === fault.actionId)?.parts.filter(isCutPart);
  // A node's reply can arrive before its report of the cut.
  if (parts === undefined)
    return view.nodes.some(
      ({ process, status }) => effectiveState(process) === 'running' && (status?.at ?? 0) <= appliedAt,
    );
  const members = view.nodes.map(({ process }) => process.nodeId);
  const links = linksAcross(fault.groups.map((side) => side.filter((id) => members.includes(id))));
  const cuts = [
    ...new Map(parts.filter(isOpen).map((part) => [String(endsOf(part)), endsOf(part)])).values(),
  ];
  const hasHealed =
    parts.some((part) => !isOpen(part)) && (links.length === 0 || links.some(([a, b]) => !isCut(view, a, b)));
  if (hasHealed && cuts.length > 0) fault.remainingCuts = cuts.sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  else delete fault.remainingCuts;
  return cuts.length > 0;
}

/** Returns the links between the sides, each with the lower ID first. */
function linksAcross(sides: readonly (readonly NodeId[])[]): [NodeId, NodeId][] {
  return sides.flatMap((side) =>
    side.flatMap((a) =>
      sides.flat().flatMap((b): [NodeId, NodeId][] => (a < b && !side.includes(b) ? [[a, b]] : [])),
    ),
  );
}
