// Starts etcd, and sees to it that it ends with the process that has started it.
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { endWithThisProcess } from '../../../cluster/local/process-guard.ts';
import { etcdEnvironment } from '../find-etcd.ts';

export interface EtcdProcessOptions {
  name: string;
  dataDir: string;
  /** The same for all members of the cluster. */
  clusterId: string;
  /** Where etcd itself listens, on this machine only. */
  ports: { client: number; peer: number };
  /** Where others reach it: `host:port`. */
  addresses: { client: string; peer: string };
  /** The first members, by name: their peer addresses. */
  founders: readonly { name: string; peer: string }[];
  /** Times its usual times: a heartbeat of 100 ms, and an election timeout of 1 to 2 s. */
  pace: number;
  onLine(line: string): void;
  onExit(end: { code: number | null; signal: NodeJS.Signals | null }): void;
}

const HOST = '127.0.0.1';
const HEARTBEAT_MS = 100;
const ELECTION_MS = 1_000;
const ELECTION_MS_MAX = 50_000;

export function startEtcd(options: EtcdProcessOptions): ChildProcess {
  const { name, dataDir, clusterId, ports, addresses, founders, pace, onLine, onExit } = options;
  const settings = {
    ...{ name, 'data-dir': dataDir, logger: 'zap', 'log-outputs': 'stderr' },
    'listen-client-urls': `http://${HOST}:${ports.client}`,
    'advertise-client-urls': `http://${addresses.client}`,
    'listen-peer-urls': `http://${HOST}:${ports.peer}`,
    'initial-advertise-peer-urls': `http://${addresses.peer}`,
    'initial-cluster': founders.map((founder) => `${founder.name}=http://${founder.peer}`).join(','),
    'initial-cluster-token': clusterId,
    'heartbeat-interval': HEARTBEAT_MS * pace,
    'election-timeout': Math.min(ELECTION_MS_MAX, ELECTION_MS * pace),
    // The default of etcd 3.5 and later: a member that was cut off disturbs nobody when it is back.
    'pre-vote': true,
    // As large as our own nodes take them.
    ...{ 'max-txn-ops': 10_000, 'max-request-bytes': 10 * 1024 * 1024 },
    // Otherwise a load fills the store with old revisions, and it refuses writes.
    ...{ 'auto-compaction-mode': 'revision', 'auto-compaction-retention': 10_000 },
    // Web pages can find the port. So HTTP needs a host name that none of them knows, and http-proxy.ts gives it.
    'host-whitelist': clusterId,
  };
  const child = spawn(
    'etcd',
    Object.entries(settings).map(([flag, value]) => `--${flag}=${value}`),
    {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: etcdEnvironment(),
      // Ctrl-C must reach etcd only through this process, so etcd gets its own process group or, on Windows, its own hidden
      // console. Windows terminates a child with its parent unless the child is detached.
      detached: process.platform !== 'win32',
      windowsHide: true,
    },
  );
  endWithThisProcess(child, 'KILL');
  createInterface({ input: child.stderr }).on('line', onLine);
  child.on('error', (error) => onLine(error.message));
  child.on('close', (code, signal) => onExit({ code, signal }));
  return child;
}
