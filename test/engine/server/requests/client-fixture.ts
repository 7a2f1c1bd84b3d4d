// A real client port on loopback and clients that speak to it.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import {
  type ClientServer,
  openClientServer,
  servePages,
} from '../../../../engine/node/server/client-server.ts';
import type { HttpPages } from '../../../../engine/node/server/http-endpoints.ts';
import { type Logger, SILENT_LOG } from '../../../../engine/platform/log.ts';
import { DEFAULT_JSON_LIMITS, type JsonLimits } from '../../../../engine/protocol/json-lines/line.ts';
import { type ClientRequest, JsonLinesHandler } from '../../../../engine/server/json-lines/handler.ts';
import type { ClientConnection } from '../../../../engine/server/requests/client-connection.ts';
import type { ClientLimits } from '../../../../engine/server/requests/client-limits.ts';
import { ClientPort, type ClientPortStatus } from '../../../../engine/server/requests/client-port.ts';
import type { ProtocolHandler } from '../../../../engine/server/requests/client-protocol.ts';

export interface TestServerOptions {
  limits?: Partial<ClientLimits>;
  jsonLimits?: Partial<JsonLimits>;
  pages?: HttpPages;
  port?: number;
  replaceTakenPort?: boolean;
  log?: Logger;
  resp?: (connection: ClientConnection) => ProtocolHandler;
}

const SILENT: ProtocolHandler = { onBytes: () => {}, onEnd: () => {}, bufferedBytes: 0, keptBytes: 0 };

export interface Waiting extends ClientRequest {
  connection: ClientConnection;
}

export const PAGES: HttpPages = {
  metrics: async () => ({ contentType: 'text/plain; version=0.0.4', body: 'quorumlab_up 1\n' }),
  live: () => [{ name: 'loop', passed: true }],
  ready: () => [
    { name: 'leader', passed: false, message: 'nobody leads' },
    { name: 'disk', passed: true },
  ],
  status: () => ({ nodeId: 1 }),
  isPassword: null,
};

/** A client port that keeps every request until the test answers it. */
export class TestServer {
  readonly waiting: Waiting[] = [];
  readonly batches: number[] = [];
  readonly closed: ClientConnection[] = [];
  #server: (ClientServer & { status(): ClientPortStatus }) | null = null;

  get server(): ClientServer & { status(): ClientPortStatus } {
    if (this.#server === null) throw new Error('not open');
    return this.#server;
  }

  async open(options: TestServerOptions = {}): Promise<this> {
    const { log = SILENT_LOG, resp = () => SILENT, pages = PAGES, port = 0, replaceTakenPort } = options;
    const onRequests = (connection: ClientConnection, requests: readonly ClientRequest[]): void => {
      this.batches.push(requests.length);
      for (const request of requests) this.waiting.push({ connection, ...request });
    };
    const json = { limits: { ...DEFAULT_JSON_LIMITS, ...options.jsonLimits }, onRequests };
    const clients = new ClientPort({
      ...{ clock: PROCESS_CLOCK, log, limits: options.limits, serveHttp: servePages(pages) },
      serve: (connection, protocol) =>
        protocol === 'resp' ? resp(connection) : new JsonLinesHandler(connection, json),
      onClosed: (connection) => this.closed.push(connection),
    });
    const server = await openClientServer({ host: '127.0.0.1', port, replaceTakenPort }, { clients, log });
    this.#server = { ...server, status: () => clients.status() };
    return this;
  }

  /** Answers everything that waits: with the request's id, or with what `line` makes of it. */
  answerAll(
    line: (waiting: Waiting) => string = ({ request }) => `${JSON.stringify({ id: request.id })}\n`,
  ): void {
    for (const waiting of this.waiting.splice(0)) waiting.connection.reply(waiting.slot, line(waiting));
  }
}

export class TestClient {
  readonly socket: Socket;
  text = '';
  ended = false;
  closed = false;

  constructor(socket: Socket) {
    this.socket = socket;
    socket.setEncoding('utf8');
    socket.on('data', (text: string) => {
      this.text += text;
    });
    socket.on('end', () => {
      this.ended = true;
    });
    socket.on('close', () => {
      this.closed = true;
    });
    socket.on('error', () => {});
  }

  get lines(): string[] {
    return this.text.split('\n').slice(0, -1);
  }

  /** The replies, parsed. */
  get replies(): Record<string, unknown>[] {
    return this.lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  }
}

export async function connectClient(server: ClientServer): Promise<TestClient> {
  const socket = connect({ host: '127.0.0.1', port: server.listening.port, allowHalfOpen: true });
  const client = new TestClient(socket);
  await once(socket, 'connect');
  return client;
}

export function ping(id: number): string {
  return `{"command":"ping","id":${id}}\n`;
}
