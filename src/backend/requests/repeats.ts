// Finds the writes that a client sent again after it had not learned their outcome. A change of a write is compared only
// with the equal writes that have arrived since, and with those that still await a retry.
import { byArrival, type ClientRequest, isInDoubt } from '../../analysis/model/client-request.ts';

/** Equal for writes with the same content. Undefined for a read. */
type Fingerprint = number | undefined;

export interface RepeatCandidate {
  request: ClientRequest;
  fingerprint: Fingerprint;
  /** The name of the connection, or an empty string. */
  clientName: string;
  connection: ReportedConnection;
}

export interface ReportedConnection {
  number: number;
  /** When its first reported request arrived. */
  firstAt: number;
}

/** Equal writes are taken to be resent in their original order. All lists are in the order of arrival. */
export class RepeatFinder<Row extends RepeatCandidate> {
  readonly #writes = new Map<Fingerprint, Row[]>();
  /** The earliest write of each content that has changed since the last update. */
  readonly #changed = new Map<Fingerprint, Row>();
  /** The attempt that each repeat follows, and the ID of the first one. */
  readonly #links = new Map<Row, { previous: Row; firstId: number }>();
  /** By content and client name: the writes that may be resent, and that no repeat has followed yet. */
  readonly #awaiting = new Map<Fingerprint, Map<string, Row[]>>();

  add(row: Row): void {
    if (row.fingerprint !== undefined) insert(this.#writes, row.fingerprint, row);
  }

  noteChange(row: Row): void {
    const earliest = this.#changed.get(row.fingerprint);
    if (earliest === undefined || arrivesBefore(row, earliest)) this.#changed.set(row.fingerprint, row);
  }

  /** Removes one of the oldest writes. */
  remove(row: Row): void {
    const writes = this.#writes.get(row.fingerprint);
    if (writes === undefined) return;
    writes.splice(writes.indexOf(row), 1);
    if (writes.length === 0) this.#writes.delete(row.fingerprint);
    this.#links.delete(row);
    this.#stopAwaiting(row);
  }

  /** Returns the writes that the changes can have affected, each with the ID of its first attempt if it is a repeat. */
  update(): [Row, number | undefined][] {
    const marks = [...this.#changed.values()].flatMap((earliest) => this.#matchFrom(earliest));
    this.#changed.clear();
    return marks;
  }

  /** Matches a write and all later equal ones again, because a retry can be reported before the end of its first attempt. */
  #matchFrom(earliest: Row): [Row, number | undefined][] {
    const writes = this.#writes.get(earliest.fingerprint) ?? [];
    const rows = writes.slice(writes.findLastIndex((row) => arrivesBefore(row, earliest)) + 1);
    for (const row of rows.toReversed()) {
      this.#stopAwaiting(row);
      const previous = this.#links.get(row)?.previous;
      this.#links.delete(row);
      const isListed = previous !== undefined && !arrivesBefore(previous, writes[0] ?? row);
      if (isListed) this.#await(previous);
    }
    return rows.map((row) => [row, this.#match(row)]);
  }

  #match(row: Row): number | undefined {
    const previous = this.#previousAttempt(row);
    if (previous === undefined) {
      if (mayBeResent(row)) this.#await(row);
      return undefined;
    }
    const firstId = this.#links.get(previous)?.firstId ?? previous.request.id;
    this.#stopAwaiting(previous);
    this.#links.set(row, { previous, firstId });
    // Only a successful reply ends the series.
    if (row.request.reply?.kind !== 'ok' || mayBeResent(row)) this.#await(row);
    return firstId;
  }

  /** A name from `CLIENT SETNAME` ends with its connection, so a new connection without a name can continue any program. */
  #previousAttempt(later: Row): Row | undefined {
    const queues = this.#awaiting.get(later.fingerprint);
    if (queues === undefined) return undefined;
    const oldestOf = (name: string): Row | undefined =>
      queues.get(name)?.find((row) => !wasAnsweredBefore(row, later));
    const own = oldestOf(later.clientName);
    if (own !== undefined && !isConcurrent(own, later)) return own;
    if (later.clientName !== '') return undefined;
    return [...queues.keys()]
      .flatMap((name) => (name === '' ? [] : (oldestOf(name) ?? [])))
      .filter(({ request }) => !request.isFromConsole && leftAt(request) <= later.connection.firstAt)
      .sort((left, right) => byArrival(left.request, right.request))[0];
  }

  #await(row: Row): void {
    const queues = this.#awaiting.get(row.fingerprint) ?? new Map<string, Row[]>();
    this.#awaiting.set(row.fingerprint, queues);
    insert(queues, row.clientName, row);
  }

  #stopAwaiting(row: Row): void {
    const queues = this.#awaiting.get(row.fingerprint);
    const queue = queues?.get(row.clientName);
    if (queues === undefined || queue === undefined) return;
    const position = queue[0] === row ? 0 : queue.findLastIndex((each) => !arrivesBefore(row, each));
    if (queue[position] === row) queue.splice(position, 1);
    if (queue.length === 0) queues.delete(row.clientName);
    if (queues.size === 0) this.#awaiting.delete(row.fingerprint);
  }
}

function arrivesBefore(left: RepeatCandidate, right: RepeatCandidate): boolean {
  return byArrival(left.request, right.request) < 0;
}

function insert<Key, Row extends RepeatCandidate>(lists: Map<Key, Row[]>, key: Key, row: Row): void {
  const rows = lists.get(key);
  if (rows === undefined) lists.set(key, [row]);
  else rows.splice(rows.findLastIndex((each) => arrivesBefore(each, row)) + 1, 0, row);
}

/** Returns whether the client has stopped waiting without the outcome, or has a name and waits for a held write. */
function mayBeResent({ request, clientName }: RepeatCandidate): boolean {
  return isInDoubt(request) || request.clientEndedAt !== undefined || (isHeld(request) && clientName !== '');
}

function isHeld({ fault }: ClientRequest): boolean {
  return fault?.kind === 'hold-request';
}

/** Returns when the request's connection ended without its reply. */
function leftAt({ clientEndedAt, noReply }: ClientRequest): number {
  return clientEndedAt ?? noReply?.at ?? Number.POSITIVE_INFINITY;
}

/** Returns whether a held write was released and acknowledged before the later one arrived. */
function wasAnsweredBefore({ request }: RepeatCandidate, later: RepeatCandidate): boolean {
  return request.reply?.kind === 'ok' && !isInDoubt(request) && request.reply.at <= later.request.at;
}

/** Returns whether the client still waited for the earlier write when the later one arrived. */
function isConcurrent({ request, connection }: RepeatCandidate, later: RepeatCandidate): boolean {
  const { node, at, reply, noReply } = later.request;
  const endedAt = (request.reply ?? request.noReply)?.at ?? Number.POSITIVE_INFINITY;
  if (later.connection.number === connection.number) return at <= endedAt;
  if (node !== request.node || isHeld(request) || (request.clientEndedAt ?? at) < at) return false;
  // Both connections were open until their node exited, or until both writes timed out.
  if (request.reply === undefined) return noReply?.at === endedAt;
  return reply?.kind === 'timeout' && at < endedAt && !request.reply.isAfterClose;
}
