// One call of the client from beginning to end: its request, what is known about its outcome, and its promise. What happens
// to it is decided by the Dispatcher.

import type { OkReply, Outcome, Reply } from '../protocol/json-lines/client.ts';
import { isUuid } from '../protocol/json-lines/client-id.ts';
import { ClientError, type ClientErrorCode, type WriteSession } from './client-error.ts';
import type { NextWrite } from './client-session.ts';
import type { FailureCauses } from './failure-cause.ts';
import type { Exchange, NodeLink } from './node-link.ts';

/** Observes the attempts of one write. */
export interface WriteTrace {
  /** The ID under which nodes report the log position of each attempt. Undefined requests no report. */
  id: number | undefined;
  /** Called if the write must wait until a session is open. */
  onSessionWait(): void;
  /** Called when the write has joined a session. */
  onSession(): void;
  /** Called when an attempt is sent. A new connection learns the node's ID only afterwards. */
  onSend(link: Pick<NodeLink, 'nodeId'>): void;
  /** Called with the reply to each attempt. */
  onReply(reply: Reply, nodeId: number | null): void;
}

/** Response metadata: the node that responded, the log position, and the attempts and time that the call took. */
export interface Receipt {
  /** The `host:port` of the node that responded. */
  node: string;
  /** The node's ID, or null if the node has not reported it yet. */
  nodeId: number | null;
  /** The log index of a write, or the last index that a read observed. Null if the reply has no index. */
  index: number | null;
  term: number | null;
  /** The number of times the request was sent to a node: 1 if there was no retry or redirect. */
  attempts: number;
  /** The time from the call to the reply, in milliseconds. */
  elapsedMs: number;
}

export interface Settled {
  reply: OkReply;
  receipt: Receipt;
}

/** Determines whether an operation can be retried after its connection is lost. See `Dispatcher.lost`. */
export type Effect =
  /** Changes no data and can always be retried. */
  | 'read'
  /** Has a session, so a retry is applied at most once. */
  | 'sessionWrite'
  /** Has no session and is not retried if it may have been applied. */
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
  effect: Effect;
  target: Target;
  deadlineMs: number;
  trace?: WriteTrace | undefined;
  resolve(settled: Settled): void;
  reject(error: ClientError): void;
}

export class Operation implements Exchange {
  /** Increases with each call. Waiting operations are sent in this order. */
  readonly id: number;
  readonly effect: Effect;
  readonly target: Target;
  readonly trace: WriteTrace | undefined;
  readonly startedAt: number;
  readonly deadlineAt: number;
  readonly deadlineMs: number;
  /** The length of the request without its session, counted toward `pendingBytesMax`. */
  readonly chars: number;
  /** The encoded request, including its session once one is assigned. */
  line: string;
  readonly #request: string;
  session: WriteSession | null = null;
  /** True if the client, not the caller, supplied the session. */
  isSessionOwn = false;
  attempts = 0;
  /** The number of retryable errors so far. The retry delay grows with it. */
  refusals = 0;
  redirectsInRow = 0;
  /** True if an earlier attempt may have been applied. */
  unknown = false;
  /** The link on which the request was sent, or null while the request waits. */
  link: NodeLink | null = null;
  lastNode: string | null = null;
  /** The reason that the last attempt failed, for error messages. */
  lastReason: string | null = null;
  /** Set before the operation fails because of its connections. */
  causes: FailureCauses | undefined;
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
    this.effect = options.effect;
    this.target = options.target;
    this.trace = options.trace;
    this.deadlineMs = options.deadlineMs;
    this.startedAt = performance.now();
    this.deadlineAt = this.startedAt + options.deadlineMs;
  }

  /** Adds the write's identity to the request. All attempts share it, unless the cluster evicts the session. */
  adoptSession({ id, seq }: WriteSession): void {
    this.session = { id, seq };
    this.line = `${this.#request.slice(0, -1)},"${isUuid(id) ? 'client' : 'session'}":"${id}","seq":${seq}}`;
  }

  /** Adds an identity from the client's own session to the request. */
  joinClientSession(write: NextWrite): void {
    this.adoptSession(write);
    this.isSessionOwn = true;
    if (write.pendingFrom === undefined) return;
    this.line = `${this.line.slice(0, -1)},"pending_from":${write.pendingFrom}}`;
  }

  answered(reply: Reply, link: NodeLink): void {
    if (this.settled) return;
    this.trace?.onReply(reply, link.nodeId);
    this.#host.answered(this, reply, link);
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
    advice?: string,
  ): void {
    this.#reject(
      new ClientError(advice === undefined ? message : `${message}. ${advice}`, {
        advice,
        code,
        outcome,
        attempts: this.attempts,
        elapsedMs: this.#elapsedMs(),
        node: this.lastNode,
        causes: this.causes,
        session: outcome === 'unknown' ? this.session : null,
      }),
    );
  }
}

export interface CallOptions {
  /** The time limit for this call, including retries, in milliseconds. Overrides the client's `deadlineMs`. */
  deadlineMs?: number | undefined;
}
