// The console's named clients. Each has its own connections and session, and executes its commands in order.

import type { Client } from '../../../engine/client/client-api.ts';

const CLIENTS_MAX = 32;

interface NamedClient {
  client: Client;
  /** Resolves when the latest command has ended. Null while the client is idle. */
  busy: Promise<unknown> | null;
}

export class NamedClients {
  readonly #connect: (name: string) => Client;
  /** The least recently used client comes first. */
  readonly #byName = new Map<string, NamedClient>();

  constructor(connect: (name: string) => Client) {
    this.#connect = connect;
  }

  get clients(): Client[] {
    return Array.from(this.#byName.values(), ({ client }) => client);
  }

  has(name: string): boolean {
    return this.#byName.has(name);
  }

  /** Calls `execute` when the client's earlier commands have ended. If `signal` aborts before it ends, the client is closed. */
  async run<Result>(
    name: string,
    execute: (client: Client) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    signal?.throwIfAborted();
    const named = this.#use(name);
    const isCurrent = (): boolean => this.#byName.get(name) === named;
    const cancel = (): void => (isCurrent() ? this.#close(name) : undefined);
    const earlier = named.busy ?? Promise.resolve();
    const result = earlier.then(() => {
      if (isCurrent()) return execute(named.client);
      throw new Error(`The command was not sent, because the client ${name} was closed while it waited.`);
    });
    const ended = Promise.allSettled([result]);
    named.busy = ended;
    signal?.addEventListener('abort', cancel);
    await ended;
    signal?.removeEventListener('abort', cancel);
    if (named.busy === ended) named.busy = null;
    return result;
  }

  /** Closes all clients. A later command creates its client again. */
  close(): void {
    for (const name of this.#byName.keys()) this.#close(name);
  }

  #use(name: string): NamedClient {
    const named = this.#byName.get(name) ?? this.#create(name);
    this.#byName.delete(name);
    this.#byName.set(name, named);
    return named;
  }

  #create(name: string): NamedClient {
    if (this.#byName.size >= CLIENTS_MAX) {
      const [idle] = [...this.#byName].find(([, { busy }]) => busy === null) ?? [];
      if (idle === undefined)
        throw new Error(`${CLIENTS_MAX} named clients are waiting for replies. Wait until one has finished.`);
      this.#close(idle);
    }
    return { client: this.#connect(name), busy: null };
  }

  #close(name: string): void {
    this.#byName.get(name)?.client.close();
    this.#byName.delete(name);
  }
}
