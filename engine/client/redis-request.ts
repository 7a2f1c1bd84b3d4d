// Sends one command to a node's Redis API. It is never retried, because that API has no sessions.

import type { ByteString } from '../protocol/bytes/byte-string.ts';
import { readByteString } from '../protocol/bytes/byte-string.ts';
import { type Dial, dialRouted } from './dial.ts';
import type { Route } from './route.ts';

/** Resolves to the RESP2 reply without its final line break. */
export type SendRedis = (address: string, argv: readonly string[], call: RedisCall) => Promise<ByteString>;

interface RedisCall {
  name?: string | undefined;
  /** See `WriteTrace.id`. */
  traceId?: number | undefined;
  /** Replaces the deadline: the command waits until the signal aborts. */
  until?: AbortSignal | undefined;
}

interface RedisOptions extends RedisCall {
  dial: Dial;
  deadlineMs: number;
  route?: Route;
  password?: string | undefined;
}

/** No write has this ID. The app sends it with other commands, so that a node does not report them as a program's. */
const APP_TRACE_ID = 0;
const QUIT_REPLY = '\r\n+OK\r\n';

/** QUIT and the end of the connection delimit the reply, so it need not be parsed. */
export function sendRedis(
  address: string,
  argv: readonly string[],
  {
    dial,
    deadlineMs,
    route = (same) => same,
    password = dial.password,
    name,
    until,
    traceId = dial.isFromApp ? APP_TRACE_ID : undefined,
  }: RedisOptions,
): Promise<ByteString> {
  // Each of these has a reply of one line.
  const preamble = [
    ...(password ? [['AUTH', password]] : []),
    ...(name === undefined ? [] : [['CLIENT', 'SETNAME', name]]),
    ...(traceId === undefined ? [] : [['RAFT', 'TRACE', String(traceId)]]),
  ];
  return new Promise((resolve, reject) => {
    let reply = '';
    let isSent = false;
    const send = (): void => {
      reply = '';
      isSent = true;
      connection.write(encode(argv) + encode(['QUIT']));
    };
    const closed = (reason: string): void => {
      clearTimeout(timer);
      until?.removeEventListener('abort', cancel);
      const outcome = isSent
        ? 'The outcome is unknown; check it before you retry'
        : 'The command was not sent';
      if (reply.startsWith('-')) resolve(reply.replace(/\r\n.*/s, ''));
      else if (reply.endsWith(QUIT_REPLY)) resolve(reply.slice(0, -QUIT_REPLY.length));
      else reject(new Error(`${address}: ${reason}. ${outcome}.`));
      connection.destroy();
    };
    const connection = dialRouted(
      address,
      { dial, route },
      {
        opened: () => (preamble.length > 0 ? connection.write(preamble.map(encode).join('')) : send()),
        received: (bytes) => {
          reply += readByteString(bytes);
          // If AUTH failed and the node requires it, the command fails with NOAUTH.
          if (!isSent && reply.split('\r\n').length > preamble.length) send();
        },
        closed: (reason) => closed(isSent ? 'the connection closed before the reply' : reason),
      },
    );
    const cancel = (): void => closed('the command was canceled');
    until?.addEventListener('abort', cancel);
    const timer = until
      ? undefined
      : setTimeout(() => closed(`no reply within ${deadlineMs} ms`), deadlineMs);
  });
}

function encode(argv: readonly string[]): string {
  const parts = argv.map((text) => `$${new TextEncoder().encode(text).length}\r\n${text}\r\n`);
  return `*${argv.length}\r\n${parts.join('')}`;
}
