// Decides whether a majority of the voters can work together, and names the obstacle if it cannot.
import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import { type DiskFault, diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { Alarm } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from './cluster-view.ts';
import { outageMsMin } from './fault-result.ts';
import { leaderOf } from './leader.ts';
import { isVoterUp, type VotingSide, votingSides } from './membership.ts';
import { isUnresponsive } from './process-state.ts';

type View = Pick<ClusterView, 'nodes'>;

/** The reason why no write can commit, however long a client waits. `nodeIds` are the affected voters. */
export type Obstacle =
  | { kind: 'down'; nodeIds: readonly NodeId[]; side: VotingSide; hasUnresponsive?: true }
  | { kind: 'links' }
  | { kind: 'lostEntries' | 'diverged' | 'disks'; nodeIds: readonly NodeId[] };

export interface QuorumState {
  /** Null while a majority can work together, even if it has no leader yet. */
  obstacle: Obstacle | null;
  /** The nodes whose links do not reach a majority of voters that are up. */
  withoutMajority: readonly NodeId[];
}

/** Returns false if a fault drops every message between the nodes in either direction. */
export function reaches(left: NodeView, right: NodeView): boolean {
  const drops = (from: NodeView, to: NodeView): boolean =>
    from.links.some(
      ({ peer, effect }) =>
        peer === idOf(to) && (effect.kind === 'cut' || (effect.kind === 'loss' && effect.probability === 1)),
    );
  return !drops(left, right) && !drops(right, left);
}

/** Returns the state that the quorum would have if the nodes `without` were down. */
export function quorumState(view: View, without: readonly NodeId[] = []): QuorumState {
  const sides = votingSides(view).map((side) => ({
    ...side,
    up: side.up - without.filter((id) => side.voters.includes(id) && isVoterUp(view, id)).length,
  }));
  const isUp = (id: NodeId): boolean => !without.includes(id) && isVoterUp(view, id);
  const running = view.nodes.filter(
    ({ process: { nodeId, state } }) =>
      state === 'running' && isUp(nodeId) && sides.some(({ voters }) => voters.includes(nodeId)),
  );
  const hasMajority = (node: NodeView, unable: readonly NodeView[] = []): boolean => {
    const lost = running.filter((other) => unable.includes(other) || !reaches(node, other)).map(idOf);
    return sides.every(
      ({ voters, up, needed }) => up - lost.filter((id) => voters.includes(id)).length >= needed,
    );
  };
  const side = sides.find(({ up, needed }) => up < needed);
  const silence = view.nodes.some(isUnresponsive) && { hasUnresponsive: true as const };
  return {
    obstacle:
      side === undefined
        ? obstacleAmong(running, hasMajority)
        : { kind: 'down', side, nodeIds: side.voters.filter((id) => !isUp(id)), ...silence },
    withoutMajority: view.nodes.filter((node) => !hasMajority(node)).map(idOf),
  };
}

function obstacleAmong(
  running: readonly NodeView[],
  hasMajority: (leader: NodeView, unable: readonly NodeView[]) => boolean,
): Obstacle | null {
  // The voters of an attached cluster may be up although none responds to this app.
  if (running.length === 0) return null;
  const worksWithout = (...unable: NodeView[]): boolean =>
    running.some((leader) => (isLeader(leader) || !unable.includes(leader)) && hasMajority(leader, unable));
  if (!worksWithout()) return { kind: 'links' };
  // A node that lost entries votes again once a leader has restored them. [E11] [E14]
  const lost = running.some(isLeader) ? [] : running.filter((node) => hasAlarm(node, 'refetching'));
  if (!worksWithout(...lost)) return { kind: 'lostEntries', nodeIds: lost.map(idOf) };
  const blocked = running.filter((node) => hasBlockedDisk(node, keepsUp(node, running)));
  if (!worksWithout(...lost, ...blocked)) return { kind: 'disks', nodeIds: blocked.map(idOf) };
  const diverged = running.filter((node) => hasAlarm(node, 'diverged'));
  return worksWithout(...lost, ...blocked, ...diverged)
    ? null
    : { kind: 'diverged', nodeIds: diverged.map(idOf) };
}

/**
 * Returns how many more voters may fail before writes stop, or a negative number if too few are up. Returns null if
 * that is unknown, because neither a leader nor several other members respond to this app. Only intact nodes count.
 */
export function spareVoters(view: View, sides = votingSides(view)): number | null {
  const spare = (absent: readonly NodeId[]): number =>
    Math.min(
      ...sides.map(
        ({ voters, up, needed }) => up - needed - absent.filter((id) => voters.includes(id)).length,
      ),
    );
  if (spare([]) < 0) return spare([]);
  const leader = leaderOf(view);
  if (leader === null && view.nodes.filter(({ process }) => process.state === 'unreachable').length > 1)
    return null;
  const { withoutMajority } = quorumState(view);
  const up = view.nodes.filter((node) => isVoterUp(view, idOf(node)));
  const idle = up.filter(
    (node) => isIdle(node, leader) || mayLackData(node) || withoutMajority.includes(idOf(node)),
  );
  // With cut links, a single node may be the only one that reaches a majority.
  const connected = up.filter((node) => !withoutMajority.includes(idOf(node)));
  const isFragile =
    connected.some((node) => connected.some((other) => !reaches(node, other))) &&
    connected.some((node) => quorumState(view, [idOf(node)]).obstacle !== null);
  return isFragile ? 0 : Math.max(0, spare(idle.map(idOf)));
}

/** Returns whether a running node could not replace a failed one. */
export function isIdle(node: NodeView, leader: NodeView | null): boolean {
  const { process, status } = node;
  if (process.state !== 'running' || status === null || !reports(status, 'alarms')) return false;
  if (hasBlockedDisk(node) || hasAlarm(node, 'refetching', 'diverged')) return true;
  if (leader === null || leader === node || process.isElsewhere) return false;
  // A follower in the leader's term is about to hear from it.
  const { role, currentTerm, leaderId } = status.raft;
  return (
    leaderId !== idOf(leader) && !(role === 'follower' && currentTerm === leader.status?.raft.currentTerm)
  );
}

/** Returns whether damage to `nodeIds`, added to existing damage and faults that lose data, leaves no intact majority. */
export function damagesMajority(view: View, nodeIds: readonly NodeId[]): boolean {
  return !hasMajorityExcept(view, (node) => nodeIds.includes(idOf(node)) || mayLackData(node));
}

/** Returns whether the node's files are damaged, or have a fault that loses data. */
export function mayLackData({ process, disk }: NodeView): boolean {
  return process.damage !== undefined || disk.some((fault) => diskFaultCost(fault) === 'data');
}

/** Returns whether a majority could vote after all nodes restart. Only a power cut loses unsynced data. */
export function survivesRestart(view: View): boolean {
  return hasMajorityExcept(
    view,
    ({ process: { damage } }) =>
      damage !== undefined && (damage.isDetected || damage.isLost || damage.cause !== 'unsynced'),
  );
}

/** Returns whether so many voters have detected damage that the cluster cannot work even with all nodes running. */
export function needsRepair(view: View): boolean {
  const hasLeader = view.nodes.some(isLeader);
  const cannotVote = (node: NodeView): boolean =>
    hasAlarm(node, 'diverged') ||
    (!hasLeader && (hasAlarm(node, 'refetching') || node.process.damage?.isDetected === true));
  // A log that has lost a membership change lists removed nodes as voters again.
  const present = view.nodes.filter(({ process }) => process.isElsewhere || process.state !== 'unreachable');
  return !hasMajorityExcept(view, cannotVote) || (present.length > 0 && present.every(cannotVote));
}

function hasMajorityExcept(view: View, isExcluded: (node: NodeView) => boolean): boolean {
  const excluded = view.nodes.filter(isExcluded).map(idOf);
  return votingSides(view).every(
    ({ voters, needed }) => voters.filter((id) => !excluded.includes(id)).length >= needed,
  );
}

/** The fault counts as well as the alarm, which only the next write raises. */
function hasBlockedDisk(node: NodeView, isKeepingUp = false): boolean {
  // A long delay also raises `diskHung`, but its writes complete.
  const isHung = hasAlarm(node, 'diskHung') && !node.disk.some(({ effect }) => effect.kind === 'delay');
  // A follower raises `noSpace` a segment ahead, and stores entries until its current segment is full.
  return isHung || (hasAlarm(node, 'noSpace') && !isKeepingUp) || node.disk.some(stopsEveryWrite);
}

function keepsUp(follower: NodeView, nodes: readonly NodeView[]): boolean {
  const progress = leaderOf({ nodes })?.status?.raft.progress.find(({ id }) => id === idOf(follower));
  return progress !== undefined && progress.lagMs < outageMsMin(follower.process.pace);
}

function stopsEveryWrite(fault: DiskFault): boolean {
  const { operations, pathContains, countMax, probability = 1 } = fault;
  const isAlways = pathContains === undefined && countMax === undefined && probability === 1;
  return (
    isAlways &&
    diskFaultCost(fault) === 'service' &&
    operations.some((call) => call === 'write' || call === 'sync')
  );
}

function hasAlarm({ status }: NodeView, ...alarms: Alarm[]): boolean {
  return status?.alarms.some((alarm) => alarms.includes(alarm)) ?? false;
}

function isLeader({ status }: NodeView): boolean {
  return status?.raft.role === 'leader';
}

function idOf({ process }: NodeView): NodeId {
  return process.nodeId;
}
