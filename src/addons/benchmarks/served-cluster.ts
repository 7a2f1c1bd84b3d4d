// Runs three nodes as the service unit in docs/operations/deploying.md does: `node HEAP_FLAGS cli.js serve`. Such nodes have
// no supervisor and send no status reports, so the benchmark reads their state with INFO.
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import getPort from 'get-port';
import { HEAP_FLAGS } from '../../../engine/protocol/control/node-arguments.ts';
import { askRedis } from './ask-redis.ts';
import type { Certificates } from './certificates.ts';
import type { Connect } from './connect.ts';
import { createStoreDirectory, launch, ready, stopAll } from './store-processes.ts';

export interface ServedCluster {
  /** The client addresses of all nodes. */
  addresses: readonly string[];
  /** The client address of the first leader. */
  leaderAddress: string;
  /** Returns the highest term of any node. */
  term(): Promise<number>;
  untilSnapshotsEnd(): Promise<void>;
  stop(): Promise<void>;
}

const HOST = '127.0.0.1';
const NODE_IDS = [1, 2, 3];
const SNAPSHOT_MS_MAX = 120_000;
const ERROR_TEXT_LENGTH_MAX = 2000;

/** Resolves when the nodes have a leader. `cli` is the path of a built `cli.js`. */
export async function startServedCluster(
  cli: string,
  { certificates, connect }: { certificates: Certificates | undefined; connect: Connect },
): Promise<ServedCluster> {
  const members = await Promise.all(
    NODE_IDS.map(async (id) => ({
      id,
      port: await getPort({ host: HOST }),
      peerPort: await getPort({ host: HOST }),
    })),
  );
  const peers = members
    .map(({ id, port, peerPort }) => `${id}=${HOST}:${peerPort}/${HOST}:${port}`)
    .join(',');
  const tlsFlags = certificates
    ? ['--tls-cert', certificates.cert, '--tls-key', certificates.key, '--tls-ca', certificates.ca]
    : [];
  const directory = await createStoreDirectory('served');
  const nodes = NODE_IDS.map((id) =>
    serve(cli, ['--id', String(id), '--peers', peers, '--data-dir', join(directory, `n${id}`), ...tlsFlags]),
  );
  const stop = (): Promise<void> =>
    stopAll(
      nodes.map(({ child }) => child),
      directory,
    );
  const fieldOfEach = (field: string): Promise<string[]> =>
    Promise.all(members.map(({ port }) => infoField(port, field, connect)));
  let leaderPosition = -1;
  try {
    await ready(`the cluster of ${cli}`, async () => {
      for (const node of nodes) node.throwIfExited();
      const roles = await fieldOfEach('raft_role').catch((): string[] => []);
      leaderPosition = roles.indexOf('leader');
      return leaderPosition !== -1;
    });
  } catch (error) {
    await stop();
    throw error;
  }
  const addresses = members.map(({ port }) => `${HOST}:${port}`);
  const isSettled = async (): Promise<boolean> =>
    !(await fieldOfEach('rdb_bgsave_in_progress')).includes('1');
  return {
    addresses,
    leaderAddress: addresses[leaderPosition] as string,
    term: async () => Math.max(...(await fieldOfEach('current_term')).map(Number)),
    untilSnapshotsEnd: () => ready('a snapshot', isSettled, SNAPSHOT_MS_MAX),
    stop,
  };
}

function serve(cli: string, flags: readonly string[]): { child: ChildProcess; throwIfExited(): void } {
  // The load generator does not authenticate, so the nodes must not inherit a password.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith('QUORUMLAB_')),
  );
  const child = launch(process.execPath, [...HEAP_FLAGS, cli, 'serve', ...flags], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let errorText = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    errorText = (errorText + text).slice(-ERROR_TEXT_LENGTH_MAX);
  });
  const throwIfExited = (): void => {
    const end = child.exitCode ?? child.signalCode;
    if (end !== null) throw new Error(`${cli} serve exited with ${end}: ${errorText.trim()}`);
  };
  return { child, throwIfExited };
}

/** Returns a field of INFO, or '' if the node replies with an error. */
async function infoField(port: number, field: string, connect: Connect): Promise<string> {
  const pattern = new RegExp(`\\n${field}:(.*)\\r\\n`);
  const isComplete = (reply: string): boolean => !reply.startsWith('$') || pattern.test(reply);
  return pattern.exec(await askRedis(port, 'INFO\r\n', isComplete, connect))?.[1] ?? '';
}
