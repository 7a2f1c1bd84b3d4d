// Applies a node's TLS settings to the connections of its client port, and reports the cause of a rejection to both sides.
import type { Server, Socket } from 'node:net';
import {
  describeTlsFailure,
  startsTlsHandshake,
  type TlsCause,
  type TlsFailure,
} from '../../client/tls/tls-failure.ts';
import type { Logger } from '../../platform/log.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import { type ClientProtocol, recognizeProtocol } from '../../server/requests/client-protocol.ts';
import type { NodeTls } from '../tls/node-tls.ts';

const HANDSHAKE_MS_MAX = 10_000;
const PENDING_MAX = 1024;
/** The connections beyond `connectionsMax` that stay open long enough to receive an error. */
const SPARE_CONNECTIONS = 32;
const LOG_INTERVAL_MS = 60_000;

export interface ClientTls {
  tls: NodeTls;
  config: Pick<NodeConfig, 'tlsClientAuth' | 'limits'>;
  onFailure?(cause: TlsCause): void;
  /** Called for each connection that a transitional mode admits without TLS. */
  onPlainClient?(): void;
}

interface AcceptOptions {
  /** Null for a node without a certificate. */
  secure: ClientTls | null;
  log: Logger;
  serve(socket: Socket): void;
}

/** Passes the admitted connections of `server` to `serve`. Returns a function that closes those that are not admitted. */
export function acceptClients(server: Server, { secure, log, serve }: AcceptOptions): () => void {
  const warn = failureLogger(log);
  if (secure === null) {
    server.on('connection', (socket) => {
      const source = socket.remoteAddress ?? '';
      serve(socket);
      socket.once('data', (bytes: Buffer) => {
        if (startsTlsHandshake(bytes)) warn({ cause: 'tlsToPlainPort' }, source);
      });
    });
    return () => {};
  }
  const { tls, config, onFailure, onPlainClient } = secure;
  const { connectionsMax } = config.limits;
  const acceptor = tls.acceptor({
    clientAuth: config.tlsClientAuth ?? 'none',
    handshakeMsMax: HANDSHAKE_MS_MAX,
    pendingMax: Math.min(PENDING_MAX, connectionsMax),
    onAccepted: (socket) => {
      if (!('encrypted' in socket)) onPlainClient?.();
      serve(socket);
    },
    onRejected: ({ failure, source, socket }) => {
      onFailure?.(failure.cause);
      warn(failure, source);
      if (socket !== null) replyWithFailure(socket, failure);
    },
  });
  // Pending handshakes must not take the file descriptors that the node keeps for its log and its peers.
  server.maxConnections = connectionsMax + SPARE_CONNECTIONS;
  let openCount = 0;
  const onClosed = (): void => void openCount--;
  server.on('connection', (socket) => {
    // Otherwise idle handshakes could fill the server's limit, at which it drops new connections unseen.
    if (openCount++ >= connectionsMax) acceptor.displace();
    socket.once('close', onClosed);
    acceptor.accept(socket);
  });
  return () => acceptor.close();
}

/** Logs each cause at most once per interval, because a misconfigured client reconnects many times per second. */
function failureLogger(log: Logger): (failure: TlsFailure, source: string) => void {
  const loggedAt = new Map<TlsCause, number>();
  return (failure, source) => {
    const { cause } = failure;
    const now = performance.now();
    if (now - (loggedAt.get(cause) ?? -Infinity) < LOG_INTERVAL_MS) return;
    loggedAt.set(cause, now);
    log.warn({ cause, source }, `rejected a client at ${source}: ${describeTlsFailure(failure, 'server')}`);
  };
}

/** Replies to the first request and discards the rest. Closing with unread input would reset the connection. */
function replyWithFailure(socket: Socket, failure: TlsFailure): void {
  let received = Buffer.alloc(0);
  socket.on('end', () => socket.end());
  socket.on('data', (bytes: Buffer) => {
    if (socket.writableEnded) return;
    received = Buffer.concat([received, bytes]);
    const protocol = recognizeProtocol(received);
    if (protocol !== null) socket.end(failureReply(protocol, failure));
  });
}

function failureReply(protocol: ClientProtocol, failure: TlsFailure): string {
  const message = describeTlsFailure(failure, 'server');
  switch (protocol) {
    case 'jsonLines':
      return `${JSON.stringify({ status: 'error', code: 'UNAVAILABLE', message, tls_cause: failure.cause })}\n`;
    case 'resp':
      return `-ERR ${message}\r\n`;
    case 'http':
      return [
        `HTTP/1.1 ${failure.cause === 'plainToTlsPort' ? '400 Bad Request' : '403 Forbidden'}`,
        'Content-Type: text/plain; charset=utf-8',
        `Content-Length: ${Buffer.byteLength(message) + 1}`,
        `Quorumlab-TLS-Cause: ${failure.cause}`,
        'Connection: close',
        '',
        `${message}\n`,
      ].join('\r\n');
  }
}
