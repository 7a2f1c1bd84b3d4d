// Adds up the results of the clusters that autoplay has shown, one cluster after another.
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import type { FaultResult } from '../../analysis/model/fault-result.ts';
import type { AutoplayTally } from '../../shared/autoplay.ts';
import type { PanelHost } from '../cluster-backend.ts';

type Observers = PanelHost['observers'];

const ZERO: AutoplayTally = { faults: 0, leadersKilled: 0, acknowledged: 0, lost: 0, unverified: 0 };

export class Tally {
  /** The totals, except for `#result` and the acknowledged writes of the current cluster. */
  #closed = ZERO;
  #cluster: { observers: Observers; unsubscribe: () => void } | null = null;
  /** The latest incident of the current cluster, which can still change. */
  #result: FaultResult | null = null;
  /** The count in the current cluster's `dataLoss`, which grows until a visitor dismisses it. */
  #shownLost = 0;

  get totals(): AutoplayTally {
    const acknowledged = this.#cluster?.observers.faults.acknowledgedWrites ?? 0;
    return sum(this.#closed, { ...countFaults(this.#result), acknowledged });
  }

  /** Concludes the current cluster, and counts the results of the next one from now on. */
  follow(observers: Observers): void {
    this.#cluster?.unsubscribe();
    this.#closed = sum(this.totals, { unverified: Number(isUnverified(this.#result)) });
    this.#result = null;
    this.#shownLost = 0;
    const unsubscribe = observers.recorder.subscribe(({ items }) => {
      for (const item of items) this.#take(item);
    });
    this.#cluster = { observers, unsubscribe };
  }

  #take(item: ClusterItem): void {
    if (item.type === 'faultResult' && item.faultResult !== null) {
      if (item.faultResult.id !== this.#result?.id)
        this.#closed = sum(this.#closed, countFaults(this.#result));
      this.#result = item.faultResult;
    } else if (item.type === 'dataLoss') {
      const lost = item.dataLoss?.writes?.lost ?? 0;
      this.#closed = sum(this.#closed, { lost: Math.max(0, lost - this.#shownLost) });
      this.#shownLost = lost;
    }
  }
}

/** Returns whether the incident has acknowledged writes that have not been read back since its last fault. */
export function isUnverified(result: FaultResult | null | undefined): boolean {
  const loss = result?.verdict.loss;
  return loss?.kind === 'pending' || (loss?.kind === 'notChecked' && loss.reason === 'readFailed');
}

function countFaults(result: FaultResult | null): Partial<AutoplayTally> {
  const faults = result?.faults.filter((fault) => fault.kind !== 'failover' && !isRepair(fault)) ?? [];
  const killed = faults.filter(
    ({ kind, wasLeader }) => wasLeader && (kind === 'kill' || kind === 'powerCut'),
  );
  return { faults: faults.length, leadersKilled: killed.length };
}

function isRepair(fault: FaultResult['faults'][number]): boolean {
  return fault.kind === 'wipe' && fault.hadDiverged === true;
}

function sum(total: AutoplayTally, more: Partial<AutoplayTally>): AutoplayTally {
  const result = { ...total };
  for (const [name, count] of Object.entries(more)) result[name as keyof AutoplayTally] += count;
  return result;
}
