// Expresses the requests, as the nodes reported them, as the operations of the clients' lanes.
import {
  type ClientRequest,
  endOfWait,
  isInDoubt,
  isStillHeld,
  lastActivityOf,
} from '../../analysis/model/client-request.ts';
import type { OrderWitness } from '../../analysis/model/cluster-view.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';
import { effectTimes, MissedWrites } from './effect-times.ts';
import { expiryMarkers } from './expiry-markers.ts';
import type { LaneHistory, LaneMarker, LaneOperation } from './lane-model.ts';
import { requestDetail, requestNote, requestWords } from './request-words.ts';

export interface ExcerptOptions {
  /** The moment that the window shows. Null while it is live. */
  to: number | null;
  /** A time in the middle of the excerpt. Null selects `to`. */
  around?: number | null;
  /** The number of operations that start before and after `around`. */
  count?: number;
  witnesses?: readonly OrderWitness[] | undefined;
}

/** Examines a list once, so that an excerpt costs little more than its own operations. */
export class RequestLanes {
  /** The first request of each operation, in the order of their arrival. */
  readonly #requests: ClientRequest[] = [];
  /** A client that looks for the leader is rejected many times. Such a series is one operation. */
  readonly #rejections = new Map<ClientRequest, ClientRequest[]>();
  /** By position: the time after which nothing happens to an operation. */
  readonly #endTimes: number[];
  readonly #effectTimes: Map<ClientRequest, number>;
  readonly #laneNames: Map<string, string>;
  readonly #expiries: readonly LaneMarker[];
  #missedWrites: MissedWrites | null = null;

  /** `all` is in the order of arrival. The named clients' requests before `namedFrom` belong to a previous cluster. */
  constructor(all: readonly ClientRequest[], namedFrom = 0) {
    const requests = all.filter(({ isFromConsole, at }) => !isFromConsole || at >= namedFrom);
    this.#effectTimes = effectTimes(requests);
    this.#laneNames = laneNames(requests);
    this.#expiries = expiryMarkers(requests);
    this.#groupRejections(requests);
    this.#endTimes = this.#requests.map((first) =>
      lastActivityOf(this.#rejections.get(first)?.at(-1) ?? first),
    );
  }

  /** The time of the first operation, or undefined if there is none. */
  get firstAt(): number | undefined {
    return this.#requests[0]?.at;
  }

  /** Returns the operations that start near a time, and all earlier ones that overlap these. */
  excerpt({ to, around = null, count = Infinity, witnesses = [] }: ExcerptOptions): LaneHistory {
    const requests = this.#requests;
    const now = to ?? Infinity;
    const middle = Math.min(around ?? now, now);
    const known = firstWhere(requests, ({ at }) => at > now);
    const first = Math.max(0, firstWhere(requests, ({ at }) => at >= middle) - count);
    const end = Math.min(known, firstWhere(requests, ({ at }) => at > middle) + count);
    const from = first === 0 ? -Infinity : (requests[first]?.at ?? Infinity);
    const chosen = requests.filter(
      (_, position) => position < end && (this.#endTimes[position] ?? 0) >= from,
    );
    return {
      operations: chosen.map((request) => this.#withMissedWrite(request, now, witnesses)),
      markers: this.#expiriesNear(middle, now, count),
      omitted: { earlier: end - chosen.length, later: known - end },
    };
  }

  #expiriesNear(middle: number, now: number, count: number): LaneMarker[] {
    const position = firstWhere(this.#expiries, ({ at }) => at > middle);
    return this.#expiries
      .slice(Math.max(0, position - count), position + count)
      .filter(({ at }) => at <= now);
  }

  #groupRejections(requests: readonly ClientRequest[]): void {
    /** By connection: the rejections since its last other request. */
    const latest = new Map<string, [ClientRequest, ...ClientRequest[]]>();
    for (const request of requests) {
      const series = latest.get(request.connection);
      if (isRejected(request) && series?.[0].text === request.text) {
        series.push(request);
        this.#rejections.set(series[0], series);
        continue;
      }
      this.#requests.push(request);
      if (isRejected(request)) latest.set(request.connection, [request]);
      else if (series !== undefined) latest.delete(request.connection);
    }
  }

  #withMissedWrite(request: ClientRequest, now: number, witnesses: readonly OrderWitness[]): LaneOperation {
    const operation = this.#operation(request, now, witnesses);
    if (!(operation.isStale || operation.isWitness) || operation.outcome !== 'ok') return operation;
    this.#missedWrites ??= new MissedWrites(this.#effectTimes);
    const write = this.#missedWrites.of(request);
    if (write === 'unlisted')
      return { ...operation, missed: write, note: `${operation.note}, missed a write` };
    return write === undefined ? operation : { ...operation, missed: this.#operation(write, now, witnesses) };
  }

  #operation(first: ClientRequest, now: number, witnesses: readonly OrderWitness[]): LaneOperation {
    const attempts = this.#rejections.get(first)?.filter(({ at }) => at <= now) ?? [first];
    const effectAt = this.#effectTimes.get(first);
    const request = asOf(attempts.at(-1) ?? first, now, effectAt);
    const { reply, fault, isWrite, isStale, isUnchanged, connection } = request;
    const isAnswered = reply !== undefined && !isInDoubt(request);
    const notes = [requestNote(request), attempts.length > 1 && `${attempts.length} attempts`];
    return {
      id: first.id,
      client: this.#laneNames.get(connection) ?? connection,
      words: requestWords(request),
      note: notes.filter(Boolean).join(', ') || undefined,
      detail: requestDetail(request),
      description: request.text,
      from: first.at,
      to: endOfWait(request),
      outcome: !isAnswered ? 'unknown' : reply.kind === 'ok' ? 'ok' : 'failed',
      effectAt: effectAt !== undefined && effectAt <= now ? effectAt : undefined,
      index: (request.entry ?? request.read)?.index,
      releasedAt: fault?.releasedAt,
      isHeld: isStillHeld(request),
      isWitness: witnesses.some((witness) => isWitnessed(request, witness)),
      isWrite,
      isUnchanged,
      isStale,
    };
  }
}

/** Returns what had happened to the request by a moment. */
function asOf(request: ClientRequest, at: number, effectAt = request.committedAt): ClientRequest {
  if (at === Infinity) return request;
  const { reply, noReply, committedAt, entry, appliedAs, isUnchanged, fault, ...past } = request;
  const known: ClientRequest = past;
  const isCommitted = effectAt !== undefined && effectAt <= at;
  const hasEnded = ((reply ?? noReply)?.at ?? Infinity) <= at;
  if ((known.clientEndedAt ?? 0) > at) delete known.clientEndedAt;
  if ((known.discardedAt ?? 0) > at) delete known.discardedAt;
  if (hasEnded) Object.assign(known, { reply, noReply });
  if (!isCommitted && !hasEnded) delete known.read;
  if (isCommitted) Object.assign(known, { entry, committedAt, appliedAs, isUnchanged });
  else if (hasEnded && entry?.fate === 'replaced') known.entry = entry;
  if (fault !== undefined) known.fault = (fault.releasedAt ?? 0) <= at ? fault : { kind: fault.kind };
  return known;
}

/** A client without a name retries on a new connection, which continues the lane of its first attempt. */
function laneNames(requests: readonly ClientRequest[]): Map<string, string> {
  const repeated = new Set(requests.flatMap(({ repeatOf }) => repeatOf ?? []));
  const connections = new Map<number | undefined, string>();
  const lanes = new Map<string, string>();
  for (const { id, connection, repeatOf } of repeated.size === 0 ? [] : requests) {
    if (repeated.has(id)) connections.set(id, connection);
    if (lanes.has(connection)) continue;
    const first = connections.get(repeatOf) ?? connection;
    lanes.set(connection, lanes.get(first) ?? first);
  }
  return lanes;
}

function isRejected({ reply, entry, read, fault }: ClientRequest): boolean {
  return reply?.kind === 'error' && entry === undefined && read === undefined && fault === undefined;
}

function isWitnessed({ at, entry, read, isFromConsole }: ClientRequest, witness: OrderWitness): boolean {
  const { index } = (witness.isWrite ? entry : read) ?? {};
  return isFromConsole === true && index === witness.index && witness.from <= at && at <= witness.to;
}
