// The requests of other programs and of the console's named clients, as the nodes reported them. Times are Unix times in milliseconds.
// This is a stored format and part of `quorumlab/testing`. Add only optional fields, and check them in `request-lines.ts`.

import type {
  KeyExpiry,
  ReplySummary,
  ReportedChanges,
  RequestFault,
  RequestSummary,
} from '../../../engine/protocol/control/request-report.ts';

/** The most requests in a list. The oldest are dropped first. */
export const REQUESTS_MAX = 100_000;

export interface ClientRequest extends RequestSummary {
  /** Counts the requests from 1, in the order in which their reports arrived. */
  id: number;
  /** When the node received the request. */
  at: number;
  /** The node that received the request. */
  node: number;
  /** The client's name, or else a number such as `#2` that identifies the connection. */
  connection: string;
  /** The write's log entry. `replaced`: it can no longer commit. `fate` is absent until a node reports either. */
  entry?: { index: number; term: number; fate?: 'committed' | 'replaced' };
  /** The last entry that the node had applied when it served the read. */
  read?: { index: number; term: number };
  /** The earliest reported time at which a node knew that `entry`, or the entry of `read`, was committed. */
  committedAt?: number;
  /** Present once the entry was applied, unless it only repeated a result. Recordings before 0.15.0 lack it. */
  changedKeys?: ReportedChanges;
  /** The entry was applied and changed no key. */
  isUnchanged?: true;
  /** The client's session had applied this write as an earlier entry, so the node only repeated that result. */
  appliedAs?: number;
  /** `isAfterClose`: the client had closed its side of the connection, so it may not have read the reply. */
  reply?: ReplySummary & { at: number; isAfterClose?: true };
  /** When the client closed its side of the connection, if that was before the reply. */
  clientEndedAt?: number;
  /** Why there is no reply. Unless `isCertain`, the node may have sent one without reporting it. */
  noReply?: { at: number; reason: string; isCertain: boolean };
  /** The ID of an earlier write with the same content and client, whose outcome its client did not learn. */
  repeatOf?: number;
  /** The fault of the client's link that struck the request. */
  fault?: RequestFault;
  /** The expiries of its keys that happened before another request named them. */
  expiries?: readonly KeyExpiry[];
  /** Of a stale read: the index of a write of its keys that had been acknowledged, and that it did not see. */
  missedIndex?: number;
  /** When the node exited while it held the request, which can then never be executed. */
  discardedAt?: number;
}

/** A moment before which a node may have received requests that it never reported. */
export interface ReportGap {
  at: number;
  node: number;
  /** A clause such as `n1 was killed`. */
  reason: string;
}

export interface RequestList {
  /** In the order of their arrival at the nodes. */
  requests: readonly ClientRequest[];
  /** The number of requests that the nodes counted and that are not in the list. */
  dropped: number;
  gaps: readonly ReportGap[];
}

/** What has changed since a version of a list. */
export interface RequestChanges extends RequestList {
  /** The version that these changes lead to. */
  version: number;
  /** Requests with a lower ID have been dropped. */
  firstId: number;
  hasMore: boolean;
}

export const NO_REQUESTS: RequestList = { requests: [], dropped: 0, gaps: [] };

export function byArrival(left: ClientRequest, right: ClientRequest): number {
  return left.at - right.at || left.id - right.id;
}

/** Returns whether the request has ended without a reply that is sure to have given its client the outcome. */
export function isInDoubt({ reply, noReply }: ClientRequest): boolean {
  return reply === undefined
    ? noReply !== undefined
    : reply.kind === 'timeout' || reply.isAfterClose === true;
}

/** Returns whether a node holds the request, so that it can still be executed. */
export function isStillHeld({ fault, discardedAt }: ClientRequest): boolean {
  return fault?.kind === 'hold-request' && fault.releasedAt === undefined && discardedAt === undefined;
}

/** Returns when the client stopped waiting for the reply, or null while it waits. */
export function endOfWait({ clientEndedAt, reply, noReply }: ClientRequest): number | null {
  return clientEndedAt ?? (reply ?? noReply)?.at ?? null;
}

/** Returns the time after which nothing is known to happen to a request. It is infinite while the request waits or is held. */
export function lastActivityOf(request: ClientRequest): number {
  const { at, fault, committedAt = at, discardedAt = at } = request;
  const endedAt = isStillHeld(request) ? null : endOfWait(request);
  return Math.max(at, endedAt ?? Number.POSITIVE_INFINITY, committedAt, fault?.releasedAt ?? at, discardedAt);
}

/** Returns whether the write was committed although its client may not know that. */
export function isCommittedInDoubt(request: ClientRequest): boolean {
  return request.entry?.fate === 'committed' && isInDoubt(request);
}
