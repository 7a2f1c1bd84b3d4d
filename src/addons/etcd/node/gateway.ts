// A client of etcd's JSON gateway, which etcd from 3.4 on serves on its client ports: its gRPC interface as POST requests with
// JSON. Numbers of 64 bits come as strings, keys and values as base64, and fields that are zero are left out.
//
//   const gateway = new EtcdGateway({ url: 'http://127.0.0.1:2379' });
//   const { version } = await gateway.call<StatusAnswer>('/v3/maintenance/status', {});

import {
  type AgentOptions,
  type ClientRequest,
  Agent as HttpAgent,
  request as httpRequest,
  type IncomingMessage,
} from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import { StringDecoder } from 'node:string_decoder';
import { lookup } from '../../../../engine/client/dns-lookup.ts';
import type { FailureCause } from '../../../../engine/client/failure-cause.ts';
import { contextDefaults } from '../../../../engine/client/tls/context-defaults.ts';
import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import { classifyFailure, type TlsCredentials } from './connection-errors.ts';

export interface EtcdEndpoint extends TlsCredentials {
  /** `http://127.0.0.1:2379` or `https://…`; what follows the port is ignored. */
  url: string;
}

/** `host:port` */
export function addressIn(url: string): string {
  const { protocol, hostname, port } = new URL(url);
  return `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
}

interface EtcdErrorDetails {
  code?: number | null;
  wasSent: boolean;
  isProtocolMismatch?: boolean;
  failure?: FailureCause | undefined;
  isResponseTooLarge?: boolean;
}

/** `message` is a sentence without its full stop, and names the endpoint when that could not be reached. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  /** As etcd has answered; null when no answer came. */
  readonly code: number | null;
  /** False: the request has not reached the member, so it did nothing. */
  readonly wasSent: boolean;
  /** True if the server accepted the connection but did not reply like a JSON gateway. */
  readonly isProtocolMismatch: boolean;
  /** Why the connection failed. */
  readonly failure: FailureCause | undefined;
  /** True if the response exceeded this program's limit. */
  readonly isResponseTooLarge: boolean;

  constructor(
    message: string,
    {
      code = null,
      wasSent,
      isProtocolMismatch = false,
      failure,
      isResponseTooLarge = false,
    }: EtcdErrorDetails,
  ) {
    super(message);
    this.failure = failure;
    this.isResponseTooLarge = isResponseTooLarge;
    this.code = code;
    this.wasSent = wasSent;
    this.isProtocolMismatch = isProtocolMismatch;
  }
}

/** By the limit of this program, of etcd, or of the protocol beneath it. The caller may ask again for less. */
export function isTooLarge(error: unknown): boolean {
  if (!(error instanceof EtcdError)) return false;
  // etcd and gRPC have no code for their limits.
  return error.isResponseTooLarge || /too large|larger than/.test(error.message);
}

export interface StreamListener {
  /** Each message of the stream: the member `result` of its line. */
  onMessage(message: unknown): void;
  /** Called once, unless the stream was closed here. */
  onEnd(error: EtcdError): void;
}

export interface EtcdStream {
  /** Sends a further request on the same stream. Does nothing when the first one had to be ended for a proxy. */
  send(message: object): void;
  /** While held, nothing more is read, and etcd waits. Messages that were read already may still come. */
  hold(isHeld: boolean): void;
  close(): void;
}

const DEADLINE_MS = 5_000;
/** Some proxies pass a request on only when it has ended. So a stream without an answer after this time ends its request. */
const WHOLE_REQUEST_MS = 2_000;
const CONNECTIONS_MAX = 64;
/** Larger ones would fill the memory of this program and of etcd. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;
const ERROR_CHARS_MAX = 200;
const NEWLINE = 0x0a;
/** The second: users were changed since. */
const OLD_LOGIN = /invalid auth token|revision of auth store is old/;
/** etcd 3.4 refuses it when an old token comes with it. */
const LOGIN = '/v3/auth/authenticate';

export class EtcdGateway {
  readonly endpoint: EtcdEndpoint;
  readonly #url: URL;
  readonly #address: string;
  readonly #agent: HttpAgent;
  /** Each stream keeps its connection, and must not take it from the calls. */
  readonly #streamAgent: HttpAgent;
  readonly #request: typeof httpRequest;
  /** Sent with every request but a login, such as the token of a user. */
  headers: Readonly<Record<string, string>> = {};
  /** Sets new `headers` when the member takes the token no more. Null: there is no user. */
  renewLogin: (() => Promise<void>) | null = null;

  /** Throws a TypeError when `url` is none. Connects at the first call. */
  constructor(endpoint: EtcdEndpoint) {
    this.endpoint = endpoint;
    this.#url = new URL(endpoint.url);
    this.#address = addressIn(endpoint.url);
    const { ca, certificate: cert, key } = endpoint;
    const isSecure = this.#url.protocol === 'https:';
    // `rejectUnauthorized` is explicit, so that NODE_TLS_REJECT_UNAUTHORIZED cannot turn verification off.
    const agent = (connections: AgentOptions) =>
      isSecure
        ? new HttpsAgent({
            ...contextDefaults(),
            ...connections,
            lookup,
            ca,
            cert,
            key,
            rejectUnauthorized: true,
          })
        : new HttpAgent({ ...connections, lookup });
    this.#agent = agent({ keepAlive: true, maxSockets: CONNECTIONS_MAX });
    this.#streamAgent = agent({});
    this.#request = isSecure ? httpsRequest : httpRequest;
  }

  /** Resolves to the answer as parsed. Rejects with an EtcdError. */
  async call<Answer>(path: `/v3/${string}`, body: object, deadlineMs = DEADLINE_MS): Promise<Answer> {
    try {
      return await this.#call<Answer>(path, body, deadlineMs);
    } catch (error) {
      if (path === LOGIN || !(await this.logInAgain((error as Error).message))) throw error;
      return await this.#call<Answer>(path, body, deadlineMs);
    }
  }

  /** Logs in again when the refusal says that the login counts no more. True: the request can be repeated. */
  async logInAgain(refusal: string): Promise<boolean> {
    if (this.renewLogin === null || !OLD_LOGIN.test(refusal)) return false;
    await this.renewLogin();
    return true;
  }

  async #call<Answer>(path: string, body: object, deadlineMs: number): Promise<Answer> {
    const { status, text } = await this.#exchange({ path, body: JSON.stringify(body) }, deadlineMs);
    const answer = parseJson(text);
    if (answer === undefined) throw this.#noGateway(status, text);
    if (status === 200) return answer as Answer;
    throw errorIn(answer) ?? this.#noGateway(status, text);
  }

  /** A page that is read by GET, such as `/metrics`. Rejects with an EtcdError. */
  async page(path: string, deadlineMs = DEADLINE_MS): Promise<string> {
    const { status, text } = await this.#exchange({ path, body: null }, deadlineMs);
    if (status !== 200) throw this.#noGateway(status, text);
    return text;
  }

  /** Begins a stream, such as `/v3/watch`. */
  stream(path: `/v3/${string}`, body: object, { onMessage, onEnd }: StreamListener): EtcdStream {
    let isOver = false;
    let answer: IncomingMessage | null = null;
    const close = () => {
      isOver = true;
      clearTimeout(timer);
      request.destroy();
    };
    const end = (error: EtcdError) => {
      if (isOver) return;
      close();
      onEnd(error);
    };
    const sent = { path, body: JSON.stringify(body), agent: this.#streamAgent, isOpen: true };
    const request = this.#send(sent, (response) => {
      clearTimeout(timer);
      answer = response;
      const text = new StringDecoder('utf8');
      let rest = '';
      response.on('data', (chunk: Buffer) => {
        rest += text.write(chunk);
        if (rest.length > ANSWER_BYTES_MAX) return end(this.#tooLarge());
        // A value of megabytes comes in many pieces.
        if (!chunk.includes(NEWLINE)) return;
        const lines = rest.split('\n');
        rest = lines.pop() ?? '';
        for (const line of lines) {
          if (isOver || line === '') continue;
          const message = parseJson<Line | null>(line) ?? null;
          if (message?.result === undefined)
            end(errorIn(message) ?? this.#noGateway(response.statusCode, line));
          else onMessage(message.result);
        }
      });
      response.on('close', () =>
        end(errorIn(parseJson(rest)) ?? this.#lost('the connection was closed', 'closed')),
      );
    });
    const timer = setTimeout(() => request.end(), WHOLE_REQUEST_MS);
    request.on('error', (error) => end(this.#failure(error)));
    return {
      send: (message) => {
        if (!isOver && !request.writableEnded) request.write(JSON.stringify(message));
      },
      hold: (isHeld) => void (isHeld ? answer?.pause() : answer?.resume()),
      close,
    };
  }

  /** Closes the connections. Requests under way are lost. */
  close(): void {
    this.#agent.destroy();
    this.#streamAgent.destroy();
  }

  #exchange(what: Sent, deadlineMs: number): Promise<{ status: number; text: string }> {
    return new Promise((resolve, reject) => {
      const request = this.#send(what, (response) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('data', (chunk: Buffer) => {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes > ANSWER_BYTES_MAX) fail(this.#tooLarge());
        });
        response.on('end', () => {
          clearTimeout(timer);
          resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString('utf8') });
        });
        response.on('error', (error) => fail(this.#failure(error)));
      });
      const fail = (error: EtcdError) => {
        clearTimeout(timer);
        request.destroy();
        reject(error);
      };
      const timer = setTimeout(
        () => fail(this.#lost(`no response within ${deadlineMs} ms`, 'silent')),
        deadlineMs,
      );
      request.on('error', (error) => fail(this.#failure(error)));
    });
  }

  #send(
    { path, body, agent = this.#agent, isOpen = false }: Sent,
    onResponse: (response: IncomingMessage) => void,
  ): ClientRequest {
    const { hostname, port } = this.#url;
    const request = this.#request(
      {
        host: hostname.replace(/^\[|\]$/g, ''),
        ...(port === '' ? {} : { port }),
        ...{ path, agent, method: body === null ? 'GET' : 'POST' },
        headers: path === LOGIN ? {} : { ...this.headers },
      },
      onResponse,
    );
    request.setNoDelay(true);
    if (isOpen) request.write(body);
    else request.end(body ?? undefined);
    return request;
  }

  #lost(what: string, failure: FailureCause): EtcdError {
    return new EtcdError(`${this.#address}: ${what}`, { wasSent: true, failure });
  }

  #tooLarge(): EtcdError {
    const most = `${ANSWER_BYTES_MAX / 1024 / 1024} MiB`;
    return new EtcdError(`${this.#address}: the response is larger than ${most}`, {
      wasSent: true,
      isResponseTooLarge: true,
    });
  }

  #failure(error: NodeJS.ErrnoException): EtcdError {
    const { kind, reason, cause, wasSent } = classifyFailure(error, this.endpoint);
    return new EtcdError(`${this.#address}: ${reason}`, {
      wasSent,
      failure: cause,
      isProtocolMismatch: kind === 'protocol',
    });
  }

  #noGateway(status: number | undefined, text: string): EtcdError {
    const said = text.trim().slice(0, ERROR_CHARS_MAX);
    const hint = status === 404 ? '. If it is etcd, check the port and the setting enable-grpc-gateway' : '';
    return new EtcdError(
      `${this.#address}: not an etcd JSON gateway (3.4 or later): the server replied ${status} ${JSON.stringify(said)}${hint}`,
      { wasSent: true, isProtocolMismatch: true },
    );
  }
}

interface Sent {
  path: string;
  /** Null: a GET. */
  body: string | null;
  agent?: HttpAgent;
  /** More may follow. */
  isOpen?: boolean;
}

interface Line {
  result?: unknown;
  error?: unknown;
  message?: unknown;
  code?: unknown;
}

/** Of a call `{error, message, code}`, of a stream `{error: {grpc_code, message}}`; null when there is none. */
function errorIn(answer: unknown): EtcdError | null {
  const { error, message, code } = (answer ?? {}) as Line;
  const { grpc_code: streamCode, code: innerCode, message: inner } = (error ?? {}) as Record<string, unknown>;
  const told = inner ?? message ?? error;
  if (typeof told !== 'string') return null;
  const number = streamCode ?? innerCode ?? code;
  return new EtcdError(told, { code: typeof number === 'number' ? number : null, wasSent: true });
}
