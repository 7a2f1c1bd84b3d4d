// Names the equivalents of SQL, Redis and etcdctl commands that the console does not run, or not in every mode.
import { RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';

export const NO_OPEN_TRANSACTION =
  'No transaction is open: each write commits on its own and cannot be rolled back. For atomic writes, use one line: "txn set a 1; set b 2".';
export const NO_TABLES = 'There is one database, with keys instead of tables. Use "scan" to list them.';

/** Each row has the command names, the console command that the advice requires, and the advice. */
const EQUIVALENTS: readonly [names: string, requires: string, advice: string][] = [
  ['info role raft cluster endpoint alarm', 'status', 'Use "status".'],
  ['begin commit rollback abort savepoint multi exec discard', 'txn', NO_OPEN_TRANSACTION],
  ['eval evalsha fcall', 'txn', 'Use a transaction, such as "txn incr a; incr b".'],
  [
    'rename renamenx',
    'txn',
    'Use "txn if <old> = <value> and <new> missing then set <new> <value>; delete <old>".',
  ],
  ['copy', 'set', 'Use "get <source>", then "set <destination> <value>".'],
  ['setrange incrbyfloat', 'cas', 'Use "get <key>", then "cas <key> <expected> <new>".'],
  ['lcs object', 'get', 'Use "get <key>" to read a value.'],
  ['randomkey', 'scan', 'Use "scan --limit 1" for the first key.'],
  [
    'flushdb flushall',
    'reset',
    'Use "delete <key> …", or "reset" to replace a local cluster with an empty one.',
  ],
  ['subscribe psubscribe publish monitor', 'watch', 'Use "watch [prefix]" to follow changes to keys.'],
  ['lease', 'expire', 'Use "set <key> <value> --ttl 30s" or "expire <key> 30s".'],
  ['lock', 'expire', 'Use "set <key> <owner> --only-if absent --ttl 30s".'],
  ['move-leader failover', 'step-down', 'Use "step-down leader [successor]".'],
  ['save bgsave compact compaction defrag', 'snapshot', 'Use "snapshot <node> --compact".'],
  ['shutdown', 'stop', 'Use "stop <node>".'],
  ['select', 'scan', `${NO_TABLES} Use "get color" to read one.`],
  ['show describe use create alter truncate \\dt .tables', 'scan', NO_TABLES],
  ['insert update upsert replace', 'set', 'Use "set color blue" to create or change a key.'],
  ['redis-cli etcdctl quorumlab', 'get', 'Omit the program name and its options, as in "get color".'],
  [
    'hset hmset lpush rpush sadd zadd xadd json.set',
    'set',
    'Only strings and JSON are stored. Use set, as in: set user {"name": "Ada"}',
  ],
  [
    'hget hmget hgetall lrange lpop rpop smembers zrange json.get',
    'get',
    'Only strings and JSON are stored. Use "get <key>".',
  ],
  [
    'hdel lrem srem zrem json.del',
    'delete',
    'Only strings and JSON are stored. Use "delete color" to delete a whole key.',
  ],
];

/** Returns the error for a Redis command that cannot run in this `place`, such as "on etcd". */
export function redisUnavailable(name: string, place: string): string {
  const advice = EQUIVALENTS.find(([names]) => names.split(' ').includes(name))?.[2];
  return `${name.toUpperCase()} is not available ${place}. ${advice ?? 'Use a console command, such as "get" or "set".'}`;
}

/** Returns advice for a lower-case command name, or null. `available` holds the names of the console's commands. */
export function equivalentOf(name: string, available: readonly string[]): string | null {
  const row = EQUIVALENTS.find(
    ([names, requires]) => names.split(' ').includes(name) && available.includes(requires),
  );
  // Lab programs, which have no ping, do not serve the Redis protocol. SELECT would be mistaken for that of SQL.
  const isServed = name !== 'select' && RESP_COMMANDS.has(name) && available.includes('ping');
  const served = isServed ? `Quorumlab nodes accept ${name.toUpperCase()} from redis-cli.` : '';
  return `${row?.[2] ?? ''} ${served}`.trim() || null;
}
