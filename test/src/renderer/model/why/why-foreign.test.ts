// Why? on tapes that other programs have written.
import { expect, test } from 'vitest';
import { readTape } from '../../../../../src/analysis/recording/reader.ts';
import { episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { Playback } from '../../../../../src/playback/playback.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';

const BEGIN = [
  { tape: 1, nodes: ['1', '2', '3'] },
  { t: 0, n: '1', term: 3, role: 'leader', vote: '1', log: [[1, 3]], last: 12 },
  { t: 0, n: '2', term: 3, vote: '1', log: [[1, 3]], last: 10 },
  { t: 0, n: '3', term: 3, vote: '1', log: [[1, 3]], last: 12 },
];

function playbackOf(lines: readonly object[]): Playback {
  return new Playback(readTape(lines.map((line) => JSON.stringify(line)).join('\n')));
}

/** Of the last election. */
function cardOf(lines: readonly object[]) {
  const playback = playbackOf(lines);
  const episodes = episodesOf(playback.viewAt(playback.to).feed);
  const episode = episodes.findLast(({ kind }) => kind === 'election');
  const context = { episodes, standstill: null, experiment: null, broken: null };
  const card = episode && explain({ episode, item: null }, context);
  return { ...card, steps: card?.steps.map(({ text }) => text) };
}

function asks(t: number, n: string, to: string, term: number, lastLogIndex: number) {
  return { t, n, send: t, to, type: 'RequestVote', body: { term, lastLogIndex, lastLogTerm: 3 } };
}

const REFUSED_THEN_ELECTED = [
  ...BEGIN,
  { t: 1000, n: '2', fault: 'slow disk' },
  { t: 2000, n: '2', fault: 'slow disk', over: true },
  { t: 2500, action: 'started the load' },
  { t: 5000, n: '1', fault: 'cut from n2 and n3' },
  { t: 8000, n: '2', term: 4, role: 'candidate' },
  asks(8001, '2', '3', 4, 10),
  { t: 8002, n: '3', recv: 8001, term: 4 },
  { t: 8003, n: '2', reply: 8001, body: { term: 4, voteGranted: false } },
  { ...asks(8100, '3', '2', 5, 12), term: 5, role: 'candidate' },
  { t: 8101, n: '2', recv: 8100, term: 5, role: 'follower', vote: '3' },
  { t: 8102, n: '3', reply: 8100, body: { term: 5, VoteGranted: true }, role: 'leader' },
];

test('who asked, who refused because of which entry, the votes, and the fault that was not over', () => {
  expect(cardOf(REFUSED_THEN_ELECTED)).toMatchObject({
    question: 'Why is n3 the leader, and not n2?',
    answer: 'n3 had 2 entries, which n2 lacked.',
    steps: [
      '“cut from n2 and n3”',
      'n2 requested votes in term 4, with a log up to entry 10. n3 rejected the request: n2’s log ends with entry 10 of term 3, behind the voter’s entry 12 of term 3.',
      'n3 requested votes in term 5, with a log up to entry 12. n2 voted for it: its own log ends with entry 10, so it has no entry that n3 lacks.',
      'n3 received a majority of the votes (n2 and n3) and became the leader of term 5.',
    ],
  });
});

test('a reader that begins in the middle of an election tells the same', () => {
  const [header = {}] = BEGIN;
  const frame = playbackOf(REFUSED_THEN_ELECTED).viewAt(8101);
  const underWay = [[8100, { type: 'RequestVote', term: 5, body: {}, from: 3, to: 2 }]];
  const rest = [header, { t: 8101, frame, underWay }, ...REFUSED_THEN_ELECTED.slice(-1)];
  expect(cardOf(rest)).toEqual(cardOf(REFUSED_THEN_ELECTED));
});

test('a vote for a log that is behind is told as what it is', () => {
  const card = cardOf([
    ...BEGIN,
    { ...asks(8000, '2', '3', 4, 10), term: 4, role: 'candidate' },
    {
      t: 8001,
      n: '3',
      send: 'yes',
      to: '2',
      type: 'RequestVoteResponse',
      body: { term: 4, voteGranted: true },
    },
    { t: 8002, n: '2', recv: 'yes', role: 'leader' },
  ]);
  expect(card.answer).toBe('n3 voted for it, although its own log was more up to date. Raft forbids that.');
  expect(card.steps?.[0]).toContain('n3 voted for it, which Raft forbids: n2’s log ends with entry 10');
  expect(card.otherwise).toBeNull();
});

test.each([
  ['is told', { recv: 8000 }],
  ['is not told', {}],
])('a vote is not judged by a log that came after it, where the arrival of the question %s', (_, arrival) => {
  const card = cardOf([
    ...BEGIN,
    { ...asks(8000, '2', '3', 4, 12), term: 4, role: 'candidate', last: 12 },
    { t: 8001, n: '3', ...arrival, term: 4 },
    { t: 8003, n: '3', last: 13 },
    { t: 8004, n: '2', reply: 8000, body: { term: 4, voteGranted: true }, role: 'leader' },
  ]);
  expect(card.steps?.join()).toContain('n3 voted for it');
  expect(card.steps?.join()).not.toContain('forbids');
});

test('so is a leader that was refused', () => {
  const card = cardOf([
    ...BEGIN,
    { ...asks(8000, '3', '2', 4, 12), term: 4, role: 'candidate' },
    { t: 8001, n: '3', reply: 8000, body: { term: 4, voteGranted: false }, role: 'leader' },
  ]);
  expect(card.answer).toMatch(/^The recording shows no majority for n3: it had no vote but its own\./);
  expect(card.otherwise).toBeNull();
});

test('nothing is said of logs, answers and majorities that the tape does not show', () => {
  const begin = [
    { tape: 1, nodes: ['1', '2', '3', '4', '5'] },
    ...['1', '2', '3'].map((n) => ({ t: 0, n, term: 3, role: n === '1' ? 'leader' : 'follower' })),
  ];
  const elected = { t: 8010, n: '2', term: 4, role: 'leader' };
  const voted = cardOf([...begin, { t: 8000, n: '3', term: 4, vote: '2' }, elected]);
  expect(voted.answer).toMatch(
    /^The recording shows no majority for n2: it had only the votes of itself and n3\./,
  );
  expect(voted.steps).toEqual([
    'n2 requested votes in term 4. n3 voted for it.',
    'n2 became the leader of term 4.',
  ]);
  const question = { t: 8000, n: '2', send: 1, to: '3', type: 'RequestVote', body: { term: 4 } };
  expect(cardOf([...begin, question, elected]).steps?.[0]).toBe(
    'n2 requested votes in term 4. No response was recorded.',
  );
});

test('a term that was lost by a refusal is not blamed on time, though the logs are not told', () => {
  const lines = REFUSED_THEN_ELECTED.map((line) => ({ ...line, log: undefined, last: undefined }));
  expect(cardOf(lines).answer).toContain('In term 4 n2 did not reach a majority and was rejected by n3.');
});

test('a vote that a node repeats after its leader has died is no new one', () => {
  const card = cardOf([
    ...BEGIN,
    { t: 5000, n: '1', life: 'dead' },
    { t: 5050, n: '2', term: 3, role: 'follower', vote: '1' },
    { t: 5160, n: '3', term: 4, role: 'candidate', vote: '3' },
    { t: 5165, n: '2', term: 4, role: 'follower', vote: '3' },
    { t: 5170, n: '3', role: 'leader' },
  ]);
  expect(JSON.stringify(card)).not.toMatch(/n1 (requested|campaigned|did not reach a majority)/);
  expect(card.answer).toContain('n3 campaigned, and no campaign of n2 was recorded');
});

test.each([
  ['has an entry of the new term', { log: [[13, 4]] }, [{ t: 5200, n: '3', term: 4, role: 'candidate' }]],
  ['is ahead of what the candidate last told', { last: 14 }, []],
])('a voter that is seen late, and %s, is not accused', (_, log, before) => {
  const { answer } = cardOf([
    ...BEGIN,
    { t: 5000, n: '1', life: 'dead' },
    ...before,
    { t: 5300, n: '2', term: 4, role: 'follower', vote: '3', ...log },
    { t: 5301, n: '3', term: 4, role: 'leader', vote: '3', log: [[15, 4]] },
  ]);
  expect(answer).toBe('n3 was the first to collect a majority.');
});

test('the log of a node that has dropped lines is not held against its voters', () => {
  const { answer } = cardOf([
    ...BEGIN,
    { t: 100, n: '2', dropped: 10 },
    { t: 2000, n: '1', life: 'dead' },
    { t: 2200, n: '2', term: 4, role: 'candidate', vote: '2' },
    { t: 2202, n: '3', term: 4, vote: '2' },
    { t: 2205, n: '2', role: 'leader' },
  ]);
  expect(answer).toBe('n2 was the first to collect a majority.');
});

test('without pre-votes, nothing is said to keep a term from beginning', () => {
  const { answer } = cardOf([...BEGIN, { ...asks(1000, '3', '1', 4, 12), term: 4, role: 'candidate' }]);
  expect(answer).toBe(
    'n3 requested votes, but no step-down of n1 has been recorded. A leader steps down when it receives a higher term.',
  );
});

test('an empty `log` is an empty log, as it is for the judges', () => {
  const playback = playbackOf([...BEGIN, { t: 9, n: '2', first: 13, log: [] }]);
  expect(playback.viewAt(playback.to).nodes[1]?.status?.raft).toMatchObject({ lastIndex: 12, logTerms: [] });
});

test('votes that made a majority and did not arrive are no split vote', () => {
  const card = cardOf([
    { tape: 1, nodes: ['1', '2', '3'] },
    ...['1', '2', '3'].map((n) => ({ t: 0, n, term: 3, vote: null, log: [[1, 3]], last: 12 })),
    { ...asks(1000, '1', '3', 4, 12), term: 4, role: 'candidate' },
    { ...asks(1001, '2', '3', 4, 12), term: 4, role: 'candidate' },
    { t: 1002, n: '3', recv: 1000, term: 4, vote: '1' },
    { ...asks(1200, '2', '3', 5, 12), term: 5, role: 'candidate' },
    { t: 1201, n: '3', recv: 1200, term: 5, vote: '2' },
    { t: 1202, n: '2', reply: 1200, body: { term: 5, voteGranted: true }, role: 'leader' },
  ]);
  expect(JSON.stringify(card)).toContain('In term 4 a majority voted for n1, but no win was recorded');
});
