// Watches of clients that speak JSON lines, each a stream of etcd.
import type { UnwatchRequest, WatchRequest } from '../../../../engine/protocol/json-lines/line.ts';
import { errorReply } from '../../../../engine/protocol/json-lines/reply.ts';
import {
  changeMembers,
  eventLine,
  progressLine,
  unwatchReply,
  type WatchedNode,
  type WatchId,
  watchEndLine,
  watchReply,
  watchTooLargeLine,
} from '../../../../engine/protocol/json-lines/watch.ts';
import type { ClientConnection } from '../../../../engine/server/requests/client-connection.ts';
import type { AnswerHeader } from './answers.ts';
import { type EtcdGateway, type EtcdStream, isTooLarge } from './gateway.ts';
import { type EtcdKeyValue, storedOf } from './operations.ts';
import { prefixEnd } from './store.ts';

interface WatchMessage {
  header: AnswerHeader;
  created?: boolean;
  canceled?: boolean;
  cancel_reason?: string;
  /** The changes before it are forgotten. */
  compact_revision?: string;
  events?: readonly EtcdEvent[];
  /** More events follow at once, perhaps of the same revision as the last of these. */
  fragment?: boolean;
}

interface EtcdEvent {
  type?: 'PUT' | 'DELETE';
  kv: EtcdKeyValue;
}

interface Running {
  stream: EtcdStream | null;
  /** Answers the request for the watch. Null once it has begun. */
  refuse: ((code: 'REFUSED' | 'UNAVAILABLE' | 'COMPACTED', why: string) => void) | null;
  /** All changes up to this revision have been sent. */
  revision: number;
  /**
   * Up to here everything has been sent, as etcd last reported; 0: no report yet. Before 3.4.25 and 3.5.8 a report may overtake
   * changes. So it counts only when the next report comes, and no older change has come in between.
   */
  reported: number;
  /** So many more intervals pass before a report counts. */
  doubtedIntervals: number;
  /** The last event of a fragment: only the next one shows whether its revision has more. */
  pending: EtcdEvent | null;
}

const PROGRESS_INTERVAL_MS = 5_000;
/** etcd reads up to a thousand revisions of history before it sends the first, and may report meanwhile. */
const HISTORY_INTERVALS = 12;
const TOO_LARGE =
  'this etcd version cannot send more than 4 MiB of changes in one response; watch from a later revision, or upgrade etcd';
const WATCHES_PER_CONNECTION_MAX = 256;

export class EtcdWatches {
  readonly #gateway: EtcdGateway;
  readonly #node: () => WatchedNode;
  readonly #connected = new Map<ClientConnection, Map<WatchId, Running>>();
  readonly #timer: NodeJS.Timeout;

  constructor(gateway: EtcdGateway, node: () => WatchedNode) {
    this.#gateway = gateway;
    this.#node = node;
    this.#timer = setInterval(() => this.#tellProgress(), PROGRESS_INTERVAL_MS);
  }

  /** `reply` is called once, when etcd has taken the watch or refused it. */
  begin(request: WatchRequest, connection: ClientConnection, reply: (line: string) => void): void {
    const { id, fromRevision } = request;
    const watches = this.#connected.get(connection) ?? new Map<WatchId, Running>();
    this.#connected.set(connection, watches);
    connection.onDrained = () => {
      for (const { stream } of watches.values()) stream?.hold(false);
    };
    const watch = request.watch ?? unusedName(watches);
    if (watches.has(watch) || watches.size >= WATCHES_PER_CONNECTION_MAX) {
      const why = watches.has(watch)
        ? `a watch named ${JSON.stringify(watch)}`
        : `${watches.size} watches, which is the limit`;
      reply(errorReply(id, 'INVALID_ARGUMENT', `this connection already has ${why}`));
      return;
    }
    const running: Running = {
      ...{ stream: null, revision: 0, reported: 0, doubtedIntervals: 0, pending: null },
      refuse(code, why) {
        // It may have been ended, and answered, meanwhile.
        if (watches.get(watch) !== running) return;
        watches.delete(watch);
        reply(errorReply(id, code, why));
      },
    };
    const onMessage = (message: WatchMessage) => {
      const revision = Number(message.header.revision ?? 0);
      if (message.canceled === true) {
        running.stream?.close();
        const lowest = Number(message.compact_revision ?? 0);
        const { refuse } = running;
        if (refuse !== null) {
          if (lowest > 0) refuse('COMPACTED', `etcd has compacted the changes before revision ${lowest}`);
          else void this.#refusal(message.cancel_reason).then(([code, why]) => refuse(code, why));
        } else if (lowest > 0) {
          watches.delete(watch);
          send(connection, watchEndLine(watch, lowest));
        } else {
          // The client asks again, and is told why it may not.
          connection.destroy();
        }
        return;
      }
      if (running.refuse !== null) {
        running.refuse = null;
        running.revision = (fromRevision ?? revision + 1) - 1;
        if (running.revision < revision) running.doubtedIntervals = HISTORY_INTERVALS;
        reply(watchReply(id, watch, running.revision + 1));
      }
      if (message.events !== undefined) this.#sendEvents(message, { watch, connection, running });
      else if (message.created !== true) running.reported = revision;
    };
    watches.set(watch, running);
    running.stream = this.#gateway.stream(
      '/v3/watch',
      { create_request: createRequest(request) },
      {
        onMessage: (message) => onMessage(message as WatchMessage),
        onEnd: (error) => {
          if (running.refuse !== null) return running.refuse('UNAVAILABLE', error.message);
          // The client goes on at another node, from where it was.
          if (!isTooLarge(error)) return connection.destroy();
          watches.delete(watch);
          send(connection, watchTooLargeLine(watch, `${error.message}. ${TOO_LARGE}`));
        },
      },
    );
  }

  end({ id, watch }: UnwatchRequest, connection: ClientConnection): string {
    const watches = this.#connected.get(connection);
    const running = watches?.get(watch);
    running?.stream?.close();
    running?.refuse?.('REFUSED', 'the watch was canceled before etcd started it');
    watches?.delete(watch);
    return unwatchReply(id, running !== undefined);
  }

  closed(connection: ClientConnection): void {
    for (const { stream } of this.#connected.get(connection)?.values() ?? []) stream?.close();
    this.#connected.delete(connection);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const connection of [...this.#connected.keys()]) this.closed(connection);
  }

  /** The client asks again when it is `UNAVAILABLE`. */
  async #refusal(why = 'etcd rejected the watch'): Promise<['UNAVAILABLE' | 'REFUSED', string]> {
    const mayAsk = await this.#gateway.logInAgain(why).catch(() => true);
    return [mayAsk ? 'UNAVAILABLE' : 'REFUSED', why];
  }

  #sendEvents(
    { events: told = [], fragment = false }: WatchMessage,
    { watch, connection, running }: { watch: WatchId; connection: ClientConnection; running: Running },
  ): void {
    const events = running.pending === null ? told : [running.pending, ...told];
    running.pending = fragment ? (events.at(-1) ?? null) : null;
    for (const [at, { type, kv }] of (fragment ? events.slice(0, -1) : events).entries()) {
      const revision = Number(kv.mod_revision);
      const more = Number(events[at + 1]?.kv.mod_revision) === revision;
      const change = { type: type === 'DELETE' ? 'delete' : 'put', revision, key: atob(kv.key) } as const;
      const members = changeMembers({ ...change, ...storedOf(kv), expiresAt: 0, expired: false }, 0);
      send(connection, eventLine(watch, members, more));
      running.revision = more ? revision - 1 : revision;
      if (revision <= running.reported) running.reported = 0;
    }
    if (connection.isFull) running.stream?.hold(true);
  }

  #tellProgress(): void {
    const node = this.#node();
    for (const [connection, watches] of this.#connected) {
      for (const [watch, running] of watches) {
        // Changes are under way, and a report would come between them.
        if (running.pending !== null || connection.isFull) {
          running.reported = 0;
          continue;
        }
        if (running.doubtedIntervals > 0) running.doubtedIntervals -= 1;
        else running.revision = Math.max(running.revision, running.reported);
        send(connection, progressLine(watch, running.revision, node));
        // Otherwise a watch without changes would go on, after a reconnect, from a revision that is compacted by then.
        running.stream?.send({ progress_request: {} });
      }
    }
  }
}

function createRequest({ bytes, isPrefix, fromRevision }: WatchRequest): object {
  return {
    key: btoa(bytes === '' ? '\0' : bytes),
    ...(isPrefix && { range_end: btoa(prefixEnd(bytes) ?? '\0') }),
    start_revision: String(fromRevision ?? 0),
    // Or a thousand revisions come as one message, whatever their size.
    fragment: true,
  };
}

function send(connection: ClientConnection, line: string): void {
  if (!connection.closed) connection.reply(connection.reserve(), line);
}

function unusedName(watches: ReadonlyMap<WatchId, Running>): number {
  let name = 1;
  while (watches.has(name)) name++;
  return name;
}
