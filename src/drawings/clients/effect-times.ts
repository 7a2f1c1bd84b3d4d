// Derives when requests took effect, from the log indexes and the commit times that the nodes reported.
import type { ClientRequest } from '../../analysis/model/client-request.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';

/** The keys of these commands include some that they only read. */
const PARTLY_READING: readonly string[] = ['txn', 'exec', 'copy'];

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
  readonly #writes = new Map<string, ClientRequest[]>();

  constructor(times: ReadonlyMap<ClientRequest, number>) {
    this.#times = times;
    const writes = [...times.keys()].filter(({ entry }) => entry !== undefined).reverse();
    for (const write of writes.sort((left, right) => this.#timeOf(left) - this.#timeOf(right)))
      for (const key of changedKeys(write)) {
        const others = this.#writes.get(key);
        if (others === undefined) this.#writes.set(key, [write]);
        else others.push(write);
      }
  }

  /** Returns the latest write of the read's keys that took effect before the read began, at an index that it did not see. */
  of({ read, keys, at }: ClientRequest): ClientRequest | undefined {
    const latest = keys.flatMap((key) => {
      const writes = this.#writes.get(key) ?? [];
      return writes[firstWhere(writes, (write) => this.#timeOf(write) > at) - 1] ?? [];
    });
    return latest
      .filter(({ entry }) => (entry?.index ?? 0) > (read?.index ?? Infinity))
      .sort((left, right) => this.#timeOf(right) - this.#timeOf(left))[0];
  }

  #timeOf(write: ClientRequest): number {
    return this.#times.get(write) ?? Infinity;
  }
}

function changedKeys({ keys, command, isUnchanged }: ClientRequest): readonly string[] {
  return isUnchanged || (keys.length > 1 && PARTLY_READING.includes(command)) ? [] : keys;
}
