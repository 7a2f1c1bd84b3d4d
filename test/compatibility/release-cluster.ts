// A cluster of any built release on free ports, with the data directories n1, n2, … in one directory.
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeFirstPort } from '../support/free-ports.ts';
import { type Json, NodeProcess } from './node-process.ts';

const INITIAL_MEMBERS = [1, 2, 3];
const JOINING_MEMBER = 4;
const DEADLINE_MS = 60_000;
const INLINE_VALUE_LENGTH_MAX = 200;

/** The value, revision and expiry of every key. A long value is replaced by its length and hash. */
export type Contents = Record<string, Json>;

/** The path of a release's engine-node.js, or a class that runs a node in another way. */
export type NodeEntry = string | (new (id: number, port: number, config: Json) => NodeProcess);

export class ReleaseCluster {
  readonly #nodes: NodeProcess[];
  readonly #firstPort: number;

  private constructor(entry: NodeEntry, directory: string, firstPort: number, peerIds: number[]) {
    this.#firstPort = firstPort;
    this.#nodes = [...INITIAL_MEMBERS, JOINING_MEMBER].map((id) => {
      const port = firstPort + id - 1;
      const joins = id === JOINING_MEMBER;
      const config = {
        clusterId: 'compatibility',
        nodeId: id,
        dataDir: join(directory, `n${id}`),
        client: { port },
        peer: { port: port + 100 },
        peers: (joins ? [...INITIAL_MEMBERS, id] : peerIds).map((peerId) => this.addresses(peerId)),
        join: joins,
        logSegmentBytes: 64 * 1024,
        snapshotLogBytes: 0,
        statusIntervalMs: 20,
        requestTimeoutMs: DEADLINE_MS,
      };
      return typeof entry === 'string'
        ? new NodeProcess(entry, id, port, config)
        : new entry(id, port, config);
    });
  }

  /** Starts no node. `members` are the members that the log names. */
  static async create(
    entry: NodeEntry,
    directory: string,
    members = INITIAL_MEMBERS,
  ): Promise<ReleaseCluster> {
    // Former members are listed too, so that no node dials a port that is stored in the log.
    const peerIds = [...new Set([...INITIAL_MEMBERS, ...members])];
    return new ReleaseCluster(entry, directory, await freeFirstPort(), peerIds);
  }

  addresses(id: number): { id: number; client: string; peer: string } {
    const port = this.#firstPort + id - 1;
    return { id, client: `127.0.0.1:${port}`, peer: `127.0.0.1:${port + 100}` };
  }

  node(id: number): NodeProcess {
    return this.#nodes[id - 1] as NodeProcess;
  }

  get running(): NodeProcess[] {
    return this.#nodes.filter((node) => node.running);
  }

  get endpoints(): string {
    return this.running.map(({ id }) => this.addresses(id).client).join();
  }

  async start(ids = INITIAL_MEMBERS): Promise<void> {
    await Promise.all(ids.map((id) => this.node(id).start()));
  }

  async stop(signal?: 'SIGKILL'): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.stop(signal)));
  }

  /** Returns the leader's reply. Repeats a request that had no effect, or an idempotent one that timed out. */
  async request(request: Json): Promise<Json> {
    return (await this.#onLeader(request)).reply;
  }

  async leader(): Promise<NodeProcess> {
    return (await this.#onLeader({ command: 'get', key: 'absent' })).node;
  }

  async #onLeader(request: Json): Promise<{ node: NodeProcess; reply: Json }> {
    const deadline = performance.now() + DEADLINE_MS;
    let reply: Json = {};
    while (performance.now() < deadline) {
      for (const node of this.running) {
        reply = await node.request(request);
        const isTemporary =
          reply.code === 'UNAVAILABLE' ||
          reply.refusal === 'learnerBehind' ||
          // A slow fsync can replace the leader while the request is pending.
          (reply.code === 'TIMEOUT' && isIdempotent(request));
        if (reply.status !== 'redirect' && !isTemporary) return { node, reply };
      }
      await sleep(20);
    }
    throw new Error(`No leader accepted ${request.command}. Last reply: ${JSON.stringify(reply)}`);
  }

  /** Returns the term and vote that a node recovers from its directory. No node may be running. */
  async readVote(nodeId: number): Promise<Json> {
    const node = this.node(nodeId);
    await node.start();
    const { currentTerm, votedFor } = node.status?.raft ?? {};
    await node.stop('SIGKILL');
    return { nodeId, currentTerm, votedFor };
  }

  /** Waits until every running node has applied all committed entries, and returns the index of the last. */
  async converge(): Promise<number> {
    const index = (await this.request({ command: 'get', key: 'absent' })).index as number;
    for (const node of this.running) {
      await node.waitFor(`applies entry ${index}`, () => (node.status?.raft.lastApplied ?? 0) >= index);
    }
    return index;
  }
}

function isIdempotent({ command, seq, only_if }: Json): boolean {
  return seq !== undefined || command === 'get' || (command === 'set' && only_if === undefined);
}

/** Reads a node's own state with stale reads, which the leader does not serve in its place. */
export async function readContents(node: NodeProcess): Promise<Contents> {
  const read = async (request: Json) => {
    const reply = await node.request({ ...request, consistency: 'stale' });
    if (reply.status !== 'ok') throw new Error(`n${node.id} cannot be read: ${JSON.stringify(reply)}`);
    return reply;
  };
  const contents: Contents = {};
  let cursor: unknown = null;
  do {
    const page = await read({ command: 'scan', cursor });
    for (const { key, key_encoding, value, encoding, revision } of page.items as Json[]) {
      const { expires_at } = await read({ command: 'ttl', key, key_encoding });
      contents[key_encoding === undefined ? `${key}` : `${key_encoding}:${key}`] = {
        ...summarize(value),
        ...(encoding === undefined ? {} : { encoding }),
        revision,
        ...(expires_at === null ? {} : { expires_at }),
      };
    }
    cursor = page.cursor;
  } while (cursor !== null);
  return contents;
}

function summarize(value: unknown): Json {
  if (typeof value !== 'string' || value.length <= INLINE_VALUE_LENGTH_MAX) return { value };
  return { length: value.length, sha256: createHash('sha256').update(value).digest('hex') };
}
