import type { ClusterView } from '../../../../engine/analysis/model/cluster-view.ts';

export function isWriting({ workload }: ClusterView): boolean {
  return workload.running && workload.writeRatio > 0;
}
