// Forwards membership changes to the leader's client port and relays the replies. Changes are rare, so each one uses a
// connection of its own.

import type { Dial } from '../../platform/byte-stream.ts';
import type { Clock } from '../../platform/clock.ts';
import { JsonLineSplitter } from '../../protocol/bytes/json-line-splitter.ts';
import { parseReply } from '../../protocol/json-lines/client.ts';
import { errorReply } from '../../protocol/json-lines/reply.ts';
import { type ReplyTo, sendReply } from './session.ts';

export interface MemberForwarderOptions {
  clock: Clock;
  dial: Dial;
  /** The password of the client ports; null for none. */
  password: string | null;
  requestTimeoutMs: number;
}

const IN_FLIGHT_MAX = 16;
const REPLY_BYTES_MAX = 1024 * 1024;

export class MemberForwarder {
  readonly #options: MemberForwarderOptions;
  /** One function for each request in flight, which fails it with the given reason. */
  readonly #inFlight = new Set<(reason: string) => void>();

  constructor(options: MemberForwarderOptions) {
    this.#options = options;
  }

  /** Sends the request `line` to `leader`, a client address. Replies to `to` exactly once. */
  forward(line: string, leader: string, to: ReplyTo): void {
    if (this.#inFlight.size >= IN_FLIGHT_MAX) {
      const message = `${IN_FLIGHT_MAX} membership changes are being forwarded already; try again later`;
      sendReply(to, errorReply(to.id, 'UNAVAILABLE', message));
      return;
    }
    const { clock, dial, password, requestTimeoutMs } = this.#options;
    const socket = dial(leader);
    const splitter = new JsonLineSplitter(REPLY_BYTES_MAX);
    let isSent = false;
    const finish = (reply: string): void => {
      if (!this.#inFlight.delete(fail)) return;
      cancelTimeout();
      socket.destroy();
      sendReply(to, reply);
    };
    const fail = (reason: string): void => {
      const failure = `forwarding to the leader at ${leader} failed: ${reason}`;
      finish(
        isSent
          ? errorReply(to.id, 'TIMEOUT', `${failure}; the change may have been applied, so check member_list`)
          : errorReply(to.id, 'UNAVAILABLE', `${failure}; nothing was changed, so try again`),
      );
    };
    const cancelTimeout = clock.after(requestTimeoutMs, () => fail(`no reply within ${requestTimeoutMs} ms`));
    this.#inFlight.add(fail);
    socket.on('error', () => fail('the connection failed'));
    socket.on('close', () => fail('the connection closed'));
    socket.on('data', (chunk) => {
      for (const reply of splitter.push(chunk)) {
        if (typeof reply !== 'string') fail('the reply is unreadable');
        else if (isSent) finish(`${reply}\n`);
        else if (parseReply(reply)?.status !== 'ok') fail(rejectionOf(reply));
        else {
          isSent = true;
          socket.write(line, 'utf8');
        }
      }
    });
    // The change is sent only after this reply, so that an unreachable leader is a definite failure. A node without a
    // password accepts any.
    socket.write(`${JSON.stringify({ command: 'auth', password: password ?? '' })}\n`, 'utf8');
  }

  stop(): void {
    for (const fail of this.#inFlight) fail('this node is stopping');
  }
}

/** Returns why the leader rejected `auth`. Besides the password, TLS and the connection limit can be the cause. */
function rejectionOf(line: string): string {
  const reply = parseReply(line);
  if (reply?.status !== 'error') return 'the reply is unreadable';
  return reply.code === 'UNAUTHENTICATED' ? "it rejected this node's password" : reply.message;
}
