// Opens the connections of the benchmarks, with or without TLS.
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import type { Certificates } from './certificates.ts';

/** Starts a connection to `host:port` or to the path of a socket. `onReady` is called after any handshake. */
export type Connect = (address: string, onReady: () => void) => Socket;

function hostAndPort(address: string): { host: string; port: number } {
  const colon = address.lastIndexOf(':');
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

export const connectPlain: Connect = (address, onReady) =>
  address.startsWith('/')
    ? connect({ path: address }, onReady)
    : connect({ ...hostAndPort(address), noDelay: true }, onReady);

/** Returns a function that uses TLS and verifies the server if there are certificates, and plain TCP otherwise. */
export async function connectorFor(certificates: Certificates | undefined): Promise<Connect> {
  if (certificates === undefined) return connectPlain;
  const tls = await import('node:tls');
  const secureContext = tls.createSecureContext({ ca: readFileSync(certificates.ca) });
  return (address, onReady) => tls.connect({ ...hostAndPort(address), secureContext }, onReady).setNoDelay();
}
