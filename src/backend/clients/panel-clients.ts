// The clients that the panel itself uses. A reset replaces them, so that requests to the old cluster are not repeated in the
// new one.
import type { Client } from '../../../engine/client/client-api.ts';
import { ClusterClient } from '../../../engine/client/cluster-client.ts';
import type { Dial } from '../../../engine/client/dial.ts';
import type { ClientOptions } from '../../../engine/client/options.ts';
import { type SendRedis, sendRedis } from '../../../engine/client/redis-request.ts';
import { pacedDeadlineMs, type Timing } from '../cluster/timing.ts';
import { NamedClients } from './named-clients.ts';

const CONSOLE_DEADLINE_MS = 10_000;
/** Shorter, because only one node is asked. */
const ONE_NODE_DEADLINE_MS = 3_000;

/** The cluster as it is now. Its id keeps clients from another one, which may take the port of a dead node. */
export type OwnCluster = () => Pick<ClientOptions, 'addresses' | 'clusterId'>;

type Observe = (client: Client, name: string | undefined) => Client;

export class PanelClients {
  readonly #cluster: OwnCluster;
  readonly #observe: Observe;
  readonly #timing: () => Timing;
  readonly #dial: Dial;
  /** For what people do. */
  #client: Client;
  /** For measuring failovers. On connections of its own, so that its reads do not wait behind large values. */
  #probe: Client;

  /** `observe`: sees what a person does with it. */
  constructor(cluster: OwnCluster, observe: Observe, timing: () => Timing, dial: Dial) {
    this.#dial = dial;
    this.#cluster = cluster;
    this.#observe = observe;
    this.#timing = timing;
    [this.#client, this.#probe] = this.#create();
  }

  readonly client = (): Client => this.#client;
  readonly probe = (): Client => this.#probe;
  readonly named = new NamedClients((name) => this.#createForConsole(name));
  readonly sendRedis: SendRedis = (address, argv, call) =>
    sendRedis(address, argv, {
      ...call,
      dial: this.#dial,
      deadlineMs: pacedDeadlineMs(CONSOLE_DEADLINE_MS, this.#timing()),
    });

  /** Creates a client that the caller must close. */
  connect(options: ClientOptions): Client {
    return new ClusterClient(options, this.#dial);
  }

  /** Creates a client that uses only one node. The caller must close it. */
  at(address: string, name?: string): Client {
    const deadlineMs = pacedDeadlineMs(ONE_NODE_DEADLINE_MS, this.#timing());
    return this.connect({
      ...this.#cluster(),
      addresses: [address],
      name,
      stay: true,
      deadlineMs,
      json: 'text',
    });
  }

  /** Tells the clients about a node, because the ones that they know may be removed in time. */
  meet(address: string): void {
    for (const client of [this.#client, this.#probe, ...this.named.clients])
      client.ping({ address }).catch(() => undefined);
  }

  renew(): void {
    this.close();
    [this.#client, this.#probe] = this.#create();
  }

  close(): void {
    for (const client of [this.#client, this.#probe]) client.close();
    this.named.close();
  }

  #create(): [Client, Client] {
    return [this.#createForConsole(), this.connect(this.#cluster())];
  }

  #createForConsole(name?: string): Client {
    // The pace may change between two calls.
    const deadlineMs = () => pacedDeadlineMs(CONSOLE_DEADLINE_MS, this.#timing());
    // Values are shown as they are stored, with all their digits.
    return this.#observe(this.connect({ ...this.#cluster(), name, deadlineMs, json: 'text' }), name);
  }
}
