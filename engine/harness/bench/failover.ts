// Measures failovers as a client sees them: the time from the last acknowledged write before the leader was killed to the
// first one after. The same on our own nodes and on members of etcd.

import { setTimeout as pause } from 'node:timers/promises';
import { type Client, createClient } from '../../client/client.ts';
import { ClientError } from '../../client/client-error.ts';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import { startLocalCluster } from '../../cluster/local/start-local-cluster.ts';
import type { ClusterEngine } from '../../protocol/control/engine-profile.ts';

export interface FailoverOptions {
  engine: ClusterEngine;
  /** The built program of a node, `engine-node.js`. */
  entry: string;
  kills: number;
  onGap: (gapMs: number, kill: number) => void;
}

/** Each writer always has one write under way. */
const WRITERS = 4;
const BETWEEN_KILLS_MS = 300;
const READY_MS = 30_000;
/** Only a node with nearly all entries could take over. */
const BEHIND_MAX = 1_000;

/** Resolves to the gaps in milliseconds, one for each kill. */
export async function measureFailovers({ engine, entry, kills, onGap }: FailoverOptions): Promise<number[]> {
  const launcher = createChildProcessLauncher({ entryPath: entry });
  const cluster = await startLocalCluster({ nodes: 3, engine, launcher });
  try {
    const client = createClient({ addresses: cluster.addresses, deadlineMs: READY_MS });
    const load = new Load(client);
    const gapsMs: number[] = [];
    for (let kill = 1; kill <= kills; kill++) {
      await cluster.until('all nodes to follow', () => isReady(cluster), READY_MS);
      await pause(BETWEEN_KILLS_MS);
      const leader = cluster.node(cluster.leader?.nodeId ?? 0);
      const before = load.acknowledgedAt.length;
      leader.kill();
      await leader.gone();
      await cluster.untilLeader(READY_MS);
      await cluster.start(leader);
      await cluster.until('all nodes to follow', () => isReady(cluster), READY_MS);
      await pause(BETWEEN_KILLS_MS);
      const gapMs = longestGap(load.acknowledgedAt, Math.max(1, before));
      gapsMs.push(gapMs);
      onGap(gapMs, kill);
    }
    await load.stop();
    client.close();
    return gapsMs;
  } finally {
    await cluster.stopAll();
    await cluster.close();
  }
}

class Load {
  readonly acknowledgedAt: number[] = [];
  readonly #client: Client;
  readonly #writers: readonly Promise<void>[];
  #stopped = false;

  constructor(client: Client) {
    this.#client = client;
    this.#writers = Array.from({ length: WRITERS }, (_, writer) => this.#write(writer));
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#writers);
  }

  async #write(writer: number): Promise<void> {
    for (let sequence = 0; !this.#stopped; sequence++) {
      try {
        await this.#client.set(`failover-${writer}-${sequence % 100}`, String(sequence));
        this.acknowledgedAt.push(performance.now());
      } catch (error) {
        // With etcd, nobody can tell what became of a write that the old leader had.
        if (!(error instanceof ClientError) || error.outcome !== 'unknown') throw error;
      }
    }
  }
}

function isReady({ nodes, leader }: LocalCluster): boolean {
  const lastIndex = leader?.raft.lastIndex ?? Number.POSITIVE_INFINITY;
  return nodes.every(
    ({ status }) =>
      status !== null && status.raft.leaderId !== 0 && lastIndex - status.raft.lastIndex < BEHIND_MAX,
  );
}

/** The longest time between two acknowledged writes from `start` on. That is the failover of the one leader that was killed. */
function longestGap(times: readonly number[], start: number): number {
  let longest = 0;
  for (let at = start; at < times.length; at++) {
    longest = Math.max(longest, (times[at] as number) - (times[at - 1] as number));
  }
  return longest;
}
