// Groups the items of the feed into episodes: an election with the loss of the old leader, a node's outage until it is
// back, a fault until it is healed, a change of members. Pure: the same feed gives the same episodes, and one that has
// not ended grows with the feed.

import type { NodeTiming } from '../../../engine/protocol/control/durations.ts';
import type { NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action } from '../model/action.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { type FaultPart, faultsIn, isCutPart, isRecordedCut } from '../model/fault.ts';
import type { WonElection } from '../model/fault-result.ts';
import {
  beginsTerm,
  type Draft,
  type ElectionDraft,
  type EpisodeKind,
  type FaultDraft,
  type Leadership,
} from './episode-draft.ts';
import { FeedReader } from './feed-reader.ts';
import { type LinkTrouble, linkTroublesOf } from './link-faults.ts';

export interface Episode {
  /** That of its first item, so that it stays the same while the episode grows. */
  id: number;
  kind: EpisodeKind;
  /** The nodes that took part. */
  nodes: readonly NodeId[];
  /** Milliseconds since 1970. */
  from: number;
  /** Null while it has not ended. */
  to: number | null;
  /** In order of time. */
  items: readonly FeedItem[];
  /** The episode that caused it, such as a leader's outage or cut links. */
  cause: Episode | null;
  /** When the cause began. A partition can isolate the old leader later than its first cut. */
  causedAt: number | undefined;
  /** Only for an election: who led before, if that is known, and who has led since. */
  before: Leadership | null;
  after: Leadership | null;
  /** Only for an election: false while that leader leads, as far as is known, and some nodes only ask whether they could win. */
  isLost: boolean;
  /** Only for an election: its votes were so slow that a later term already had a leader. */
  isOvertaken?: true;
  /** The cluster's timing during the episode, unless it is the default. */
  timing?: NodeTiming;
  /** What was done to links while it lasted. */
  linkTroubles: readonly LinkTrouble[];
  /** Only for a fault: the disk and link faults that began with it. */
  faults: readonly (NodeFaults & { nodeId: NodeId })[];
  /** Only for a fault: the action that has injected it, if that was recorded. */
  action?: Action | undefined;
  /** Set if an action has removed the fault before it could end a process. */
  wasRemoved?: true;
}

/** What was done to a node longer before its end did not bring that about. */
const KILL_MS_MAX = 400;

/** In the order in which they began. */
export function episodesOf(feed: readonly FeedItem[]): readonly Episode[] {
  const byTime = (left: FeedItem, right: FeedItem): number => left.at - right.at;
  const items = feed.filter(isLastReport).sort(byTime).map(withExitTime).sort(byTime);
  const faults = faultsIn(feed);
  const reader = new FeedReader(firstLeadership(items), faults);
  const loose = items.filter((item) => !reader.take(item));
  const troubles = linkTroublesOf(faults);
  const finished = new Map<Draft, Episode>();
  const finish = (of: Draft): Episode => {
    const known = finished.get(of) ?? episodeOf(of, of.cause === null ? null : finish(of.cause), troubles);
    if ('endedBy' in of && of.endedBy !== undefined && !hasStruck(known, items)) known.wasRemoved = true;
    finished.set(of, known);
    return known;
  };
  return reader
    .settle(loose)
    .map(finish)
    .sort(
      (left, right) => left.from - right.from || Number(left.cause !== null) - Number(right.cause !== null),
    );
}

/** Returns the election of the latest leader. Terms do not order elections, because nodes that lose their votes repeat terms. */
export function latestWon(episodes: readonly Episode[]): Episode | undefined {
  return episodes
    .filter(({ after, isOvertaken }) => after !== null && !isOvertaken)
    .sort((left, right) => (left.to ?? 0) - (right.to ?? 0))
    .at(-1);
}

/** Returns the episode of a win, which is the nearest in time among those of that node and term. */
export function episodeOfWin(
  episodes: readonly Episode[],
  { winner, term, at }: WonElection,
): Episode | undefined {
  return episodes
    .filter(({ after, nodes }) => after?.term === term && nodes.includes(winner))
    .sort((left, right) => Math.abs((left.to ?? 0) - at) - Math.abs((right.to ?? 0) - at))[0];
}

/** A disk fault can strike while its removal is on the way to the node. */
function hasStruck({ nodes, from, to }: Episode, items: readonly FeedItem[]): boolean {
  const isFailure = (item: FeedItem): boolean =>
    item.source === 'node'
      ? item.event.type === 'diskFailed'
      : item.source === 'process' && item.process.state === 'crashed';
  return items.some(
    (item) =>
      nodes.includes(item.nodeId ?? 0) && from <= item.at && item.at <= (to ?? item.at) && isFailure(item),
  );
}

/** A stalled parent notices an exit late. Dates such an exit to the moment at which the node's connections closed. */
function withExitTime(item: FeedItem, position: number, items: readonly FeedItem[]): FeedItem {
  if (item.source !== 'process' || item.process.state !== 'crashed') return item;
  let { at } = item;
  for (const earlier of items.slice(0, position).reverse()) {
    if (earlier.nodeId === item.nodeId) {
      // The node has reported the time of its end itself.
      if (earlier.source === 'node' && earlier.event.type === 'diskFailed') return item;
      break;
    }
    if (earlier.source !== 'node' || !('peer' in earlier.event) || earlier.event.peer !== item.nodeId)
      continue;
    const { event } = earlier;
    if (event.type === 'peerConnected') break;
    if (event.type === 'peerDisconnected' && /closed by the peer|ECONNRESET/.test(event.reason))
      at = earlier.at;
  }
  return item.at - at > KILL_MS_MAX ? { ...item, at } : item;
}

/** A failover is reported when it begins, and again when it is over. The last report has everything. */
function isLastReport(item: FeedItem, position: number, feed: readonly FeedItem[]): boolean {
  if (item.source !== 'failover') return true;
  const { id, fromTerm } = item.failover;
  return !feed.some(
    (other, at) =>
      at > position &&
      other.source === 'failover' &&
      other.failover.id === id &&
      other.failover.fromTerm === fromTerm,
  );
}

function episodeOf(
  of: Draft | ElectionDraft | FaultDraft,
  cause: Episode | null,
  troubles: readonly LinkTrouble[],
): Episode {
  const { kind, nodes, to, items } = of;
  const inOrder = items.sort((left, right) => left.at - right.at || left.id - right.id);
  // The time of a failover is that of the last acknowledged write, which was before the episode began.
  const earliest = kind === 'outage' ? of.from - KILL_MS_MAX : Number.NEGATIVE_INFINITY;
  const first = inOrder.find(({ source, at }) => source !== 'failover' && at >= earliest);
  const from = (first ?? inOrder[0])?.at ?? 0;
  // A node that was cut off may have asked in vain just before the leader died.
  const isLate =
    cause?.kind === 'outage' && cause.from - from > KILL_MS_MAX && cause.from <= (to ?? cause.from);
  return {
    ...{ id: Math.min(...items.map(({ id }) => id)), kind, nodes: [...nodes], cause },
    ...(of.timing && { timing: of.timing }),
    from: isLate ? cause.from : from,
    to,
    items: inOrder,
    faults: 'parts' in of ? of.parts.filter((part) => !isDuplicate(part, of.parts)).map(nodeFaultsOf) : [],
    ...('parts' in of && { action: actionIn(items, of.actionId) }),
    causedAt: ('winner' in of ? of.causedAt : undefined) ?? cause?.from,
    ...('winner' in of && of.isOvertaken && { isOvertaken: true }),
    linkTroubles: troubles.filter(({ since, until }) => since <= (to ?? since) && until >= of.from),
    isLost: 'winner' in of && (of.isLost || (to === null && items.some(isGivenUp))),
    ...('winner' in of ? { before: of.before, after: of.winner } : { before: null, after: null }),
  };
}

function actionIn(items: readonly FeedItem[], actionId: number | undefined): Action | undefined {
  return items.filter((item) => item.source === 'action').find(({ action }) => action.id === actionId)
    ?.action;
}

/** Nodes of other programs, which tell no reason, may begin a term without asking a majority first. */
function isGivenUp(item: FeedItem): boolean {
  return beginsTerm(item) && item.source === 'node' && 'reason' in item.event && item.event.reason !== '';
}

function nodeFaultsOf({ nodeId, kind, fault }: FaultPart): Episode['faults'][number] {
  return kind === 'disk' ? { nodeId, disk: [fault], links: [] } : { nodeId, disk: [], links: [fault] };
}

/** An action that cuts a link also takes over the cut at its other end. The end with more cuts stands for the link. */
function isDuplicate(part: FaultPart, parts: readonly FaultPart[]): boolean {
  if (!isCutPart(part) || isRecordedCut(part.fault)) return false;
  const { nodeId, fault } = part;
  const cutsOf = (id: NodeId) => parts.filter(isCutPart).filter((other) => other.nodeId === id);
  const lead = cutsOf(fault.peer).length - cutsOf(nodeId).length || nodeId - fault.peer;
  return lead > 0 && cutsOf(fault.peer).some((other) => other.fault.peer === nodeId);
}

/** Who led before the first item, if one of the items tells it. */
function firstLeadership(items: readonly FeedItem[]): Leadership | null {
  // A follower can report its vote and its new leader before the winner's reports arrive.
  const elected = items.flatMap((item) =>
    item.source === 'node' &&
    ((item.event.type === 'roleChanged' && item.event.to === 'leader') ||
      (item.event.type === 'voteCast' && item.event.granted))
      ? [item.event.term]
      : [],
  );
  const first = Math.min(...elected);
  for (const item of items) {
    const leadership = leadershipIn(item);
    if (leadership !== null && leadership.term < first) return leadership;
  }
  return null;
}

function leadershipIn(item: FeedItem): Leadership | null {
  if (item.source === 'failover') {
    return { leaderId: item.failover.fromLeader, term: item.failover.fromTerm };
  }
  if (item.source !== 'node') return null;
  const { event, nodeId } = item;
  switch (event.type) {
    case 'roleChanged':
    case 'leaderChanged':
      return event.leaderId === 0 ? null : { leaderId: event.leaderId, term: event.term };
    case 'quorumLost':
    case 'transferStarted':
      return { leaderId: nodeId, term: event.term };
    default:
      return null;
  }
}
