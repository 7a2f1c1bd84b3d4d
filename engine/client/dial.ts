// Node addresses, and the interface through which the client connects to them: over TCP or over a stream in memory.

import type { FailureCause } from './failure-cause.ts';
import type { Route } from './route.ts';

/** A connection that sends UTF-8 text and receives bytes. */
export interface Connection {
  /** True while the send buffer is full. The listener's `drained` is called when it has room again. */
  readonly needsDrain: boolean;
  readonly isPaused: boolean;
  /** True while TCP is connected and the TLS handshake has not finished. */
  readonly isInHandshake?: boolean;
  write(text: string): void;
  /** Calls `flush` after the current work, so that the requests made until then share one write. */
  defer(flush: () => void): void;
  pause(): void;
  resume(): void;
  destroy(): void;
}

/** No method is called before `Dial` has returned. `closed` may be called more than once, also after `destroy`. */
export interface ConnectionListener {
  opened(): void;
  /** The listener may retain `bytes`. */
  received(bytes: Uint8Array): void;
  drained?(): void;
  /** `isTlsRejection` is true if a certificate or TLS setting must change. The node has then processed no request. */
  closed(reason: string, cause?: FailureCause, isTlsRejection?: boolean): void;
}

/**
 * Opens a connection to a node. A failure to connect is reported to the listener's `closed`. `nodeAddress` is the address
 * before routing, for which TLS verifies the certificate.
 */
export interface Dial {
  (address: string, listener: ConnectionListener, nodeAddress?: string): Connection;
  /** The client password of the nodes that it reaches, for every client that is given none of its own. */
  readonly password?: string | undefined;
  /** Set if the app manages the nodes that it reaches. Its JSON connections then begin with `APP_GREETING`. */
  readonly isFromApp?: true;
}

/** Lets a node distinguish the app's connections from those of the user's clients. Its reply is ignored. */
export const APP_GREETING = '{"command":"ping","id":"app","quorumlab_app":true}';

/** Opens a connection to the place where `route` locates the node. */
export function dialRouted(
  address: string,
  { dial, route }: { dial: Dial; route: Route },
  listener: ConnectionListener,
): Connection {
  const place = route(address);
  return place === null
    ? failedConnection('no route to this node', listener)
    : dial(place, listener, address);
}

/** Returns a connection that never opens. */
function failedConnection(reason: string, listener: ConnectionListener): Connection {
  queueMicrotask(() => listener.closed(reason));
  const ignore = (): void => {};
  return {
    needsDrain: false,
    isPaused: false,
    write: ignore,
    defer: (flush) => queueMicrotask(flush),
    pause: ignore,
    resume: ignore,
    destroy: ignore,
  };
}

export const UNSUPPORTED_SCHEME =
  'Unsupported scheme. Use host:port or tls://host:port for a Quorumlab node, and https:// or http:// for etcd.';

/** Parses a comma-separated list of addresses. A bare port refers to 127.0.0.1. */
export function listedAddresses(text: string): string[] {
  return text
    .split(',')
    .map((address) => address.trim())
    .filter((address) => address !== '')
    .map((address) => (/^\d+$/.test(address) ? `127.0.0.1:${address}` : address));
}

/** Parses `host:port` or `[::1]:port`. Throws a TypeError for an invalid address. */
export function splitAddress(address: string): { host: string; port: number } {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(address);
  const port = Number(match?.[3]);
  const host = match?.[1] ?? match?.[2];
  if (host === undefined || port < 1 || port > 65_535) {
    throw new TypeError(`invalid address "${address}": use host:port, for example 127.0.0.1:7001`);
  }
  return { host, port };
}
