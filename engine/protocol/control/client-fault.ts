// The faults of a client's link. Only a node's parent process can arm one, and each strikes one request.
import type { KeySelection } from './kill-point.ts';

/**
 * `lose-request`: the connection closes, and the request is never executed.
 * `lose-reply`: the request is executed, and the connection closes before any of its reply leaves.
 * `hold-request`: the request is executed only when the parent releases it, even if its connection has closed by then.
 */
export const CLIENT_FAULTS = ['lose-request', 'lose-reply', 'hold-request'] as const;
export type ClientFault = (typeof CLIENT_FAULTS)[number];

/** Selects the request that a fault strikes, among the reads and writes of keys by clients other than the app. */
export interface ClientFaultTrigger {
  /** Identifies the fault in its `Strike` and in a release. */
  id: number;
  fault: ClientFault;
  /** The name of the selected connections, or null for all connections. */
  client: string | null;
  /** Null also selects requests that name no key. */
  keys: KeySelection | null;
  /** The position of the request among the selected ones, from 1, in the order of their arrival at any node. */
  nth: number;
  /** Identifies the token that all armed nodes share. */
  tokenPath: string;
}

/** The request that a fault has struck. */
export interface TriggerStrike {
  triggerId: number;
  /** The connection's name, or an empty string. */
  client: string;
  /** The command, with long keys and values abridged. */
  text: string;
  /** The reason why the node executed the request instead of holding it. */
  declined?: string;
}

/** A sweep has struck a request with a fault of the client's link, or has released its late request. */
export interface SweepStrike {
  fault: ClientFault;
  isRelease: boolean;
}

export type Strike = TriggerStrike | SweepStrike;
