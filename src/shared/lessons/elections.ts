// Decides the expectations `new leader` and `no election` from the nodes' roles. Terms alone cannot decide them, because an
// isolated candidate can be ahead of the next leader.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, FeedItem, NodeView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';

export type ElectionState = Pick<ClusterView, 'clusterId' | 'nodes' | 'feed'>;

/** A node's candidacy or leadership in one term. */
export interface Claim {
  nodeId: NodeId;
  role: 'candidate' | 'leader';
  term: number;
}

/** The present state, and the one at the start of a step or goal. A goal collects its `claims` move by move. */
interface Period {
  view: ElectionState;
  since: { state: ElectionState };
  claims?: readonly Claim[];
}

/** Describes why the cluster has no new leader, or returns null if it has one. */
export function newLeaderObstacle({ view, since }: Period): string | null {
  const leader = latestClaimant(view)?.status;
  if (!leader) return 'there is no leader';
  // No node of a reset cluster has led before.
  const last = since.state.clusterId === view.clusterId ? lastLeadership(since.state) : null;
  if (last === null) return null;
  const { nodeId, raft } = leader;
  if (nodeId === last.nodeId)
    return `n${nodeId} is ${raft.currentTerm === last.term ? 'still the leader' : 'the leader again'}`;
  return raft.currentTerm > last.term
    ? null
    : `n${nodeId} is the leader in term ${raft.currentTerm}, but n${last.nodeId} led in term ${last.term}`;
}

/** Describes the first time that a node has become a candidate or the leader, or returns null if none has. */
export function firstElection({
  view,
  since,
  claims = claimsBetween(since.state, view),
}: Period): string | null {
  const [first] = claims;
  if (first === undefined) return null;
  return `n${first.nodeId} became ${isLeadership(first) ? 'the leader' : 'a candidate'} in term ${first.term}`;
}

/** Returns the node that leads or led last, even if it is down, or null if none has led. */
function lastLeadership({ nodes, feed }: ElectionState): Claim | null {
  const elected = feed.flatMap(claimInEvent).filter(isLeadership).slice(-1);
  // Late votes can elect a node after the leader of a later term.
  const reported = nodes.flatMap(claimInStatus).filter(isLeadership);
  return [...elected, ...reported].toSorted((left, right) => right.term - left.term)[0] ?? null;
}

/** Returns each time that a node has become a candidate or the leader between two states. A pre-vote does not count. */
export function claimsBetween(before: ElectionState, after: ElectionState): Claim[] {
  const isSameCluster = before.clusterId === after.clusterId;
  const lastId = isSameCluster ? (before.feed.at(-1)?.id ?? 0) : 0;
  const known = isSameCluster ? before.nodes.flatMap(claimInStatus) : [];
  // A status can arrive before its event, and an event can be dropped.
  const events = after.feed.filter(({ id }) => id > lastId);
  return [...events.flatMap(claimInEvent), ...after.nodes.flatMap(claimInStatus)].filter(
    (claim) => !known.some((earlier) => includes(earlier, claim)),
  );
}

/** A leader has also been a candidate in its term. */
function includes(earlier: Claim, { nodeId, role, term }: Claim): boolean {
  return (
    earlier.nodeId === nodeId && earlier.term === term && (isLeadership(earlier) || role === 'candidate')
  );
}

function isLeadership({ role }: Claim): boolean {
  return role === 'leader';
}

function claimInEvent(item: FeedItem): Claim[] {
  if (item.source !== 'node') return [];
  const { nodeId, event } = item;
  if (event.type === 'leaderElected') return [{ nodeId: event.leaderId, role: 'leader', term: event.term }];
  return event.type === 'electionStarted' && !event.preVote
    ? [{ nodeId, role: 'candidate', term: event.term }]
    : [];
}

function claimInStatus({ status, lastWords }: NodeView): Claim[] {
  const reported = status ?? lastWords;
  if (reported === null) return [];
  const { role, currentTerm: term } = reported.raft;
  return role === 'candidate' || role === 'leader' ? [{ nodeId: reported.nodeId, role, term }] : [];
}
