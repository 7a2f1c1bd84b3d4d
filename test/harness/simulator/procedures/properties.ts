// The properties that hold even after acknowledged entries were lost. Each function lets the running nodes, which are all
// connected, work until its property holds, and throws a Violation if that takes too long.
import { members } from '../../../../engine/raft/quorum.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { Violation } from '../checkers/checker.ts';
import type { SimulatedNode } from '../node.ts';
import type { Cluster } from './cluster.ts';

/** The bound of every property, in longest election timeouts. */
const TIMEOUTS_MAX = 40;
/** Nodes of which no majority shares a history get this many timeouts to do whatever they do. */
const TIMEOUTS_WITHOUT_MAJORITY = 5;
const CHECKS_PER_TIMEOUT = 4;

/** A majority with one history, whose nodes may vote, elects a leader that commits. Returns false if there is none. [L12] */
export async function checkElection(cluster: Cluster): Promise<boolean> {
  const { lastValue, histories } = cluster;
  let candidate: SimulatedNode | undefined;
  const target = Math.max(...cluster.upNodes.map(({ raft }) => raft.lastApplied));
  let backlog = Number.POSITIVE_INFINITY;
  for (let checks = 0; (histories.newestWrite?.value ?? 0) <= lastValue; checks++) {
    const found = cluster.upNodes.find((node) => canWin(cluster, node));
    if ((found === undefined) !== (candidate === undefined)) checks = 0;
    candidate = found;
    // The leader commits only after a majority has caught up, which takes long with small windows.
    const left = cluster.upNodes.reduce((sum, { raft }) => sum + Math.max(0, target - raft.lastApplied), 0);
    if (left < backlog) [backlog, checks] = [left, 0];
    if (candidate === undefined && checks > TIMEOUTS_WITHOUT_MAJORITY * CHECKS_PER_TIMEOUT) return false;
    if (checks > TIMEOUTS_MAX * CHECKS_PER_TIMEOUT) {
      const message = `a majority shares the history of n${candidate?.id}, but no leader commits`;
      throw new Violation('majority elects', 'L12', message);
    }
    cluster.write();
    await cluster.wait(cluster.timeoutTicks / CHECKS_PER_TIMEOUT);
  }
  return true;
}

/** Two members that have applied different writes raise an alarm, if a majority can elect a leader to compare them with. */
export function checkAlarms(cluster: Cluster): Promise<void> {
  return waitForNone(cluster, ['divergence alarm', 'L12'], () => {
    const silent = cluster.upNodes.filter((node) => !node.raft.hasDiverged || !hasAlarm(node));
    for (const node of silent.filter((each) => isMajority(each, cluster.upNodes.filter(mayVote)))) {
      const other = silent.find(
        (each) =>
          knows(node, each) && knows(each, node) && cluster.histories.haveAppliedDifferentWrites(node, each),
      );
      if (other)
        return `n${node.id} and n${other.id} have applied different writes, and neither has an alarm`;
    }
    return null;
  });
}

/** Every member that can follow the leader catches up, and then has no alarm and may vote. [E11] [E14] [L12] [M11] */
export function checkCatchUp(cluster: Cluster): Promise<void> {
  return waitForNone(cluster, ['catch-up', 'E14'], () => {
    const { leader, upNodes, histories } = cluster;
    if (leader === null) return null;
    // A node that lost its state must first receive the term of every member.
    const areAllUp = members(leader.raft.configuration).every((id) => upNodes.some((node) => node.id === id));
    const behind = upNodes
      .filter((node) => areAllUp || !node.hasLostMemory)
      .find((node) => knows(leader, node) && histories.canFollow(node, leader) && !isCaughtUp(node, leader));
    return behind === undefined
      ? null
      : `n${behind.id} shares the history of n${leader.id}, but does not catch up`;
  });
}

export function isCaughtUp({ raft }: SimulatedNode, leader: SimulatedNode): boolean {
  const isWell = !raft.isRefetching && !raft.hasDiverged && raft.leaderId === leader.id;
  return isWell && raft.lastApplied === leader.log.lastIndex;
}

async function waitForNone(
  cluster: Cluster,
  [checker, rule]: readonly [string, string],
  findProblem: () => string | null,
): Promise<void> {
  let progress = 0;
  for (let checks = 0, problem = findProblem(); problem !== null; checks++, problem = findProblem()) {
    // With small windows, a long log takes long to send.
    const applied = cluster.upNodes.reduce((sum, { raft }) => sum + raft.lastApplied, 0);
    if (applied > progress) [progress, checks] = [applied, 0];
    if (checks > TIMEOUTS_MAX * CHECKS_PER_TIMEOUT) throw new Violation(checker, rule, problem);
    await cluster.wait(cluster.timeoutTicks / CHECKS_PER_TIMEOUT);
  }
}

function canWin({ upNodes, histories }: Cluster, candidate: SimulatedNode): boolean {
  const { id, raft, log } = candidate;
  const { voters } = raft.configuration;
  // A fenced node that is its own majority has no history to compare with.
  if (!mayVote(candidate) || !voters.includes(id) || (voters.length === 1 && raft.hasDiverged)) return false;
  const supporters = upNodes.filter((node) => {
    const isNewer = (node.log.lastTerm - log.lastTerm || node.log.lastIndex - log.lastIndex) > 0;
    return mayVote(node) && !isNewer && histories.canFollow(node, candidate);
  });
  return isMajority(candidate, supporters);
}

function mayVote({ raft }: SimulatedNode): boolean {
  return !raft.isRefetching && raft.configuration.voters.length > 0;
}

/** Returns whether `nodes` are a majority of the voters that `judge` knows. */
function isMajority(judge: SimulatedNode, nodes: readonly SimulatedNode[]): boolean {
  const { voters, votersOutgoing } = judge.raft.configuration;
  const isEnough = (ids: readonly NodeId[]): boolean =>
    2 * nodes.filter(({ id }) => ids.includes(id)).length > ids.length;
  return isEnough(voters) && (votersOutgoing.length === 0 || isEnough(votersOutgoing));
}

function knows(node: SimulatedNode, other: SimulatedNode): boolean {
  return members(node.raft.configuration).includes(other.id);
}

function hasAlarm({ status }: SimulatedNode): boolean {
  return status?.alarms.includes('diverged') ?? false;
}
