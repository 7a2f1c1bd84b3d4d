// Remembers the latest acknowledged change of each key, so that a stale read can report a write that it missed.

import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';

const KEYS_MAX = 20_000;

export class AcknowledgedWrites {
  /** The log index by key. The least recently written key comes first. */
  readonly #indexes = new Map<string, number>();

  /** The index of the latest write that deleted every key. */
  #flushIndex = 0;

  /** Returns the index of the key's latest known change, or 0. */
  indexOf(key: string): number {
    return Math.max(this.#indexes.get(key) ?? 0, this.#flushIndex);
  }

  /** Notes that a client has received the reply to a command that changed the keys at `index`. */
  add(keys: readonly string[], index: number): void {
    for (const key of keys) {
      if (index <= this.indexOf(key)) continue;
      this.#indexes.delete(key);
      this.#indexes.set(key, index);
    }
    if (this.#indexes.size <= KEYS_MAX) return;
    // Evicting half of the keys keeps the cost per write constant.
    for (const key of [...this.#indexes.keys()].slice(0, -KEYS_MAX / 2)) this.#indexes.delete(key);
  }

  /** Adds the writes that the nodes report for other programs and for named clients. */
  takeEvents(events: readonly NodeEvent[]): void {
    const reports = events.flatMap(({ event }) => (event.type === 'requests' ? event.reports : []));
    for (const { applied, reply } of reports) {
      const isAcknowledged = reply?.kind === 'ok' && !reply.isAfterClose;
      if (!isAcknowledged || applied === undefined) continue;
      const { changedKeys, resultIndex } = applied;
      if (changedKeys === 'all') this.#flushIndex = Math.max(this.#flushIndex, resultIndex);
      else this.add(changedKeys, resultIndex);
    }
  }

  /** Call this when a new log begins. */
  forget(): void {
    this.#indexes.clear();
    this.#flushIndex = 0;
  }
}
