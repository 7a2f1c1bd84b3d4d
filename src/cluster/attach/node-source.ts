// Our own nodes on other machines: what they say on their page /status, and the command RAFT TRANSFER, both on their client
// ports.

import type { ClientRequestArgs, IncomingMessage } from 'node:http';
import { isIPv6 } from 'node:net';
import { failureOfError, failureOfRejection } from '../../../engine/client/connection-failure.ts';
import { type Dial, splitAddress } from '../../../engine/client/dial.ts';
import { lookup } from '../../../engine/client/dns-lookup.ts';
import { causeOfSocketError, type Failure } from '../../../engine/client/failure-cause.ts';
import { plainReason } from '../../../engine/client/node-link.ts';
import { sendRedis } from '../../../engine/client/redis-request.ts';
import { createTlsDial, tcpDial } from '../../../engine/client/tcp-dial.ts';
import type { TlsOptions } from '../../../engine/client/tls/tls-options.ts';
import { createTlsConnector } from '../../../engine/client/tls-connector.ts';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import { NODE_STATUS_VERSION, type NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { AttachError } from './attach-error.ts';
import { type Leader, type MemberSource, OtherCluster } from './member-source.ts';

const ANSWER_MS_MAX = 2_000;
/** A transfer is answered after an election, which waits for several disks. */
const TRANSFER_MS_MAX = 10_000;
/** Members that answer are asked more often than this. */
const SILENT_MS = 2 * ANSWER_MS_MAX;
const SAID_CHARS_MAX = 80;

export class NodeSource implements MemberSource {
  readonly engine = 'quorumlab';
  readonly #password: string | null;
  /** Not imported, because the app loads this file at startup and rarely creates a source. */
  readonly #http = process.getBuiltinModule('node:http');
  readonly #agent = new this.#http.Agent({ keepAlive: true, lookup });
  readonly #dial: Dial;
  readonly #named: ReadonlySet<string>;
  /** The addresses that have requested the password. A node that requires TLS never does so on a plain connection. */
  readonly #challengers = new Set<string>();
  #clusterId: string | null;
  /** When a member of this cluster has answered last, by `performance.now()`. */
  #heardAt = 0;

  /**
   * `password`: of the client ports; null when they have none. `named`: addresses that tell which cluster is meant, unless
   * `clusterId` does. With `tls`, every connection uses TLS.
   */
  constructor(
    password: string | null,
    named: readonly string[],
    clusterId: string | null = null,
    tls: TlsOptions | null = null,
  ) {
    this.#dial = tls === null ? tcpDial : createTlsDial(tls);
    if (tls !== null) {
      const connectTls = createTlsConnector(tls);
      const createConnection = ({ host, port }: ClientRequestArgs) =>
        connectTls(isIPv6(host ?? '') ? `[${host}]:${port}` : `${host}:${port}`);
      Object.assign(this.#agent, { createConnection });
    }
    this.#clusterId = clusterId;
    this.#password = password;
    this.#named = new Set(named);
  }

  async read(address: string): Promise<NodeStatus> {
    const password = this.#challengers.has(address) ? this.#password : null;
    const { statusCode, text } = await this.#page(address, password);
    if (statusCode === 401 && password !== this.#password) {
      this.#challengers.add(address);
      return this.read(address);
    }
    if (statusCode === 401) {
      const what = this.#password === null ? 'a password is required' : 'the password is incorrect';
      throw new Error(`${address}: ${what}`);
    }
    const status = statusCode === 200 ? statusIn(text) : null;
    if (status === null) {
      const said = text.trim().slice(0, SAID_CHARS_MAX);
      throw new AttachError(
        `${address}: not a Quorumlab node: the server replied ${statusCode} ${JSON.stringify(said)}`,
        ['foreign'],
      );
    }
    if (status.version !== NODE_STATUS_VERSION) {
      const which = status.version > NODE_STATUS_VERSION ? 'newer' : 'older';
      throw new Error(
        `${address}: the node's status format is ${which} than this release supports; use the same Quorumlab version as the node`,
      );
    }
    this.#clusterId ??= status.clusterId;
    if (status.clusterId !== this.#clusterId) {
      // It changes when the cluster is reset.
      const wasReset = this.#named.has(address) && performance.now() - this.#heardAt > SILENT_MS;
      if (!wasReset) throw new OtherCluster(address);
      this.#clusterId = status.clusterId;
    }
    this.#heardAt = performance.now();
    return status;
  }

  nameOf(): null {
    return null;
  }

  async moveLeadership({ address }: Leader, to: NodeId): Promise<void> {
    const options = { dial: this.#dial, deadlineMs: TRANSFER_MS_MAX, password: this.#password ?? undefined };
    const reply = await sendRedis(address, ['RAFT', 'TRANSFER', String(to)], options);
    if (reply.startsWith('-')) throw new Error(`${address}: ${reply.replace(/^-(ERR )?/, '')}`);
  }

  close(): void {
    this.#agent.destroy();
  }

  #page(address: string, password: string | null): Promise<{ statusCode: number; text: string }> {
    return new Promise((resolve, reject) => {
      const headers = {
        // Without a password a node answers only to this name, so that no web page can read it. The address may have another.
        Host: 'localhost',
        ...(password !== null && { Authorization: basic(password) }),
      };
      const fail = ({ reason, cause }: Failure) => {
        request.destroy();
        reject(new AttachError(`${address}: ${reason}`, [cause]));
      };
      const request = this.#http.get(
        { ...splitAddress(address), path: '/status', agent: this.#agent, headers },
        (response: IncomingMessage) => {
          const cause = response.headers['quorumlab-tls-cause'];
          if (typeof cause === 'string') {
            clearTimeout(timer);
            fail(failureOfRejection(cause));
            return;
          }
          const chunks: Buffer[] = [];
          response.on('data', (chunk: Buffer) => chunks.push(chunk));
          response.on('error', (error) =>
            fail({ reason: plainReason(error), cause: causeOfSocketError(error) }),
          );
          response.on('end', () => {
            clearTimeout(timer);
            resolve({ statusCode: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() });
          });
        },
      );
      const timer = setTimeout(
        () => fail({ reason: `no response within ${ANSWER_MS_MAX / 1000} s`, cause: 'silent' }),
        ANSWER_MS_MAX,
      );
      request.on('error', (error: NodeJS.ErrnoException) => {
        clearTimeout(timer);
        const isOther = error.code?.startsWith('HPE_') === true;
        fail(isOther ? { reason: 'not a Quorumlab node', cause: 'foreign' } : failureOfError(error, false));
      });
    });
  }
}

/** Unlike `Bearer`, it carries any password, also one that ends in a space. */
function basic(password: string): string {
  return `Basic ${Buffer.from(`:${password}`).toString('base64')}`;
}

/** Null when it is no status. */
function statusIn(text: string): NodeStatus | null {
  const status = parseJson<NodeStatus | null>(text);
  return typeof status?.version === 'number' && typeof status.nodeId === 'number' ? status : null;
}
