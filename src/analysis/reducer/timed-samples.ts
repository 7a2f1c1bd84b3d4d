// Points for the charts of a tape that no panel records. Whoever writes it shows every item here, and writes what comes back.
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import { RateSampler, SAMPLE_INTERVAL_MS } from './rate-sampler.ts';
import { initialView, reduceBatch } from './reduce.ts';

export class TimedSamples {
  readonly #sampler = new RateSampler();
  #view: ClusterView = initialView({ clusterId: '', at: 0, processes: [] });
  #items: ClusterItem[] = [];

  /** The sample that is due with this item; mostly null. `at`: milliseconds since 1970. */
  after(item: ClusterItem, at: number): ClusterItem | null {
    if (item.type !== 'status' && item.type !== 'process') return null;
    if (item.type === 'status') this.#sampler.status(item.status);
    this.#items.push(item);
    if (at - this.#view.at < SAMPLE_INTERVAL_MS) return null;
    const batch = { sequence: this.#view.sequence + 1, at, dropped: 0, items: this.#items.splice(0) };
    this.#view = { ...reduceBatch(this.#view, batch), at };
    const sample = this.#sampler.sample(this.#view, at);
    return sample && { type: 'sample', sample };
  }
}
