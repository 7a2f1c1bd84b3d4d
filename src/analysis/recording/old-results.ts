// Completes the results that releases before 0.12.0 recorded without a phase, and after the reports that they cover. It is
// part of upgrade.ts.
import { conclude, type Measurements } from '../incident/conclusion.ts';
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import { electionsOf, type FaultResult } from '../model/fault-result.ts';
import { sameJson } from '../reducer/reduce.ts';

type Nodes = () => ClusterView['nodes'];

export class OldResults {
  /** The last result as it was recorded. Null if it has a phase. */
  #measured: Measurements | null = null;
  #shown: FaultResult | undefined;

  /** Returns the item or its replacement, followed by the result if the item has changed that. */
  take(item: ClusterItem, at: number, nodes: Nodes): ClusterItem[] {
    if (item.type === 'cluster') this.#measured = null;
    if (item.type === 'faultResult') {
      const { faultResult } = item;
      this.#measured = faultResult?.phase === undefined ? faultResult : null;
      if (this.#measured === null) return [item];
      const known = this.#shown?.id === this.#measured.id ? this.#shown.observations : [];
      const election = electionsOf(this.#measured).findLast(
        (each) => !known.some(({ at }) => at === each.at),
      );
      this.#shown = conclude(this.#measured, { at, nodes: nodes() });
      return [{ type: 'faultResult', faultResult: this.#shown, reportedAt: election?.at }];
    }
    if (this.#measured?.endedAt !== null || (item.type !== 'status' && item.type !== 'process'))
      return [item];
    const faultResult = conclude(this.#measured, { at, nodes: nodes() });
    if (sameJson(faultResult, this.#shown)) return [item];
    this.#shown = faultResult;
    return [item, { type: 'faultResult', faultResult }];
  }
}
