// Gives an incident to each failover that a release before 0.11.0 recorded without one. It is part of upgrade.ts.
import type { Measurements } from '../incident/conclusion.ts';
import { LINGER_MS } from '../incident/reducer.ts';
import type { ClusterItem, ClusterView, FailoverExperiment, FailoverGap } from '../model/cluster-view.ts';
import type { FaultResult, Outage, WriteAvailability, WriteLoss } from '../model/fault-result.ts';

/** Recorded incidents have IDs from 1. */
const DERIVED_ID = 0;

/** Kill leader once recorded its own count. */
type OldExperiment = FailoverExperiment & { failoverId?: number; acknowledged?: number; lost?: number };

export class FailoverIncidents {
  #incident: Measurements | undefined;
  #gap: FailoverGap | undefined;
  #outages: readonly Outage[] | undefined;
  #experiment: OldExperiment | null = null;

  /** Returns the incident that the frame lacks, if any. */
  continueFrom({ faultResult, results, failovers, outages, experiment, step }: ClusterView): ClusterItem[] {
    if (this.#gap !== undefined) return [];
    this.#incident = faultResult;
    this.#gap = failovers.at(-1);
    this.#outages = outages;
    this.#experiment = experiment;
    const hasNoIncidents = faultResult === undefined && results === undefined && step === undefined;
    return hasNoIncidents ? this.#derive() : [];
  }

  /** Returns the changes of the incident that follow from an item that was recorded at `at`. */
  take(item: ClusterItem, at: number): ClusterItem[] {
    const isDerived = this.#incident?.id === DERIVED_ID;
    switch (item.type) {
      case 'failover': {
        const isNew = item.failover.id !== this.#gap?.id;
        const isCovered = this.#incident !== undefined && at - (this.#incident.endedAt ?? at) <= LINGER_MS;
        this.#gap = item.failover;
        if (isNew && (isDerived || !isCovered)) return this.#derive();
        break;
      }
      case 'outages':
        this.#outages = item.outages;
        break;
      case 'experiment':
        this.#experiment = item.experiment;
        if (item.experiment.stage !== 'done') return [];
        break;
      case 'faultResult':
        this.#incident = item.faultResult ?? undefined;
        return [];
      case 'step':
      case 'cluster':
        if (!isDerived && item.type === 'step') return [];
        this.#incident = undefined;
        return isDerived ? [{ type: 'faultResult', faultResult: null }] : [];
      default:
        return [];
    }
    return isDerived ? this.#derive() : [];
  }

  #derive(): ClusterItem[] {
    if (this.#gap === undefined) return [];
    const { id, fromLeader, fromTerm, toLeader, toTerm } = this.#gap;
    const { lastAcknowledgedAt: at, firstAcknowledgedAt: endedAt } = this.#gap;
    const { failoverId, acknowledged = 0, lost = 0 } = this.#experiment ?? {};
    const isTest = failoverId === id;
    const loss: WriteLoss = isTest
      ? { kind: 'checked', acknowledged, lost, at: endedAt ?? at }
      : { kind: 'notChecked', reason: 'notRecorded' };
    const hasElection = toLeader !== null && toTerm !== null && toTerm !== fromTerm;
    this.#incident = {
      id: DERIVED_ID,
      startedAt: at,
      endedAt,
      faults: [{ kind: 'failover', nodeId: fromLeader, at, wasLeader: true, endedAt }],
      observations: hasElection
        ? [{ kind: 'leaderElected', nodeId: toLeader, term: toTerm, at: endedAt ?? at }]
        : [],
      verdict: { availability: availabilityOf(this.#gap, isTest ? undefined : this.#outages), loss },
    };
    // old-results.ts adds the phase.
    return [{ type: 'faultResult', faultResult: this.#incident as FaultResult }];
  }
}

/** If `outages` were recorded, they show whether a write was attempted during the gap. */
function availabilityOf(
  { gapMs, lastAcknowledgedAt: since }: FailoverGap,
  outages: readonly Outage[] | undefined,
): WriteAvailability {
  const isIdle = outages?.every(({ to }) => to !== null && to <= since);
  if (gapMs === null) return { kind: 'unavailable', since, ...(isIdle && { isIdle }) };
  return isIdle ? { kind: 'noWrites', leaderlessMs: gapMs } : { kind: 'gap', totalMs: gapMs, count: 1 };
}
