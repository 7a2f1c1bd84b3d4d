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
  /** All of its lost writes, including those that a visitor has dismissed. */
  lost: number;
  /** The result of its latest fault, or null without one. The faults of a sandbox have no result. */
  latest: FaultResult | 'untracked' | null;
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
    const cluster: Cluster = { observers, unsubscribe, shownLost: 0, lost: 0, latest: null };
    this.#cluster = cluster;
  }

  #conclude(cluster: Cluster): void {
    cluster.unsubscribe();
    this.#totals.acknowledged += cluster.observers.faults.acknowledgedWrites;
    this.#totals.unverified += unverifiedWrites(cluster);
  }

  #take(item: ClusterItem, cluster: Cluster): void {
    if (item.type === 'clusterAction') {
      const { action } = item;
      if (!isFaultAction(action) || action.outcome !== 'done') return;
      if (action.kind === 'wipe' && action.hadDiverged) return;
      this.#totals.faults += 1;
      if (KILLS.includes(action.kind) && action.nodeIds.includes(action.leaderId ?? 0))
        this.#totals.leadersKilled += 1;
      if (cluster.observers.recorder.view().step !== undefined) cluster.latest = 'untracked';
    } else if (item.type === 'faultResult' && item.faultResult !== null) {
      cluster.latest = item.faultResult;
    } else if (item.type === 'dataLoss') {
      const lost = item.dataLoss?.writes?.lost ?? 0;
      const added = Math.max(0, lost - cluster.shownLost);
      this.#totals.lost += added;
      cluster.lost += added;
      cluster.shownLost = lost;
    }
  }
}

/** Returns the number of writes that the latest fault can have destroyed, and that were neither read back nor found lost. */
function unverifiedWrites({ observers, latest, lost }: Cluster): number {
  if (latest === null) return 0;
  const { acknowledgedWrites } = observers.faults;
  if (latest === 'untracked' || latest.verification === undefined)
    return Math.max(0, acknowledgedWrites - lost);
  const { exposed, readBack } = latest.verification;
  const { loss } = latest.verdict;
  // An incident does not read the writes again that an earlier one has lost.
  const lostEarlier = lost - (loss.kind === 'checked' ? loss.lost : 0);
  return Math.max(0, exposed - readBack - Math.max(0, lostEarlier));
}
