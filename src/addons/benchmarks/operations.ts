// Times everyday operations on a small and a large data set. Quorumlab and etcd each use their own command line.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { median } from '../../analysis/model/median.ts';
import { endWithThisProcess } from '../../cluster/local/process-guard.ts';
import { BATCH_KEYS, type StoreName, withStores } from './stores.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';

/** Milliseconds by operation. */
type Times = Record<string, number>;

export interface OperationTimes {
  keys: number;
  oursMs: Times;
  /** Empty if etcd was not measured. */
  etcdMs: Times;
}

interface OperationsOptions {
  entry: string;
  stores: readonly StoreName[];
  keys: number;
  rounds: number;
  onStep: (what: string) => void;
}

interface Run extends OperationsOptions {
  endpoints: readonly string[];
  backupFile: string;
}

const PREFIX = 'user:';
const VALUE_BYTES = 100;
const DEADLINE_MS = 60_000;
const WATCHED_KEYS = 10_000;

export async function measureOperations(options: OperationsOptions): Promise<OperationTimes[]> {
  return withTemporaryDirectory('operations', async (directory) => {
    // Each store runs alone, so that the background work of one does not slow the other.
    const measure = async (
      name: StoreName,
      keys: number,
      time: (run: Run) => Promise<Times>,
    ): Promise<Times> => {
      options.onStep(`${name}, ${keys} keys …`);
      const { times } = await withStores([name], options, async ([store]) => {
        const backupFile = join(directory, name);
        const endpoints = store?.endpoints;
        return {
          times: endpoints === undefined ? {} : await time({ ...options, keys, endpoints, backupFile }),
        };
      });
      return times;
    };
    const results: OperationTimes[] = [];
    for (const keys of [Math.ceil(options.keys / 100), options.keys]) {
      const oursMs = await measure('ours', keys, timeOurs);
      const etcdMs = options.stores.includes('etcd') ? await measure('etcd', keys, timeEtcd) : {};
      results.push({ keys, oursMs, etcdMs });
    }
    return results;
  });
}

async function timeOurs({ entry, endpoints, keys, rounds, backupFile }: Run): Promise<Times> {
  const client = createClient({ addresses: endpoints, deadlineMs: DEADLINE_MS });
  const cli = (...args: string[]): Promise<number> =>
    timeProcess(rounds, process.execPath, [join(dirname(entry), 'cli.js'), ...args, '-e', endpoints.join()]);
  const script = `const client = require(process.argv[1]).createClient({ addresses: ${JSON.stringify(endpoints)} });
    client.get('a').then(({ value }) => (console.log(value), client.close()))`;
  try {
    return {
      'load in batches': await timeCalls(1, () => load(PREFIX, keys, (items) => client.bulkSet(items))),
      set: await cli('set', 'a', 'x'),
      get: await cli('get', 'a'),
      status: await cli('status'),
      scan: await cli('scan', PREFIX, '--all'),
      backup: await cli('backup', backupFile),
      restore: await cli('restore', backupFile),
      'library: get from a script': await timeProcess(rounds, process.execPath, [
        '-e',
        script,
        join(dirname(entry), 'client.cjs'),
      ]),
      'library: scan': await timeCalls(rounds, () => drain(client.scan({ prefix: PREFIX }))),
      [`library: scan with limit ${BATCH_KEYS}`]: await timeCalls(rounds, () =>
        drain(client.scan({ prefix: PREFIX, limit: BATCH_KEYS })),
      ),
      'library: backup': await timeCalls(rounds, () => drain(client.backup())),
      [`library: write and watch ${WATCHED_KEYS} keys`]: await timeCalls(rounds, () => writeWatched(client)),
    };
  } finally {
    client.close();
  }
}

async function timeEtcd({ endpoints, keys, rounds, backupFile }: Run): Promise<Times> {
  const [leader = ''] = endpoints;
  const etcdctl = (urls: string, ...args: string[]): Promise<number> =>
    timeProcess(rounds, 'etcdctl', [`--command-timeout=${DEADLINE_MS}ms`, `--endpoints=${urls}`, ...args]);
  const putAll = async (items: readonly [string, string][]): Promise<void> => {
    const success = items.map(([key, value]) => ({ requestPut: { key: btoa(key), value: btoa(value) } }));
    const response = await fetch(`${leader}/v3/kv/txn`, {
      method: 'POST',
      body: JSON.stringify({ success }),
    });
    const reply = await response.text();
    if (!response.ok) throw new Error(`etcd rejected a batch: ${reply}`);
  };
  return {
    'load in batches': await timeCalls(1, () => load(PREFIX, keys, putAll)),
    set: await etcdctl(endpoints.join(), 'put', 'a', 'x'),
    get: await etcdctl(endpoints.join(), 'get', 'a'),
    status: await etcdctl(endpoints.join(), 'endpoint', 'status'),
    scan: await etcdctl(endpoints.join(), 'get', PREFIX, '--prefix'),
    backup: await etcdctl(leader, 'snapshot', 'save', backupFile),
  };
}

/** Writes keys in a scattered order, one batch at a time. */
async function load(
  prefix: string,
  keys: number,
  write: (items: [string, string][]) => Promise<unknown>,
): Promise<void> {
  const itemAt = (n: number): [string, string] => [
    `${prefix}${(Math.imul(n, 2_654_435_761) >>> 0).toString(16)}:${n}`,
    String(n).padEnd(VALUE_BYTES, 'v'),
  ];
  for (let from = 0; from < keys; from += BATCH_KEYS)
    await write(Array.from({ length: Math.min(BATCH_KEYS, keys - from) }, (_, n) => itemAt(from + n)));
}

async function writeWatched(client: Client): Promise<void> {
  const prefix = 'watched:';
  const { revision } = await client.set('a', 'x');
  const watch = client.watch({ prefix, fromRevision: revision ?? undefined });
  await Promise.all([
    drain(watch, WATCHED_KEYS),
    load(prefix, WATCHED_KEYS, (items) => client.bulkSet(items)),
  ]);
}

async function drain(items: AsyncIterable<unknown>, countMax: number = Infinity): Promise<void> {
  let count = 0;
  for await (const _item of items) if (++count === countMax) return;
}

/** Returns the median time from start to exit. Rejects if the program fails. */
function timeProcess(rounds: number, program: string, args: readonly string[]): Promise<number> {
  return timeCalls(rounds, async () => {
    const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    endWithThisProcess(child);
    const [[code], errorText] = await Promise.all([once(child, 'close'), text(child.stderr)]);
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${code}: ${errorText.trim()}`);
  });
}

async function timeCalls(rounds: number, call: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const startedAt = performance.now();
    await call();
    times.push(performance.now() - startedAt);
  }
  return median(times);
}
