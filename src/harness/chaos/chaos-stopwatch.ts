// Times the failovers of a chaos run as the panel does, for the cards and the timeline of its tape.

import type { Receipt } from '../../../engine/client/call.ts';
import { type Client, createClient } from '../../../engine/client/client.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import { FailoverStopwatch } from '../../cluster/failover/failover-stopwatch.ts';
import { steadyClock as now, type TapeFile } from '../../cluster/local/recording-file.ts';

export class ChaosStopwatch {
  readonly #stopwatch: FailoverStopwatch;
  #client: Client | null = null;
  /** Whether the run's clients are at work. */
  isLoaded = (): boolean => false;

  constructor(tape: TapeFile) {
    this.#stopwatch = new FailoverStopwatch({
      now,
      isLoaded: () => this.isLoaded(),
      probe: async (deadlineMs) => {
        if (this.#client === null) throw new Error('the cluster has not started yet');
        const startedAt = now();
        const { receipt } = await this.#client.get(`probe at ${startedAt}`, { deadlineMs });
        return { startedAt, at: now(), nodeId: receipt.nodeId };
      },
      onFailover: (failover) => tape.add({ type: 'failover', failover }),
    });
  }

  start(addresses: readonly string[]): void {
    this.#client = createClient({ addresses });
  }

  happened(item: ClusterItem): void {
    if (item.type === 'event') this.#stopwatch.event(item.event);
    if (item.type === 'process') this.#stopwatch.process(item.process);
  }

  /** One attempt of a write has ended now, after `tookMs`. Without a receipt, its outcome is unknown. */
  readonly wrote = (receipt: Receipt | null, tookMs: number): void => {
    const [at, startedAt] = [now(), now() - tookMs];
    if (receipt === null) this.#stopwatch.unanswered(startedAt);
    else this.#stopwatch.acknowledged({ startedAt, at, nodeId: receipt.nodeId, term: receipt.term });
  };

  /** Before the nodes are stopped, which is no failover. */
  close(): void {
    this.#stopwatch.close();
    this.#client?.close();
  }
}
