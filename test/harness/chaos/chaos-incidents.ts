// Runs the incident reducer during a chaos test, so that its recording has the same failovers and results as the app's.

import { type Client, createClient } from '../../../engine/client/client.ts';
import type { WriteAttempt } from '../../../src/analysis/incident/reports.ts';
import type { ClusterItem, ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { initialView, reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { FaultTracker } from '../../../src/cluster/failover/fault-tracker.ts';
import { steadyClock as now, type TapeFile } from '../../../src/cluster/local/recording-file.ts';

export class ChaosIncidents {
  readonly #tracker: FaultTracker;
  #view: ClusterView = initialView({ clusterId: '', at: now(), processes: [] });
  #client: Client | null = null;

  constructor(tape: TapeFile) {
    this.#tracker = new FaultTracker({
      isEnabled: true,
      view: () => this.#view,
      now,
      probe: async (deadlineMs) => {
        if (this.#client === null) throw new Error('The cluster has not started yet.');
        const startedAt = now();
        const { receipt } = await this.#client.get(`probe at ${startedAt}`, { deadlineMs });
        return { startedAt, at: now(), nodeId: receipt.nodeId };
      },
      record: (item) => {
        tape.add(item);
        this.#apply(item);
      },
    });
  }

  start(addresses: readonly string[]): void {
    this.#client = createClient({ addresses });
  }

  take(item: ClusterItem): void {
    this.#apply(item);
    if (item.type === 'event' || item.type === 'process') this.#tracker.step(item);
    this.#tracker.review(this.#view, [item]);
  }

  #apply(item: ClusterItem): void {
    const batch = { sequence: this.#view.sequence + 1, at: now(), dropped: 0, items: [item] };
    this.#view = reduceBatch(this.#view, batch);
  }

  readonly onWrite = (attempt: WriteAttempt): void => this.#tracker.step({ type: 'attempt', ...attempt });

  /** Call this before the nodes are stopped, which is no failover. */
  close(): void {
    this.#tracker.close();
    this.#client?.close();
  }
}
