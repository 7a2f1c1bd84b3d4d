import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';

export interface ListenOptions {
  host: string;
  /** 0 lets the operating system choose. */
  port: number;
  /** When the port is taken: listen on a free one instead of failing. */
  replaceTakenPort?: boolean | undefined;
}

export interface Listening {
  host: string;
  port: number;
  /** `host:port`, an IPv6 host in brackets. */
  address: string;
  /** The requested port was taken, so `port` is another one. */
  portReplaced: boolean;
}

/** Opens a TCP port. Rejects with the operating system's error (`EADDRINUSE`, `EACCES`, `EADDRNOTAVAIL`). */
export async function listen(server: Server, options: ListenOptions): Promise<Listening> {
  try {
    return { ...(await listenOnce(server, options.host, options.port)), portReplaced: false };
  } catch (error) {
    if (options.replaceTakenPort !== true || !isPortTaken(error)) throw error;
    return { ...(await listenOnce(server, options.host, 0)), portReplaced: true };
  }
}

/** `host:port`, with brackets around an IPv6 host. */
export function formatAddress(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

async function listenOnce(
  server: Server,
  host: string,
  port: number,
): Promise<Omit<Listening, 'portReplaced'>> {
  // `exclusive`: in a worker of node:cluster, a taken port would otherwise be shared instead of refused.
  await once(server.listen({ host, port, exclusive: true }), 'listening');
  const bound = (server.address() as AddressInfo).port;
  return { host, port: bound, address: formatAddress(host, bound) };
}

function isPortTaken(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
}
