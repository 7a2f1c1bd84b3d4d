// Derives when requests took effect, from the log indexes and the commit times that the nodes reported.
import type { ClientRequest } from '../../analysis/model/client-request.ts';

/** The keys of these commands include some that they only read. */
const PARTLY_READING: readonly string[] = ['txn', 'exec', 'copy'];

/**
 * A write takes effect at its commit, and a read at the later of its start and the commit of the index that it saw.
 * A deduplicated retry has no effect of its own.
 */
export function effectTimes(requests: readonly ClientRequest[]): Map<ClientRequest, number> {
  const positioned = requests.flatMap((request) => {
    const position = request.entry?.fate === 'committed' ? request.entry : request.read;
    return position === undefined ? [] : { request, index: position.index, term: position.term };
  });
  positioned.sort(
    (left, right) =>
      right.term - left.term ||
      right.index - left.index ||
      (left.request.committedAt ?? Infinity) - (right.request.committedAt ?? Infinity) ||
      0,
  );
  const times = new Map<ClientRequest, number>();
  let later = { index: Infinity, at: Infinity };
  for (const { request, index } of positioned) {
    // A follower learns of a commit late, and the commit of an index also commits all earlier ones. An index that is
    // higher in an earlier term belongs to a lost log.
    const at = Math.min(request.committedAt ?? Infinity, index <= later.index ? later.at : Infinity);
    later = { index, at };
    if (request.committedAt === undefined || request.appliedAs !== undefined) continue;
    times.set(request, request.read === undefined ? at : Math.max(request.at, at));
  }
  return times;
}

/** Returns the latest write of the read's keys that took effect before the read began, at an index that it did not see. */
export function missedWrite(
  { read, keys, at }: ClientRequest,
  times: ReadonlyMap<ClientRequest, number>,
): ClientRequest | undefined {
  let missed: ClientRequest | undefined;
  for (const [write, effectAt] of times) {
    const index = write.entry?.index ?? 0;
    if (read === undefined || index <= read.index || effectAt > at || write.isUnchanged) continue;
    if (write.keys.length > 1 && PARTLY_READING.includes(write.command)) continue;
    if (index > (missed?.entry?.index ?? 0) && write.keys.some((key) => keys.includes(key))) missed = write;
  }
  return missed;
}
