// @vitest-environment node
// The feed's sentences: plain words, the rule beside them, and nothing left of the machine's names.
import { expect, test } from 'vitest';
import type { FeedEvent, FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { isEcho, sentenceOf, withoutFileOffsets } from '../../../../../src/renderer/model/text/events.ts';
import { failoverOf, killed, START } from '../../sample-view.ts';

const logEnd = { index: 9, term: 1 };

function said(event: FeedEvent): FeedItem {
  return { id: 1, at: START, source: 'node', nodeId: 1, event };
}

test('a vote says who, for whom, why, and under which rule', () => {
  const sentence = sentenceOf(
    said({
      type: 'voteCast',
      term: 7,
      candidate: 2,
      preVote: false,
      granted: true,
      logEnd,
      candidateLogEnd: logEnd,
      reason: 'its log is up to date',
      rule: '[E3]',
    }),
  );
  expect(sentence).toEqual({
    text: 'Granted its vote to n2 for term 7: its log is up to date',
    kind: 'vote',
    tone: 'plain',
    rule: 'E3',
  });
});

test('a recorded reason is reworded for display, and an unknown reason is kept', () => {
  const text = (reason: string, cause?: { code: 'electionTimeout' }) =>
    sentenceOf(said({ type: 'electionStarted', term: 2, preVote: true, logEnd, reason, cause, rule: 'E2' }))
      .text;
  expect(text('heard from no leader for an election timeout', { code: 'electionTimeout' })).toBe(
    'Requested pre-votes for term 2: its election timer expired',
  );
  expect(text('tick $1')).toBe('Requested pre-votes for term 2: tick $1');
});

test('an election names its voters in order', () => {
  const sentence = sentenceOf(
    said({ type: 'leaderElected', term: 9, leaderId: 3, votes: [3, 1], rule: 'E4' }),
  );
  expect(sentence.text).toBe('Elected leader of term 9 with votes from n1 and n3');
  expect(sentence.tone).toBe('good');
});

test('a killed process says why it ended', () => {
  const item: FeedItem = { id: 1, at: START, source: 'process', nodeId: 2, process: killed(2) };
  expect(sentenceOf(item)).toMatchObject({
    text: 'Process exited: killed by SIGKILL',
    tone: 'bad',
    kind: 'process',
  });
});

test('a failover tells the gap that clients saw, and while it lasts that they cannot write', () => {
  const failover = failoverOf();
  const over: FeedItem = { id: 1, at: START, source: 'failover', nodeId: null, failover };
  expect(sentenceOf(over).text).toBe('Writable again after 184 ms. n2 is the leader in term 5');
  const open: FeedItem = { ...over, failover: { ...failover, gapMs: null, toLeader: null, toTerm: null } };
  expect(sentenceOf(open)).toMatchObject({
    tone: 'bad',
    text: expect.stringContaining('Writes are unavailable'),
  });
  const quiet: FeedItem = { ...over, failover: { ...failover, measuredFrom: 'loss' } };
  expect(sentenceOf(quiet).text).toMatch(/^No leader could accept writes for 184 ms\./);
});

test('faults are told in words, and so is their end', () => {
  const faults = {
    disk: [{ id: 'a', operations: ['sync'], effect: { kind: 'error', code: 'EIO' }, countMax: 1 }],
    links: [{ id: 'b', peer: 3, direction: 'outbound', effect: { kind: 'delay', delayMs: 80, jitterMs: 0 } }],
  } as const;
  expect(sentenceOf(said({ type: 'faultsChanged', faults })).text).toBe(
    'Active faults: fsync fails with EIO, once; link to n3 slowed by 80 ms',
  );
  expect(sentenceOf(said({ type: 'faultsChanged', faults: { disk: [], links: [] } })).tone).toBe('good');
});

test('every event of the contract has a sentence', () => {
  const reason = 'because';
  const rule = 'E1';
  const events: FeedEvent[] = [
    { type: 'roleChanged', term: 2, from: 'follower', to: 'candidate', leaderId: 0, reason, rule },
    { type: 'electionStarted', term: 2, preVote: true, logEnd, reason, rule },
    {
      ...{ type: 'voteCast', term: 2, candidate: 1, preVote: true, granted: false, reason, rule },
      ...{ logEnd, candidateLogEnd: logEnd },
    },
    { type: 'leaderElected', term: 2, leaderId: 1, votes: [1, 2], rule },
    { type: 'leaderChanged', term: 2, leaderId: 0, rule },
    { type: 'logTruncated', term: 2, fromIndex: 5, toIndex: 9, rule },
    { type: 'quorumLost', term: 2, active: [1], rule },
    { type: 'transferStarted', term: 2, target: 3, rule },
    { type: 'transferEnded', term: 2, target: 3, completed: false, rule },
    { type: 'started', clientAddress: '', peerAddress: '', lastIndex: 9, recoveryMs: 3 },
    { type: 'recovery', message: 'cut a torn tail', lostBytes: 12, rule: 'W4' },
    { type: 'stopping', reason },
    { type: 'diskFailed', operation: 'sync', code: 'EIO', message: 'injected', rule: 'W2' },
    { type: 'alarmRaised', alarm: 'noQuorum', message: reason },
    { type: 'alarmCleared', alarm: 'noQuorum' },
    { type: 'faultsChanged', faults: { disk: [], links: [] } },
    { type: 'peerConnected', peer: 2 },
    { type: 'peerDisconnected', peer: 2, reason },
  ];
  for (const event of events) {
    const { text } = sentenceOf(said(event));
    expect(text, event.type).toMatch(/^[A-Z]/);
    expect(text, event.type).not.toMatch(/undefined|null|\[object|: $|PreVote|RequestVote|noQuorum/);
  }
});

test('a leader that counts only itself is answered by nobody', () => {
  const lost = { type: 'quorumLost', term: 2, rule: 'E8' } as const;
  expect(sentenceOf(said({ ...lost, active: [2] })).text).toMatch(/: lost contact with all followers$/);
  expect(sentenceOf(said({ ...lost, active: [2, 1] })).text).toMatch(
    /: lost contact with the majority \(only n1 responded\)$/,
  );
});

test('a role that another event announces is an echo; falling back to follower is news', () => {
  const role = { type: 'roleChanged', term: 2, leaderId: 0, reason: '', rule: 'E2' } as const;
  expect(isEcho(said({ ...role, from: 'candidate', to: 'leader' }))).toBe(true);
  expect(isEcho(said({ ...role, from: 'leader', to: 'follower' }))).toBe(false);
});

test('an event of a later version is named, and breaks nothing', () => {
  const sentence = sentenceOf(said({ type: 'tuned', term: 9 } as unknown as FeedEvent));
  expect(sentence.text).toBe('Reported the event "tuned", which this version does not support');
});

test('the event log omits file offsets and keeps the punctuation', () => {
  expect(withoutFileOffsets('Truncated 9 bytes at offset 4096 of wal/0001.wal. Done')).toBe(
    'Truncated 9 bytes. Done',
  );
});
