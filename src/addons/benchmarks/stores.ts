// Starts and stops the stores that are compared: ours and etcd with three processes, Redis with one, and Redis with two
// replicas; beside them an older build of ours. All sync every write to disk before they acknowledge it, each in a temporary folder of its own.
import { execFile } from 'node:child_process';
import { connect as connectTcp } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import getPort from 'get-port';
import { askRedis, cpuSeconds } from './ask-redis.ts';
import type { Certificates } from './certificates.ts';
import { type Connect, connectorFor } from './connect.ts';
import { runEtcdLoad } from './etcd-load.ts';
import type { LoadResult, LoadShape, OnRefused } from './load.ts';
import { startServedCluster } from './served-cluster.ts';
import { JSON_LINES, type LoadCodec, RESP, RESP_REPLICATED, runSocketLoad } from './socket-load.ts';
import { createStoreDirectory, launch, ready, stopAll } from './store-processes.ts';

export const STORE_NAMES = ['ours', 'ours-json', 'etcd', 'redis-replicated', 'redis'] as const;
export type StoreName = (typeof STORE_NAMES)[number] | 'before';

/** Where ours is found. */
export interface Builds {
  /** Our built `engine-node.js`. The `cli.js` beside it starts the nodes. */
  entry: string;
  /** A project folder with another build of ours, which is measured as `before`. */
  before?: string | undefined;
  /** Enables TLS for clients and replication. etcd and a comparison with `before` do not support it. */
  certificates?: Certificates | undefined;
}

export interface Store {
  name: StoreName;
  /** Version, number of processes and protocol, to be printed below a table. */
  description: string;
  /** The client addresses, or for etcd the URLs with the leader's first. Absent for Redis. */
  endpoints?: readonly string[];
  /** Puts the load on the store. Null when the store cannot be given such a load. etcd does not call `onConnected`. */
  drive(
    shape: LoadShape,
    durationMs: number,
    onRefused?: OnRefused,
    onConnected?: () => Promise<void>,
  ): Promise<LoadResult | null>;
  /** Null for a store without elections, or that is not asked. */
  term(): Promise<number | null>;
  /** Resolves when the background work of the last load has ended, so that it does not slow the next store. */
  settle?(): Promise<void>;
  /** Returns the total CPU time that the store's processes have used. */
  cpuSeconds?(): Promise<number>;
  stop(): Promise<void>;
}

const HOST = '127.0.0.1';
/** The number of keys in one request of a bulk load. */
export const BATCH_KEYS = 1000;
/** etcd keeps every revision, and would reject writes at its default quota of 2 GiB. This is its recommended maximum. */
const ETCD_QUOTA_BYTES = 8 * 1024 ** 3;

export interface ComparedStores {
  stores: readonly { name: StoreName; description: string }[];
  /** Stores that are not installed. */
  skipped: readonly StoreName[];
}

/** Runs `measure` with all stores of `names` that are installed, and stops them. */
export async function withStores<Figures extends object>(
  names: readonly StoreName[],
  builds: Builds,
  measure: (stores: readonly Store[]) => Promise<Figures>,
): Promise<Figures & ComparedStores> {
  const running: Store[] = [];
  const skipped: StoreName[] = [];
  try {
    for (const name of builds.before === undefined ? names : [...names, 'before' as const]) {
      const store = await startStore(name, builds);
      if (store === null) skipped.push(name);
      else running.push(store);
    }
    const stores = running.map(({ name, description }) => ({ name, description }));
    return { stores, skipped, ...(await measure(running)) };
  } finally {
    await Promise.all(running.map((store) => store.stop()));
  }
}

/** Null when the store is not installed. */
async function startStore(
  name: StoreName,
  { entry, before = '', certificates }: Builds,
): Promise<Store | null> {
  switch (name) {
    case 'before':
      return startOurs(name, join(before, 'out', 'main'));
    case 'ours':
    case 'ours-json':
      return startOurs(name, dirname(entry), certificates);
    case 'etcd':
      return startEtcdStore();
    case 'redis':
      return startRedis(name, 0, certificates);
    case 'redis-replicated':
      return startRedis(name, 2, certificates);
  }
}

/** `buildDirectory` holds the build's `cli.js`. */
async function startOurs(
  name: 'ours' | 'ours-json' | 'before',
  buildDirectory: string,
  certificates?: Certificates,
): Promise<Store> {
  const connect = await connectorFor(certificates);
  const cluster = await startServedCluster(join(buildDirectory, 'cli.js'), { certificates, connect });
  const byJson = name === 'ours-json';
  const build = name === 'before' ? `the build in ${buildDirectory}` : 'Quorumlab';
  return {
    name,
    description: `${build}, 3 nodes started by serve, ${byJson ? 'JSON Lines' : 'RESP'}`,
    endpoints: cluster.addresses,
    drive: socketDriver(cluster.leaderAddress, byJson ? JSON_LINES : RESP, connect),
    cpuSeconds: () => cpuSeconds(cluster.addresses, connect),
    term: cluster.term,
    settle: cluster.untilSnapshotsEnd,
    stop: cluster.stop,
  };
}

function socketDriver(address: string, codec: LoadCodec, connect?: Connect): Store['drive'] {
  return (shape, durationMs, onRefused, onConnected) =>
    runSocketLoad({ ...shape, address, durationMs, codec, connect, onRefused, onConnected });
}

/**
 * Redis with two replicas comes closest to what ours promises: every process syncs each write, and a write counts when one
 * replica has it too. But no replica takes over when the first process dies.
 */
async function startRedis(
  name: 'redis' | 'redis-replicated',
  replicas: number,
  certificates?: Certificates,
): Promise<Store | null> {
  const version = await outputOf('redis-server', ['--version']);
  if (version === null) return null;
  const ports = await Promise.all(Array.from({ length: 1 + replicas }, () => getPort({ host: HOST })));
  const [port = 0] = ports;
  const connect = await connectorFor(certificates);
  const folder = await createStoreDirectory('redis');
  const servers = ports.map((own, position) =>
    launch('redis-server', [
      ...redisPortFlags(own, certificates),
      ...['--bind', HOST, '--dir', folder, '--save', '', '--daemonize', 'no'],
      ...['--appendonly', 'yes', '--appendfsync', 'always', '--loglevel', 'warning'],
      ...['--appenddirname', `log-${position}`, '--dbfilename', `${position}.rdb`],
      ...(position === 0 ? [] : ['--replicaof', HOST, String(port)]),
    ]),
  );
  try {
    await ready('redis-server', () => canConnect(port));
    if (replicas > 0) await ready('replicas of redis-server', () => followed(port, replicas, connect));
  } catch (error) {
    await stopAll(servers, folder);
    if (certificates === undefined) throw error;
    throw new Error(
      `${(error as Error).message}. Check that redis-server was built with TLS, or use --stores ours`,
    );
  }
  const promise = replicas === 0 ? '1 process' : `${1 + replicas} processes, WAIT 1`;
  return {
    name,
    description: `Redis ${/v=(\S+)/.exec(version)?.[1] ?? ''}, ${promise}, appendfsync always`,
    drive: socketDriver(`${HOST}:${port}`, replicas === 0 ? RESP : RESP_REPLICATED, connect),
    cpuSeconds: () =>
      cpuSeconds(
        ports.map((own) => `${HOST}:${own}`),
        connect,
      ),
    term: async () => null,
    stop: () => stopAll(servers, folder),
  };
}

function redisPortFlags(port: number, certificates: Certificates | undefined): string[] {
  if (certificates === undefined) return ['--port', String(port)];
  const settings = {
    port: '0',
    'tls-port': String(port),
    'tls-cert-file': certificates.cert,
    'tls-key-file': certificates.key,
    'tls-ca-cert-file': certificates.ca,
    'tls-auth-clients': 'optional',
    'tls-replication': 'yes',
  };
  return Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
}

/** True when so many replicas are connected and have all data. */
async function followed(port: number, replicas: number, connect: Connect): Promise<boolean> {
  const info = await askRedis(
    port,
    'INFO replication\r\n',
    (reply) => reply.includes('repl_backlog_histlen'),
    connect,
  );
  return (info.match(/state=online/g) ?? []).length === replicas;
}

async function startEtcdStore(): Promise<Store | null> {
  const version = await outputOf('etcd', ['--version']);
  if (version === null) return null;
  const ports = await Promise.all(Array.from({ length: 6 }, () => getPort({ host: HOST })));
  const folder = await createStoreDirectory('etcd');
  const names = ['n1', 'n2', 'n3'];
  const client = (position: number): string => `http://${HOST}:${ports[position]}`;
  const peer = (position: number): string => `http://${HOST}:${ports[3 + position]}`;
  const cluster = names.map((name, position) => `${name}=${peer(position)}`).join(',');
  const servers = names.map((name, position) =>
    launch('etcd', [
      ...['--name', name, '--data-dir', join(folder, name), '--log-level', 'error'],
      ...['--listen-client-urls', client(position), '--advertise-client-urls', client(position)],
      ...['--listen-peer-urls', peer(position), '--initial-advertise-peer-urls', peer(position)],
      ...['--initial-cluster', cluster, '--initial-cluster-state', 'new'],
      `--quota-backend-bytes=${ETCD_QUOTA_BYTES}`,
      `--max-txn-ops=${BATCH_KEYS}`,
    ]),
  );
  let leader = '';
  await ready('etcd', async () => {
    leader = (await etcdLeader(names.map((_, position) => client(position)))) ?? '';
    return leader !== '';
  });
  return {
    name: 'etcd',
    description: `etcd ${/Version: (\S+)/.exec(version)?.[1] ?? ''}, 3 nodes, gRPC on the leader`,
    endpoints: [...new Set([leader, ...names.map((_, position) => client(position))])],
    term: async () => (await etcdStatus(client(0)))?.term ?? null,
    drive: async (shape, durationMs, onRefused) =>
      // A client of etcd does not pipeline. The rows with many clients show what it does with many calls.
      shape.pipeline > 1 ? null : runEtcdLoad({ ...shape, url: leader, durationMs, onRefused }),
    stop: () => stopAll(servers, folder),
  };
}

async function etcdLeader(urls: readonly string[]): Promise<string | null> {
  for (const url of urls) {
    const status = await etcdStatus(url);
    if (status === null) return null;
    if (status.leads) return url;
  }
  return null;
}

/** Null while it does not answer. */
async function etcdStatus(url: string): Promise<{ leads: boolean; term: number } | null> {
  const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' }).catch(
    () => null,
  );
  if (response === null) return null;
  const { header, leader, raftTerm } = (await response.json()) as {
    header?: { member_id?: string };
    leader?: string;
    raftTerm?: string;
  };
  return { leads: leader !== undefined && leader === header?.member_id, term: Number(raftTerm ?? 0) };
}

/** Runs a program to its end, and returns its standard output. Null if it is not installed or fails. */
function outputOf(program: string, flags: readonly string[]): Promise<string | null> {
  return promisify(execFile)(program, flags).then(
    ({ stdout }) => stdout,
    () => null,
  );
}

function canConnect(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connectTcp({ host: HOST, port });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
