// The election timers that the lanes show until a node campaigns.

import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { LaneTimer } from '../../../drawings/diagram/election-diagram.ts';
import type { Election } from '../../../drawings/election/election.ts';
import { countdownAt } from '../../model/cluster/countdown.ts';

export function electionTimers({ state }: Election, view: ClusterView, now: number): LaneTimer[] {
  // In step mode, timers do not follow the clock.
  if (state.kind !== 'waiting' || view.step !== undefined) return [];
  const countdowns = view.nodes.flatMap(({ process: { nodeId, state }, status }) => {
    if (state !== 'running' || status?.raft.role !== 'follower') return [];
    if (status.raft.refetching || !status.raft.configuration.voters.includes(nodeId)) return [];
    const countdown = countdownAt({ previous: null, latest: status, saidAt: status.at }, now);
    return countdown ? { ...countdown, nodeId } : [];
  });
  const longestMs = Math.max(...countdowns.map(({ timeoutMs }) => timeoutMs));
  return countdowns.map(({ nodeId, timeoutMs, elapsedMs }) => {
    // Rounding to 0.1 s limits the redraws.
    const seconds = Math.ceil((timeoutMs - elapsedMs) / 100) / 10;
    const share = Math.min(1, (seconds * 1000) / longestMs);
    return { nodeId, share, label: `times out in ${seconds.toFixed(1)} s` };
  });
}
