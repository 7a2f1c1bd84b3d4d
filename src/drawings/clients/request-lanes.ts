// Expresses the latest requests, as the nodes reported them, as the operations of the clients' lanes.
import { type ClientRequest, isInDoubt } from '../../analysis/model/client-request.ts';
import type { OrderWitness } from '../../analysis/model/cluster-view.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';
import { effectTimes, missedWrite } from './effect-times.ts';
import type { LaneHistory, LaneOperation } from './lane-model.ts';
import { requestDetail, requestNote, requestWords } from './request-words.ts';

/** The most requests of the console's clients, and of outside programs, that are considered. */
const RECENT_MAX = 300;

export interface LaneRange {
  /** The named clients' earlier requests belong to a previous cluster of the recording. */
  namedFrom: number;
  /** The moment that the window shows. Null while it is live. */
  to: number | null;
}

/** `requests` are in the order of their arrival. */
export function requestLanes(
  requests: readonly ClientRequest[],
  range: LaneRange,
  witnesses: readonly OrderWitness[] = [],
): Omit<LaneHistory, 'markers'> {
  const recent = latestRequests(requests, range).map((request) => asOf(request, range.to ?? Infinity));
  const times = effectTimes(recent);
  const laneOf = laneNames(recent);
  const lastTyped = recent.findLast(({ isFromConsole }) => isFromConsole);
  const operations = new Map<ClientRequest, LaneOperation>();
  for (const request of withoutRepeatedRejections(recent)) {
    const { at, reply, noReply, fault, isWrite, isStale, connection } = request;
    const isAnswered = reply !== undefined && !isInDoubt(request);
    operations.set(request, {
      client: laneOf.get(connection) ?? connection,
      words: requestWords(request),
      note: requestNote(request),
      detail: requestDetail(request),
      description: request.text,
      from: at,
      to: request.clientEndedAt ?? (reply ?? noReply)?.at ?? null,
      outcome: !isAnswered ? 'unknown' : reply.kind === 'ok' ? 'ok' : 'failed',
      effectAt: times.get(request),
      index: (request.entry ?? request.read)?.index,
      releasedAt: fault?.releasedAt,
      isWitness: witnesses.some((witness) => isWitnessed(request, witness)),
      isPinned: request === lastTyped,
      isWrite,
      isStale,
    });
  }
  for (const [request, operation] of operations) {
    const write = request.isStale || operation.isWitness ? missedWrite(request, times) : undefined;
    if (write !== undefined) operation.missed = operations.get(write);
  }
  const newestFirst = [...operations].reverse();
  const typed = newestFirst.filter(([{ isFromConsole }]) => isFromConsole).map(([, { client }]) => client);
  // Outside programs are listed by name, so that busy ones do not take each other's lanes.
  const others = newestFirst.map(([, { client }]) => client).sort(byName);
  return { clients: [...new Set([...typed, ...others])], operations: [...operations.values()] };
}

export const byName = new Intl.Collator('en', { numeric: true }).compare;

/** The requests of a busy program do not displace those of the console's clients. */
function latestRequests(requests: readonly ClientRequest[], { namedFrom, to }: LaneRange): ClientRequest[] {
  const end = to === null ? requests.length : firstWhere(requests, ({ at }) => at > to);
  const latest: ClientRequest[] = [];
  const counts = { typed: 0, outside: 0 };
  for (let position = end - 1; position >= 0; position--) {
    const request = requests[position];
    if (request === undefined || (request.isFromConsole && request.at < namedFrom)) continue;
    if (counts[request.isFromConsole ? 'typed' : 'outside']++ < RECENT_MAX) latest.push(request);
  }
  return latest.reverse();
}

/** Returns what had happened to the request by a moment. */
function asOf(request: ClientRequest, at: number): ClientRequest {
  if (at === Infinity) return request;
  const { reply, noReply, committedAt, entry, appliedAs, isUnchanged, fault, ...past } = request;
  const known: ClientRequest = past;
  const isCommitted = committedAt !== undefined && committedAt <= at;
  const hasEnded = ((reply ?? noReply)?.at ?? Infinity) <= at;
  if ((known.clientEndedAt ?? 0) > at) delete known.clientEndedAt;
  if (hasEnded) Object.assign(known, { reply, noReply });
  else delete known.read;
  if (isCommitted) Object.assign(known, { entry, committedAt, appliedAs, isUnchanged });
  else if (hasEnded && entry?.fate === 'replaced') known.entry = entry;
  if (fault !== undefined) known.fault = (fault.releasedAt ?? 0) <= at ? fault : { kind: fault.kind };
  return known;
}

/** A client without a name retries on a new connection, which continues the lane of its first attempt. */
function laneNames(requests: readonly ClientRequest[]): Map<string, string> {
  const connections = new Map(requests.map(({ id, connection }) => [id, connection]));
  const lanes = new Map<string, string>();
  for (const { connection, repeatOf } of requests) {
    const first = (repeatOf === undefined ? undefined : connections.get(repeatOf)) ?? connection;
    if (!lanes.has(connection)) lanes.set(connection, lanes.get(first) ?? first);
  }
  return lanes;
}

/** A client that looks for the leader is rejected many times. Only the last rejection of such a series is drawn. */
function withoutRepeatedRejections(requests: readonly ClientRequest[]): ClientRequest[] {
  const next = new Map<string, ClientRequest>();
  const kept = requests.toReversed().filter((request) => {
    const later = next.get(request.connection);
    next.set(request.connection, request);
    return !(later?.text === request.text && isRejected(request) && isRejected(later));
  });
  return kept.reverse();
}

function isRejected({ reply, entry, read }: ClientRequest): boolean {
  return reply?.kind === 'error' && entry === undefined && read === undefined;
}

function isWitnessed({ at, entry, read, isFromConsole }: ClientRequest, witness: OrderWitness): boolean {
  const { index } = (witness.isWrite ? entry : read) ?? {};
  return isFromConsole === true && index === witness.index && witness.from <= at && at <= witness.to;
}
