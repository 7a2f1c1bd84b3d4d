// Collects the commands that third-party nodes have sent to each other.
import type { ClusterItem } from '../analysis/model/cluster-view.ts';

/** The oldest half is evicted at this size. */
const COMMANDS_MAX = 200_000;

export class CommandLog {
  #texts = new Map<string, string>();

  get isEmpty(): boolean {
    return this.#texts.size === 0;
  }

  add(item: ClusterItem): void {
    if (item.type !== 'call' || item.call.commands === undefined) return;
    for (const [index, term, text] of item.call.commands) this.#texts.set(`${index} ${term}`, text);
    if (this.#texts.size >= COMMANDS_MAX) this.#texts = new Map([...this.#texts].slice(-COMMANDS_MAX / 2));
  }

  textOf(index: number, term: number): string | undefined {
    return this.#texts.get(`${index} ${term}`);
  }
}
