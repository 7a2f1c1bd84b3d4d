// States what is true now. It reads only the nodes' present state, and never the incident.
import { diskFaultCost } from '../../../../engine/protocol/control/faults.ts';
import { assess } from '../../../analysis/model/assessment.ts';
import { snapshotNeeds } from '../../../analysis/model/catch-up.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import { quorumState } from '../../../analysis/model/quorum.ts';
import { faultClause } from '../../../shared/action-text.ts';
import { describeProblems } from '../../model/cluster/health.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { forecastSentence } from '../../model/text/catch-up.ts';
import { describeDamage } from '../../model/text/damage.ts';
import { count, entryCount, milliseconds } from '../../model/text/format.ts';
import { capitalized } from './fault-text.ts';

/** Returns sentences about the leader, each problem, and its effect on the node. */
export function presentState(view: ClusterView): string[] {
  const problems = describeProblems(view, ['diskFault', 'damage', 'lag', 'staleLeader']);
  return [
    ...leadershipNow(view),
    ...problems.map((clause) => `${capitalized(clause)}.`),
    ...disksNow(view),
    ...damageNow(view),
    ...lagsNow(view),
    ...snapshotNeeds(view).map(forecastSentence),
  ];
}

export function leadershipNow(view: ClusterView): string[] {
  const status = assess(view).leader?.status;
  if (!status) return ['The cluster has no leader.'];
  const limit = quorumState(view).withoutMajority.includes(status.nodeId) ? ', but has no quorum' : '';
  const term = count(status.raft.currentTerm);
  const stale = view.nodes
    .filter((node) => node.status !== status && isResponsive(node) && node.status?.raft.role === 'leader')
    .map(({ process }) => `${nodeName(process.nodeId)} is a stale leader and cannot commit.`);
  return [`${nodeName(status.nodeId)} is the leader of term ${term}${limit}.`, ...stale];
}

export function damageNow(view: ClusterView): string[] {
  return assess(view).problems.flatMap((problem) =>
    problem.kind === 'damage' ? describeDamage(problem.damage, nodeName(problem.nodeId)).detail : [],
  );
}

function disksNow({ nodes, samples }: ClusterView): string[] {
  return nodes.flatMap(({ process: { nodeId, isSimulated }, disk, status }) => {
    // The alarm of a full disk has its own sentence.
    const isFull = status?.alarms.includes('noSpace');
    const faults = disk
      .filter((fault) => !isFull || diskFaultCost(fault) !== 'service')
      .map((fault) => `${faultClause({ kind: 'disk', nodeIds: [nodeId], fault }, false)}.`);
    const p50Ms = samples.at(-1)?.sync.find((each) => each.nodeId === nodeId)?.p50Ms ?? 0;
    // A lower median was measured before the fault.
    const isMeasured =
      !isSimulated && disk.some(({ effect }) => effect.kind === 'delay' && p50Ms >= effect.delayMs);
    return isMeasured
      ? [...faults, `${nodeName(nodeId)}'s median fsync takes ${milliseconds(p50Ms)}.`]
      : faults;
  });
}

/** A healthy follower is often a few entries behind, so only a node with a problem is listed. Its card has the same count. */
function lagsNow(view: ClusterView): string[] {
  const { lag, problems } = assess(view);
  return [...lag].flatMap(([nodeId, entries]) =>
    entries && problems.some((problem) => problem.nodeId === nodeId)
      ? `${nodeName(nodeId)} is ${entryCount(entries)} behind.`
      : [],
  );
}
