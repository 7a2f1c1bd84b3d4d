// Derives when requests took effect, from the log indexes and the commit times that the nodes reported.
import type { ClientRequest } from '../../analysis/model/client-request.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';

/** Stands for every key among the changes of a write. */
const ALL_KEYS = Symbol('all keys');

/**
 * A write takes effect at its commit, and a read at the latest of its start, its release and the commit of the index that it saw.
 * A deduplicated retry has no effect of its own.
 */
export function effectTimes(requests: readonly ClientRequest[]): Map<ClientRequest, number> {
  const positioned = requests.flatMap((request) => {
    const position = request.entry?.fate === 'committed' ? request.entry : request.read;
    return position === undefined ? [] : { request, index: position.index, term: position.term };
  });
  positioned.sort(
    (left, right) =>
      left.term - right.term ||
      left.index - right.index ||
      (right.request.committedAt ?? Infinity) - (left.request.committedAt ?? Infinity) ||
      0,
  );
  const times = new Map<ClientRequest, number>();
  let later = { index: Infinity, at: Infinity };
  for (const { request, index } of positioned.reverse()) {
    // A follower learns of a commit late, and the commit of an index also commits all earlier ones. An index that is
    // higher in an earlier term belongs to a lost log.
    const at = Math.min(request.committedAt ?? Infinity, index <= later.index ? later.at : Infinity);
    later = { index, at };
    if (request.committedAt === undefined || request.appliedAs !== undefined) continue;
    times.set(
      request,
      request.read === undefined ? at : Math.max(request.fault?.releasedAt ?? request.at, at),
    );
  }
  return times;
}

/** Finds the writes that reads have missed. */
export class MissedWrites {
  readonly #times: ReadonlyMap<ClientRequest, number>;
  /** By key, in the order of their effects. */
  readonly #writes = new Map<string | symbol, ClientRequest[]>();
  readonly #indexes = new Set<number | undefined>();

  constructor(times: ReadonlyMap<ClientRequest, number>) {
    this.#times = times;
    const writes = [...times.keys()].filter(({ entry }) => entry !== undefined).reverse();
    for (const { entry } of writes) this.#indexes.add(entry?.index);
    for (const write of writes.sort((left, right) => this.#timeOf(left) - this.#timeOf(right)))
      for (const key of keysChangedBy(write)) {
        const others = this.#writes.get(key);
        if (others === undefined) this.#writes.set(key, [write]);
        else others.push(write);
      }
  }

  /** Returns the latest write of the read's keys that took effect before the read began, at an index that it did not see. */
  of({ read, keys, at, missedIndex }: ClientRequest): ClientRequest | 'unlisted' | undefined {
    const latest = [...keys, ALL_KEYS].flatMap((key) => {
      const writes = this.#writes.get(key) ?? [];
      return writes[firstWhere(writes, (write) => this.#timeOf(write) > at) - 1] ?? [];
    });
    const listed = latest
      .filter(({ entry }) => (entry?.index ?? 0) > (read?.index ?? Infinity))
      .sort((left, right) => this.#timeOf(right) - this.#timeOf(left))[0];
    return listed ?? (missedIndex === undefined || this.#indexes.has(missedIndex) ? undefined : 'unlisted');
  }

  #timeOf(write: ClientRequest): number {
    return this.#times.get(write) ?? Infinity;
  }
}

/** A recording before 0.15.0 has no changed keys, so they are known only for a write that names one key. */
function keysChangedBy({ keys, changedKeys, isUnchanged }: ClientRequest): readonly (string | symbol)[] {
  if (changedKeys === 'all') return [ALL_KEYS];
  return changedKeys ?? (isUnchanged || keys.length > 1 ? [] : keys);
}
