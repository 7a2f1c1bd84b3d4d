// One call of the client from beginning to end: its request, what is known about its outcome, and its promise. What happens
// to it is decided by the Dispatcher.
import type { OkReply, Outcome, Reply } from '../protocol/json-lines/client.ts';
import { isUuid } from '../protocol/json-lines/client-id.ts';
import type { JsonForm } from '../protocol/json-lines/client-value.ts';
import { ClientError, type ClientErrorCode, type WriteSession, writeSession } from './client-error.ts';
import type { NextWrite } from './client-session.ts';
import type { Exchange, NodeLink } from './node-link.ts';

/** Where a reply came from and what it cost. */
export interface Receipt {
  /** `host:port` of the node that answered. */
  node: string;
  /** Null while the node has not told its id. */
  nodeId: number | null;
  /** Log index of the write, or up to which a read has seen the state. Null when the reply has none. */
  index: number | null;
  term: number | null;
  /** How often the request was handed to a node: 1 when nothing went wrong. */
  attempts: number;
  /** From the call to the reply. */
  elapsedMs: number;
}

export interface Settled {
  reply: OkReply;
  receipt: Receipt;
}

/** Whether the operation may be sent again when its connection breaks: see `Dispatcher.lost`. */
export type Effect =
  /** Changes nothing, so it can always be repeated. */
  | 'read'
  /** Has a session, so it can be repeated and is applied once. */
  | 'sessionWrite'
  /** Has none, so it is not repeated when it may have been applied. */
  | 'plainWrite';

export type Target = 'leader' | 'any' | NodeLink;

export interface OperationHost {
  answered(operation: Operation, reply: Reply, link: NodeLink): void;
  lost(operation: Operation, sent: boolean, link: NodeLink): void;
}

export interface OperationOptions {
  host: OperationHost;
  id: number;
  line: string;
  jsonForm: JsonForm;
  effect: Effect;
  target: Target;
  deadlineMs: number;
  resolve(settled: Settled): void;
  reject(error: ClientError): void;
}

export class Operation implements Exchange {
  /** Rises with each call: the order in which waiting operations go. */
  readonly id: number;
  readonly jsonForm: JsonForm;
  readonly effect: Effect;
  readonly target: Target;
  readonly startedAt: number;
  readonly deadlineAt: number;
  readonly deadlineMs: number;
  /** Length of the request without a session, for `pendingBytesMax`. */
  readonly chars: number;
  /** The request, with its session once it has one. */
  line: string;
  readonly #request: string;
  session: WriteSession | null = null;
  /** The session is this client's own, not the caller's. */
  isSessionOwn = false;
  attempts = 0;
  /** How often a node could not serve it just then. The time until the next try grows with it. */
  refusals = 0;
  redirectsInRow = 0;
  /** An earlier try may have been applied. */
  unknown = false;
  /** The link that it was sent on; null while it waits. */
  link: NodeLink | null = null;
  lastNode: string | null = null;
  /** Why the last try failed, for error messages. */
  lastReason: string | null = null;
  retryTimer: ReturnType<typeof setTimeout> | null = null;
  settled = false;

  readonly #host: OperationHost;
  readonly #resolve: (settled: Settled) => void;
  readonly #reject: (error: ClientError) => void;

  constructor(options: OperationOptions) {
    this.#host = options.host;
    this.#resolve = options.resolve;
    this.#reject = options.reject;
    this.id = options.id;
    this.line = options.line;
    this.#request = options.line;
    this.chars = options.line.length;
    this.jsonForm = options.jsonForm;
    this.effect = options.effect;
    this.target = options.target;
    this.deadlineMs = options.deadlineMs;
    this.startedAt = performance.now();
    this.deadlineAt = this.startedAt + options.deadlineMs;
  }

  /** Adds the write's identity to the request. All tries have the same one, unless the cluster has forgotten the session. */
  adoptSession({ id, seq }: WriteSession): void {
    this.session = writeSession(id, seq);
    this.line = `${this.#request.slice(0, -1)},"${isUuid(id) ? 'client' : 'session'}":"${id}","seq":${seq}}`;
  }

  /** As `adoptSession`, for the client's own session. */
  joinClientSession(write: NextWrite): void {
    this.adoptSession(write);
    this.isSessionOwn = true;
    if (write.pendingFrom === undefined) return;
    this.line = `${this.line.slice(0, -1)},"pending_from":${write.pendingFrom}}`;
  }

  answered(reply: Reply, link: NodeLink): void {
    if (!this.settled) this.#host.answered(this, reply, link);
  }

  lost(sent: boolean, link: NodeLink): void {
    if (!this.settled) this.#host.lost(this, sent, link);
  }

  succeed(reply: OkReply, link: NodeLink): void {
    this.#resolve({
      reply,
      receipt: {
        node: link.address,
        nodeId: link.nodeId,
        index: reply.index,
        term: reply.term,
        attempts: this.attempts,
        elapsedMs: this.#elapsedMs(),
      },
    });
  }

  /** To the microsecond. */
  #elapsedMs(): number {
    return Math.round((performance.now() - this.startedAt) * 1000) / 1000;
  }

  fail(
    code: ClientErrorCode,
    message: string,
    outcome: Outcome = this.unknown ? 'unknown' : 'definite',
  ): void {
    this.#reject(
      new ClientError(message, {
        code,
        outcome,
        attempts: this.attempts,
        elapsedMs: this.#elapsedMs(),
        node: this.lastNode,
        session: outcome === 'unknown' ? this.session : null,
      }),
    );
  }
}

export interface CallOptions {
  deadlineMs?: number | undefined;
}
