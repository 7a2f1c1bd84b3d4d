// The members of the cluster and their majority, as the nodes report them, and what would happen if one were removed. This
// is for the user to see beforehand; the engine decides for itself.
import type { Configuration, NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from './cluster-view.ts';
import { latestClaimant, leaderOf } from './leader.ts';
import { isResponsive } from './process-state.ts';

/** The most nodes that one panel runs. */
export const NODES_MAX = 7;

export interface ClusterMembers {
  voters: readonly NodeId[];
  /** Empty unless the change is joint. */
  votersOutgoing: readonly NodeId[];
  learners: readonly NodeId[];
  /** False: in force, and may still be replaced. */
  committed: boolean;
}

/**
 * `incoming` and `outgoing` only while the configuration is joint; `outside`: no member, not yet or no more.
 */
export type Membership = 'voter' | 'incoming' | 'outgoing' | 'learner' | 'outside';

/** One set of voters that has to agree. */
export interface VotingSide {
  voters: readonly NodeId[];
  needed: number;
  up: number;
}

/**
 * The leader's configuration; without a leader, the newest one that a node has reported. Before the first status, all nodes
 * count as voters.
 */
export function membersOf(view: Pick<ClusterView, 'nodes'>): ClusterMembers {
  const leader = latestClaimant(view);
  const said = (leader === null ? view.nodes : [leader])
    .map(({ status, lastWords }) => (status ?? lastWords)?.raft)
    .filter((raft) => raft !== undefined && raft.configuration.voters.length > 0);
  const newest = said.reduce<(typeof said)[number]>(
    (best, raft) =>
      best === undefined || (raft?.configurationIndex ?? 0) > best.configurationIndex ? raft : best,
    undefined,
  );
  if (newest === undefined) {
    const voters = view.nodes.map(({ process }) => process.nodeId);
    return { voters, votersOutgoing: [], learners: [], committed: true };
  }
  const { voters, votersOutgoing, learners } = newest.configuration;
  const committed = newest.configurationIndex <= newest.commitIndex;
  return { voters, votersOutgoing, learners, committed };
}

export function membershipOf(
  { voters, votersOutgoing, learners }: Pick<Configuration, 'voters' | 'votersOutgoing' | 'learners'>,
  nodeId: NodeId,
): Membership {
  const isJoint = votersOutgoing.length > 0;
  if (voters.includes(nodeId)) return isJoint && !votersOutgoing.includes(nodeId) ? 'incoming' : 'voter';
  if (votersOutgoing.includes(nodeId)) return 'outgoing';
  return learners.includes(nodeId) ? 'learner' : 'outside';
}

/** Both sets of voters while the change is joint, the incoming one last; else the one there is. */
export function votingSides(view: Pick<ClusterView, 'nodes'>, members = membersOf(view)): VotingSide[] {
  const sides = [members.votersOutgoing, members.voters].filter((voters) => voters.length > 0);
  const leader = leaderOf(view) ?? followedLeader(view);
  const isLed = leader?.process.isElsewhere === true;
  return sides.map((voters) => {
    const needed = majorityOf(voters.length);
    const up = voters.filter((nodeId) => isVoterUp(view, nodeId)).length;
    // Whoever leads has a majority, though we may not reach it, or have asked it before the election.
    return { voters, needed, up: isLed ? Math.max(needed, up) : up };
  });
}

/** `2 of 3 votes`; while two sets must agree `2 of 3 and 3 of 4 votes`. */
export function majorityWords(sides: readonly VotingSide[]): string {
  const parts = sides.map(({ voters, needed }) => `${needed} of ${voters.length}`);
  const votes = sides.at(-1)?.voters.length === 1 ? 'vote' : 'votes';
  return parts.length === 0 ? 'no voters' : `${parts.join(' and ')} ${votes}`;
}

export interface RemovalForecast {
  /** Why it cannot be done now, in words; null when it can. */
  refusal: string | null;
  isVoter: boolean;
  /** Voters now and after it, and how many of them may fail. */
  before: { voters: number; needed: number; spare: number };
  after: { voters: number; needed: number; spare: number };
}

/** What removing this node would do to the majority. */
export function forecastRemoval(view: Pick<ClusterView, 'nodes'>, nodeId: NodeId): RemovalForecast {
  const members = membersOf(view);
  const isVoter = members.voters.includes(nodeId);
  const left = members.voters.filter((voter) => voter !== nodeId);
  const [before, after] = [sizes(members.voters.length), sizes(left.length)];
  const forecast = (refusal: string | null) => ({ refusal, isVoter, before, after });
  const own = view.nodes.filter(({ process }) => process.isElsewhere === undefined);
  if (own.length === 1 && own[0]?.process.nodeId === nodeId && view.nodes.length > 1) {
    return forecast(`n${nodeId} is the last node that this app manages. Add another node first.`);
  }
  if (!isVoter) return forecast(null);
  if (left.length === 0) return forecast(`n${nodeId} is the only voter. Add another voter first.`);
  if (members.votersOutgoing.length > 0) {
    return forecast('Another membership change is in progress. Wait until it completes.');
  }
  const up = left.filter((voter) => isVoterUp(view, voter));
  if (up.length >= after.needed) return forecast(null);
  const names = up.map((voter) => `n${voter}`).join(' and ');
  const named = up.length === 0 ? 'none is' : `only ${names} ${up.length === 1 ? 'is' : 'are'}`;
  return forecast(
    `The remaining voters need ${after.needed} of ${left.length} for a quorum, but ${named} up. ` +
      'The cluster could not commit writes or the removal itself. Start the other voters first.',
  );
}

/** Id of the next node to add: the lowest that was never used, since older ones may still stand in logs. */
export function nextNodeId(used: readonly NodeId[]): NodeId {
  let id = 1;
  while (used.includes(id)) id += 1;
  return id;
}

/**
 * The leader that others follow, though it cannot be reached from here; null when there is none. Members that cannot be reached
 * either may follow it too.
 */
export function followedLeader(view: Pick<ClusterView, 'nodes'>): NodeView | null {
  const running = view.nodes.filter(({ process }) => process.state === 'running');
  const silent = view.nodes.filter(({ process }) => process.state === 'unreachable');
  const led = silent.map((node) => {
    const followers = running.filter(({ status }) => status?.raft.leaderId === node.process.nodeId);
    return {
      node,
      followers,
      term: Math.max(0, ...followers.map(({ status }) => status?.raft.currentTerm ?? 0)),
    };
  });
  const possible = led.filter(
    ({ followers }) =>
      followers.length > 0 && followers.length + silent.length >= majorityOf(view.nodes.length),
  );
  return possible.sort((left, right) => right.term - left.term)[0]?.node ?? null;
}

export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

function sizes(voters: number): RemovalForecast['before'] {
  const needed = majorityOf(voters);
  return { voters, needed, spare: Math.max(0, voters - needed) };
}

/** For a member that cannot be reached from here, what the others say counts. One elsewhere must follow the leader. */
export function isVoterUp(view: Pick<ClusterView, 'nodes'>, nodeId: NodeId): boolean {
  const node: NodeView | undefined = view.nodes.find(({ process }) => process.nodeId === nodeId);
  if (node?.process.state === 'running' && node.process.isElsewhere === true) {
    const leader = leaderOf(view) ?? followedLeader(view);
    return leader === null || node === leader || node.status?.raft.leaderId === leader.process.nodeId;
  }
  if (node !== undefined && node.process.state !== 'unreachable') return isResponsive(node);
  if (node !== undefined && followedLeader(view) === node) return true;
  const progress = leaderOf(view)?.status?.raft.progress ?? [];
  return progress.some(({ id, recentActive }) => id === nodeId && recentActive);
}
