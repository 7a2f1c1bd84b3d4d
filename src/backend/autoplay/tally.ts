// Adds up the actions and results of the clusters that autoplay has shown, one cluster after another.
import { type Action, isFaultAction } from '../../analysis/model/action.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import type { FaultResult } from '../../analysis/model/fault-result.ts';
import type { AutoplayTally } from '../../shared/autoplay.ts';
import type { PanelHost } from '../cluster-backend.ts';

type Observers = PanelHost['observers'];

const KILLS: readonly Action['kind'][] = ['kill', 'killAt', 'powerCut'];

interface Cluster {
  observers: Observers;
  unsubscribe: () => void;
  /** The count in its `dataLoss`, which grows until a visitor dismisses it. */
  shownLost: number;
  /** The number of its writes that had been acknowledged at its last read-back. */
  verified: number;
  /** Whether a fault has followed that read-back. A sandbox reads no write back. */
  isAtRisk: boolean;
}

export class Tally {
  /** The totals, except for the acknowledged and unverified writes of the current cluster. */
  readonly #totals: AutoplayTally = { faults: 0, leadersKilled: 0, acknowledged: 0, lost: 0, unverified: 0 };
  #cluster: Cluster | null = null;

  get totals(): AutoplayTally {
    const current = this.#cluster?.observers.faults.acknowledgedWrites ?? 0;
    return { ...this.#totals, acknowledged: this.#totals.acknowledged + current };
  }

  /** Concludes the current cluster, and counts the next one from now on. */
  follow(observers: Observers): void {
    if (this.#cluster !== null) this.#conclude(this.#cluster);
    const { recorder } = observers;
    const unsubscribe = recorder.subscribe(({ items }) => {
      // A sandbox repeats its moves for an undo.
      if (!recorder.isHeld) for (const item of items) this.#take(item, cluster);
    });
    const cluster = { observers, unsubscribe, shownLost: 0, verified: 0, isAtRisk: false };
    this.#cluster = cluster;
  }

  #conclude({ observers, unsubscribe, verified, isAtRisk }: Cluster): void {
    const { acknowledgedWrites } = observers.faults;
    unsubscribe();
    this.#totals.acknowledged += acknowledgedWrites;
    if (isAtRisk) this.#totals.unverified += acknowledgedWrites - verified;
  }

  #take(item: ClusterItem, cluster: Cluster): void {
    if (item.type === 'clusterAction') {
      const { action } = item;
      if (!isFaultAction(action) || action.outcome !== 'done') return;
      if (action.kind === 'wipe' && action.hadDiverged) return;
      this.#totals.faults += 1;
      if (KILLS.includes(action.kind) && action.nodeIds.includes(action.leaderId ?? 0))
        this.#totals.leadersKilled += 1;
      cluster.isAtRisk ||= cluster.observers.recorder.view().step !== undefined;
    } else if (item.type === 'faultResult' && item.faultResult !== null) {
      cluster.isAtRisk = isUnverified(item.faultResult);
      if (!cluster.isAtRisk) cluster.verified = cluster.observers.faults.acknowledgedWrites;
    } else if (item.type === 'dataLoss') {
      const lost = item.dataLoss?.writes?.lost ?? 0;
      this.#totals.lost += Math.max(0, lost - cluster.shownLost);
      cluster.shownLost = lost;
    }
  }
}

/** Returns whether the incident has acknowledged writes that have not been read back since its last fault. */
export function isUnverified(result: FaultResult | null | undefined): boolean {
  const loss = result?.verdict.loss;
  if (loss?.kind === 'notChecked') return loss.reason === 'readFailed' || loss.reason === 'noEvidence';
  return loss?.kind === 'pending';
}
