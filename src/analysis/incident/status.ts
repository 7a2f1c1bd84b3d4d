// Selects the parts of the recorded incident that the window describes.
import type { ClusterView } from '../model/cluster-view.ts';
import {
  electionsOf,
  type FaultResult,
  type InjectedFault,
  type WonElection,
} from '../model/fault-result.ts';

/** Each list is oldest first. */
export interface IncidentStatus extends FaultResult {
  activeFaults: readonly InjectedFault[];
  elections: readonly WonElection[];
  /** An active fault awaits a write, and the load sends none. */
  needsWrites: boolean;
}

/** Returns undefined if there is no incident, or none of its faults has been executed. */
export function incidentStatus({ faultResult: incident, workload }: ClusterView): IncidentStatus | undefined {
  const faults = incident?.faults.filter(({ isPending }) => !isPending) ?? [];
  if (incident === undefined || faults.length === 0) return undefined;
  const activeFaults = faults.filter((fault) => fault.endedAt === null);
  const isWriting = workload.running && workload.writeRatio > 0;
  return {
    ...incident,
    faults,
    activeFaults,
    elections: electionsOf(incident),
    needsWrites: !isWriting && activeFaults.some(({ awaits }) => awaits === 'write'),
  };
}
