// Sends each operation to the right node, and decides after each reply or lost connection whether it is finished, is sent
// again, or fails.
import {
  type ErrorReply,
  encodeRequest,
  type Outcome,
  type RedirectReply,
  type Reply,
} from '../protocol/json-lines/client.ts';
import { backoffMs } from './backoff.ts';
import type { WriteTrace } from './call.ts';
import {
  type Effect,
  Operation,
  type OperationHost,
  type OperationOptions,
  type Settled,
  type Target,
} from './call.ts';
import {
  type ClientError,
  type ClientErrorCode,
  refusedLocally,
  UNKNOWN_WRITE_ADVICE,
  type WriteSession,
} from './client-error.ts';
import type { WriteNumbering } from './client-session.ts';
import { LeaderFinder, type LeaderFinderListener } from './leader-finder.ts';
import type { NodeLink, NodeLinkOptions } from './node-link.ts';
import { SessionQueue } from './session-queue.ts';
import { startTimer, type Timer } from './timer.ts';

/** While operations are pending, links that have stopped answering are looked for so often. */
const WATCH_INTERVAL_MS = 25;
/** After so many redirects the operation waits a little: two nodes may each think that the other leads. */
const REDIRECTS_IN_ROW_MAX = 3;
const RETRY_MS_BASE = 10;
const RETRY_MS_MAX = 250;
/** Deadline for opening a session. It is tried again while writes wait for one. */
const OPEN_SESSION_MS = 5_000;
/** A few tries, because a leader with a full disk hands over to a node that has space. Then the caller gets the error. */
const NO_SPACE_REFUSALS_MAX = 5;

/** A node answers within five seconds, if only that it cannot (setting requestTimeoutMs). */
const SILENCE_MS_BASE = 6_000;

export interface DispatcherOptions {
  addresses: readonly string[];
  session: WriteNumbering;
  pendingMax: number;
  pendingBytesMax: number;
  suspectAfterMs: number;
  random: () => number;
  link: NodeLinkOptions;
  /** Whether requests ask a node to forward them when the client cannot reach the leader. */
  forward: boolean;
  /** See ClientOptions. */
  clusterId: (() => string) | null;
  /** Called each time a node reports that it is the leader. */
  onLeads: (address: string, term: number) => void;
}

export interface Submission {
  /** The request as one line of JSON, without the session or a trailing newline. */
  line: string;
  effect: Effect;
  target: Target;
  deadlineMs: number;
  /** The caller-supplied identity of the write. If null, a `sessionWrite` uses the client's session. */
  session: WriteSession | null;
  trace?: WriteTrace | undefined;
}

export class Dispatcher implements OperationHost, LeaderFinderListener {
  readonly finder: LeaderFinder;
  readonly #options: DispatcherOptions;
  readonly #sessionQueue: SessionQueue;
  readonly #pending = new Set<Operation>();
  #pendingBytes = 0;
  /** Operations for which no link is open. */
  readonly #waiting = new Set<Operation>();
  /** Operations that a node has refused, and that are tried again after a while. */
  readonly #retrying = new Set<Operation>();
  #nextId = 1;
  #watchTimer: Timer | null = null;
  #deadlineTimer: Timer | null = null;
  #deadlineDueAt = Number.POSITIVE_INFINITY;
  #closed = false;

  constructor(options: DispatcherOptions) {
    this.#options = options;
    this.#sessionQueue = new SessionQueue(options.session, {
      openSession: (resolve, reject) => this.#openSession(resolve, reject),
      dispatch: (operation) => this.#dispatch(operation),
      fail: (operation, code, message) => this.#failWithAllLinks(operation, code, message),
    });
    this.finder = new LeaderFinder(options.addresses, this, options);
  }

  submit({ line, session, ...how }: Submission): Promise<Settled> {
    const { pendingMax, pendingBytesMax } = this.#options;
    if (this.#closed) return Promise.reject(refusedLocally('CLOSED', 'the client is closed'));
    if (typeof how.deadlineMs !== 'number' || !(how.deadlineMs > 0)) {
      const message = `deadlineMs must be a positive number, not ${typeof how.deadlineMs === 'string' ? 'a string' : how.deadlineMs}`;
      return Promise.reject(refusedLocally('INVALID_ARGUMENT', message));
    }
    if (this.#pending.size - (this.#sessionQueue.isOpening ? 1 : 0) >= pendingMax) {
      const message = `${pendingMax} requests are already pending; wait for some to complete, or increase pendingMax`;
      return Promise.reject(refusedLocally('BUSY', message));
    }
    if (this.#pendingBytes + line.length > pendingBytesMax && this.#pending.size > 0) {
      const message = `pending requests would exceed ${pendingBytesMax} bytes; wait for some to complete, or increase pendingBytesMax`;
      return Promise.reject(refusedLocally('BUSY', message));
    }
    return new Promise((resolve, reject) => {
      const operation = this.#begin({ line, ...how, resolve, reject });
      if (session !== null) operation.adoptSession(session);
      if (session === null && how.effect === 'sessionWrite') this.#sessionQueue.add(operation);
      else this.#dispatch(operation);
    });
  }

  #begin(options: Omit<OperationOptions, 'host' | 'id'>): Operation {
    const operation = new Operation({ host: this, id: this.#nextId++, ...options });
    this.#pending.add(operation);
    this.#pendingBytes += operation.chars;
    this.#arm(operation);
    return operation;
  }

  #openSession(resolve: (settled: Settled) => void, reject: (error: ClientError) => void): Operation {
    const forward = this.#options.forward || undefined;
    const line = encodeRequest({ command: 'open_session' }, { forward }).slice(0, -1);
    // May be repeated like a read: a session too many does no harm.
    const how = {
      effect: 'read',
      target: 'leader',
      deadlineMs: OPEN_SESSION_MS,
    } as const;
    const operation = this.#begin({ line, ...how, resolve, reject });
    this.#dispatch(operation);
    return operation;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const operation of this.#pending) {
      if (operation.link !== null && operation.effect !== 'read') operation.unknown = true;
      this.#fail(operation, 'CLOSED', 'the client was closed before the reply arrived');
    }
    this.finder.close('the client was closed');
    if (this.#watchTimer !== null) clearInterval(this.#watchTimer);
    if (this.#deadlineTimer !== null) clearTimeout(this.#deadlineTimer);
  }

  // Called by the links and the LeaderFinder.

  leaderFound(link: NodeLink): void {
    this.#dropQuietLinks(performance.now());
    this.#release((operation) => operation.target === 'leader' || operation.target === link);
    // They were refused by another node than the new leader, so they need not wait any longer.
    for (const operation of this.#retrying) {
      if (operation.target === 'leader' && operation.lastNode !== link.address) this.#retryNow(operation);
    }
  }

  linkReady(link: NodeLink): void {
    this.#release((operation) => operation.target === 'any' || operation.target === link);
  }

  denied(code: ClientErrorCode, message: string): void {
    for (const operation of this.#waiting) {
      if (operation.target === 'leader' || operation.target === 'any')
        this.#failWithAllLinks(operation, code, message);
    }
  }

  graceMs(): number {
    const now = performance.now();
    let graceMs = this.#options.suspectAfterMs;
    for (const { deadlineAt } of this.#pending) graceMs = Math.min(graceMs, (deadlineAt - now) / 2);
    return Math.max(0, graceMs);
  }

  isWanted(): boolean {
    return this.#waiting.size > 0;
  }

  isNeeded(link: NodeLink): boolean {
    return [...this.#pending].some((operation) => operation.link === link && operation.target === link);
  }

  linkDown(link: NodeLink): void {
    for (const operation of this.#waiting) {
      if (operation.target !== link) continue;
      this.#failWithLink(operation, link);
    }
    // Operations that were on this link go to another one, if one is open.
    const leaderIsOpen = this.finder.leader?.state === 'open';
    this.#release(({ target }) => (target === 'leader' ? leaderIsOpen : target === 'any'));
  }

  lost(operation: Operation, sent: boolean, link: NodeLink): void {
    operation.link = null;
    operation.lastReason = `${link.address}: ${link.failure ?? 'connection lost'}`;
    if (sent && operation.effect !== 'read') operation.unknown = true;
    if (sent && operation.effect === 'plainWrite') {
      const message = `the connection to ${link.address} was lost (${link.failure ?? 'closed'}) before the reply arrived; the write may have been applied`;
      this.#failUnknown(operation, 'TIMEOUT', message);
    } else if (operation.target === link) {
      this.#failWithLink(operation, link);
    } else {
      // `linkDown` sends it again, when all operations of this link are here, so that they keep their order.
      this.#waiting.add(operation);
    }
  }

  answered(operation: Operation, reply: Reply, link: NodeLink): void {
    operation.link = null;
    operation.lastNode = link.address;
    if (reply.status === 'ok') {
      operation.unknown = false;
      this.#settle(operation);
      operation.succeed(reply, link);
    } else if (reply.status === 'redirect') {
      this.#redirected(operation, reply, link);
    } else {
      this.#refused(operation, reply, link);
    }
  }

  #redirected(operation: Operation, reply: RedirectReply, link: NodeLink): void {
    operation.lastReason =
      reply.leader === null
        ? `${link.address} has no known leader`
        : `${link.address} redirected to ${reply.leader}`;
    operation.redirectsInRow++;
    this.finder.forget(link);
    if (operation.redirectsInRow > REDIRECTS_IN_ROW_MAX) {
      operation.redirectsInRow = 0;
      this.#retryLater(operation);
      return;
    }
    // If the leader has been found meanwhile, that counts more than what a follower says.
    if (this.finder.leader === null && reply.leader !== null && reply.leader !== link.address) {
      this.finder.followHint(reply.leader);
    }
    this.#dispatch(operation);
  }

  #refused(operation: Operation, reply: ErrorReply, link: NodeLink): void {
    operation.lastReason = `${link.address}: ${reply.message}`;
    if (reply.code === 'SESSION_UNKNOWN' && operation.isSessionOwn) {
      if (this.#sessionQueue.forgotten(operation)) return;
    }
    if (reply.outcome === 'unknown' && operation.effect !== 'read') operation.unknown = true;
    const targeted = operation.target !== 'leader' && operation.target !== 'any';
    const repeatable =
      reply.code === 'UNAVAILABLE' ||
      (reply.code === 'NO_SPACE' && operation.refusals < NO_SPACE_REFUSALS_MAX) ||
      (reply.code === 'TIMEOUT' && operation.effect !== 'plainWrite');
    if (repeatable && !targeted) {
      // It does not redirect, and may be the one that hears no leader.
      if (this.#options.forward) this.finder.forget(link);
      this.#retryLater(operation);
      return;
    }
    if (reply.outcome !== 'definite' && reply.code !== 'TIMEOUT') {
      // This is all that the cluster knows about the write. Repeating it would give the same error, so no session is offered.
      operation.session = null;
      this.#fail(operation, reply.code, reply.message, reply.outcome);
      return;
    }
    if (operation.unknown) this.#failUnknown(operation, reply.code, reply.message);
    else this.#fail(operation, reply.code, reply.message);
  }

  #retryLater(operation: Operation): void {
    const delayMs = backoffMs(this.#options.random, {
      attempt: operation.refusals++,
      baseMs: RETRY_MS_BASE,
      maxMs: RETRY_MS_MAX,
    });
    this.#retrying.add(operation);
    operation.retryTimer = setTimeout(() => this.#retryNow(operation), delayMs);
  }

  #retryNow(operation: Operation): void {
    this.#forgetRetry(operation);
    this.#dispatch(operation);
  }

  #forgetRetry(operation: Operation): void {
    if (operation.retryTimer !== null) clearTimeout(operation.retryTimer);
    operation.retryTimer = null;
    this.#retrying.delete(operation);
  }

  // Sending.

  #dispatch(operation: Operation): void {
    const link = this.#linkFor(operation.target);
    if (link !== null && link.state === 'open') {
      this.#waiting.delete(operation);
      operation.attempts++;
      operation.link = link;
      operation.trace?.onSend(link);
      link.send(operation);
      return;
    }
    this.#waiting.add(operation);
    if (link !== null && operation.target === link) link.connect();
    else this.finder.search();
  }

  #linkFor(target: Target): NodeLink | null {
    if (target === 'leader') return this.finder.leader;
    if (target === 'any') return this.finder.anyOpenLink();
    return target;
  }

  /** Sends the chosen waiting operations, in the order of the calls. */
  #release(chosen: (operation: Operation) => boolean): void {
    if (this.#waiting.size === 0) return;
    const ready = [...this.#waiting].filter(chosen).sort((a, b) => a.id - b.id);
    for (const operation of ready) this.#dispatch(operation);
  }

  // Time.

  #arm(operation: Operation): void {
    this.#watchTimer ??= setInterval(() => this.#watch(), WATCH_INTERVAL_MS);
    if (operation.deadlineAt >= this.#deadlineDueAt) return;
    if (this.#deadlineTimer !== null) clearTimeout(this.#deadlineTimer);
    this.#deadlineDueAt = operation.deadlineAt;
    this.#deadlineTimer = startTimer(() => this.#expire(), operation.deadlineMs);
  }

  /** One timer serves all deadlines: it fires at the earliest that was pending when it was set. */
  #expire(): void {
    const now = performance.now();
    this.#deadlineTimer = null;
    let next = Number.POSITIVE_INFINITY;
    const silent = new Set<NodeLink | null>();
    const awaited = new Set<NodeLink | null>();
    for (const operation of this.#pending) {
      const { link, deadlineAt } = operation;
      if ((link?.quietMs(now) ?? 0) < patienceMsOf(operation)) awaited.add(link);
      else if (deadlineAt <= now) silent.add(link);
      if (deadlineAt <= now) this.#expired(operation);
      else next = Math.min(next, deadlineAt);
    }
    this.#deadlineDueAt = next;
    if (next !== Number.POSITIVE_INFINITY) {
      this.#deadlineTimer = startTimer(() => this.#expire(), next - now);
    }
    // Its silence has cost an operation, and none of the others wants to wait any longer.
    for (const link of silent) {
      if (!awaited.has(link)) link?.abandonAsSilent(link.quietMs(now));
    }
  }

  #expired(operation: Operation): void {
    const link = operation.link;
    if (link !== null && operation.effect !== 'read') operation.unknown = true;
    const within = `within ${Math.round(operation.deadlineMs)} ms`;
    if (operation.unknown) {
      const where = operation.lastReason === null ? '' : ` (${operation.lastReason})`;
      const message = `no response ${within}${where}; the write may have been applied, or may still be applied`;
      this.#failUnknown(operation, 'TIMEOUT', message);
    } else if (link !== null) {
      this.#fail(operation, 'TIMEOUT', `no response from ${link.address} ${within}`);
    } else if (this.#sessionQueue.isHeldUp(operation)) {
      this.#fail(operation, 'BUSY', `the write could not be sent ${within}: too many writes are in flight`);
    } else {
      const state = this.finder.describe();
      const reason = operation.lastReason ?? this.#sessionQueue.lastReason ?? 'No leader was found';
      const message = `no node could serve the request ${within}. ${reason}. Nodes: ${state}`;
      this.#failWithAllLinks(operation, 'UNAVAILABLE', message);
    }
  }

  #watch(): void {
    if (this.#pending.size === 0) {
      if (this.#watchTimer !== null) clearInterval(this.#watchTimer);
      this.#watchTimer = null;
      return;
    }
    this.#dropQuietLinks(performance.now());
  }

  /**
   * A process that hangs keeps its connections open. So when the leader stops answering, the others are asked whether there
   * is a new one. Only then is the connection dropped, and its operations are sent to the new leader.
   */
  #dropQuietLinks(now: number): void {
    for (const link of this.finder.links) {
      if (link.state !== 'open' || link.quietMs(now) < this.#options.suspectAfterMs) continue;
      if (link === this.finder.leader || this.finder.leader === null) this.finder.suspect();
      else if (this.#holdsMovable(link)) link.abandonAsSilent(link.quietMs(now));
    }
  }

  /** True when the link has an operation that another node could answer. */
  #holdsMovable(link: NodeLink): boolean {
    for (const operation of this.#pending) {
      if (operation.link === link && operation.target !== link) return true;
    }
    return false;
  }

  // Replies and errors.

  /** Fails a write whose outcome is unknown, with advice on how to resolve it. */
  #failUnknown(operation: Operation, code: ClientErrorCode, message: string): void {
    const { session } = operation;
    const retry =
      session &&
      `. Retry the write as seq ${session.seq} of session ${session.id}, which applies it at most once`;
    this.#settle(operation);
    operation.fail(code, message, 'unknown', UNKNOWN_WRITE_ADVICE + (retry ?? ''));
  }

  #failWithAllLinks(operation: Operation, code: ClientErrorCode, message: string): void {
    operation.causes = this.finder.causes();
    this.#fail(operation, code, message);
  }

  #failWithLink(operation: Operation, { address, failure, failureCause, tlsRejection }: NodeLink): void {
    operation.causes = { [address]: failureCause };
    const code = tlsRejection === null ? 'UNAVAILABLE' : 'TLS_FAILED';
    this.#fail(operation, code, `${address}: ${failure ?? 'unreachable'}`);
  }

  #fail(operation: Operation, code: ClientErrorCode, message: string, outcome?: Outcome): void {
    this.#settle(operation);
    operation.fail(code, message, outcome);
  }

  #settle(operation: Operation): void {
    operation.settled = true;
    operation.link = null;
    this.#forgetRetry(operation);
    this.#waiting.delete(operation);
    this.#pending.delete(operation);
    this.#pendingBytes -= operation.chars;
    this.#sessionQueue.settled(operation);
  }
}

/**
 * How long a silent connection is kept for this operation, though others time out on it. It may be dead, or only slow: so
 * each attempt is given twice the time, and one that is the only attempt all of it.
 */
function patienceMsOf({ deadlineMs, attempts, effect, target, link }: Operation): number {
  if (effect === 'plainWrite' || target === link) return deadlineMs;
  return Math.min(deadlineMs, SILENCE_MS_BASE * 2 ** (attempts - 1));
}
