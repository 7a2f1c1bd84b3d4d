// Linearizable reads from the start of their round until they are served: they wait for a majority to confirm the leader, and
// then for the entry that it named to be applied. In order, because the next read of a connection must not see an older state.
import type { Raft } from '../../raft/raft.ts';
import type { ReadState } from '../../raft/ready.ts';
import type { ClientCounters } from './client-counters.ts';
import type { ClusterTime } from './cluster-time.ts';
import type { ReadServer } from './read-server.ts';
import type { ReadBatch, ReadColumns } from './request-batches.ts';
import type { AnyServe, Requester, RequestFailure } from './requester.ts';

export interface ReadRoundsOptions {
  raft: Raft;
  counters: ClientCounters;
  time: ClusterTime;
  /** Milliseconds, monotonic. */
  now(): number;
}

export class ReadRounds {
  readonly #options: ReadRoundsOptions;
  readonly #server: ReadServer;
  /** In token order. */
  readonly #waiting: ReadBatch[] = [];
  #token = 0;

  constructor(options: ReadRoundsOptions, server: ReadServer) {
    this.#options = options;
    this.#server = server;
  }

  /** Of the round that was begun last. */
  get token(): number {
    return this.#token;
  }

  /** Begins one round for all of these reads. They are not served before `indexMin` is applied. */
  ask(reads: ReadBatch, indexMin: number): void {
    const { raft, time } = this.#options;
    reads.token = ++this.#token;
    reads.indexMin = Math.max(indexMin, time.waitIndex);
    if (!raft.hasLeader) {
      fail(reads, 'notLeader');
      return;
    }
    this.#waiting.push(reads);
    raft.readIndex(reads.token);
  }

  /** A majority has confirmed these reads, or, with index 0, could not. */
  confirm(states: readonly ReadState[]): void {
    for (const { token, index } of states) {
      const batch = this.#waiting.find((waiting) => waiting.token === token);
      if (batch === undefined || batch.done) continue;
      if (index === 0) fail(batch, 'readLost');
      else batch.index = Math.max(index, batch.indexMin);
    }
    this.serveConfirmed();
  }

  /** Those whose entry is applied. */
  serveConfirmed(): void {
    const { lastApplied } = this.#options.raft;
    for (const batch of this.#waiting) {
      if (batch.done) continue;
      if (batch.index === 0 || batch.index > lastApplied) break;
      this.#serve(batch);
    }
    this.#dropDone();
  }

  /** Confirmed or not: the commit of a write that was proposed after them proves as much. [R8] */
  serveUpTo(token: number): void {
    for (const batch of this.#waiting) {
      if (batch.token > token) break;
      if (!batch.done) this.#serve(batch);
    }
    this.#dropDone();
  }

  failWhere(isLost: (batch: ReadBatch) => boolean, failure: RequestFailure): void {
    for (const batch of this.#waiting) if (!batch.done && isLost(batch)) fail(batch, failure);
    this.#dropDone();
  }

  #serve(batch: ReadBatch): void {
    batch.done = true;
    this.#options.counters.readLatency.record(this.#options.now() - batch.arrivedAt);
    for (let at = 0; at < batch.clients.length; at++) {
      (batch.clients[at] as Requester).readsWaiting--;
      serveAt(this.#server, batch, at);
    }
  }

  #dropDone(): void {
    while (this.#waiting[0]?.done) this.#waiting.shift();
  }
}

export function serveAt(
  server: ReadServer,
  { clients, slots, serves, contexts }: ReadColumns,
  at: number,
): void {
  server.serve(clients[at] as Requester, slots[at] as number, serves[at] as AnyServe, contexts[at]);
}

function fail(batch: ReadBatch, failure: RequestFailure): void {
  batch.done = true;
  for (let at = 0; at < batch.clients.length; at++) {
    const client = batch.clients[at] as Requester;
    client.readsWaiting--;
    client.fail(batch.slots[at] as number, failure, batch.contexts[at]);
  }
}
