// Reads each node's own copy of a key for the cards and the Keys tab, over one connection per node.

import type { Client } from '../../../engine/client/client-api.ts';
import { sleep } from '../../../engine/client/timer.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { RateSampler } from '../../analysis/reducer/rate-sampler.ts';
import type { KeyCopy } from '../../shared/key-view.ts';

/** The longest time for which one node can delay the copies of the others. */
const REPLY_WAIT_MS_MAX = 750;
const FAILOVER_POLL_MS = 50;

export interface CopyReaderOptions {
  /** Creates a client of one node, which the checker does not observe. */
  clientAt: (nodeId: NodeId) => Client;
  recorder: { view(): ClusterView; ownRead: RateSampler['ownRead']; windows: { isDeferring: boolean } };
}

type ReadCopy = (nodeId: NodeId) => Promise<KeyCopy>;

export class CopyReader {
  readonly #options: CopyReaderOptions;
  readonly #clients = new Map<NodeId, Client>();
  /** The nodes with an overdue read. They receive no other until it ends. */
  readonly #overdue = new Set<NodeId>();

  constructor(options: CopyReaderOptions) {
    this.#options = options;
  }

  clientFor(nodeId: NodeId): Client {
    const client = this.#clients.get(nodeId) ?? this.#options.clientAt(nodeId);
    this.#clients.set(nodeId, client);
    return client;
  }

  /** Returns the copies of the running nodes that reply in time. */
  async readAll(read: ReadCopy): Promise<KeyCopy[]> {
    const { recorder } = this.#options;
    // The reads would compete with the election for the CPUs.
    while (recorder.windows.isDeferring) await sleep(FAILOVER_POLL_MS, { ref: false });
    const running = recorder
      .view()
      .nodes.flatMap(({ process }) => (process.state === 'running' ? [process.nodeId] : []));
    for (const nodeId of this.#clients.keys()) if (!running.includes(nodeId)) this.#disconnect(nodeId);
    const timeout = sleep(REPLY_WAIT_MS_MAX, { ref: false });
    const responsive = running.filter((nodeId) => !this.#overdue.has(nodeId));
    const copies = await Promise.all(responsive.map((nodeId) => this.#readBefore(timeout, nodeId, read)));
    return copies.filter((copy) => copy !== null);
  }

  /** Closes all connections. A later read opens new ones. */
  close(): void {
    for (const nodeId of this.#clients.keys()) this.#disconnect(nodeId);
  }

  async #readBefore(timeout: Promise<unknown>, nodeId: NodeId, read: ReadCopy): Promise<KeyCopy | null> {
    const reply = read(nodeId).catch(() => {
      // The node may have another address by the next read.
      this.#disconnect(nodeId);
      return null;
    });
    const copy = await Promise.race([reply, timeout.then(() => null)]);
    if (copy === null) {
      this.#overdue.add(nodeId);
      void reply.then(() => this.#overdue.delete(nodeId));
    }
    return copy;
  }

  #disconnect(nodeId: NodeId): void {
    this.#clients.get(nodeId)?.close();
    this.#clients.delete(nodeId);
  }
}
