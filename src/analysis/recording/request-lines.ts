// Writes and reads the lines of a recording that hold the requests with their values. They follow all other lines.
import { CLIENT_FAULTS } from '../../../engine/protocol/control/client-fault.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import {
  byArrival,
  type ClientRequest,
  isStillHeld,
  lastActivityOf,
  REQUESTS_MAX,
  type ReportGap,
  type RequestList,
} from '../model/client-request.ts';
import type { TapeHeader } from '../model/recording-line.ts';
import { integer, listOf, oneOf, shape, text, time } from './shapes.ts';

const LINE_REQUESTS_MAX = 500;

/**
 * Returns the lines for the requests that overlap a range. Those of named clients replace their recorded copies, which
 * have no values. `recording` is a text that begins with the header.
 */
export function* requestLines(
  list: RequestList,
  { from, to }: { from: number; to: number },
  recording: string,
): Generator<string> {
  const { startedAt }: TapeHeader = JSON.parse(recording.slice(0, recording.indexOf('\n')));
  const isInRange = ({ at }: { at: number }): boolean => from <= at && at <= to;
  const requests = list.requests.filter((each) => each.at <= to && lastActivityOf(each) >= from);
  for (let first = 0; first < requests.length; first += LINE_REQUESTS_MAX) {
    const part: RequestList = {
      requests: requests.slice(first, first + LINE_REQUESTS_MAX),
      dropped: first === 0 ? list.dropped : 0,
      gaps: first === 0 ? list.gaps.filter(isInRange) : [],
    };
    yield `${JSON.stringify({ t: to - startedAt, clientRequests: part })}\n`;
  }
}

const flag = oneOf(true, undefined);
const replyKind = oneOf('ok', 'error', 'timeout');
const fault = shape({
  kind: oneOf(...CLIENT_FAULTS),
  releasedAt: oneOf(time, undefined),
  lostReply: oneOf(shape({ kind: replyKind, text }), undefined),
});
export const isClientRequest = shape({
  id: integer,
  at: time,
  node: integer,
  connection: text,
  command: text,
  text,
  keys: listOf(text),
  isWrite: oneOf(true, false),
  entry: oneOf(
    shape({ index: integer, term: integer, fate: oneOf('committed', 'replaced', undefined) }),
    undefined,
  ),
  isStale: flag,
  isFromConsole: flag,
  read: oneOf(shape({ index: integer, term: integer }), undefined),
  clientEndedAt: oneOf(time, undefined),
  committedAt: oneOf(time, undefined),
  changedKeys: oneOf(listOf(text), 'all', undefined),
  isUnchanged: flag,
  appliedAs: oneOf(integer, undefined),
  reply: oneOf(shape({ at: time, kind: replyKind, text, isAfterClose: flag }), undefined),
  noReply: oneOf(shape({ at: time, reason: text, isCertain: oneOf(true, false) }), undefined),
  repeatOf: oneOf(integer, undefined),
  fault: oneOf(fault, undefined),
  expiries: oneOf(listOf(shape({ key: text, at: time })), undefined),
  missedIndex: oneOf(integer, undefined),
  discardedAt: oneOf(time, undefined),
});

export const isRequestList = shape({
  requests: listOf(isClientRequest),
  dropped: integer,
  gaps: listOf(shape({ at: time, node: integer, reason: text })),
});

/** Joins the lines of a recording, in which several saved parts can repeat a request. */
export class RecordedRequests {
  readonly #requests = new Map<number, ClientRequest>();
  readonly #gaps = new Map<string, ReportGap>();
  readonly #exits: { node: number; at: number }[] = [];
  #droppedAtSave = 0;
  #skipped = 0;

  add({ requests, dropped, gaps }: RequestList): void {
    for (const each of requests) {
      if (this.#requests.size < REQUESTS_MAX || this.#requests.has(each.id))
        this.#requests.set(each.id, each);
      else this.#skipped++;
    }
    for (const gap of gaps) this.#gaps.set(`${gap.node} ${gap.at}`, gap);
    this.#droppedAtSave = Math.max(this.#droppedAtSave, dropped);
  }

  addProcess({ nodeId, state, exit }: ProcessView): void {
    if (exit && (state === 'crashed' || state === 'stopped')) this.#exits.push({ node: nodeId, at: exit.at });
  }

  list(): RequestList {
    const dropped = this.#droppedAtSave + this.#skipped;
    return {
      requests: Array.from(this.#requests.values(), (each) => this.#withDiscard(each)).sort(byArrival),
      dropped,
      gaps: [...this.#gaps.values()],
    };
  }

  /** A recording before 0.15.0 lacks `discardedAt`, so its held requests would outlive their nodes. */
  #withDiscard(request: ClientRequest): ClientRequest {
    if (!isStillHeld(request)) return request;
    const exit = this.#exits.find(({ node, at }) => node === request.node && at >= request.at);
    return exit === undefined ? request : { ...request, discardedAt: exit.at };
  }
}
