// Separates changes of state, which are shown immediately, from changes of metrics, which are shown together.
import { shallow } from 'zustand/shallow';
import { assess } from '../../analysis/model/assessment.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { SAMPLE_INTERVAL_MS } from '../../analysis/reducer/rate-sampler.ts';
import { clientRouteOf } from '../model/cluster/clients-place.ts';
import type { ClusterFeed } from './cluster-store.ts';

/**
 * Calls `update` for a change of state, in a replay, and if `isUrgent`. Other changes wait for the next sample, so that
 * they are painted in the same frame as the charts, but for at most one sample interval. Returns the unsubscribe.
 */
export function subscribeThrottled(
  store: ClusterFeed['store'],
  update: () => void,
  isUrgent?: (view: ClusterView) => boolean,
): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const flush = (): void => {
    clearTimeout(timer);
    timer = undefined;
    update();
  };
  const unsubscribe = store.subscribe(({ view, pastAt }, before) => {
    if (view === null || view === before.view) return;
    const isReplay = pastAt !== null || before.pastAt !== null;
    if (
      isReplay ||
      isUrgent?.(view) ||
      view.samples !== before.view?.samples ||
      !shallow(stateOf(view), stateOf(before.view))
    )
      flush();
    else timer ??= setTimeout(flush, SAMPLE_INTERVAL_MS);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}

/** Returns the parts of the view that are not metrics, for a shallow comparison. */
export function stateOf(view: ClusterView): unknown[] {
  const { nodes, feed, failovers, changes, experiment, faultResult, outages, dataLoss, step } = view;
  const { phase, obstacle, problems } = assess(view);
  const served = clientRouteOf(view)?.nodeId;
  const ofNodes = nodes.flatMap(({ process, status, disk, links }) => [
    process,
    [...disk, ...links].map(({ id }) => id).join(),
    status?.alarms.join(),
    status?.raft.role,
    status?.raft.currentTerm,
    status?.raft.leaderId,
    status?.raft.votes.length,
    status?.raft.configurationIndex,
    // In step mode, the metrics change only in response to the user.
    step && `${status?.raft.votedFor} ${status?.raft.commitIndex} ${status?.raft.lastIndex}`,
  ]);
  return [
    nodes.length,
    feed.at(-1),
    failovers,
    changes,
    experiment?.stage,
    faultResult?.endedAt,
    faultResult?.faults.map(({ endedAt, awaits }) => `${endedAt} ${awaits}`).join(),
    `${faultResult?.verdict.availability.kind} ${faultResult?.verdict.loss.kind}`,
    outages,
    // The top bar shows these immediately, and the result strip must agree with it.
    JSON.stringify([phase, obstacle, problems]),
    dataLoss,
    step,
    served,
    ...ofNodes,
  ];
}
