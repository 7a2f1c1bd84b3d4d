// Computes the metrics and the vote tally that a node's card shows.

import { profileOf } from '../../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import {
  type NodeDamage,
  type ProcessView,
  WIPED,
} from '../../../../engine/protocol/control/process-view.ts';
import { assess } from '../../../analysis/model/assessment.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { otherLeaderOf } from '../../../analysis/model/disagreement.ts';
import { crashedWith, type ExitCause, exitCause } from '../../../analysis/model/exit-cause.ts';
import { latestClaimant } from '../../../analysis/model/leader.ts';
import { membersOf } from '../../../analysis/model/membership.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import { reportedFigures } from '../../../analysis/model/reported.ts';
import { hasSlowSync, typicalSyncMs } from '../../../analysis/model/sync-time.ts';
import { briefName, isDown } from '../../model/text/appearance.ts';
import { fitted, latency, UNKNOWN } from '../../model/text/format.ts';
import { stateText } from '../../model/text/state-text.ts';
import { badgeOf, catchUpOf, STAGE_WORDS } from './member-text.ts';

export interface Metric {
  label: string;
  /** Replaces the label where the card lacks room. */
  shortLabel?: string;
  value: string;
  isBad?: boolean;
}

export interface Tally {
  granted: number;
  voters: number;
  kind: 'preVote' | 'vote' | 'won';
}

export interface CardContent {
  /** The commit index and the lag. The fsync time replaces the commit index while any node's disk is slow or hung. */
  metrics: readonly [Metric, Metric];
  /** In step mode, the node's vote, commit index and last index, which replace the metrics. Otherwise null. */
  stepMetrics: readonly [Metric, Metric, Metric] | null;
  /** The same for a third-party node, which reports no rates or timings. Otherwise null. */
  stateMetrics: readonly [Metric, Metric, Metric] | null;
  /** The values in the state machine. Null outside a sandbox. */
  applied: { text: string; hasValues: boolean } | null;
  /** Why the node is down. Null if it is up, or if the cause is unknown. */
  cause: string | null;
  tally: Tally | null;
  damage: NodeDamage | undefined;
  /** The node follows the leader, so it can receive entries that it has lost. */
  isFollowing: boolean;
  isStaleLeader: boolean;
  /** A third-party node still acts as the leader of a term that has ended. */
  isSuperseded: boolean;
  /** Set if the node follows no leader, or a leader other than the cluster's. */
  disagreement: string | null;
  /** Set if the node is not an ordinary voter. */
  membership: string | null;
  /** The reason why a membership change failed. */
  failure: string | null;
  catchUp: { share: number; words: string } | null;
}

/** An election takes milliseconds, so the winner's tally stays for this long. */
const TALLY_MS = 6000;
const HIGH_LAG_ENTRIES = 50;

/** `hasApplies`: the recording has every apply, so an applied index of 0 is known. */
export function cardContent(view: ClusterView, node: NodeView, hasApplies = false): CardContent {
  const { nodeId } = node.process;
  const { leader, lag } = assess(view);
  const status = node.status ?? node.lastWords;
  const commit = status === null ? undefined : reportedFigures(status).commitIndex;
  const change = view.changes.find((each) => each.nodeId === nodeId);
  const other = otherLeaderOf(view, node);
  // With a safety rule off, a sandbox can have two leaders in one term. Neither is stale.
  const isRival =
    view.step !== undefined && node.status?.raft.currentTerm === leader?.status?.raft.currentTerm;
  const isThirdParty = status !== null && profileOf(status).isPartial;
  const isLeader = node.status?.raft.role === 'leader';
  const isStaleLeader = isLeader && leader !== null && leader !== node && !isRival;
  const term = node.status?.raft.currentTerm ?? 0;
  const isSuperseded =
    isThirdParty && isLeader && term < (latestClaimant(view)?.status?.raft.currentTerm ?? 0);
  const syncMetric = view.step === undefined ? syncMetricOf(view, node) : null;
  return {
    metrics: [
      syncMetric ?? { label: 'Commit', value: commit === undefined ? UNKNOWN : fitted(commit) },
      lagMetric(leader === node ? null : (lag.get(nodeId) ?? null)),
    ],
    cause: isDown(node) && !isThirdParty && view.step === undefined ? causeOf(node.process) : null,
    stepMetrics: view.step === undefined ? null : stepMetricsOf(view, node),
    stateMetrics: isThirdParty ? stateMetricsOf(status, hasApplies) : null,
    applied: appliedOf(node),
    tally: tallyOf(view, node),
    damage: node.process.damage,
    isFollowing: leader !== null && node.status?.raft.leaderId === leader.process.nodeId,
    isStaleLeader: isStaleLeader || isSuperseded,
    isSuperseded,
    disagreement:
      view.step !== undefined || other === null || other === nodeId
        ? null
        : other === 0
          ? 'no leader'
          : `follows ${briefName(other)}`,
    membership: change?.failure === null ? STAGE_WORDS[change.stage] : badgeOf(view, node),
    failure: change?.failure ?? null,
    catchUp: isDown(node) ? null : catchUpOf(view, nodeId),
  };
}

function appliedOf(node: NodeView): CardContent['applied'] {
  const keyspace = (node.status ?? node.lastWords)?.keyspace;
  const text = stateText(keyspace);
  if (text === null) return null;
  // The state machine is in memory, so a node that is down has none.
  return isDown(node) ? { text: 'unavailable', hasValues: false } : { text, hasValues: keyspace?.keys !== 0 };
}

function stepMetricsOf(
  view: ClusterView,
  { process, status, lastWords }: NodeView,
): [Metric, Metric, Metric] {
  const raft = (status ?? lastWords)?.raft;
  // A node that joins stores its own ID as its vote, so that it grants none in that term. It has not campaigned. [M9]
  const isWithheld = (term: number): boolean =>
    view.feed.some(
      (item) =>
        item.source === 'node' &&
        item.nodeId === process.nodeId &&
        item.event.type === 'started' &&
        item.event.lastIndex === 0,
    ) &&
    !view.feed.some(
      (item) =>
        item.source === 'node' &&
        item.nodeId === process.nodeId &&
        item.event.type === 'electionStarted' &&
        !item.event.preVote &&
        item.event.term === term,
    );
  const hasNoVote =
    raft?.votedFor === 0 ||
    (raft?.role === 'follower' && raft.votedFor === process.nodeId && isWithheld(raft.currentTerm));
  const vote = raft === undefined ? UNKNOWN : hasNoVote ? 'none' : briefName(raft.votedFor);
  return [
    { label: 'Voted for', shortLabel: 'Vote', value: vote },
    { label: 'Commit', value: raft === undefined ? UNKNOWN : fitted(raft.commitIndex) },
    { label: 'Last index', value: raft === undefined ? UNKNOWN : fitted(raft.lastIndex) },
  ];
}

function stateMetricsOf(status: NodeStatus, hasApplies: boolean): [Metric, Metric, Metric] {
  const { votedFor, commitIndex, lastIndex } = reportedFigures(status);
  const indexText = (index: number | undefined) => (index === undefined ? UNKNOWN : fitted(index));
  const commit = { label: 'Commit', value: indexText(commitIndex) };
  const last = { label: 'Last', value: indexText(lastIndex) };
  if (hasApplies) return [{ label: 'Applied', value: fitted(status.raft.lastApplied) }, commit, last];
  return [commit, last, { label: 'Vote', value: votedFor === undefined ? UNKNOWN : briefName(votedFor) }];
}

function lagMetric(lag: number | null): Metric {
  return { label: 'Lag', value: lag === null ? UNKNOWN : fitted(lag), isBad: (lag ?? 0) >= HIGH_LAG_ENTRIES };
}

/** Returns the node's fsync time while any node's is slow, so that the cards can be compared. */
function syncMetricOf({ nodes }: ClusterView, { status }: NodeView): Metric | null {
  if (status === null || !nodes.some((node) => node.status !== null && hasSlowSync(node.status))) return null;
  return { label: 'fsync', value: latency(typicalSyncMs(status)), isBad: hasSlowSync(status) };
}

const EXIT_LABELS: Partial<Record<ExitCause, string>> = {
  stopped: 'Shutdown',
  unusableData: 'Start failed',
  dataLost: 'Data lost',
  assertion: 'Assertion',
  diskError: 'Disk error',
  powerCut: 'Power cut',
};

/** Names the cause in at most two words. The inspector has the full message. */
function causeOf(process: ProcessView): string | null {
  const { exit, state, isSimulated } = process;
  if (state === 'unreachable') return null;
  if (exit === null) return state === 'stopped' ? 'Shutdown' : null;
  if (exit.reason === WIPED) return 'Wiped';
  if (crashedWith(process, 'ENOSPC')) return 'Disk full';
  if (exit.signal !== null) return isSimulated ? 'Killed' : exit.signal;
  return exit.code === null ? null : (EXIT_LABELS[exitCause(exit)] ?? `Exit ${exit.code}`);
}

function tallyOf(view: ClusterView, { process, status }: NodeView): Tally | null {
  if (status === null || !isResponsive({ process })) return null;
  const { role, votes, currentTerm } = status.raft;
  if (role === 'follower') return null;
  const voters = membersOf(view).voters.length;
  if (role !== 'leader') {
    const granted = votes.filter((vote) => vote.granted).length;
    return granted === 0 ? null : { granted, voters, kind: role === 'candidate' ? 'vote' : 'preVote' };
  }
  const won = view.feed.findLast((item) => item.source === 'node' && item.event.type === 'leaderElected');
  if (won?.source !== 'node' || won.event.type !== 'leaderElected') return null;
  const isRecent = won.event.term === currentTerm && view.at - won.at < TALLY_MS;
  return isRecent && won.event.votes.length > 0
    ? { granted: won.event.votes.length, voters, kind: 'won' }
    : null;
}
