// The Redis commands that a node knows, with arity, flags and key positions as in Redis 7.
// They are implemented in engine/server/redis/commands.

export interface RespCommandSpec {
  /** Lower case; a subcommand's is `client|id`. */
  readonly name: string;
  /** Arguments, the name included; negative: at least so many. */
  readonly arity: number;
  readonly flags: readonly string[];
  /** Positions of keys among the arguments; lastKey may count from the end. 0: no keys. */
  readonly firstKey: number;
  readonly lastKey: number;
  readonly keyStep: number;
  readonly group: string;
  readonly since: string;
  readonly summary: string;
  readonly subcommands: readonly RespCommandSpec[];
}

// name arity flags first,last,step group since summary. Subcommands follow theirs.
const TABLE = `
get 2 readonly,fast 1,1,1 string 1.0.0 Returns the value of a key
set -3 write,denyoom 1,1,1 string 1.0.0 Sets the value of a key, with an optional condition and TTL
setnx 3 write,denyoom,fast 1,1,1 string 1.0.0 Sets a key if it does not exist
setex 4 write,denyoom 1,1,1 string 2.0.0 Sets a key with a TTL in seconds
psetex 4 write,denyoom 1,1,1 string 2.6.0 Sets a key with a TTL in milliseconds
mget -2 readonly,fast 1,-1,1 string 1.0.0 Returns the values of several keys
mset -3 write,denyoom 1,-1,2 string 1.0.1 Sets several keys atomically
msetnx -3 write,denyoom 1,-1,2 string 1.0.1 Sets several keys if none of them exists
getset 3 write,denyoom,fast 1,1,1 string 1.0.0 Sets a key and returns its previous value
getdel 2 write,fast 1,1,1 string 6.2.0 Returns the value of a key and deletes it
getex -2 write,fast 1,1,1 string 6.2.0 Returns the value of a key and changes its TTL
append 3 write,denyoom,fast 1,1,1 string 2.0.0 Appends a string to a value
strlen 2 readonly,fast 1,1,1 string 2.2.0 Returns the length of a value
getrange 4 readonly 1,1,1 string 2.4.0 Returns a substring of a value
substr 4 readonly 1,1,1 string 1.0.0 Returns a substring of a value (alias of GETRANGE)
setrange 4 write,denyoom 1,1,1 string 2.2.0 Overwrites part of a value
incr 2 write,denyoom,fast 1,1,1 string 1.0.0 Increments an integer by 1
decr 2 write,denyoom,fast 1,1,1 string 1.0.0 Decrements an integer by 1
incrby 3 write,denyoom,fast 1,1,1 string 1.0.0 Increments an integer by a given amount
decrby 3 write,denyoom,fast 1,1,1 string 1.0.0 Decrements an integer by a given amount
incrbyfloat 3 write,denyoom,fast 1,1,1 string 2.6.0 Increments a number by a decimal amount
lcs -3 readonly 1,2,1 string 7.0.0 Finds the longest common subsequence of two values
del -2 write 1,-1,1 generic 1.0.0 Deletes keys
unlink -2 write,fast 1,-1,1 generic 4.0.0 Deletes keys
exists -2 readonly,fast 1,-1,1 generic 1.0.0 Counts the keys that exist
type 2 readonly,fast 1,1,1 generic 1.0.0 Returns the type of a value
keys 2 readonly 0,0,0 generic 1.0.0 Lists the keys that match a pattern
scan -2 readonly 0,0,0 generic 2.8.0 Iterates over keys with a cursor
randomkey 1 readonly 0,0,0 generic 1.0.0 Returns a random key
rename 3 write 1,2,1 generic 1.0.0 Renames a key
renamenx 3 write,fast 1,2,1 generic 1.0.0 Renames a key if the new name does not exist
copy -3 write,denyoom 1,2,1 generic 6.2.0 Copies a value to another key
touch -2 readonly,fast 1,-1,1 generic 3.2.1 Counts the keys that exist
dbsize 1 readonly,fast 0,0,0 server 1.0.0 Returns the number of keys
flushdb -1 write 0,0,0 server 1.0.0 Deletes all keys
flushall -1 write 0,0,0 server 1.0.0 Deletes all keys
expire -3 write,fast 1,1,1 generic 1.0.0 Sets the TTL of a key in seconds
pexpire -3 write,fast 1,1,1 generic 2.6.0 Sets the TTL of a key in milliseconds
expireat -3 write,fast 1,1,1 generic 1.2.0 Sets the expiry of a key as a Unix time in seconds
pexpireat -3 write,fast 1,1,1 generic 2.6.0 Sets the expiry of a key as a Unix time in milliseconds
ttl 2 readonly,fast 1,1,1 generic 1.0.0 Returns the TTL of a key in seconds
pttl 2 readonly,fast 1,1,1 generic 2.6.0 Returns the TTL of a key in milliseconds
expiretime 2 readonly,fast 1,1,1 generic 7.0.0 Returns the expiry of a key as a Unix time in seconds
pexpiretime 2 readonly,fast 1,1,1 generic 7.0.0 Returns the expiry of a key as a Unix time in milliseconds
persist 2 write,fast 1,1,1 generic 2.2.0 Removes the TTL of a key
object -2 - 0,0,0 generic 2.2.3 Inspects the representation of a value
object|encoding 3 readonly 2,2,1 generic 2.2.3 Returns the encoding of a value
object|freq 3 readonly 2,2,1 generic 4.0.0 Returns the access frequency of a key
object|idletime 3 readonly 2,2,1 generic 2.2.3 Returns the seconds since a key's last access
object|refcount 3 readonly 2,2,1 generic 2.2.3 Returns the reference count of a value
object|help 2 loading,stale 0,0,0 generic 6.2.0 Lists the subcommands
multi 1 noscript,loading,stale,fast,allow_busy 0,0,0 transactions 1.2.0 Starts a transaction
exec 1 noscript,loading,stale,skip_slowlog 0,0,0 transactions 1.2.0 Executes a transaction
discard 1 noscript,loading,stale,fast,allow_busy 0,0,0 transactions 2.0.0 Discards a transaction
watch -2 noscript,loading,stale,fast,allow_busy 1,-1,1 transactions 2.2.0 Aborts the next transaction if the given keys change
unwatch 1 noscript,loading,stale,fast,allow_busy 0,0,0 transactions 2.2.0 Stops watching all keys
ping -1 fast 0,0,0 connection 1.0.0 Returns PONG
echo 2 loading,stale,fast 0,0,0 connection 1.0.0 Returns the given string
hello -1 noscript,loading,stale,fast,no_auth,allow_busy 0,0,0 connection 6.0.0 Negotiates the protocol version
auth -2 noscript,loading,stale,fast,no_auth,allow_busy 0,0,0 connection 1.0.0 Authenticates the connection
select 2 loading,stale,fast 0,0,0 connection 1.0.0 Selects the database; only 0 exists
quit -1 noscript,loading,stale,fast,no_auth,allow_busy 0,0,0 connection 1.0.0 Closes the connection
reset 1 noscript,loading,stale,fast,no_auth,allow_busy 0,0,0 connection 6.2.0 Resets the connection
client -2 - 0,0,0 connection 2.4.0 Inspects and configures connections
client|getname 2 noscript,loading,stale 0,0,0 connection 2.6.9 Returns the connection's name
client|help 2 loading,stale 0,0,0 connection 5.0.0 Lists the subcommands
client|id 2 noscript,loading,stale 0,0,0 connection 5.0.0 Returns the connection's ID
client|info 2 noscript,loading,stale 0,0,0 connection 6.2.0 Describes the connection
client|list -2 admin,noscript,loading,stale 0,0,0 connection 2.4.0 Describes all connections
client|no-evict 3 admin,noscript,loading,stale 0,0,0 connection 7.0.0 Accepted for compatibility; has no effect
client|reply 3 noscript,loading,stale 0,0,0 connection 3.2.0 Turns replies on or off
client|setinfo 4 noscript,loading,stale 0,0,0 connection 7.2.0 Sets the name or version of the client library
client|setname 3 noscript,loading,stale 0,0,0 connection 2.6.9 Sets the connection's name
command -1 loading,stale 0,0,0 server 2.8.13 Describes the commands
command|count 2 loading,stale 0,0,0 server 2.8.13 Returns the number of commands
command|docs -2 loading,stale 0,0,0 server 7.0.0 Returns documentation for commands
command|getkeys -4 loading,stale 0,0,0 server 2.8.13 Extracts the keys from a command
command|help 2 loading,stale 0,0,0 server 5.0.0 Lists the subcommands
command|info -2 loading,stale 0,0,0 server 2.8.13 Describes commands
command|list -2 loading,stale 0,0,0 server 7.0.0 Lists the names of commands
info -1 loading,stale 0,0,0 server 1.0.0 Returns information and statistics about the node
config -2 - 0,0,0 server 2.0.0 Reads and changes settings
config|get -3 admin,noscript,loading,stale 0,0,0 server 2.0.0 Reads settings
config|help 2 loading,stale 0,0,0 server 5.0.0 Lists the subcommands
config|resetstat 2 admin,noscript,loading,stale 0,0,0 server 2.0.0 Resets the statistics
config|set -4 admin,noscript,loading,stale 0,0,0 server 2.0.0 Changes settings
slowlog -2 - 0,0,0 server 2.2.12 Reads and resets the slow log
slowlog|get -2 admin,loading,stale 0,0,0 server 2.2.12 Lists slow commands
slowlog|help 2 loading,stale 0,0,0 server 6.2.0 Lists the subcommands
slowlog|len 2 admin,loading,stale 0,0,0 server 2.2.12 Counts slow commands
slowlog|reset 2 admin,loading,stale 0,0,0 server 2.2.12 Clears the slow log
time 1 loading,stale,fast 0,0,0 server 2.6.0 Returns the node's time
wait 3 noscript 0,0,0 generic 3.0.0 Waits until a number of followers have stored the connection's writes
readonly 1 loading,stale,fast 0,0,0 cluster 3.0.0 Allows stale reads from a follower
readwrite 1 loading,stale,fast 0,0,0 cluster 3.0.0 Restores linearizable reads after READONLY
role 1 noscript,loading,stale,fast 0,0,0 server 2.8.12 Returns the node's role
debug -2 admin,noscript,loading,stale 0,0,0 server 1.0.0 Runs a debugging command; requires QUORUMLAB_DEBUG=1
raft -2 - 0,0,0 raft 0.1.0 Inspects and controls the Raft cluster
raft|help 2 loading,stale 0,0,0 raft 0.1.0 Lists the subcommands
raft|snapshot 2 admin,noscript 0,0,0 raft 0.1.0 Takes a snapshot on this node
raft|status 2 noscript,loading,stale 0,0,0 raft 0.1.0 Returns the role, term, leader, log indexes and members
raft|trace 3 noscript 0,0,0 raft 0.13.0 Reports the log positions of the connection's writes to the app, under the given ID
raft|transfer -2 admin,noscript 0,0,0 raft 0.1.0 Transfers leadership to the given node or the best successor
`;

function parseRow(row: string): RespCommandSpec & { subcommands: RespCommandSpec[] } {
  const [name = '', arity, flags = '', keys = '', group = '', since = '', ...summary] = row.split(' ');
  const [firstKey = 0, lastKey = 0, keyStep = 0] = keys.split(',').map(Number);
  return {
    name,
    arity: Number(arity),
    flags: flags === '-' ? [] : flags.split(','),
    firstKey,
    lastKey,
    keyStep,
    group,
    since,
    summary: summary.join(' '),
    subcommands: [],
  };
}

function parseTable(): Map<string, RespCommandSpec> {
  const commands = new Map<string, RespCommandSpec & { subcommands: RespCommandSpec[] }>();
  for (const row of TABLE.trim().split('\n')) {
    const spec = parseRow(row);
    const parent = commands.get(spec.name.split('|')[0] ?? '');
    if (parent === undefined) commands.set(spec.name, spec);
    else parent.subcommands.push(spec);
  }
  return commands;
}

/** By lower-case name, in the table's order. */
export const RESP_COMMANDS: ReadonlyMap<string, RespCommandSpec> = parseTable();

export function arityFits(spec: RespCommandSpec, argc: number): boolean {
  return spec.arity >= 0 ? argc === spec.arity : argc >= -spec.arity;
}

/** Redis's error text. */
export function arityError(spec: RespCommandSpec): string {
  return `ERR wrong number of arguments for '${spec.name}' command`;
}

/** Redis's error for an unknown subcommand or a wrong number of arguments; null when there is none. */
export function subcommandError(spec: RespCommandSpec, given: string, argc: number): string | null {
  const wanted = `${spec.name}|${given.toLowerCase()}`;
  const found = spec.subcommands.find((candidate) => candidate.name === wanted);
  if (found === undefined) {
    return `ERR unknown subcommand '${given.slice(0, 128)}'. Try ${spec.name.toUpperCase()} HELP.`;
  }
  return arityFits(found, argc) ? null : arityError(found);
}

/** Positions of the keys among `argc` arguments. */
export function keyPositions(spec: RespCommandSpec, argc: number): number[] {
  if (spec.firstKey === 0) return [];
  const last = spec.lastKey < 0 ? argc + spec.lastKey : spec.lastKey;
  const positions: number[] = [];
  for (let at = spec.firstKey; at <= last && at < argc; at += spec.keyStep) positions.push(at);
  return positions;
}

/** Returns the keys among a command's arguments. `argv` starts with the command's name in lower case. */
export function redisKeys(argv: readonly string[]): string[] {
  const spec = RESP_COMMANDS.get(argv[0] ?? '');
  return spec === undefined ? [] : keyPositions(spec, argv.length).flatMap((at) => argv[at] ?? []);
}
