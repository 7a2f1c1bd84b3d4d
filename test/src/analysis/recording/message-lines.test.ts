// Messages that others tell by ids are the messages of the diagram.
import { expect, it } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { messagesIn } from '../../../../src/analysis/timeline/messages.ts';
import { messageWords } from '../../../../src/drawings/diagram/message-text.ts';
import { Playback } from '../../../../src/playback/playback.ts';

it('sent, received, answered and lost', () => {
  const lines = [
    { tape: 1, nodes: ['a', 'b'] },
    { t: 1, n: 'a', send: 7, to: 'b', type: 'RequestVote', body: { term: 3, names: 'left out' } },
    { t: 2, n: 'b', recv: 7 },
    { t: 4, n: 'a', reply: 7, body: { term: 3, voteGranted: true } },
    { t: 5, n: 'a', send: 'x', to: 'b', type: 'Gossip' },
    { t: 6, lost: 'x' },
    { t: 7, n: 'b', recv: 'nobody sent this' },
  ];
  const { items } = new Playback(readTape(lines.map((line) => JSON.stringify(line)).join('\n')));
  const [from, to] = [1, 2];
  expect(messagesIn(items)).toMatchObject([
    { type: 'RequestVote', term: 3, body: { term: 3 }, from, to, sentAt: 1, receivedAt: 2, lost: false },
    {
      ...{ type: 'RequestVoteResponse', term: 3, body: { term: 3, voteGranted: true } },
      ...{ from: to, to: from, sentAt: null, receivedAt: 4, lost: false },
    },
    { type: 'Gossip', term: 0, body: {}, from, to, sentAt: 5, receivedAt: 6, lost: true },
  ]);
});

it('equal messages are told apart by their ids, also when they overtake each other', () => {
  const send = (t: number, id: number) => ({ t, n: 'a', send: id, to: 'b', type: 'Ping' });
  const lines = [
    ...[{ tape: 1, nodes: ['a', 'b'] }, send(10, 1), send(20, 2), send(30, 3), send(40, 4)],
    ...[
      { t: 50, n: 'b', recv: 3 },
      { t: 60, n: 'b', recv: 1 },
      { t: 70, lost: 2 },
    ],
  ];
  const { items } = new Playback(readTape(lines.map((line) => JSON.stringify(line)).join('\n')));
  expect(messagesIn(items).map(({ sentAt, receivedAt, lost }) => [sentAt, receivedAt, lost])).toEqual([
    [10, 60, false],
    [20, 70, true],
    [30, 50, false],
    [40, null, false],
  ]);
});

it.each<[type: string, body: object, words: string]>([
  ['RequestVote', { Term: 4 }, 'RequestVote, term 4'],
  ['RequestVote', {}, 'RequestVote'],
  ['RequestVoteResponse', { VoteGranted: true }, 'Vote granted'],
  ['RequestVoteResponse', {}, 'RequestVoteResponse'],
  ['AppendEntries', { PrevLogIndex: 6, Entries: [{}, {}] }, 'AppendEntries, 7–8'],
  ['AppendEntries', { prevLogIndex: 6, entries: [] }, 'AppendEntries, probe at 6'],
  ['AppendEntries', { entries: 2 }, 'AppendEntries, 2 entries'],
  ['AppendEntries', { Entries: null }, 'AppendEntries'],
  ['AppendEntriesResponse', { Success: true }, 'ack'],
  ['AppendEntriesResponse', { success: true, matchIndex: 8 }, 'ack 8'],
  ['AppendEntriesResponse', { success: false }, 'Rejected'],
])('%s %j says no more than is known', (type, body, words) => {
  const rows = [
    { tape: 1, nodes: ['1', '2'] },
    { t: 1, n: '1', send: 1, to: '2', type, body },
  ];
  const { items } = new Playback(readTape(rows.map((row) => JSON.stringify(row)).join('\n')));
  expect(messagesIn(items).map(messageWords)).toEqual([words]);
});

it('two nodes may use the same id', () => {
  const lines = [
    { tape: 1, nodes: ['1', '2', '3'] },
    { t: 1, n: '1', send: 7, to: '2', type: 'Ping' },
    { t: 2, n: '2', send: 7, to: '3', type: 'Gossip' },
    { t: 3, n: '2', recv: 7 },
    { t: 4, n: '1', reply: 7 },
  ];
  const { items } = new Playback(readTape(lines.map((line) => JSON.stringify(line)).join('\n')));
  expect(messagesIn(items)).toMatchObject([
    { type: 'Ping', from: 1, to: 2, receivedAt: 3 },
    { type: 'Gossip', from: 2, to: 3, receivedAt: null },
    { type: 'PingResponse', from: 2, to: 1 },
  ]);
});
