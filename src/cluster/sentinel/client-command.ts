// The CLIENT command of the Sentinel, with the replies and errors of Redis 7.0.
import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import { nameRefusal } from '../../../engine/server/redis/commands/connection.ts';
import { SYNTAX_ERROR } from '../../../engine/server/redis/errors.ts';
import { parseInt64 } from '../../../engine/server/redis/numbers.ts';
import * as resp from '../../../engine/server/redis/reply.ts';
import type { Arity } from './sentinel-replies.ts';

/** A connection as CLIENT reports it. Times are those of the monitor's clock. */
export interface SentinelClient {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAt: number;
  readonly lastCommandAt: number;
  readonly lastCommand: string;
  readonly version: resp.RespVersion;
  readonly channelCount: number;
  readonly patternCount: number;
  readonly isOpen: boolean;
  name: ByteString;
  close(): void;
  closeAfterReply(): void;
}

/** A test that selects clients, or an error reply. */
type Filter = ((client: SentinelClient) => boolean) | ByteString;

export const CLIENT_ARITIES = new Map<string, Arity>([
  ['getname', 0],
  ['help', 0],
  ['id', 0],
  ['info', 0],
  ['kill', { min: 1 }],
  ['list', { min: 0 }],
  ['no-evict', 1],
  ['setinfo', 2],
  ['setname', 1],
]);
const HELP = [
  'CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  ...[...CLIENT_ARITIES.keys()].map((name) => name.toUpperCase()),
];
const CLIENT_TYPES = ['normal', 'master', 'replica', 'slave', 'pubsub'];

/** Executes a CLIENT command that has passed `arityError`. The arguments start with the subcommand. */
export function clientReply(
  caller: SentinelClient,
  clients: Iterable<SentinelClient>,
  [subcommand = '', ...args]: readonly ByteString[],
  now: number,
): ByteString {
  const [argument = ''] = args;
  const open = () => [...clients].filter(({ isOpen }) => isOpen);
  const lines = (listed: SentinelClient[]) =>
    resp.verbatim('txt', listed.map((client) => describe(client, now)).join(''), caller.version);
  switch (subcommand.toLowerCase()) {
    case 'id':
      return resp.integer(caller.id);
    case 'getname':
      return resp.bulkOrNull(caller.name === '' ? null : caller.name, caller.version);
    case 'setname': {
      const error = nameRefusal('Client names', argument);
      if (error === null) caller.name = argument;
      return error ?? resp.OK;
    }
    case 'info':
      return lines([caller]);
    case 'list': {
      const filter = listFilter(args);
      return typeof filter === 'string' ? filter : lines(open().filter(filter));
    }
    case 'kill':
      return kill(caller, open(), args);
    case 'no-evict':
      return /^o(n|ff)$/i.test(argument) ? resp.OK : SYNTAX_ERROR;
    case 'setinfo':
      // Redis 7.2 added this subcommand, and libraries send it when they connect.
      return resp.OK;
    default:
      return resp.array(HELP.map(resp.simple));
  }
}

function isSubscriber({ channelCount, patternCount }: SentinelClient): boolean {
  return channelCount + patternCount > 0;
}

/** Returns one line of CLIENT LIST, without Redis's fields for buffers and file descriptors. */
function describe(client: SentinelClient, now: number): string {
  const fields = {
    id: client.id,
    addr: client.address,
    laddr: client.localAddress,
    name: client.name,
    age: Math.floor((now - client.connectedAt) / 1000),
    idle: Math.floor((now - client.lastCommandAt) / 1000),
    flags: isSubscriber(client) ? 'P' : 'N',
    db: 0,
    sub: client.channelCount,
    psub: client.patternCount,
    multi: -1,
    cmd: client.lastCommand,
    user: 'default',
    resp: client.version,
  };
  const pairs = Object.entries(fields).map(([field, value]) => `${field}=${value}`);
  return `${pairs.join(' ')}\n`;
}

function typeFilter(given: ByteString): Filter {
  const type = given.toLowerCase();
  if (!CLIENT_TYPES.includes(type)) return resp.error(`ERR Unknown client type '${given}'`);
  return (client) => type === (isSubscriber(client) ? 'pubsub' : 'normal');
}

function listFilter([option, ...values]: readonly ByteString[]): Filter {
  if (option === undefined) return () => true;
  if (option.toLowerCase() === 'type' && values.length === 1) return typeFilter(values[0] ?? '');
  if (option.toLowerCase() !== 'id' || values.length === 0) return SYNTAX_ERROR;
  const ids = values.map((value) => parseInt64(value));
  return ids.includes(null) ? resp.error('ERR Invalid client ID') : ({ id }) => ids.includes(BigInt(id));
}

function killFilter(option: string, value: ByteString, caller: SentinelClient): Filter {
  switch (option) {
    case 'id': {
      const wanted = parseInt64(value) ?? 0n;
      return wanted < 1n
        ? resp.error('ERR client-id should be greater than 0')
        : ({ id }) => BigInt(id) === wanted;
    }
    case 'type':
      return typeFilter(value);
    case 'addr':
      return ({ address }) => address === value;
    case 'laddr':
      return ({ localAddress }) => localAddress === value;
    case 'user':
      return value === 'default' ? () => true : resp.error(`ERR No such user '${value}'`);
    case 'skipme':
      if (!/^(yes|no)$/i.test(value)) return SYNTAX_ERROR;
      return (client) => client !== caller || value.toLowerCase() === 'no';
    default:
      return SYNTAX_ERROR;
  }
}

/** Closes the client with one address, or all clients that match pairs of filters and values. */
function kill(caller: SentinelClient, clients: SentinelClient[], args: readonly ByteString[]): ByteString {
  const isAddress = args.length === 1;
  const pairs = isAddress ? ['skipme', 'no', 'addr', ...args] : ['skipme', 'yes', ...args];
  // The last value of a repeated filter applies.
  const matches = new Map<string, SentinelClient[]>();
  for (let at = 0; at < pairs.length; at += 2) {
    const [option = '', value] = pairs.slice(at, at + 2);
    const filter = value === undefined ? SYNTAX_ERROR : killFilter(option.toLowerCase(), value, caller);
    if (typeof filter === 'string') return filter;
    matches.set(option.toLowerCase(), clients.filter(filter));
  }
  const selected = clients.filter((client) => [...matches.values()].every((list) => list.includes(client)));
  for (const client of selected) {
    if (client === caller) client.closeAfterReply();
    else client.close();
  }
  if (!isAddress) return resp.integer(selected.length);
  return selected.length > 0 ? resp.OK : resp.error('ERR No such client');
}
