// Finds the writes that a client sent again after it had not learned their outcome.
import { byArrival, type ClientRequest, isInDoubt } from '../../analysis/model/client-request.ts';

export interface RepeatCandidate {
  request: ClientRequest;
  /** Equal for writes with the same content and client name. Null for a read. */
  content: string | null;
  connectionNumber: number;
}

/** The attempts of one write. A successful reply ends the series. */
interface Series {
  firstId: number;
  latest: RepeatCandidate;
}

/** Returns the ID of the first attempt of each repeat. Equal writes are taken to be resent in their original order. */
export function findRepeats<Row extends RepeatCandidate>(rows: readonly Row[]): Map<Row, number> {
  const queues = new Map<string | null, Series[]>();
  for (const { request, content } of rows)
    if (content !== null && isInDoubt(request)) queues.set(content, []);
  const writes = rows.filter(({ content }) => queues.has(content));
  const repeats = new Map<Row, number>();
  for (const row of writes.sort((left, right) => byArrival(left.request, right.request))) {
    const { request, content } = row;
    const queue = queues.get(content) ?? [];
    const [oldest] = queue;
    if (oldest !== undefined && !isConcurrent(oldest.latest, row)) {
      queue.shift();
      repeats.set(row, oldest.firstId);
      if (request.reply?.kind !== 'ok' || isInDoubt(request)) queue.push({ ...oldest, latest: row });
    } else if (isInDoubt(request)) {
      queue.push({ firstId: request.id, latest: row });
    }
  }
  return repeats;
}

/** Returns whether the client still waited for the earlier write when the later one arrived. */
function isConcurrent({ request, connectionNumber }: RepeatCandidate, later: RepeatCandidate): boolean {
  const { node, at, reply, noReply } = later.request;
  const endedAt = (request.reply ?? request.noReply)?.at ?? Number.POSITIVE_INFINITY;
  if (later.connectionNumber === connectionNumber) return at <= endedAt;
  if (node !== request.node) return false;
  // Both connections were open until their node exited, or until both writes timed out.
  if (request.reply === undefined) return noReply?.at === endedAt;
  return reply?.kind === 'timeout' && at < endedAt && !request.reply.isAfterClose;
}
