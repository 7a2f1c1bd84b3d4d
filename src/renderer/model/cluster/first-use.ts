// Decides whether the user has begun to use the cluster.
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';

/** A fault or a failover that no action has caused counts too. */
export function hasBeenUsed({ experiment, faultResult, lesson, writes = [], feed }: ClusterView): boolean {
  return (
    experiment !== null ||
    faultResult !== undefined ||
    lesson !== null ||
    writes.length > 0 ||
    feed.some(({ source }) => source === 'action' || source === 'userAction')
  );
}
