// Elections as etcd's log tells them. The lines are those of etcd 3.4.23, without what is not read.
import { expect, test } from 'vitest';
import { EtcdLog } from '../../../../../src/addons/etcd/node/log-events.ts';

const IDS: Readonly<Record<string, number>> = { bb7d: 1, e285: 2, '4999': 3 };

function read(own: number, lines: readonly string[]) {
  const log = new EtcdLog(own, (id) => IDS[id] ?? 0);
  const events = lines.flatMap((msg) => {
    const line = JSON.stringify({ ts: '2026-12-17T21:24:16.125Z', caller: 'raft/raft.go:929', msg });
    return log.read(line)?.events ?? [];
  });
  return { log, events };
}

test('a member asks, is elected and leads', () => {
  const { log, events } = read(3, [
    'raft.node: 4999 elected leader bb7d at term 2',
    '4999 is starting a new election at term 2',
    '4999 became candidate at term 3',
    '4999 received MsgVoteResp from 4999 at term 3',
    '4999 [logterm: 2, index: 11] sent MsgVote request to bb7d at term 3',
    '4999 [logterm: 2, index: 11] sent MsgVote request to e285 at term 3',
    'raft.node: 4999 lost leader bb7d at term 3',
    '4999 received MsgVoteResp from e285 at term 3',
    '4999 became leader at term 3',
    'raft.node: 4999 elected leader 4999 at term 3',
  ]);
  expect(events.filter(({ type }) => type !== 'messages')).toMatchObject([
    { type: 'leaderChanged', term: 2, leaderId: 1 },
    { type: 'roleChanged', from: 'follower', to: 'candidate', term: 3 },
    { type: 'electionStarted', term: 3, preVote: false, logEnd: { index: 11, term: 2 } },
    { type: 'leaderChanged', term: 3, leaderId: 0 },
    { type: 'roleChanged', from: 'candidate', to: 'leader', term: 3 },
    { type: 'leaderElected', term: 3, leaderId: 3, votes: [3, 2] },
  ]);
  expect(log).toMatchObject({ role: 'leader', term: 3, leaderId: 3 });
});

test('both ends of a vote tell the same messages', () => {
  const asker = read(3, [
    '4999 [logterm: 2, index: 11] sent MsgVote request to e285 at term 3',
    '4999 received MsgVoteResp from e285 at term 3',
  ]);
  const voter = read(2, [
    'e285 [logterm: 2, index: 11, vote: 0] cast MsgVote for 4999 [logterm: 2, index: 11] at term 3',
  ]);
  const messagesOf = ({ events }: typeof asker) =>
    events
      .flatMap((event) => (event.type === 'messages' ? event.messages : []))
      .map(({ type, body }) => ({ type, body }));
  expect(messagesOf(asker)).toEqual([
    { type: 'RequestVote', body: { lastLogIndex: 11, lastLogTerm: 2 } },
    { type: 'RequestVoteResponse', body: { voteGranted: true } },
  ]);
  expect(messagesOf(voter)).toEqual(messagesOf(asker));
});

test('a refusal says why, and a pre-vote is about the next term', () => {
  const { events } = read(1, [
    'bb7d [logterm: 2, index: 38, vote: 4999] ignored MsgPreVote from e285 [logterm: 2, index: 38] at term 2: lease is not expired (remaining ticks: 1)',
  ]);
  expect(events[0]).toMatchObject({ type: 'voteCast', term: 3, candidate: 2, preVote: true, granted: false });
  expect(events[0]).toHaveProperty('reason', expect.stringContaining('heard from the leader'));
});

test('what is no line of the log tells nothing', () => {
  const { log } = read(1, []);
  expect([log.read('usage: etcd [flags]'), log.read('{"msg":"starting etcd server"}')]).toEqual([null, null]);
});

test('a leader without a majority and a chosen successor are told as those of our own nodes', () => {
  const { events } = read(3, [
    '4999 [term 2] received MsgTimeoutNow from bb7d and starts an election to get leadership.',
    '4999 became candidate at term 3',
    '4999 [logterm: 2, index: 11] sent MsgVote request to bb7d at term 3',
    '4999 became leader at term 3',
    '4999 stepped down to follower since quorum is not active',
    '4999 became follower at term 3',
    '4999 became candidate at term 4',
    '4999 [logterm: 3, index: 12] sent MsgVote request to bb7d at term 4',
  ]);
  expect(events.filter(({ type }) => type === 'electionStarted' || type === 'quorumLost')).toMatchObject([
    { type: 'electionStarted', rule: 'E10' },
    { type: 'quorumLost', term: 3, active: [] },
    { type: 'electionStarted', rule: '' },
  ]);
});

test('each round of pre-votes is an event, and a refusal has its reason and the term that was asked for', () => {
  const round = [
    '4999 became pre-candidate at term 7',
    '4999 [logterm: 2, index: 11] sent MsgPreVote request to bb7d at term 7',
    '4999 [logterm: 2, index: 11] sent MsgPreVote request to e285 at term 7',
  ];
  expect(read(3, [...round, ...round]).events.filter(({ type }) => type === 'electionStarted')).toHaveLength(
    2,
  );
  const { events } = read(1, [
    'bb7d [logterm: 2, index: 11, vote: bb7d] rejected MsgPreVote from 4999 [logterm: 2, index: 11] at term 8',
    'bb7d [logterm: 2, index: 11, vote: bb7d] rejected MsgVote from 4999 [logterm: 2, index: 11] at term 8',
    'bb7d [logterm: 2, index: 12, vote: 0] rejected MsgPreVote from 4999 [logterm: 2, index: 11] at term 7',
  ]);
  expect(events.filter(({ type }) => type === 'voteCast')).toMatchObject([
    { term: 8, rule: 'E6' },
    {
      term: 8,
      rule: 'E3',
      reason: 'already voted for n1 in this term',
      cause: { code: 'alreadyVoted', votedFor: 1 },
    },
    { term: 8, rule: 'E5' },
  ]);
});

const SHUTDOWN = { msg: 'received signal; shutting down' };

test.each([
  ['terminated', 'SIGTERM', '2026-12-17T21:24:16.125Z'],
  // etcd 3.5 and 3.6 write microseconds.
  ['interrupt', 'SIGINT', '2026-12-18T02:54:16.125045+0530'],
])('the signal "%s" starts one shutdown, at the time of its line', (signal, reason, ts) => {
  const { log } = read(1, []);
  expect(log.read(JSON.stringify({ ...SHUTDOWN, signal, ts }))).toEqual({
    at: Date.UTC(2026, 11, 17, 21, 24, 16, 125),
    events: [{ type: 'stopping', reason }],
  });
  expect(log.beginShutdown('SIGTERM')).toEqual([]);
});

test.each(['null', '{"msg":1,"peer-id":"e285"}', JSON.stringify(SHUTDOWN).slice(0, -1)])(
  'the unexpected line %s is ignored',
  (line) => {
    expect(read(1, []).log.read(line)).toBeNull();
  },
);

test('a line without a valid time is dated to its arrival', () => {
  const before = Date.now();
  expect(read(1, []).log.read(JSON.stringify({ ...SHUTDOWN, ts: 'now' }))?.at).toBeGreaterThanOrEqual(before);
});
