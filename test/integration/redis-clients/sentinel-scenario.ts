// One scenario of commands, faults and a failover that runs against any Sentinel, and a real Redis Sentinel to run it against.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../support/free-ports.ts';
import { elementsOf } from '../../support/resp-elements.ts';
import { eventually } from '../cluster/harness.ts';
import { RawRespClient } from './raw-client.ts';

/** A Sentinel with a master `mymaster` and two replicas. */
export interface Deployment {
  sentinelPort: number;
  inject(fault: 'pause' | 'resume' | 'kill', nodePort: number): unknown;
}

const COMMANDS = [
  'HELLO',
  'HELLO 4',
  'HELLO x',
  'HELLO 2 foo',
  'HELLO 2 SETNAME',
  'CLIENT GETNAME',
  'HELLO 2 AUTH default any SETNAME app',
  'CLIENT GETNAME',
  'ROLE',
  'PING a',
  'PING a b',
  'ROLE x',
  ...['', ' x', ' default x', ' other x', ' a b c'].map((args) => `AUTH${args}`),
  'HELLO 3 AUTH other x',
  'HELLO 3 SETNAME a\tb',
  'SELECT 0',
  ...['foo', 'ID x', 'SETNAME a\tb', 'INFO', 'INFO x', 'NO-EVICT off', 'NO-EVICT x'].map(
    (args) => `CLIENT ${args}`,
  ),
  ...['x', 'TYPE x', 'TYPE master', 'ID x', 'ID 0', 'ID 99999'].map((args) => `CLIENT LIST ${args}`),
  'CLIENT KILL',
  ...['x', 'a b', 'ID 0', 'ID 99999', 'ID 99999 x', 'TYPE x', 'USER x', 'SKIPME x'].map(
    (args) => `CLIENT KILL ${args}`,
  ),
  'SUBSCRIBE',
  'SENTINEL',
  'SENTINEL foo',
  'SENTINEL masters x',
  'SENTINEL failover',
  'SENTINEL failover other',
  'SENTINEL master other',
  ...['2', '3'].flatMap((version) => [
    `HELLO ${version}`,
    'SUBSCRIBE a',
    ...[
      'ROLE',
      'PING',
      'GET a',
      'AUTH default x',
      'CLIENT GETNAME',
      'SENTINEL foo',
      'SENTINEL sentinels mymaster',
    ],
    'CLIENT LIST TYPE pubsub',
    'UNSUBSCRIBE',
    'INFO sentinel',
    'SENTINEL sentinels mymaster',
    'SENTINEL get-master-addr-by-name other',
    'SENTINEL get-master-addr-by-name mymaster',
  ]),
];
const FAILOVER_EVENTS = [
  '+new-epoch',
  '+try-failover',
  '+selected-slave',
  '+promoted-slave',
  '+failover-end',
  '+switch-master',
  '+slave',
];

/** Returns the bulk strings of a reply. */
function stringsOf(reply: string): string[] {
  return [...reply.matchAll(/\$\d+\r\n(.*)\r\n/g)].map(([, text]) => text as string);
}

function fieldsOf(reply: string): Record<string, string> {
  const strings = stringsOf(reply);
  return Object.fromEntries(strings.flatMap((name, at) => (at % 2 === 0 ? [[name, strings[at + 1]]] : [])));
}

/** Removes the one field of HELLO that only Quorumlab sends. */
function withoutRole(reply: string): string {
  const rest = reply.replace('$4\r\nrole\r\n$8\r\nsentinel\r\n', '');
  return rest === reply ? reply : rest.replace(/^\*14/, '*12').replace(/^%7/, '%6');
}

/** Removes the advice from an unknown-command error, and the fields of a client that differ between servers. */
function withoutDetails(reply: string): string {
  if (!reply.includes(' laddr=')) return reply.replace(/^(-ERR unknown command '\w+').*/, '$1');
  return `${reply[0]} ${reply.match(/\b(name|flags|db|sub|psub|multi|cmd|user|resp)=\S*/g)?.join(' ')}`;
}

/** Closes a subscriber by its type, another client by its address and the caller by its ID. Returns the replies. */
async function killClients(port: number): Promise<string[]> {
  const [caller, subscriber, other] = [
    new RawRespClient(port),
    new RawRespClient(port),
    new RawRespClient(port),
  ];
  await subscriber.ask('SUBSCRIBE', 'a');
  const address = / addr=(\S+)/.exec(await other.ask('CLIENT', 'INFO'))?.[1];
  const id = (await caller.ask('CLIENT', 'ID')).slice(1, -2);
  const kills = ['TYPE pubsub', 'TYPE pubsub', `${address}`, `ID ${id}`, `ID ${id} SKIPME no`];
  const replies = await caller.pipeline(kills.map((args) => `CLIENT KILL ${args}`.split(' ')));
  await eventually('the connections close', () => caller.closed && subscriber.closed && other.closed);
  return replies;
}

export async function askOnce(port: number, ...command: string[]): Promise<string> {
  const client = new RawRespClient(port);
  return await client.ask(...command).finally(() => client.close());
}

export async function masterOf(sentinelPort: number): Promise<Record<string, string>> {
  return fieldsOf(await askOnce(sentinelPort, 'SENTINEL', 'MASTER', 'mymaster'));
}

export async function replicasOf(sentinelPort: number): Promise<Record<string, string>[]> {
  return (elementsOf(await askOnce(sentinelPort, 'SENTINEL', 'REPLICAS', 'mymaster')) ?? []).map(fieldsOf);
}

/** Waits until the replicas' flags and link statuses, sorted, match. */
function untilReplicas(sentinelPort: number, pattern: RegExp): Promise<Record<string, string>[]> {
  return eventually(`replicas that match ${pattern}`, async () => {
    const replicas = await replicasOf(sentinelPort);
    const states = replicas.map((replica) => `${replica.flags} ${replica['master-link-status']}`);
    return pattern.test(states.sort().join('; ')) ? replicas : null;
  });
}

/** Returns what a client observes, without ports and connection IDs. Leaves both replicas killed. */
export async function runScenario({ sentinelPort: port, inject }: Deployment) {
  const healthy = /^slave ok; slave ok$/;
  const [replica] = await untilReplicas(port, healthy);
  const master = await masterOf(port);
  const client = new RawRespClient(port);
  const replies = (await client.pipeline(COMMANDS.map((command) => command.split(' ')))).map(
    (reply, at) =>
      `${COMMANDS[at]}: ${withoutDetails(withoutRole(reply))
        .replace(`${master.port}`, 'PORT')
        .replace(/id\r\n:\d+/, 'id')}`,
  );
  const resp3Types = (
    await client.pipeline([['SENTINEL', 'MASTERS'], ['SENTINEL', 'REPLICAS', 'mymaster'], ['UNSUBSCRIBE']])
  ).map((reply) => reply.split('\r\n', 2).join(' '));

  const kills = await killClients(port);
  const subscriber = new RawRespClient(port);
  subscriber.sendBytes(`SUBSCRIBE ${FAILOVER_EVENTS.join(' ')}\r\n`);
  await subscriber.take(FAILOVER_EVENTS.length);
  const failover = ['SENTINEL', 'FAILOVER', 'mymaster'];
  const [started, repeated, during = ''] = await client.pipeline([
    failover,
    failover,
    ['SENTINEL', 'MASTER', 'mymaster'],
  ]);
  const published = await subscriber.take(FAILOVER_EVENTS.length);
  const promoted = await masterOf(port);
  const events = published.slice(0, -1).map((event) =>
    stringsOf(event)
      .slice(1)
      .join(' ')
      .replaceAll(`${master.port}`, 'OLD')
      .replaceAll(`${promoted.port}`, 'NEW')
      .replace(/^\+new-epoch \d+$/, '+new-epoch N'),
  );

  const victims = (await untilReplicas(port, healthy)).map((each) => Number(each.port));
  const { flags: flagsAfter } = await masterOf(port);
  const victim = victims[0] as number;
  const flagsOfVictim = async (pattern: RegExp) =>
    (await untilReplicas(port, pattern)).find((each) => Number(each.port) === victim)?.flags;
  await inject('pause', victim);
  const paused = await flagsOfVictim(/^s_down.*; slave ok$/);
  await inject('resume', victim);
  const resumed = await flagsOfVictim(healthy);
  await inject('kill', victim);
  const killed = await flagsOfVictim(/^s_down.*disconnected.*; slave ok$/);
  const masterPort = Number(promoted.port);
  const info = await eventually('the master has one replica', async () => {
    const text = await askOnce(masterPort, 'INFO', 'replication');
    return text.includes('connected_slaves:1') && text.match(/^slave\d|state=\w+(?=,)/gm);
  });
  const replicasInRole = elementsOf(elementsOf(await askOnce(masterPort, 'ROLE'))?.[2] ?? '')?.length;
  await inject('kill', victims[1] as number);
  await untilReplicas(port, /disconnected.*; .*disconnected/);
  const withoutReplicas = await client.ask(...failover);
  client.close();
  subscriber.close();
  return {
    replies,
    resp3Types,
    kills,
    fields: [Object.keys(master), Object.keys(replica ?? {})],
    failover: [started, repeated, fieldsOf(during).flags, flagsAfter, withoutReplicas],
    events,
    flags: { paused, resumed, killed },
    info,
    replicasInRole,
  };
}

/** Runs the scenario against redis-server: a master, two replicas and a Sentinel with short periods. */
export async function runScenarioOnRedis(): ReturnType<typeof runScenario> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-sentinel-'));
  const children = new Map<number, ChildProcess>();
  const exits: Promise<unknown>[] = [];
  const start = async (lines: string[], ...flags: string[]): Promise<number> => {
    const port = await freePort();
    const file = join(directory, `${port}.conf`);
    await writeFile(file, [`port ${port}`, 'bind 127.0.0.1', `dbfilename ${port}.rdb`, ...lines].join('\n'));
    const child = spawn('redis-server', [file, ...flags], { cwd: directory, stdio: 'ignore' });
    children.set(port, child);
    exits.push(once(child, 'exit'));
    await eventually('redis-server responds', () => askOnce(port, 'PING').catch(() => null));
    return port;
  };
  try {
    const settings = ['save ""', 'repl-diskless-sync no', 'hz 100'];
    const master = await start(settings);
    for (const _replica of [1, 2]) await start([...settings, `replicaof 127.0.0.1 ${master}`]);
    // A single Sentinel never reaches a quorum of 2, so a busy machine causes no failover.
    const sentinelPort = await start(
      [`sentinel monitor mymaster 127.0.0.1 ${master} 2`, 'sentinel down-after-milliseconds mymaster 1000'],
      '--sentinel',
    );
    // The publish period also sets the time after which the old master becomes a replica.
    const periods = ['info-period', '300', 'ping-period', '200', 'publish-period', '50'];
    await askOnce(sentinelPort, 'SENTINEL', 'DEBUG', ...periods);
    const signals = { pause: 'SIGSTOP', resume: 'SIGCONT', kill: 'SIGKILL' } as const;
    return await runScenario({
      sentinelPort,
      inject: (fault, port) => children.get(port)?.kill(signals[fault]),
    });
  } finally {
    for (const child of children.values()) child.kill('SIGKILL');
    await Promise.all(exits);
    await rm(directory, { recursive: true, force: true });
  }
}
