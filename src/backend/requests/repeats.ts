// Finds the writes that a client sent again after it had not learned their outcome.
import { byArrival, type ClientRequest, isInDoubt } from '../../analysis/model/client-request.ts';

export interface RepeatCandidate {
  request: ClientRequest;
  /** Equal for writes with the same content and client name. Null for a read. */
  content: string | null;
  connectionNumber: number;
}

/** Returns the ID of the first attempt of each repeat. A successful reply ends a series of attempts. */
export function findRepeats<Row extends RepeatCandidate>(rows: readonly Row[]): Map<Row, number> {
  const doubted = new Set(
    rows.flatMap(({ request, content }) => (content && isInDoubt(request) ? content : [])),
  );
  const writes = rows.filter(({ content }) => content !== null && doubted.has(content));
  const firstAttempts = new Map<string | null, Row>();
  const repeats = new Map<Row, number>();
  for (const row of writes.sort((left, right) => byArrival(left.request, right.request))) {
    const { request, content } = row;
    const first = firstAttempts.get(content);
    if (first === undefined) {
      if (isInDoubt(request)) firstAttempts.set(content, row);
    } else if (!isPipelined(first, row)) {
      repeats.set(row, first.request.id);
      if (request.reply?.kind === 'ok' && !isInDoubt(request)) firstAttempts.delete(content);
    }
  }
  return repeats;
}

/** Returns whether the later write arrived on the same connection while the first still waited. */
function isPipelined({ request, connectionNumber }: RepeatCandidate, later: RepeatCandidate): boolean {
  const endedAt = (request.reply ?? request.noReply)?.at ?? Number.POSITIVE_INFINITY;
  return later.connectionNumber === connectionNumber && later.request.at <= endedAt;
}
