// Connections to nodes over TCP, with or without TLS.

import { connect, type Socket } from 'node:net';
import { failureOfError, rejectionIn } from './connection-failure.ts';
import { type Connection, type ConnectionListener, type Dial, splitAddress } from './dial.ts';
import { lookup } from './dns-lookup.ts';
import type { TlsOptions } from './tls/tls-options.ts';
import { createTlsConnector } from './tls-connector.ts';

const KEEP_ALIVE_MS = 5_000;

export const tcpDial: Dial = (address, listener) =>
  connectionOver(connect({ ...splitAddress(address), lookup, noDelay: true }), 'connect', listener);

/** Throws a TypeError if a certificate or the key is unusable. */
export function createTlsDial(options: TlsOptions): Dial {
  const connectTls = createTlsConnector(options);
  return (address, listener, nodeAddress) =>
    connectionOver(connectTls(address, nodeAddress), 'secureConnect', listener);
}

function connectionOver(
  socket: Socket,
  openEvent: 'connect' | 'secureConnect',
  listener: ConnectionListener,
): Connection {
  let isOpen = false;
  let hasReceived = false;
  socket.on(openEvent, () => {
    isOpen = true;
    // Under Wine, a socket fails to connect if keep-alive is enabled earlier.
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    listener.opened();
  });
  socket.on('data', (bytes: Buffer) => {
    const rejection = hasReceived ? null : rejectionIn(bytes.toString());
    hasReceived = true;
    if (rejection === null) listener.received(bytes);
    else listener.closed(rejection.reason, rejection.cause, true);
  });
  socket.on('drain', () => listener.drained?.());
  socket.on('error', (error) => {
    const { reason, cause, isTlsRejection } = failureOfError(error, isOpen);
    listener.closed(reason, cause, isTlsRejection && !hasReceived);
  });
  // During a handshake, an error with the cause follows.
  socket.on('end', () => {
    const detail =
      socket.bytesRead === 0 ? ' without any reply; this may be a peer port instead of a client port' : '';
    if (isOpen) listener.closed(`connection closed by the node${detail}`, 'closed');
  });
  socket.on('close', () => listener.closed('connection closed', 'closed'));
  return {
    get needsDrain() {
      return socket.writableNeedDrain;
    },
    get isPaused() {
      return socket.isPaused();
    },
    get isInHandshake() {
      return !isOpen && !socket.connecting;
    },
    write: (text) => socket.write(text),
    defer: (flush) => setImmediate(flush),
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    destroy: () => socket.destroy(),
  };
}
