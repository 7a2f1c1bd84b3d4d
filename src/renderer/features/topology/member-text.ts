// What is being done about a member, and what removing one means, in words.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView, MemberChangeView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import {
  forecastRemoval,
  type Membership,
  majorityWords,
  membershipOf,
  membersOf,
  type VotingSide,
  votingSides,
} from '../../../analysis/model/membership.ts';
import { quorumState, spareVoters } from '../../../analysis/model/quorum.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { bytes, count } from '../../model/text/format.ts';

/** `null` where nothing has to be said: a voter in quiet times. */
const MEMBERSHIP_BADGES: Record<Membership, string | null> = {
  voter: null,
  incoming: 'becoming a voter',
  outgoing: 'leaving',
  learner: 'non-voting',
  outside: 'not a member',
};

export const STAGE_WORDS: Record<MemberChangeView['stage'], string> = {
  starting: 'starting',
  joining: 'joining as a learner',
  catchingUp: 'catching up',
  promoting: 'becoming a voter',
  handingOver: 'transferring leadership',
  removing: 'leaving',
  stopping: 'stopping',
  done: 'done',
};

export interface CatchUp {
  /** 0 to 1. */
  share: number;
  words: string;
}

/** How far a learner is, as the leader sees it; null for anybody else. */
export function catchUpOf(view: Pick<ClusterView, 'nodes'>, nodeId: NodeId): CatchUp | null {
  const raft = leaderOf(view)?.status?.raft;
  const progress = raft?.progress.find(({ id }) => id === nodeId);
  if (raft === undefined || progress === undefined || !progress.learner) return null;
  if (progress.snapshot !== null) {
    const { sentBytes, totalBytes } = progress.snapshot;
    const share = totalBytes === 0 ? 0 : Math.min(1, sentBytes / totalBytes);
    return { share, words: `snapshot ${Math.floor(share * 100)}% of ${bytes(totalBytes)}` };
  }
  const total = progress.matchIndex + progress.lagEntries;
  const share = total === 0 ? 1 : progress.matchIndex / total;
  return { share, words: `${count(progress.matchIndex)} of ${count(total)} entries` };
}

/** What stands over the topology: the majority that every write needs, and how much of it is there. */
export interface QuorumSentence {
  majority: string;
  /** `3 up`, `2 up and 2 up` */
  up: string;
  /** `tolerates 1 failure`; empty when too few are up, or nobody knows. */
  spare: string;
  isJoint: boolean;
  holds: boolean;
  /** The whole of it, for a tooltip and for screen readers. */
  why: string;
}

export function quorumSentence(view: Pick<ClusterView, 'nodes' | 'step'>): QuorumSentence {
  const members = membersOf(view);
  const sides = votingSides(view, members);
  const isJoint = members.votersOutgoing.length > 0;
  const ofSide = ({ needed, voters }: VotingSide): string =>
    `${needed} of {${voters.map(nodeName).join(', ')}}`;
  const majority = isJoint ? sides.map(ofSide).join(' and ') : majorityWords(sides);
  const learners = members.learners.map(nodeName).join(', ');
  const rest =
    learners === ''
      ? ''
      : ` ${learners} ${members.learners.length === 1 ? 'receives the log but does' : 'receive the log but do'} not vote.`;
  const { obstacle } = quorumState(view);
  const holds = obstacle === null;
  // Whether members are up that do not answer here is not known.
  const isUnknown = !holds && view.nodes.some(({ process }) => process.state === 'unreachable');
  // In step mode, a node that has not heard from the leader yet is healthy, so the count would be too low.
  const spare = view.step === undefined ? spareVoters(view, sides) : null;
  return {
    majority,
    up: sides.map((side) => `${side.up} ${isUnknown ? 'reachable' : 'up'}`).join(' and '),
    spare: holds ? spareWords(spare) : obstacle.kind !== 'down' ? 'too few can participate' : '',
    isJoint,
    holds,
    why: isJoint
      ? `Joint consensus: until the membership change completes, every election and every write needs a majority of both the old and the new voters, ${majority} [M2].${rest}`
      : `Every election and every write needs ${majority}.${rest}`,
  };
}

function spareWords(spare: number | null): string {
  if (spare === null || spare < 0 || !Number.isFinite(spare)) return '';
  return spare === 0
    ? 'tolerates no further failure'
    : `tolerates ${spare} ${spare === 1 ? 'failure' : 'failures'}`;
}

export function badgeOf(view: Pick<ClusterView, 'nodes'>, node: NodeView): string | null {
  if (node.status === null && node.lastWords === null) return null;
  return MEMBERSHIP_BADGES[membershipOf(membersOf(view), node.process.nodeId)];
}

const NUMBERS = ['no', 'one', 'two', 'three'];

/** Paragraphs of the dialog that asks before a node is removed. */
export function removalWords(
  view: Pick<ClusterView, 'nodes'>,
  nodeId: NodeId,
): { refusal: string | null; details: string[] } {
  const { refusal, isVoter, before, after } = forecastRemoval(view, nodeId);
  const name = nodeName(nodeId);
  if (!isVoter) {
    return {
      refusal,
      details: [`${name} does not vote, so the quorum remains ${before.needed} of ${before.voters}.`],
    };
  }
  const leads = leaderOf(view)?.process.nodeId === nodeId;
  const spare = (nodes: number) => `${NUMBERS[nodes] ?? nodes} ${nodes < 2 ? 'node' : 'nodes'} may fail`;
  const details = [
    `The quorum changes from ${before.needed} of ${before.voters} votes to ${after.needed} of ${after.voters}: ` +
      (after.spare === before.spare
        ? `${spare(after.spare)}, as before.`
        : `${spare(after.spare)} instead of ${NUMBERS[before.spare] ?? before.spare}.`),
    ...(leads ? [`${name} is the leader and transfers leadership first.`] : []),
  ];
  return { refusal, details };
}
