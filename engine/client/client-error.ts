// The one error that the client's calls reject with. It always says whether the request may have taken
// effect, and what the caller can do next.

import { brandClass } from '../protocol/bytes/class-brand.ts';
import type { Outcome } from '../protocol/json-lines/client.ts';
import type { ErrorCode } from '../protocol/json-lines/line.ts';
import type { FailureCauses } from './failure-cause.ts';

/** The error codes that nodes return, plus those that originate in the client. */
export type ClientErrorCode =
  | ErrorCode
  /** The client's limit on pending requests was reached. The request was not sent. */
  | 'BUSY'
  /** The client's addresses belong to different clusters. The request was not sent. */
  | 'CLUSTER_MISMATCH'
  /** No node could be used because of a certificate or TLS setting, which the message names. */
  | 'TLS_FAILED'
  /** `close()` was called. */
  | 'CLOSED';

/** Identifies a write. A write that is retried with the same ID and sequence number is applied at most once. */
export interface WriteSession {
  /** The result of `openSession`, or a client ID (a UUID). */
  id: string;
  /** The sequence number: a non-negative integer that increases with each new write in the session. */
  seq: number;
}

export interface ClientErrorDetails {
  code: ClientErrorCode;
  outcome: Outcome;
  /** The number of times the request was sent to a node. */
  attempts: number;
  elapsedMs: number;
  /** The `host:port` of the last node that responded, or null if no node responded. */
  node: string | null;
  /** The session with which to retry a write whose outcome is unknown. Null if the write cannot be retried safely. */
  session: WriteSession | null;
  /** @internal */
  causes?: FailureCauses | undefined;
  /** @internal */
  advice?: string | undefined;
}

/** The error with which client calls reject. `outcome` reports whether the request may have taken effect. */
export class ClientError extends Error {
  override readonly name = 'ClientError';
  readonly code: ClientErrorCode;
  readonly outcome: Outcome;
  readonly attempts: number;
  readonly elapsedMs: number;
  readonly node: string | null;
  readonly session: WriteSession | null;
  /**
   * Why the connections to the nodes failed, if that caused the error.
   * @internal
   */
  readonly causes: FailureCauses;
  /**
   * The sentence of the message that says how to resolve an unknown outcome, if the client added one.
   * @internal
   */
  readonly advice: string | undefined;

  constructor(message: string, details: ClientErrorDetails) {
    super(message);
    this.code = details.code;
    this.outcome = details.outcome;
    this.attempts = details.attempts;
    this.elapsedMs = details.elapsedMs;
    this.node = details.node;
    this.session = details.session;
    this.causes = details.causes ?? {};
    this.advice = details.advice;
  }
}
brandClass(ClientError, 'ClientError');

/** Creates an error with a definite outcome, for a request that was not sent or for a watch. */
export function refusedLocally(code: ClientErrorCode, message: string, causes?: FailureCauses): ClientError {
  return new ClientError(message, {
    code,
    causes,
    outcome: 'definite',
    attempts: 0,
    elapsedMs: 0,
    node: null,
    session: null,
  });
}

/**
 * Converts the error of a write that has a caller-supplied session. The call may be a retry of a write that was
 * applied, so a definite outcome becomes unknown, unless the request is invalid or too large.
 */
export function ofRepetition(error: ClientError, session: WriteSession): ClientError {
  const { code, outcome } = error;
  if (outcome !== 'definite' || code === 'INVALID_ARGUMENT' || code === 'TOO_LARGE') return error;
  const message = `${error.message}. This attempt had no effect, but an earlier attempt may have been applied; retry with the same session and seq`;
  return new ClientError(message, { ...error, outcome: 'unknown', session });
}

/** The advice for a write whose outcome is unknown. */
export const UNKNOWN_WRITE_ADVICE =
  'A read can show that the write was applied, but not that it failed, because it may be applied later';

/** Returns the error's message without its advice, for a caller that gives its own. */
export function withoutWayOut({ message, advice }: ClientError): string {
  return advice === undefined ? message : message.replace(`. ${advice}`, '');
}
