// Commands about the node: INFO, CONFIG, SLOWLOG, TIME, WAIT, ROLE and DEBUG.

import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import { addressParts } from '../../../protocol/control/member-address.ts';
import { NOT_IN_MULTI, NOT_INTEGER, SYNTAX_ERROR } from '../errors.ts';
import { parseWhole } from '../numbers.ts';
import { connectedFollowers, isLeaderLinkUp } from '../replication.ts';
import * as resp from '../reply.ts';
import type { LocalCommand, RespSession } from '../session.ts';
import { infoText } from './info.ts';
import { withSubcommands } from './subcommands.ts';

function local(run: LocalCommand['run']): LocalCommand {
  return { kind: 'local', run };
}

const config = withSubcommands('config', {
  get: (argv, { node, version }) =>
    resp.map(
      node.settings.get(argv.slice(2)).map(([name, value]) => [resp.bulk(name), resp.bulk(value)] as const),
      version,
    ),
  set(argv, { node }) {
    if (argv.length % 2 !== 0) return resp.error("ERR wrong number of arguments for 'config|set' command");
    const failure = node.settings.set(argv.slice(2));
    return failure === null ? resp.OK : resp.error(`ERR ${failure}`);
  },
  resetstat(_argv, { node }) {
    node.statsResetAt = node.statTotals();
    return resp.OK;
  },
});

const slowlog = withSubcommands('slowlog', {
  get(argv, { node }) {
    const count = parseWhole(argv[2] ?? '10');
    if (count === null) return NOT_INTEGER;
    if (count < -1) return resp.error('ERR count should be greater than or equal to -1');
    return node.slowLog.reply(count);
  },
  len: (_argv, { node }) => resp.integer(node.slowLog.length),
  reset(_argv, { node }) {
    node.slowLog.clear();
    return resp.OK;
  },
});

/** Reports the leader as a master with its connected followers, and any other node as a replica. */
function role({ node }: RespSession): ByteString {
  const status = node.status();
  const { raft } = status;
  if (raft.role === 'leader') {
    const followers = connectedFollowers(status).map(({ id, matchIndex }) => {
      const { host, port } = addressParts(node.clientAddressOf(id) ?? ':0');
      return resp.bulks([host, String(port), String(matchIndex)]);
    });
    return resp.array([resp.bulk('master'), resp.integer(raft.commitIndex), resp.array(followers)]);
  }
  const leader = raft.leaderId === 0 ? null : node.clientAddressOf(raft.leaderId);
  const { host, port } = addressParts(leader ?? ':0');
  return resp.array([
    resp.bulk('slave'),
    resp.bulk(host),
    resp.integer(port),
    resp.bulk(isLeaderLinkUp(status, node.config.electionTimeoutMs[1]) ? 'connected' : 'connect'),
    resp.integer(node.keyspace.lastApplied),
  ]);
}

function time({ node }: RespSession): ByteString {
  const now = node.wallTime();
  const seconds = Math.floor(now / 1000);
  return resp.bulks([String(seconds), String(Math.floor((now - seconds * 1000) * 1000))]);
}

/** Bounded because a blocked node cannot notice that its parent process has exited. */
const SLEEP_MS_MAX = 60_000;

/** Executes DEBUG SLEEP, which stalls the whole node as it does in Redis. */
function debug(argv: readonly ByteString[], session: RespSession): ByteString {
  if (!session.node.process.allowsDebug) {
    return resp.error(
      'ERR DEBUG command not allowed. To enable it for testing, start the node with QUORUMLAB_DEBUG=1',
    );
  }
  if (session.isExecuting) return NOT_IN_MULTI;
  const seconds = Number(argv[2]);
  if (argv[1]?.toLowerCase() !== 'sleep' || !(seconds >= 0) || argv.length !== 3) return SYNTAX_ERROR;
  session.node.process.block(Math.min(seconds * 1000, SLEEP_MS_MAX));
  return resp.OK;
}

export const SERVER_COMMANDS: Readonly<Record<string, LocalCommand>> = {
  info: local((argv, session) => resp.verbatim('txt', infoText(session, argv.slice(1)), session.version)),
  config,
  slowlog,
  time: local((_argv, session) => time(session)),
  wait: local((argv, session) => session.node.waits.run(argv, session)),
  role: local((_argv, session) => role(session)),
  debug: local(debug),
};
