// The replies to SENTINEL and INFO, with the fields and errors of Redis 7.0.
import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import * as resp from '../../../engine/server/redis/reply.ts';
import { REDIS_VERSION } from '../../../engine/server/redis/settings.ts';
import { type ClusterMonitor, DOWN_AFTER_MS, FAILOVER_TIMEOUT_MS, type Instance } from './cluster-monitor.ts';

/** A null value omits the field. */
type Fields = Record<string, string | number | null>;

/** The exact or the minimum number of arguments. */
export type Arity = number | { min: number };

const SENTINEL_ID = '0'.repeat(40);
/** The number of arguments of each subcommand. */
export const SENTINEL_ARITIES = new Map([
  ['ckquorum', 1],
  ['failover', 1],
  ['get-master-addr-by-name', 1],
  ['help', 0],
  ['master', 1],
  ['masters', 0],
  ['myid', 0],
  ['replicas', 1],
  ['sentinels', 1],
  ['slaves', 1],
]);
const HELP = [
  'SENTINEL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  ...[...SENTINEL_ARITIES].map(([name, count]) => name.toUpperCase() + ' <master-name>'.repeat(count)),
];

export function wrongArity(command: string): ByteString {
  return resp.error(`ERR wrong number of arguments for '${command}' command`);
}

/** Returns the error for an unknown subcommand or a wrong number of arguments, or null. */
export function arityError(
  command: string,
  arities: ReadonlyMap<string, Arity>,
  [given, ...args]: readonly ByteString[],
): ByteString | null {
  if (given === undefined) return wrongArity(command);
  const subcommand = given.toLowerCase();
  const arity = arities.get(subcommand);
  if (arity === undefined)
    return resp.error(`ERR unknown subcommand '${given.slice(0, 128)}'. Try ${command.toUpperCase()} HELP.`);
  return fitsArity(arity, args.length) ? null : wrongArity(`${command}|${subcommand}`);
}

export function fitsArity(arity: Arity, count: number): boolean {
  return typeof arity === 'number' ? count === arity : count >= arity.min;
}

/** Executes a SENTINEL command that has passed `arityError`. The arguments start with the subcommand. */
export function sentinelReply(
  monitor: ClusterMonitor,
  [given = '', name]: readonly ByteString[],
  version: resp.RespVersion,
): ByteString {
  const subcommand = given.toLowerCase();
  if (subcommand === 'help') return resp.array(HELP.map(resp.simple));
  if (subcommand === 'myid') return resp.bulk(SENTINEL_ID);
  const { master } = monitor;
  if (subcommand === 'masters')
    return resp.array(master === null ? [] : [encode(masterFields(monitor, master), version)]);
  if (master === null || name !== monitor.masterName) {
    return subcommand === 'get-master-addr-by-name'
      ? resp.nullArray(version)
      : resp.error('ERR No such master with that name');
  }
  switch (subcommand) {
    case 'get-master-addr-by-name':
      return resp.bulks([master.host, String(master.port)]);
    case 'master':
      return encode(masterFields(monitor, master), version);
    case 'sentinels':
      return resp.EMPTY_ARRAY;
    case 'ckquorum':
      return resp.simple('OK 1 usable Sentinels. Quorum and failover authorization can be reached');
    case 'failover': {
      const failure = monitor.startFailover(master);
      return failure === null ? resp.OK : resp.error(failure);
    }
    default:
      return resp.array(
        monitor.replicas.map((replica) => encode(replicaFields(replica, master, monitor.now()), version)),
      );
  }
}

/** Returns the text of INFO. `wanted` holds section names in any case. */
export function sentinelInfo(monitor: ClusterMonitor, wanted: readonly ByteString[]): ByteString {
  const { master, masterName, replicas } = monitor;
  const sections: Record<string, Fields> = {
    Server: { redis_version: REDIS_VERSION, redis_mode: 'sentinel', run_id: SENTINEL_ID },
    Sentinel: {
      sentinel_masters: master === null ? 0 : 1,
      sentinel_tilt: 0,
      sentinel_tilt_since_seconds: -1,
      sentinel_running_scripts: 0,
      sentinel_scripts_queue_length: 0,
      sentinel_simulate_failure_flags: 0,
      master0:
        master &&
        `name=${masterName},status=${master.downSince === null ? 'ok' : 'odown'},address=${master.host}:${master.port},slaves=${replicas.length},sentinels=1`,
    },
  };
  const names = wanted.map((name) => name.toLowerCase());
  const isAll = names.length === 0 || names.some((name) => ['default', 'all', 'everything'].includes(name));
  return Object.entries(sections)
    .filter(([name]) => isAll || names.includes(name.toLowerCase()))
    .map(([name, fields]) => {
      const lines = present(fields).map(([field, value]) => `${field}:${value}\r\n`);
      return `# ${name}\r\n${lines.join('')}`;
    })
    .join('\r\n');
}

function present(fields: Fields): [string, string][] {
  return Object.entries(fields).flatMap(([name, value]) => (value === null ? [] : [[name, String(value)]]));
}

function encode(fields: Fields, version: resp.RespVersion): ByteString {
  return resp.map(
    present(fields).map(([name, value]) => [resp.bulk(name), resp.bulk(value)] as const),
    version,
  );
}

/** Returns the fields that masters and replicas share. A status report counts as a reply to PING and INFO. */
function instanceFields(
  instance: Instance,
  { role, now, isFailingOver }: { role: 'master' | 'slave'; now: number; isFailingOver: boolean },
): Fields {
  const { id, host, port, downSince } = instance;
  const silentMs = Math.round(now - instance.heardAt);
  const downMs = downSince === null ? null : Math.round(now - downSince);
  const flags = [
    downMs !== null && 's_down',
    downMs !== null && role === 'master' && 'o_down',
    role,
    !instance.isConnected && 'disconnected',
    isFailingOver && 'failover_in_progress,force_failover',
  ];
  return {
    ip: host,
    port,
    runid: String(id).padStart(40, '0'),
    flags: flags.filter(Boolean).join(','),
    'link-pending-commands': 0,
    'link-refcount': 1,
    'failover-state': isFailingOver ? 'wait_promotion' : null,
    'last-ping-sent': downMs === null ? 0 : silentMs,
    'last-ok-ping-reply': silentMs,
    'last-ping-reply': silentMs,
    's-down-time': downMs,
    'o-down-time': role === 'master' ? downMs : null,
    'down-after-milliseconds': DOWN_AFTER_MS,
    'info-refresh': silentMs,
    'role-reported': instance.status === null || instance.status.raft.role === 'leader' ? role : 'slave',
    'role-reported-time': Math.round(now - instance.roleChangedAt),
  };
}

function masterFields(monitor: ClusterMonitor, master: Instance): Fields {
  return {
    name: monitor.masterName,
    ...instanceFields(master, { role: 'master', now: monitor.now(), isFailingOver: monitor.isFailingOver }),
    'config-epoch': monitor.configEpoch,
    'num-slaves': monitor.replicas.length,
    'num-other-sentinels': 0,
    quorum: 1,
    'failover-timeout': FAILOVER_TIMEOUT_MS,
    'parallel-syncs': monitor.replicas.length,
  };
}

function replicaFields(replica: Instance, master: Instance, now: number): Fields {
  const { host, port, linkDownSince, status } = replica;
  return {
    name: `${host}:${port}`,
    ...instanceFields(replica, { role: 'slave', now, isFailingOver: false }),
    'master-link-down-time': linkDownSince === null ? 0 : Math.round(now - linkDownSince),
    'master-link-status': linkDownSince === null ? 'ok' : 'err',
    'master-host': master.host,
    'master-port': master.port,
    // Priority 0 marks a replica that is never promoted.
    'slave-priority': (status ?? master.status)?.raft.configuration.learners.includes(replica.id) ? 0 : 100,
    'slave-repl-offset': replica.offset,
    'replica-announced': 1,
  };
}
