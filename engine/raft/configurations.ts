// The configurations in the log, by index. The newest is in force, committed or not; the older ones are kept for when
// the log is cut back and for snapshots. Raft paper §6. [M1]
import { assert } from './assert.ts';
import { members } from './quorum.ts';
import type { Configuration, NodeId } from './types.ts';

interface Indexed {
  /** Index of its entry. For the first one: that of the snapshot, or 0. */
  index: number;
  configuration: Configuration;
}

export class Configurations {
  /** By rising index. The first is that of the snapshot, or the one that the node was started with. */
  #history: Indexed[];

  constructor(index: number, configuration: Configuration) {
    this.#history = [{ index, configuration }];
  }

  get #newest(): Indexed {
    return this.#history[this.#history.length - 1] as Indexed;
  }

  get latest(): Configuration {
    return this.#newest.configuration;
  }

  get latestIndex(): number {
    return this.#newest.index;
  }

  /** Returns the index of the first configuration that includes the node, or null. */
  firstNaming(id: NodeId): number | null {
    return this.#history.find(({ configuration }) => members(configuration).includes(id))?.index ?? null;
  }

  /** Returns the configuration as of `index`, which a snapshot at that index must include. */
  at(index: number): Configuration {
    const found = this.#history.findLast((each) => each.index <= index) ?? this.#history[0];
    return (found as Indexed).configuration;
  }

  add(index: number, configuration: Configuration): void {
    assert(index > this.latestIndex, `configuration ${index} behind ${this.latestIndex}`);
    this.#history.push({ index, configuration });
  }

  /** Removes the configurations from `fromIndex` on. Returns whether there were any. */
  truncate(fromIndex: number): boolean {
    const before = this.#history.length;
    while (this.#history.length > 1 && this.latestIndex >= fromIndex) this.#history.pop();
    return this.#history.length < before;
  }

  /** Discards the configurations that were superseded at `index`. */
  compact(index: number): void {
    const keep = this.#history.findLastIndex((each) => each.index <= index);
    if (keep > 0) this.#history.splice(0, keep);
  }

  /** Resets to the configuration of a snapshot that replaced the log. */
  restore(index: number, configuration: Configuration): void {
    this.#history = [{ index, configuration }];
  }
}
