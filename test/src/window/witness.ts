// Finds out what is true of a cluster, with its own clients and from the disks. It never reads the cluster view.
import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { ClusterClient } from '../../../engine/client/cluster-client.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import type { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { CommittedEntries, type Disk, readDisk } from './disks.ts';

type Cluster = ReturnType<typeof persistentMemoryCluster>;

const PREFIX = 'witness:';
const SCAN_MS_MAX = 450;

/** One witness covers one cluster ID. */
export class Witness {
  readonly committed = new CommittedEntries();
  /** The keys whose writes were acknowledged. Each key is written once. */
  readonly acknowledged = new Map<string, Receipt>();
  readonly #cluster: Cluster;
  readonly #starts: { at: number; disk: Promise<Disk> }[] = [];
  readonly #messageDelayMs: () => number;
  #writes = 0;

  constructor(cluster: Cluster, messageDelayMs: () => number) {
    this.#messageDelayMs = messageDelayMs;
    this.#cluster = cluster;
  }

  /** Returns the term in which a new key was committed, or null if the write failed. */
  write(deadlineMs: number, value = 'value'): Promise<number | null> {
    const key = `${PREFIX}${++this.#writes}`;
    return this.#request(deadlineMs, async (client) => {
      const { receipt } = await client.set(key, value);
      this.acknowledged.set(key, receipt);
      return receipt.term;
    });
  }

  /** Returns the acknowledged keys that a linearizable scan lacks, or null if the scan failed. */
  missingKeys(): Promise<string[] | null> {
    return this.#request(SCAN_MS_MAX, async (client) => {
      const missing = new Set(this.acknowledged.keys());
      for await (const { key } of client.scan({ prefix: PREFIX })) missing.delete(String(key));
      for (const key of missing) this.committed.losses.add(key);
      return [...missing];
    });
  }

  /** Returns the keys that a scan finds. If the scan fails, it returns those that a majority of the disks can recover. */
  async presentKeys(): Promise<string[]> {
    const missing = await this.missingKeys();
    const disks = await this.readDisks();
    const isOnMajority = ({ index, term }: Receipt): boolean =>
      disks.filter(({ recoverable }) => recoverable.get(index ?? 0)?.term === term).length > disks.length / 2;
    return [...this.acknowledged]
      .filter(([key, receipt]) => (missing === null ? isOnMajority(receipt) : !missing.includes(key)))
      .map(([key]) => key);
  }

  async readDisks(): Promise<Disk[]> {
    const disks = await Promise.all(this.#nodeIds().map((id) => this.#readDisk(id)));
    this.committed.observe(disks);
    return disks;
  }

  /** Call this before a node reads its files. */
  recordStart(nodeId: number): void {
    this.#starts.push({ at: wallClockMs(), disk: this.#readDisk(nodeId) });
  }

  /** Returns the disk that each start at `since` or later has found. */
  disksAtStarts(since: number): Promise<Disk[]> {
    return Promise.all(this.#starts.filter(({ at }) => at >= since).map(({ disk }) => disk));
  }

  #readDisk(nodeId: number): Promise<Disk> {
    const { folder, fileSystemOf } = this.#cluster;
    return readDisk(nodeId, fileSystemOf(folder.nodeDir(nodeId)));
  }

  #nodeIds(): number[] {
    return this.#cluster.folder.nodes.filter(({ present }) => present).map(({ nodeId }) => nodeId);
  }

  /** Each request has a new client, so that no retry outlives it. */
  async #request<Result>(
    realTimeDeadlineMs: number,
    send: (client: Client) => Promise<Result>,
  ): Promise<Result | null> {
    const addresses = this.#nodeIds().map((nodeId) => `memory:${7000 + nodeId}`);
    const deadlineMs = realTimeDeadlineMs + 6 * this.#messageDelayMs();
    const client = new ClusterClient({ addresses, deadlineMs, sessions: false }, this.#cluster.dial);
    try {
      return await send(client);
    } catch (error) {
      if (error instanceof ClientError) return null;
      throw error;
    } finally {
      client.close();
    }
  }
}
