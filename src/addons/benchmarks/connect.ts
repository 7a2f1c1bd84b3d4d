// Opens the connections of the benchmarks, with or without TLS.
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { addressParts } from '../../../engine/protocol/control/member-address.ts';
import type { Certificates } from './certificates.ts';

/** Starts a connection to `host:port` or to the path of a socket. `onReady` is called after any handshake. */
export type Connect = (address: string, onReady: () => void) => Socket;

export const connectPlain: Connect = (address, onReady) =>
  address.startsWith('/')
    ? connect({ path: address }, onReady)
    : connect({ ...addressParts(address), noDelay: true }, onReady);

/** Returns a function that uses TLS and verifies the server if there are certificates, and plain TCP otherwise. */
export async function connectorFor(certificates: Certificates | undefined): Promise<Connect> {
  if (certificates === undefined) return connectPlain;
  const tls = await import('node:tls');
  const secureContext = tls.createSecureContext({ ca: readFileSync(certificates.ca) });
  return (address, onReady) => tls.connect({ ...addressParts(address), secureContext }, onReady).setNoDelay();
}
