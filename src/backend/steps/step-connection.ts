// A connection to one node for step mode. Unlike the client library, it sends a request exactly once and never times
// out, opens a session or looks for a leader, because each of those would change the schedule.

import type { Receipt, Settled, WriteTrace } from '../../../engine/client/call.ts';
import { ClientError, type ClientErrorDetails } from '../../../engine/client/client-error.ts';
import type { Dial } from '../../../engine/client/dial.ts';
import { NodeLink } from '../../../engine/client/node-link.ts';
import type { ReadOptions } from '../../../engine/client/options.ts';
import { TRACE, type TracedOptions } from '../../../engine/client/write-trace.ts';
import type { ClientRequest, RequestResult } from '../../../engine/protocol/control/stepping.ts';
import {
  type ClientCommand,
  encodeRequest,
  type Reply,
  type RequestOptions,
} from '../../../engine/protocol/json-lines/client.ts';
import { operationResult } from '../../../engine/protocol/json-lines/client-result.ts';
import type { MemberCommand } from '../../../engine/protocol/json-lines/members.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { KeyClient } from '../console/console-keys.ts';

const LINK_OPTIONS = {
  connectTimeoutMs: 10_000,
  route: (address: string) => address,
};

const SERIAL_NUMBER = 1;

export class StepConnection implements KeyClient {
  readonly nodeId: NodeId;
  /** Set once the node has redirected a request, or the outcome of a request is unknown. */
  interruption: RequestResult | null = null;
  readonly #link: NodeLink;
  readonly #onSend: () => void;
  /** Resolves when the connection is open or has failed. */
  readonly connected: Promise<void>;
  readonly #waiters: (() => void)[] = [];
  #identity: { line: number; writes: number } | null = null;

  constructor(nodeId: NodeId, address: string, dial: Dial, onSend = (): void => {}, name?: string) {
    let resolve = (): void => {};
    this.nodeId = nodeId;
    this.#onSend = onSend;
    this.connected = new Promise((resolved) => {
      resolve = resolved;
    });
    this.#link = new NodeLink(
      address,
      { linkOpened: resolve, linkClosed: resolve },
      { ...LINK_OPTIONS, dial, name, password: dial.password ?? null },
    );
    this.#link.connect();
  }

  readonly run: KeyClient['run'] = async (operation, options?: TracedOptions & ReadOptions) => {
    const request = { ...operation, consistency: options?.consistency };
    const { reply, receipt } = await this.#send(request, !isRead(operation.command), options?.[TRACE]);
    return { ...operationResult(reply.fields, reply.value), receipt };
  };

  readonly txn: KeyClient['txn'] = async (request, options?: TracedOptions) => {
    const { reply, receipt } = await this.#send({ command: 'txn', ...request }, true, options?.[TRACE]);
    return { succeeded: reply.fields.succeeded === true, results: reply.results ?? [], receipt };
  };

  readonly scanPage: KeyClient['scanPage'] = async ({ prefix, match, start, end, limit, cursor } = {}) => {
    const scan = { command: 'scan', prefix, match, start, end, limit, cursor } as const;
    const { reply, receipt } = await this.#send(scan, false);
    return { items: reply.items ?? [], cursor: reply.cursor, receipt };
  };

  readonly ping: KeyClient['ping'] = async () => {
    await this.connected;
    return this.#send({ command: 'ping' }, false);
  };

  /** Resolves when the change is committed. */
  changeMembers(command: MemberCommand): Promise<Settled> {
    return this.#send(command, false);
  }

  /**
   * Gives the following writes identities that depend only on `line` and on their order, so that the cluster deduplicates
   * them when they are sent again. Each write is a client of its own, because a client may have only one write in flight.
   */
  identifyWrites(line: number): void {
    this.#identity = { line, writes: 0 };
  }

  get identity(): ClientRequest['identity'] {
    return this.#identity === null ? undefined : { clientId: this.#identity.line, serial: SERIAL_NUMBER };
  }

  /** Whether the node has yet to reply to something that was sent. */
  get isAwaitingReply(): boolean {
    return this.#link.awaitingCount > 0;
  }

  /** Resolves when the connection is next used or closed. */
  nextActivity(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  close(): void {
    this.#wakeWaiters();
    this.#link.abandon('the request was canceled');
  }

  #nextIdentity(): Pick<RequestOptions, 'client' | 'seq'> {
    if (this.#identity === null) return {};
    const line = String(this.#identity.line).padStart(8, '0');
    const write = String(this.#identity.writes++).padStart(12, '0');
    return { client: `${line}-0000-4000-8000-${write}`, seq: SERIAL_NUMBER };
  }

  #wakeWaiters(): void {
    for (const wake of this.#waiters.splice(0)) wake();
  }

  #send(command: ClientCommand, isWrite: boolean, trace?: WriteTrace): Promise<Settled> {
    const { nodeId } = this;
    const node = this.#link.address;
    const startedAt = performance.now();
    const elapsedMs = (): number => Math.round(performance.now() - startedAt);
    return new Promise((resolve, reject) => {
      const fail = (message: string, { code, outcome }: Pick<ClientErrorDetails, 'code' | 'outcome'>): void =>
        reject(
          new ClientError(message, {
            code,
            outcome,
            attempts: 1,
            elapsedMs: elapsedMs(),
            node,
            session: null,
          }),
        );
      const lost = (wasSent: boolean): void => {
        this.interruption = { kind: 'lost' };
        fail(`the connection to n${nodeId} was closed before the reply arrived`, {
          code: 'UNAVAILABLE',
          outcome: wasSent && isWrite ? 'unknown' : 'definite',
        });
      };
      const answered = (reply: Reply): void => {
        trace?.onReply(reply, nodeId);
        if (reply.status === 'ok') {
          const { index, term } = reply;
          const receipt: Receipt = { node, nodeId, index, term, attempts: 1, elapsedMs: elapsedMs() };
          resolve({ reply, receipt });
        } else if (reply.status === 'redirect') {
          const { leaderId } = reply;
          this.interruption = { kind: 'redirect', leaderId };
          const message = `n${nodeId} is not the leader and ${leaderId === null ? 'knows no leader' : `redirected the client to n${leaderId}`}`;
          fail(message, { code: 'UNAVAILABLE', outcome: 'definite' });
        } else {
          if (reply.outcome === 'unknown') this.interruption = { kind: 'unknown' };
          fail(reply.message, reply);
        }
      };
      const options = { forward: true, quorumlab_trace: trace?.id, ...(isWrite && this.#nextIdentity()) };
      const line = encodeRequest(command, options).slice(0, -1);
      if (this.#link.state === 'open') this.#link.send({ line, answered, lost });
      else lost(false);
      this.#onSend();
      this.#wakeWaiters();
    });
  }
}
