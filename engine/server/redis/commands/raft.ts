// RAFT, a command that Redis does not have: the state of the cluster, snapshots, and transfer of leadership.
import { type ByteString, byteStringFromText } from '../../../protocol/bytes/byte-string.ts';
import { NOT_IN_MULTI } from '../errors.ts';
import { parseWhole } from '../numbers.ts';
import * as resp from '../reply.ts';
import type { LocalCommand, RespSession } from '../session.ts';
import { type Subcommand, withSubcommands } from './subcommands.ts';

function status({ node, version }: RespSession): ByteString {
  const { raft, nodeId, clusterId, links } = node.status();
  const number = (name: string, value: number): readonly [ByteString, ByteString] => [
    resp.bulk(name),
    resp.integer(value),
  ];
  const text = (name: string, value: string): readonly [ByteString, ByteString] => [
    resp.bulk(name),
    resp.bulk(value),
  ];
  const members = [...raft.configuration.voters, ...raft.configuration.learners].map((id) => {
    const follower = raft.progress.find((progress) => progress.id === id);
    return resp.map(
      [
        number('id', id),
        text('client', node.clientAddressOf(id) ?? ''),
        text(
          'connected',
          id === nodeId || links.some((link) => link.peer === id && link.connected) ? 'yes' : 'no',
        ),
        number('matchIndex', id === nodeId ? raft.lastIndex : (follower?.matchIndex ?? 0)),
      ],
      version,
    );
  });
  return resp.map(
    [
      number('node_id', nodeId),
      text('cluster_id', byteStringFromText(clusterId)),
      text('role', raft.role),
      number('currentTerm', raft.currentTerm),
      number('leader_id', raft.leaderId),
      text('leader', node.clientAddressOf(raft.leaderId) ?? ''),
      number('commitIndex', raft.commitIndex),
      number('lastApplied', raft.lastApplied),
      number('lastIndex', raft.lastIndex),
      [resp.bulk('members'), resp.array(members)],
    ],
    version,
  );
}

/** Replies when the node has finished the action, or could not do it. `done`: resolves to the reply. */
function act(
  session: RespSession,
  action: Parameters<RespSession['node']['act']>[0],
  done: () => Promise<ByteString>,
): ByteString | null {
  if (session.isExecuting) return NOT_IN_MULTI;
  const slot = session.reserve(0);
  session.pauseUntilReplied(slot);
  session.node
    .act(action)
    .then(done)
    .then(
      (reply) => session.reply(slot, reply),
      (reason: unknown) =>
        session.reply(slot, resp.error(`ERR ${reason instanceof Error ? reason.message : reason}`)),
    );
  return null;
}

const transfer: Subcommand = (argv, session) => {
  const target = argv[2] === undefined ? 0 : parseWhole(argv[2]);
  if (target === null || argv.length > 3) return resp.error('ERR the node ID must be an integer');
  const action = target === 0 ? ({ kind: 'stepDown' } as const) : ({ kind: 'stepDown', target } as const);
  return act(session, action, () => transferEnded(session.node));
};

const trace: Subcommand = (argv, session) => {
  const traceId = parseWhole(argv[2] ?? '');
  if (traceId === null) return resp.error('ERR the trace ID must be an integer');
  session.traceId = traceId;
  session.connection.markAsApp();
  return resp.OK;
};

const POLL_MS = 20;
const ELECTION_MS_MAX = 10_000;

/** Another node campaigns within an election timeout, or the leader goes on. It has taken over only when it is followed. */
async function transferEnded({ raft, clock }: RespSession['node']): Promise<ByteString> {
  const until = clock.now() + ELECTION_MS_MAX;
  while (raft.isTransferring || (raft.leaderId === 0 && clock.now() < until))
    await new Promise<void>((done) => void clock.after(POLL_MS, done));
  if (raft.role === 'leader')
    return resp.error('ERR leadership transfer timed out; this node is still the leader');
  return raft.leaderId === 0
    ? resp.error('ERR this node stepped down, but no new leader is known yet')
    : resp.OK;
}

export const RAFT_COMMAND: Readonly<Record<string, LocalCommand>> = {
  raft: withSubcommands('raft', {
    snapshot: (_argv, session) => act(session, { kind: 'snapshot' }, async () => resp.OK),
    status: (_argv, session) => status(session),
    trace,
    transfer,
  }),
};
