// One connection to one node. Requests are sent without waiting for the replies to earlier ones, and all requests of one turn
// of the event loop in one write. Leaders, retries and deadlines are the Dispatcher's business.

import { isLoopback } from '../protocol/control/member-address.ts';
import type { Reply } from '../protocol/json-lines/client.ts';
import { APP_GREETING, type Connection, type Dial, dialRouted, splitAddress } from './dial.ts';
import type { FailureCause } from './failure-cause.ts';
import { ReplyReader } from './reply-reader.ts';
import type { Route } from './route.ts';
import { startTimer, type Timer } from './timer.ts';

/** A request on a link. Exactly one of `answered` and `lost` is called, once. */
export interface Exchange {
  /** The encoded request, without a trailing newline. */
  readonly line: string;
  /** If true, later requests are held until the reply to this request arrives. */
  readonly isGate?: boolean;
  answered(reply: Reply, link: NodeLink): void;
  /** Called if the connection is lost before the reply arrives. `sent` is false if the node cannot have processed it. */
  lost(sent: boolean, link: NodeLink): void;
}

export interface NodeLinkListener {
  linkOpened(link: NodeLink): void;
  /** Called after `lost` has been called for each of the link's requests. */
  linkClosed(link: NodeLink): void;
}

/** Requests are joined into writes of about this size. */
const WRITE_CHARS_MAX = 1024 * 1024;
const RECONNECT_MS_MIN = 10;
const RECONNECT_MS_MAX = 500;

export interface NodeLinkOptions {
  connectTimeoutMs: number;
  /** The password to send before the first request, or null. */
  password: string | null;
  name?: string | undefined;
  route: Route;
  dial: Dial;
}

export class NodeLink {
  readonly address: string;
  /** The node's ID, or null until the node reports it. */
  nodeId: number | null = null;
  state: 'closed' | 'connecting' | 'open' = 'closed';
  /** The reason for the last connection failure, or null if there has been none. */
  failure: string | null = null;
  failureCause: FailureCause | undefined;
  /** Equal to `failure` while the link is closed because of a certificate or TLS setting, and otherwise null. */
  tlsRejection: string | null = null;

  readonly #listener: NodeLinkListener;
  readonly #options: NodeLinkOptions;
  #socket: Connection | null = null;
  #connectTimer: Timer | null = null;
  #unsent: Exchange[] = [];
  #awaiting: Exchange[] = [];
  #awaitingHead = 0;
  #flushScheduled = false;
  /** A gate has been sent, and is not answered yet. */
  #isGated = false;
  #failuresInRow = 0;
  #retryAt = 0;
  /** When the last reply came, or when a request was sent after a time without any. */
  #heardAt = 0;

  constructor(address: string, listener: NodeLinkListener, options: NodeLinkOptions) {
    splitAddress(address);
    this.address = address;
    this.#listener = listener;
    this.#options = options;
  }

  get awaitingCount(): number {
    return this.#awaiting.length - this.#awaitingHead;
  }

  /** Returns how long requests have waited without any reply, in milliseconds, or 0 if none is waiting. */
  quietMs(now: number): number {
    return this.awaitingCount === 0 ? 0 : now - this.#heardAt;
  }

  /** The `performance.now()` time at which a closed link may reconnect. The delay grows with each failure. */
  get retryAt(): number {
    return this.#retryAt;
  }

  connect(): void {
    if (this.state !== 'closed') return;
    this.state = 'connecting';
    this.tlsRejection = null;
    const replies = new ReplyReader((reply) => this.#answer(reply));
    const socket: Connection = dialRouted(this.address, this.#options, {
      opened: () => this.#connected(socket),
      received: (bytes) => {
        if (socket === this.#socket) this.#received(replies, bytes);
      },
      drained: () => {
        if (socket === this.#socket) this.#flush();
      },
      closed: (reason, cause, isTlsRejection) => {
        if (socket === this.#socket) this.abandon(reason, cause, isTlsRejection);
      },
    });
    this.#socket = socket;
    this.#connectTimer = startTimer(() => {
      const timedOut = `timed out after ${this.#options.connectTimeoutMs} ms`;
      this.abandon(
        socket.isInHandshake
          ? `the TLS handshake ${timedOut}; check that the node is running and uses TLS`
          : `connection ${timedOut}`,
      );
    }, this.#options.connectTimeoutMs);
  }

  /** Sends the request at the end of the current event-loop iteration. The link must be open. */
  send(exchange: Exchange): void {
    this.#unsent.push(exchange);
    if (this.#flushScheduled || this.#socket === null) return;
    this.#flushScheduled = true;
    this.#socket.defer(() => {
      this.#flushScheduled = false;
      this.#flush();
    });
  }

  abandonAsSilent(quietMs: number): void {
    this.abandon(`no response for ${Math.round(quietMs)} ms`, 'silent');
  }

  /** Closes the connection and calls `lost` for each of its requests, in order. */
  abandon(reason: string, cause?: FailureCause, isTlsRejection = false): void {
    const socket = this.#socket;
    if (socket === null) return;
    this.#socket = null;
    this.state = 'closed';
    this.failure = reason;
    this.failureCause = cause;
    this.tlsRejection = isTlsRejection ? reason : null;
    this.#failuresInRow++;
    this.#retryAt =
      performance.now() +
      Math.min(RECONNECT_MS_MAX, RECONNECT_MS_MIN * 2 ** Math.min(this.#failuresInRow - 1, 10));
    this.#clearConnectTimer();
    socket.destroy();
    const sent = this.#awaiting.slice(this.#awaitingHead);
    const unsent = this.#unsent;
    this.#awaiting = [];
    this.#awaitingHead = 0;
    this.#unsent = [];
    this.#isGated = false;
    for (const exchange of sent) exchange.lost(!isTlsRejection, this);
    for (const exchange of unsent) exchange.lost(false, this);
    this.#listener.linkClosed(this);
  }

  #connected(socket: Connection): void {
    if (socket !== this.#socket) return;
    this.#clearConnectTimer();
    this.state = 'open';
    const { password, name, dial } = this.#options;
    if (needsProbe(this.address, password)) this.send(PROBE);
    if (password !== null) this.send(authentication(password));
    if (name !== undefined) this.send(introduction(name));
    if (dial.isFromApp) this.send(GREETING);
    this.#listener.linkOpened(this);
  }

  #clearConnectTimer(): void {
    if (this.#connectTimer !== null) clearTimeout(this.#connectTimer);
    this.#connectTimer = null;
  }

  #flush(): void {
    const socket = this.#socket;
    if (socket === null || this.state !== 'open') return;
    let at = 0;
    if (this.#unsent.length > 0 && this.awaitingCount === 0) this.#heardAt = performance.now();
    while (at < this.#unsent.length && !this.#isGated && !socket.needsDrain) {
      let text = '';
      while (at < this.#unsent.length && !this.#isGated && text.length < WRITE_CHARS_MAX) {
        const exchange = this.#unsent[at++] as Exchange;
        text += `${exchange.line}\n`;
        this.#awaiting.push(exchange);
        this.#isGated = exchange.isGate === true;
      }
      socket.write(text);
    }
    this.#unsent = at === this.#unsent.length ? [] : this.#unsent.slice(at);
  }

  #received(replies: ReplyReader, bytes: Uint8Array): void {
    this.#heardAt = performance.now();
    this.#failuresInRow = 0;
    const failure = replies.push(bytes);
    if (failure !== null) this.abandon(failure, 'foreign');
  }

  /** Returns false when the connection was dropped meanwhile. */
  #answer(reply: Reply): boolean {
    const socket = this.#socket;
    const exchange = this.#awaiting[this.#awaitingHead];
    if (exchange === undefined) {
      // A node that accepts no further connections says so without being asked.
      this.abandon(reply.status === 'error' ? reply.message : 'the node sent an unexpected reply');
      return false;
    }
    this.#awaitingHead++;
    if (this.#awaitingHead === this.#awaiting.length) {
      this.#awaiting = [];
      this.#awaitingHead = 0;
    } else if (this.#awaitingHead === 4096) {
      this.#awaiting = this.#awaiting.slice(4096);
      this.#awaitingHead = 0;
    }
    exchange.answered(reply, this);
    // It may say so as the answer to the first request too, and then closes.
    if (reply.status === 'error' && reply.isClosing && socket === this.#socket) this.abandon(reply.message);
    if (exchange.isGate === true && socket === this.#socket) {
      this.#isGated = false;
      this.#flush();
    }
    return socket === this.#socket;
  }
}

/**
 * Returns whether a connection must wait for the reply to a `ping` before it sends the password. A node that requires TLS
 * rejects that request on a plain connection, so an address that lacks tls:// by mistake does not expose the password.
 */
export function needsProbe(address: string, password: string | null): boolean {
  return password !== null && !isLoopback(splitAddress(address).host);
}

const PROBE: Exchange = { line: '{"command":"ping"}', isGate: true, answered: () => {}, lost: () => {} };

const GREETING: Exchange = { line: APP_GREETING, answered: () => {}, lost: () => {} };

function introduction(name: string): Exchange {
  return { line: JSON.stringify({ command: 'ping', client_name: name }), answered: () => {}, lost: () => {} };
}

/** Its reply can be ignored: if the password is wrong, every request after it gets an error that says so. */
function authentication(password: string): Exchange {
  return { line: JSON.stringify({ command: 'auth', password }), answered: () => {}, lost: () => {} };
}

/** Returns a short description of a connection error. */
export function plainReason(error: Error & { code?: string | undefined }): string {
  switch (error.code) {
    case 'ECONNREFUSED':
      return 'connection refused';
    case 'ECONNRESET':
    case 'EPIPE':
      return 'connection reset';
    case 'ENOTFOUND':
      return 'host not found';
    case 'ETIMEDOUT':
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
      return 'host unreachable';
    default:
      return error.message;
  }
}
