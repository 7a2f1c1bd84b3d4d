// Answers reads from the present state. A read is postponed while its client has no room for the reply, when reads have taken
// too much of this turn, and while a starting node applies its log again. It is answered at the latest before the next write
// of its connection is applied, so that it never sees that write.
import type { Keyspace } from '../../kv/keyspace.ts';
import { textBytes } from '../../protocol/bytes/byte-string.ts';
import type { Raft } from '../../raft/raft.ts';
import type { ClientCounters } from './client-counters.ts';
import type { AnyServe, Requester } from './requester.ts';

interface PostponedRead {
  slot: number;
  serve: AnyServe;
  context: unknown;
}

export interface ReadServerOptions {
  keyspace: Keyspace;
  raft: Pick<Raft, 'commitIndex' | 'hasDiverged' | 'lastApplied' | 'log'>;
  counters: ClientCounters;
  replyBytesPerTurnMax: number;
  /** Milliseconds, monotonic. */
  now(): number;
  /** Asks for another turn. */
  wake(): void;
}

/** For reads, in one turn. */
const TURN_MS_MAX = 20;

export class ReadServer {
  readonly #options: ReadServerOptions;
  readonly #postponed = new Map<Requester, PostponedRead[]>();
  /** The commit index with which the node started. Its previous process may have served the state at that index. */
  readonly #startIndex: number;
  /** Whether the node has yet to apply `#startIndex`. */
  #isReplaying: boolean;
  /** Time that the reads of this turn have taken. */
  #spentMs = 0;
  /** Size of the replies of this turn. */
  #replyBytes = 0;

  constructor(options: ReadServerOptions) {
    this.#options = options;
    this.#startIndex = options.raft.commitIndex;
    this.#isReplaying = options.raft.lastApplied < this.#startIndex;
  }

  serve(client: Requester, slot: number, serve: AnyServe, context: unknown): void {
    if (client.closed) return;
    const postponed = this.#postponed.size === 0 ? undefined : this.#postponed.get(client);
    if (postponed !== undefined) {
      const last = postponed[postponed.length - 1];
      postponed.push({ slot, serve, context });
      // A read from this node's own state may have overtaken one that had to be confirmed. Replies are taken in order.
      if (last !== undefined && last.slot > slot) postponed.sort((one, other) => one.slot - other.slot);
      if (postponed[0]?.slot === slot) this.#options.wake();
    } else if (!this.#canServe(client, slot)) {
      this.#postponed.set(client, [{ slot, serve, context }]);
    } else {
      this.#answer(client, { slot, serve, context });
    }
  }

  #canServe(client: Requester, slot: number): boolean {
    return !this.#isReplaying && !this.isTurnOver && client.hasRoomFor(slot);
  }

  /** Call this after entries were applied. Requests a turn for the reads that have waited for the start index. */
  entriesApplied(): void {
    if (!this.#isReplaying || this.#options.raft.lastApplied < this.#startIndex) return;
    this.#isReplaying = false;
    if (this.#postponed.size > 0) this.#options.wake();
  }

  #answer(client: Requester, { slot, serve, context }: PostponedRead): void {
    // A fenced node serves no read, not even a stale one. [L12]
    if (this.#options.raft.hasDiverged) {
      client.fail(slot, 'notLeader', context);
      return;
    }
    const { counters, keyspace, raft, now } = this.#options;
    counters.readsTotal++;
    client.hook?.progressOf(slot)?.served(lastAppliedEntry(raft));
    const startedAt = now();
    const reply = serve(keyspace, client, context);
    client.reply(slot, reply);
    const isText = client.sendsText && typeof reply === 'string';
    this.spent(now() - startedAt, isText ? textBytes(reply) : reply.length);
  }

  /** Counts towards this turn. Also for what a protocol answers by itself, and may take long. */
  spent(milliseconds: number, replyBytes = 0): void {
    const wasOver = this.isTurnOver;
    this.#spentMs += milliseconds;
    this.#replyBytes += replyBytes;
    if (this.isTurnOver && !wasOver) this.#options.wake();
  }

  /** Reads have taken enough of this turn. Further ones wait for the next. */
  get isTurnOver(): boolean {
    return this.#spentMs > TURN_MS_MAX || this.#replyBytes > this.#options.replyBytesPerTurnMax;
  }

  turnBegins(): void {
    this.#spentMs = 0;
    this.#replyBytes = 0;
    // A snapshot from the leader can replace the entries that remained to be applied.
    this.entriesApplied();
    for (const client of this.#postponed.keys()) this.hasRoom(client);
  }

  /** The client has read replies. */
  hasRoom(client: Requester): void {
    if (this.#postponed.size === 0) return;
    this.#servePostponed(client, ({ slot }) => this.#canServe(client, slot));
  }

  /** The client's write with this slot is about to be applied, which earlier reads must not see. [R8] */
  serveBefore(client: Requester, slot: number): void {
    if (this.#postponed.size > 0) this.#servePostponed(client, (read) => read.slot < slot);
  }

  /** A write of the client may be applied unnoticed, which its earlier reads must not see. [R8] */
  failAllOf(client: Requester): void {
    const postponed = this.#postponed.size === 0 ? undefined : this.#postponed.get(client);
    if (postponed === undefined) return;
    this.#postponed.delete(client);
    for (const { slot, context } of postponed) client.fail(slot, 'readLost', context);
  }

  /** In order, up to the first one that is not due. */
  #servePostponed(client: Requester, isDue: (read: PostponedRead) => boolean): void {
    const postponed = this.#postponed.get(client);
    if (postponed === undefined) return;
    let served = 0;
    for (const read of postponed) {
      if (client.closed || !isDue(read)) break;
      served++;
      this.#answer(client, read);
    }
    if (served === 0 && !client.closed) return;
    postponed.splice(0, served);
    // To the end of the map, so that other clients go first next time.
    this.#postponed.delete(client);
    if (postponed.length > 0 && !client.closed) this.#postponed.set(client, postponed);
  }

  /** Forgets clients whose connection is closed. */
  expire(): void {
    for (const client of this.#postponed.keys()) if (client.closed) this.#postponed.delete(client);
  }
}

function lastAppliedEntry({ log, lastApplied: index }: ReadServerOptions['raft']): {
  index: number;
  term: number;
} {
  return { index, term: log.entryAt(index)?.term ?? log.lastIncludedTerm };
}
