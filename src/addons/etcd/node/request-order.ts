// Carries out the requests of one connection side by side, and those about the same key one after the other, because a client
// that pipelines expects their order.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';

export class RequestOrder {
  /** The last request about each key. */
  readonly #last = new Map<ByteString, Promise<void>>();
  /** The last one about many keys, which all later ones wait for. */
  #barrier: Promise<void> | null = null;

  /** `keys` null: it waits for all requests before it, and those behind it wait for it. */
  async run(keys: readonly ByteString[] | null, work: () => Promise<void>): Promise<void> {
    const before =
      keys === null ? [...this.#last.values()] : keys.flatMap((key) => this.#last.get(key) ?? []);
    const turn = Promise.all([this.#barrier, ...before]).then(work);
    if (keys === null) this.#barrier = turn;
    for (const key of keys ?? []) this.#last.set(key, turn);
    await turn;
    if (this.#barrier === turn) this.#barrier = null;
    for (const key of keys ?? []) if (this.#last.get(key) === turn) this.#last.delete(key);
  }
}
