// Executes the console's reads and writes in step mode, where a request may wait for any number of steps.

import type { Dial } from '../../../engine/client/dial.ts';
import { sleep } from '../../../engine/client/timer.ts';
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type {
  ClientRequest,
  FinishedRequest,
  RequestResult,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ClusterHost } from '../../cluster/local/cluster-host.ts';
import { prefixesOf } from '../../shared/console/line.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import { errorReply } from '../console/replies.ts';
import { StepConnection } from './step-connection.ts';

const PENDING_MAX = 32;
const RECENT_RESULTS_MAX = 3;
const SHOWN_CHARS_MAX = 100;
/** The view is sent and recorded after every move, so it has only the start of a long result. */
const RESULT_CHARS_MAX = 1000;
const UNDONE: ConsoleReply = {
  ok: false,
  lines: [{ tone: 'note', text: 'The request was undone' }],
  receipt: null,
};
/** A node that is paused during a round trip must not block the console. */
const ROUND_TRIP_MS_MAX = 10_000;

export interface PendingRequestsOptions {
  view: () => ClusterView;
  host: Pick<ClusterHost, 'isInMemory' | 'idle'>;
  dial: Dial;
  /** Returns an ID that no watch or other request has. */
  nextId: () => number;
  /** Called with the result of a request that was reported as pending. */
  onResult: (id: number, reply: ConsoleReply) => void;
}

interface Request {
  readonly text: string;
  readonly connection: StepConnection;
  readonly clientName: string | undefined;
  /** The earlier request of the same named client, until its reply has arrived. */
  predecessor: Request | undefined;
  /** Resolves when `reply` is set. */
  ended?: Promise<void>;
  /** Set once the request has been reported as pending. */
  id: number | null;
  reply: ConsoleReply | null;
}

interface Result {
  id: number;
  reply: ConsoleReply;
  shown: FinishedRequest;
}

export class PendingRequests {
  readonly #options: PendingRequestsOptions;
  readonly #open = new Set<Request>();
  #sent = 0;
  #results: readonly Result[] = [];
  #recent: readonly ClientRequest[] = [];

  constructor(options: PendingRequestsOptions) {
    this.#options = options;
  }

  /** The console lines of the requests that have no reply yet, oldest first. */
  get lines(): string[] {
    return [...this.#open].map(({ text }) => text);
  }

  /** The number of requests that have been sent. A console line can send several, one after the other. */
  get sent(): number {
    return this.#sent;
  }

  /** The latest results of requests that were pending, oldest first. */
  get finished(): FinishedRequest[] {
    return this.#results.map(({ shown }) => shown);
  }

  /** See `StepView.requests`. */
  get recent(): readonly ClientRequest[] {
    return this.#recent;
  }

  /**
   * Sends a request on a connection of its own. `flush` then waits until the node has read it. The request of a named
   * client is sent when its earlier ones have their replies.
   * `listsRejection`: `recent` keeps the request even if it fails immediately, which makes it a move in a sandbox.
   */
  async send(
    nodeId: NodeId,
    line: string,
    execute: (connection: StepConnection) => Promise<ConsoleReply>,
    listsRejection = false,
  ): Promise<Request> {
    if (this.#open.size >= PENDING_MAX)
      throw new Error(`${PENDING_MAX} requests are already pending. Run "settle" to let them finish.`);
    const process = this.#processOf(nodeId);
    if (process === undefined) throw new Error(`There is no n${nodeId}.`);
    if (process.state !== 'running')
      throw new Error(
        `n${nodeId} is not running. Resume or restart it, or send the request to another node.`,
      );
    const { clientName } = prefixesOf(line);
    const onSend = (): void => {
      this.#sent += 1;
    };
    const connection = new StepConnection(
      nodeId,
      process.clientAddress,
      this.#options.dial,
      onSend,
      clientName,
    );
    await (this.#options.host.isInMemory ? connection.connected : roundTrip(connection));
    const text = shortened(line, SHOWN_CHARS_MAX);
    const predecessor = [...this.#open].findLast((each) => clientName && each.clientName === clientName);
    const request: Request = {
      text: text.trim(),
      connection,
      clientName,
      predecessor,
      id: null,
      reply: null,
    };
    this.#open.add(request);
    const start = (): Promise<ConsoleReply> => {
      request.predecessor = undefined;
      return execute(connection);
    };
    const replied = predecessor?.ended?.then(start) ?? start();
    const listed = this.#list(request);
    request.ended = replied.catch(errorReply).then((reply) => {
      request.reply = reply;
      const isCanceled = !this.#open.delete(request);
      this.#recent = this.#recent.filter((each) => each !== listed);
      if (!isCanceled && (reply.ok || request.id !== null || listsRejection))
        this.#listResult(
          listed,
          connection.interruption ?? { kind: reply.ok ? 'ok' : 'error', text: textOf(reply) },
        );
      connection.close();
      if (request.id === null) return;
      if (!isCanceled) this.#remember(request.id, request.text, reply);
      this.#options.onResult(request.id, reply);
    });
    return request;
  }

  /** Returns the request's reply, or a reply that reports it as pending. A replayed request keeps its `id`. */
  replyTo(request: Request, id?: number): ConsoleReply {
    if (request.reply !== null) return request.reply;
    request.id = id ?? this.#options.nextId();
    const { predecessor, connection } = request;
    const state = predecessor ? `Queued behind "${predecessor.text}"` : `Pending on n${connection.nodeId}`;
    const text = `${state}. Deliver the held messages to let it finish`;
    return { ok: true, lines: [{ tone: 'note', text }], receipt: null, watchId: request.id, isPending: true };
  }

  /** Resolves when the nodes have read every request, and every reply that they had written has been processed here. */
  async flush(): Promise<void> {
    if (this.#open.size === 0) return;
    await (this.#options.host.isInMemory ? this.#flushInMemory() : this.#flushSockets());
  }

  /** A request that awaits neither a reply nor its predecessor is about to send its next part or to finish. */
  async #flushInMemory(): Promise<void> {
    for (;;) {
      await this.#options.host.idle();
      const busy = [...this.#open].filter(
        ({ connection, predecessor }) => !connection.isAwaitingReply && predecessor?.reply !== null,
      );
      if (busy.length === 0) return;
      await Promise.all(busy.map(({ connection }) => connection.nextActivity()));
    }
  }

  /**
   * Replies on a connection keep their order, so the round trip uses a second connection. Both ends handle all
   * readable sockets in one event-loop iteration, and the loopback interface does not reorder data.
   */
  async #flushSockets(): Promise<void> {
    await sleep(0);
    const nodeIds = new Set([...this.#open].map(({ connection }) => connection.nodeId));
    await Promise.all(
      [...nodeIds].map(async (nodeId) => {
        const process = this.#processOf(nodeId);
        if (process?.state !== 'running') return;
        const connection = new StepConnection(nodeId, process.clientAddress, this.#options.dial);
        await roundTrip(connection);
        connection.close();
      }),
    );
    // The sockets of a node that has exited are read in the poll phase between these timers.
    await sleep(0);
    await sleep(0);
  }

  /** Runs a replay, whose results no window sees, and then reports what became of the requests that were pending. */
  async duringReplay(replay: () => Promise<void>): Promise<void> {
    const openIds = (): number[] => [...this.#open].flatMap(({ id }) => id ?? []);
    const before = openIds();
    await replay();
    const after = openIds();
    for (const id of before.filter((each) => !after.includes(each)))
      this.#options.onResult(id, this.#results.find((result) => result.id === id)?.reply ?? UNDONE);
  }

  /** Also forgets the results. */
  cancelAll(): void {
    for (const { connection } of this.#open) connection.close();
    this.#open.clear();
    this.#results = [];
    this.#recent = [];
  }

  #list({ text, connection: { nodeId, identity } }: Request): ClientRequest {
    const number = Math.max(0, ...this.#recent.map((each) => each.number)) + 1;
    const listed: ClientRequest = {
      number,
      nodeId,
      line: text,
      ...(identity && { identity }),
      result: { kind: 'pending' },
    };
    this.#recent = [...this.#recent, listed];
    return listed;
  }

  #listResult(request: ClientRequest, result: RequestResult): void {
    this.#recent = [...this.#recent, { ...request, result }].filter(
      (each, position, { length }) =>
        each.result.kind === 'pending' || position >= length - RECENT_RESULTS_MAX,
    );
  }

  #remember(id: number, line: string, reply: ConsoleReply): void {
    const number = (this.#results.at(-1)?.shown.number ?? 0) + 1;
    const shown = { number, line, ok: reply.ok, text: textOf(reply) };
    this.#results = [...this.#results, { id, reply, shown }].slice(-PENDING_MAX);
  }

  #processOf(nodeId: NodeId): ClusterView['nodes'][number]['process'] | undefined {
    return this.#options.view().nodes.find(({ process }) => process.nodeId === nodeId)?.process;
  }
}

function textOf({ lines }: ConsoleReply): string {
  return shortened(lines.map(({ text }) => text).join(' '), RESULT_CHARS_MAX);
}

/** A failure is ignored here, because the request itself then fails with the reason. */
async function roundTrip(connection: StepConnection): Promise<void> {
  await Promise.race([connection.ping().catch(() => undefined), sleep(ROUND_TRIP_MS_MAX, { ref: false })]);
}
