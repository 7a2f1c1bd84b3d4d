// An episode while the feed is being read: what it holds so far, and whether something still belongs to it.

import { durationsOf, type NodeTiming } from '../../../engine/protocol/control/durations.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import type { Fault } from '../model/fault.ts';

export type EpisodeKind = 'election' | 'outage' | 'fault' | 'members' | 'other';

export interface Draft {
  kind: EpisodeKind;
  nodes: Set<NodeId>;
  items: FeedItem[];
  from: number;
  /** Null while it goes on. */
  to: number | null;
  cause: Draft | null;
  timing?: NodeTiming | undefined;
}

export interface Leadership {
  leaderId: NodeId;
  term: number;
}

export interface ElectionDraft extends Draft {
  /** Who led before. Null when nobody did, or when that is unknown. */
  before: Leadership | null;
  /** False while that leader still leads, and others only ask for votes. */
  isLost: boolean;
  /** When each candidate last asked for votes. */
  candidates: Map<NodeId, number>;
  winner: Leadership | null;
  /** When the fault that is its cause began to affect that leader. */
  causedAt?: number;
  /** The votes were so slow that a later term already had a leader. */
  isOvertaken?: true;
}

export interface OutageDraft extends Draft {
  begin: 'start' | 'end' | 'pause';
  /** The action that has paused or ended its nodes, if one has. */
  actionId: number | undefined;
  /** When the last of its nodes went. */
  grownAt: number;
  /** Those that are not back yet, and whether their process runs again. */
  missing: Map<NodeId, 'down' | 'runs'>;
}

export interface FaultDraft extends Draft, Omit<Fault, 'id'> {}

export function hasDiskFault({ parts }: FaultDraft, nodeId: NodeId): boolean {
  return parts.some((part) => part.kind === 'disk' && part.nodeId === nodeId);
}

export function draft(kind: EpisodeKind, at: number): Draft {
  return { kind, nodes: new Set(), items: [], from: at, to: null, cause: null };
}

export function isNear(other: Draft | null | undefined, at: number): other is Draft {
  if (other == null) return false;
  const { nearMs } = durationsOf(other.timing);
  return at >= other.from - nearMs && at <= (other.to ?? at) + nearMs;
}

/** The leader before this election cannot go on, as one that was paused or out of reach could. */
export function hasEnded({ items, cause }: ElectionDraft, leaderId: NodeId): boolean {
  const own = [...items, ...(cause?.items ?? [])].filter(({ nodeId }) => nodeId === leaderId);
  const state = own.findLast((item) => item.source === 'process');
  return own.some((item) => (item.source === 'node' || item === state) && endsLeadership(item));
}

/** If its node led, it does so no more. */
export function endsLeadership(item: FeedItem): boolean {
  if (item.source === 'process') return item.process.state === 'crashed' || item.process.state === 'stopped';
  if (item.source !== 'node') return false;
  const { event } = item;
  return event.type === 'quorumLost' || (event.type === 'roleChanged' && event.from === 'leader');
}

/** A majority has given up its leader, and said so in pre-votes. */
export function beginsTerm(item: FeedItem): boolean {
  return item.source === 'node' && item.event.type === 'roleChanged' && item.event.to === 'candidate';
}

/** The death of its old leader, where the others had replaced it before that was known. `said`: the events of all nodes. */
export function lateOutage(
  election: ElectionDraft,
  outages: readonly OutageDraft[],
  said: readonly FeedItem[],
): Draft | null {
  const { before, to } = election;
  if (before === null || to === null || hasEnded(election, before.leaderId)) return null;
  const spokeAt = said.find(({ nodeId, at }) => nodeId === before.leaderId && at > to)?.at;
  const until = Math.min(to + durationsOf(election.timing).nearMs, spokeAt ?? Number.POSITIVE_INFINITY);
  const isDeath = (item: FeedItem) =>
    item.source === 'process' && item.nodeId === before.leaderId && item.process.state === 'crashed';
  return (
    outages.find(({ items }) => items.some((item) => isDeath(item) && to <= item.at && item.at < until)) ??
    null
  );
}

/** A member that is only asked is given up after so long: its successor may have been elected meanwhile. */
const UNANSWERED_MS_MAX = 3000;

/** The time for which its old leader, a member that is only asked, did not answer. */
export function silenceDuring(election: ElectionDraft, outages: readonly OutageDraft[]): Draft | null {
  const { before, from, to } = election;
  if (before === null || hasEnded(election, before.leaderId)) return null;
  const isSilence = (item: FeedItem) =>
    item.source === 'process' &&
    item.nodeId === before.leaderId &&
    item.process.state === 'unreachable' &&
    item.at <= (to ?? item.at) + UNANSWERED_MS_MAX;
  return outages.findLast((outage) => (outage.to ?? from) >= from && outage.items.some(isSilence)) ?? null;
}

/** The leader handed over because it was asked to, and not because of an alarm among `others`. */
export function isHandedOverFreely({ items, winner }: ElectionDraft, others: readonly FeedItem[]): boolean {
  const transfer = items.find(
    (item) =>
      item.source === 'node' &&
      item.event.type === 'transferStarted' &&
      item.event.target === winner?.leaderId,
  );
  if (transfer === undefined) return false;
  const alarm = others.findLast(
    (item) =>
      item.source === 'node' &&
      item.nodeId === transfer.nodeId &&
      item.at <= transfer.at &&
      isAboutDisk(item.event),
  );
  return alarm?.source !== 'node' || alarm.event.type !== 'alarmRaised';
}

/** An alarm that a disk is full or hangs, or the end of one. */
export function isAboutDisk(event: NodeEvent['event']): boolean {
  return 'alarm' in event && (event.alarm === 'noSpace' || event.alarm === 'diskHung');
}

/** The episode of an item that neither begins nor ends one. Null: it gets an episode of its own. */
export function nearestDraft(item: FeedItem, drafts: readonly Draft[]): Draft | null {
  const nodes = nodesOf(item);
  if (nodes === null) return null;
  const namesPeer = item.source === 'node' && 'peer' in item.event;
  let nearest: Draft | null = null;
  let nearestMs = Number.POSITIVE_INFINITY;
  for (const draft of drafts) {
    if (draft.kind === 'other' || !isNear(draft, item.at)) continue;
    // Nothing comes of a fault before it is made.
    if (draft.kind === 'fault' && item.at < draft.from) continue;
    if (nodes.length > 0 && !nodes.some((id) => draft.nodes.has(id))) continue;
    const apartMs = draft.items.reduce((least, { at }) => Math.min(least, Math.abs(at - item.at)), nearestMs);
    const { nearMs } = durationsOf(draft.timing);
    if (nodes.length === 0 && apartMs >= nearMs) continue;
    // What is near both a fault and the election that it caused belongs to the fault.
    const handicapMs = draft.kind === 'election' && !namesPeer ? nearMs / 2 : 0;
    if (apartMs + handicapMs >= nearestMs) continue;
    nearest = draft;
    nearestMs = apartMs + handicapMs;
  }
  return nearest;
}

/** The nodes that an item is about. Empty: the whole cluster. Null: the item belongs to no episode. */
function nodesOf(item: FeedItem): readonly NodeId[] | null {
  if (item.source === 'failover') return [item.failover.fromLeader];
  if (item.source === 'action') return item.action.nodeIds;
  // What another program calls a fault has a row of its own.
  if (item.source === 'userAction' && item.isFault) return null;
  if (item.nodeId === null) return [];
  if (item.source !== 'node') return [item.nodeId];
  // Snapshots are taken all the time, and are no effect of anything else.
  if (item.event.type === 'snapshotTaken') return null;
  return 'peer' in item.event ? [item.nodeId, item.event.peer] : [item.nodeId];
}

/** An entry that changed the members was never committed, and the node is back at the configuration before it. [M1] */
export function isUndoing(event: NodeEvent['event']): boolean {
  return event.type === 'configurationChanged' && event.cause?.code === 'configurationReverted';
}
