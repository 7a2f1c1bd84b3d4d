// What a node reports to its parent about the requests of clients other than the app. Plain data.
import type { ClientFault } from './client-fault.ts';

/** The reply that a node has sent. */
export interface ReplySummary {
  /** After `timeout`, a write may have been applied or may be applied later. */
  kind: 'ok' | 'error' | 'timeout';
  /** The start of the reply. */
  text: string;
}

/** The fault of the client's link that struck a request. */
export interface RequestFault {
  kind: ClientFault;
  /** The time at which a held request was released. */
  releasedAt?: number;
  /** The reply that was lost. */
  lostReply?: ReplySummary;
}

/** The content of a request. Long keys and values are abridged, and control characters are escaped. */
export interface RequestSummary {
  /** The name of the command, in lower case. */
  command: string;
  /** The command with its arguments. */
  text: string;
  /** The first 16 distinct keys. */
  keys: readonly string[];
  isWrite: boolean;
  /** The read asked for the node's own copy, which may be stale. */
  isStale?: true;
  /** The client is a named client of the app's console. */
  isFromConsole?: true;
}

/** The first 16 distinct keys that a write's entry changed, or `all` if it deleted every key. */
export type ReportedChanges = readonly string[] | 'all';

/** The state of a request. A later report with the same `number` replaces it. Times are by the node's wall clock. */
export interface RequestReport extends RequestSummary {
  /** Counts the requests of this process from 1, including those that are not reported. */
  number: number;
  at: number;
  connectionId: number;
  /** The connection's Redis client name, or an empty string. */
  clientName: string;
  /** Of a write: a hash of its whole content, and of its session and sequence number if it has them. */
  fingerprint?: number;
  entry?: { index: number; term: number };
  /** Set when the node has applied the entry. `resultIndex` is an earlier entry's if the write repeats that one. */
  applied?: { resultIndex: number; changedKeys: ReportedChanges };
  /** The last entry that the node had applied when it served the read. */
  read?: { index: number; term: number };
  /** When the node learned that the applied or read entry was committed. Absent if that was before its start. */
  committedAt?: number;
  /** `isAfterClose`: the client had closed its side of the connection, so it may not have read the reply. */
  reply?: ReplySummary & { at: number; isAfterClose?: true };
  /** The time at which the connection closed without the reply. */
  closedAt?: number;
  /** The time at which the client closed its side of the connection before the reply. */
  clientEndedAt?: number;
  fault?: RequestFault;
}

export interface KeyExpiry {
  key: string;
  at: number;
}

/** The requests that have changed since the previous such event. It is never recorded. */
export interface RequestsEvent {
  type: 'requests';
  /** Counts these events from 1, so that the parent detects a lost one. */
  number: number;
  /** The node's wall-clock time, by which the parent converts the times in `reports`. */
  at: number;
  /** The number of requests that this process has received. */
  total: number;
  reports: readonly RequestReport[];
  /** The keys that have expired on a leader, with the time of their entry's commit. */
  expiries?: readonly KeyExpiry[];
}
