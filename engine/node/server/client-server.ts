// Opens the client port, which serves all protocols.
import type { Server as HttpServer } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import type { ByteStream } from '../../platform/byte-stream.ts';
import type { Logger } from '../../platform/log.ts';
import type { ClientPort } from '../../server/requests/client-port.ts';
import { type Listening, type ListenOptions, listen } from '../peers/listen.ts';
import { acceptClients, type ClientTls } from './client-tls.ts';
import { createPagesServer, type HttpPages } from './http-endpoints.ts';

export interface ClientServer {
  readonly listening: Listening;
  /** Stops listening, and sends the replies that are ready. Resolves when all connections are closed. */
  close(): Promise<void>;
}

/** Rejects when the port cannot be opened. */
export async function openClientServer(
  where: ListenOptions,
  { clients, log, secure = null }: { clients: ClientPort; log: Logger; secure?: ClientTls | null },
): Promise<ClientServer> {
  const server: Server = createServer(
    // Half-open, because a client may end its side and still wait for replies. Keep-alive finds clients that are gone.
    { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 },
  );
  const closePending = acceptClients(server, { secure, log, serve: (socket) => clients.accept(socket) });
  const listening = await listen(server, where);
  // Without a listener, an error would end the process. It may only be one connection that could not be accepted.
  server.on('error', (error) => log.warn({ error: error.message }, 'error on the client port'));
  if (listening.portReplaced) {
    const { address } = listening;
    log.warn({ wanted: where.port, address }, `client port ${where.port} is in use; listening on ${address}`);
  }
  return {
    listening,
    close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      closePending();
      clients.close();
      return closed;
    },
  };
}

/** Returns a function that takes over the socket of an HTTP client for `server`, which does not listen itself. */
export function serveHttp(server: HttpServer): (stream: ByteStream) => void {
  return (stream) => {
    server.emit('connection', stream as Socket);
    // Not before the HTTP parser is ready for the bytes that were put back.
    process.nextTick(() => stream.resume());
  };
}

/** Creates the HTTP server when the first HTTP client connects. */
export function servePages(pages: HttpPages): (stream: ByteStream) => void {
  let serve: ((stream: ByteStream) => void) | undefined;
  return (stream) => {
    serve ??= serveHttp(createPagesServer(pages));
    serve(stream);
  };
}
