// Serves the HTTP pages of the client port: /metrics, /livez, /readyz and /status. What they say comes from health.ts.
//
// They are for tools, and no web page may read them: there is no CORS header, and /metrics and /status need the password. If
// the node has none, the request's Host must be localhost or an IP address, which no web page can have.
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';

export interface HealthCheck {
  name: string;
  passed: boolean;
  /** Why it has failed. */
  message?: string | undefined;
}

export interface HttpPages {
  /** In the text format of Prometheus. */
  metrics(): Promise<{ contentType: string; body: string }>;
  live(): readonly HealthCheck[];
  ready(): readonly HealthCheck[];
  /** Is sent as JSON. */
  status(): unknown;
  /** Null: clients need no password. */
  isPassword: ((given: string) => boolean) | null;
}

interface Page {
  statusCode: number;
  contentType: string;
  body: string;
  headers?: Record<string, string>;
}

const TEXT = 'text/plain; charset=utf-8';
const SOCKET_TIMEOUT_MS = 30_000;

/**
 * Creates a server that does not listen itself: it gets its sockets by `emit('connection', socket)`. It reads no bodies, closes
 * a connection after half a minute without traffic, and hangs up on a client that does not wait for its answers.
 */
export function createPagesServer(pages: HttpPages): Server {
  // An import would load the module at every start of a node.
  const { createServer } = process.getBuiltinModule('node:http');
  const waiting = new WeakSet<Socket>();
  let last = Promise.resolve();
  const server = createServer({ keepAliveTimeout: 5000, maxHeaderSize: 8 * 1024 }, (request, response) => {
    const { socket } = request;
    if (waiting.has(socket)) {
      socket.destroy();
      return;
    }
    waiting.add(socket);
    response.on('finish', () => waiting.delete(socket));
    // One page in each turn of the event loop: however many are asked for, the node has time for its cluster.
    last = last.then(() => nextTurn()).then(() => answer(pages, request, response));
  });
  server.setTimeout(SOCKET_TIMEOUT_MS);
  server.on('clientError', (_error, socket) => {
    if (socket.writable)
      socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
    else socket.destroy();
  });
  return server;
}

async function answer(pages: HttpPages, request: IncomingMessage, response: ServerResponse): Promise<void> {
  let page: Page;
  try {
    page = await findPage(pages, request);
  } catch (error) {
    page = {
      statusCode: 500,
      contentType: TEXT,
      body: `${error instanceof Error ? error.message : error}\n`,
    };
  }
  const body = Buffer.from(page.body);
  response.writeHead(page.statusCode, {
    'Content-Type': page.contentType,
    'Content-Length': body.length,
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    ...page.headers,
    // The connection is closed after a request with a body, or for a WebSocket: what follows is not another request.
    ...(isPlainRead(request) ? {} : { Connection: 'close' }),
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

function isPlainRead({ method, headers }: IncomingMessage): boolean {
  return (method === 'GET' || method === 'HEAD') && headers.upgrade === undefined;
}

async function findPage(pages: HttpPages, request: IncomingMessage): Promise<Page> {
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return {
      statusCode: 405,
      contentType: TEXT,
      body: 'method not allowed: use GET or HEAD\n',
      headers: { Allow: 'GET, HEAD' },
    };
  }
  const [path, query] = (request.url ?? '/').split('?', 2);
  const verbose = new URLSearchParams(query).has('verbose');
  const refusal = path === '/metrics' || path === '/status' ? refusalOf(pages, request) : null;
  if (refusal !== null) return refusal;
  switch (path) {
    case '/metrics': {
      const { contentType, body } = await pages.metrics();
      return { statusCode: 200, contentType, body };
    }
    case '/livez':
      return healthPage({ name: 'livez', checks: pages.live(), verbose });
    case '/readyz':
      return healthPage({ name: 'readyz', checks: pages.ready(), verbose });
    case '/status':
      return {
        statusCode: 200,
        contentType: 'application/json; charset=utf-8',
        body: `${JSON.stringify(pages.status())}\n`,
      };
    default:
      return {
        statusCode: 404,
        contentType: TEXT,
        body: 'not found: the endpoints are /metrics, /livez, /readyz?verbose and /status\n',
      };
  }
}

/** Status 200 or 503. After a failure all checks are listed, also without `verbose`, as Kubernetes and etcd do. */
function healthPage(health: { name: string; checks: readonly HealthCheck[]; verbose: boolean }): Page {
  const passed = health.checks.every((check) => check.passed);
  if (passed && !health.verbose) return { statusCode: 200, contentType: TEXT, body: 'ok\n' };
  const lines = health.checks.map((check) =>
    check.passed ? `[+]${check.name} ok` : `[-]${check.name} failed: ${check.message ?? 'no reason given'}`,
  );
  lines.push(`${health.name} check ${passed ? 'passed' : 'failed'}`);
  return { statusCode: passed ? 200 : 503, contentType: TEXT, body: `${lines.join('\n')}\n` };
}

/** The error page for a client that may not read /metrics and /status. Null when it may. */
function refusalOf({ isPassword }: HttpPages, { headers }: IncomingMessage): Page | null {
  if (isPassword === null) {
    if (isLocalhostOrAddress(headers.host)) return null;
    const body = 'this node has no password, so the Host header must be localhost or an IP address\n';
    return { statusCode: 421, contentType: TEXT, body };
  }
  const given = passwordIn(headers.authorization ?? '');
  if (given !== null && isPassword(given)) return null;
  const body =
    'this endpoint requires the client password: send "Authorization: Bearer PASSWORD" or use Basic authentication\n';
  return {
    statusCode: 401,
    contentType: TEXT,
    body,
    headers: { 'WWW-Authenticate': 'Basic realm="quorumlab"' },
  };
}

/** `Bearer PASSWORD`, or `Basic` with any user. */
function passwordIn(authorization: string): string | null {
  const [, scheme = '', credentials = ''] = /^(\S+) +(.*)$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === 'bearer') return Buffer.from(credentials, 'latin1').toString();
  if (scheme.toLowerCase() !== 'basic') return null;
  const text = Buffer.from(credentials, 'base64').toString();
  return text.slice(text.indexOf(':') + 1);
}

/** A web page can give its own domain the address of this machine (DNS rebinding), and then read what is served here. */
export function isLocalhostOrAddress(host = 'localhost'): boolean {
  const name = host.replace(/:\d*$/, '').replace(/^\[|\]$/g, '');
  return isIP(name) !== 0 || /^(.+\.)?localhost$/i.test(name);
}
