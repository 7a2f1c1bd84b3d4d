// The one error that the client's calls reject with. It always says whether the request may have taken
// effect, and what the caller can do next.
import type { Outcome } from '../protocol/json-lines/client.ts';
import { isUuid } from '../protocol/json-lines/client-id.ts';
import type { ErrorCode } from '../protocol/json-lines/line.ts';

/** The codes of a node's errors, and two for errors of the client itself. */
export type ClientErrorCode =
  | ErrorCode
  /** More requests are pending than the client allows. Nothing was sent. */
  | 'BUSY'
  /** `close()` was called. */
  | 'CLOSED';

/** Identifies a write. A write that is sent again with the same pair is applied only once. */
export interface WriteSession {
  /** The result of `openSession`, or a client ID (a UUID). */
  id: string;
  /** An alias of `id`. */
  client?: string;
  /** A whole number from 0 up, another one for each write of the session. */
  seq: number;
}

/** Creates the identity that errors carry. The alias `client` is enumerable only for a client ID. */
export function writeSession(id: string, seq: number): WriteSession {
  return Object.defineProperty({ id, seq }, 'client', { value: id, enumerable: isUuid(id) });
}

export interface ClientErrorDetails {
  code: ClientErrorCode;
  outcome: Outcome;
  /** How often the request was handed to a node. */
  attempts: number;
  elapsedMs: number;
  /** `host:port` of the node that answered last, null when none did. */
  node: string | null;
  /** When the outcome is unknown, the write can be repeated with this pair and is applied only once. Null: it cannot. */
  session: WriteSession | null;
}

export class ClientError extends Error {
  override readonly name = 'ClientError';
  readonly code: ClientErrorCode;
  readonly outcome: Outcome;
  readonly attempts: number;
  readonly elapsedMs: number;
  readonly node: string | null;
  readonly session: WriteSession | null;

  constructor(message: string, details: ClientErrorDetails) {
    super(message);
    this.code = details.code;
    this.outcome = details.outcome;
    this.attempts = details.attempts;
    this.elapsedMs = details.elapsedMs;
    this.node = details.node;
    this.session = details.session;
  }
}

/** An error that has nothing to do with the outcome of a write: nothing was sent, or only a watch. */
export function refusedLocally(code: ClientErrorCode, message: string): ClientError {
  return new ClientError(message, {
    code,
    outcome: 'definite',
    attempts: 0,
    elapsedMs: 0,
    node: null,
    session: null,
  });
}

/**
 * The error of a write that its caller has numbered. It may be a repetition, so that this call did nothing is not the outcome of the
 * write; unless the request is one that no node would have taken before either.
 */
export function ofRepetition(error: ClientError, session: WriteSession): ClientError {
  const { code, outcome, attempts, elapsedMs, node } = error;
  if (outcome !== 'definite' || code === 'INVALID_ARGUMENT' || code === 'TOO_LARGE') return error;
  const message = `${error.message}. This try did nothing, but an earlier one may have: repeat it with the same session and seq`;
  return new ClientError(message, { code, outcome: 'unknown', attempts, elapsedMs, node, session });
}

/** The message, without its advice to read the key or repeat the write: for callers that have another way out. No full stop. */
export function withoutWayOut({ message }: ClientError): string {
  return message.replace(/[.;,]? Read the key to find out.*$/, '');
}
