// Remembers the latest acknowledged change of each key's value, so that a stale read can report a write that it missed.

import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';

const KEYS_MAX = 20_000;
/** A report also lists the keys that a command only reads. These commands write all of theirs. */
const BULK_COMMANDS = ['mset', 'msetnx', 'bulk_set'];
const TTL_COMMANDS = /^(p?expire(at)?|persist|getex)$/;

export class AcknowledgedWrites {
  /** The log index by key. The least recently written key comes first. */
  readonly #indexes = new Map<string, number>();

  /** Returns the index of the key's latest known change, or 0. */
  indexOf(key: string): number {
    return this.#indexes.get(key) ?? 0;
  }

  /** Notes that a client has received the reply to a command that changed the keys at `index`. */
  add(command: string, keys: readonly string[], index: number): void {
    if (TTL_COMMANDS.test(command)) return;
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
    for (const { command, keys, applied, reply } of reports) {
      const isAcknowledged = reply?.kind === 'ok' && !reply.isAfterClose;
      if (!isAcknowledged || applied === undefined || applied.isUnchanged) continue;
      if (keys.length === 1 || BULK_COMMANDS.includes(command)) this.add(command, keys, applied.resultIndex);
    }
  }

  /** Call this when a new log begins. */
  forget(): void {
    this.#indexes.clear();
  }
}
