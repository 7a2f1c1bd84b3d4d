// The window's check of a recording and `recording check` give the same verdict.
import { expect, test } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';
import { TapeIndex } from '../../../src/playback/recording-index.ts';

const exchange = (id, t, type, body, answer) => [
  { t, n: '1', send: id, to: '2', type, body },
  { t: t + 1, n: '2', recv: id },
  { t: t + 2, n: '2', answer: id, body: answer },
  { t: t + 3, n: '1', reply: id, body: answer },
];
const HEARTBEAT = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
const TWO_VOTES = [
  { t: 0, n: '1', term: 1, role: 'candidate' },
  ...exchange(
    1,
    1,
    'RequestVote',
    { term: 1, lastLogIndex: 0, lastLogTerm: 0 },
    { term: 1, voteGranted: true },
  ),
  { t: 9, n: '1', term: 1, role: 'leader' },
  ...exchange(2, 10, 'AppendEntries', HEARTBEAT, { term: 1, success: true }),
];
const LEADER = { t: 0, n: '1', term: 1, role: 'leader' };

test.each([
  ['two of five votes', TWO_VOTES, 'violation'],
  ['two votes before the other nodes join', [...TWO_VOTES, { t: 20, n: '1', voters: ['1', '2', '3'] }], 'ok'],
  ['no data for any rule', [{ t: 0, n: '1', life: 'up' }], 'undecided'],
  ['a field in another spelling', [LEADER, { t: 1, n: '1', Apply: { index: 1, command: 'a' } }], 'undecided'],
  ['a part in another spelling', [LEADER, { t: 1, n: '1', apply: { index: 1, Command: 'a' } }], 'undecided'],
  ['a part of another type', [LEADER, { t: 1, n: '1', apply: { index: '1' } }], 'undecided'],
  ["a program's own flag", [LEADER, { t: 1, n: '1', saved: true }], 'ok'],
])('%s', (_, lines, verdict) => {
  const rows = [{ tape: 1, nodes: ['1', '2', '3', '4', '5'] }, ...lines].map((line) => JSON.stringify(line));
  expect(judgeTape(readTape(rows.join('\n'))).verdict).toBe(verdict);

  const index = new TapeIndex();
  for (const row of rows) index.add(row);
  const withoutViolation = index.doubt === null ? 'ok' : 'undecided';
  expect(index.judgeNodes() === null ? withoutViolation : 'violation').toBe(verdict);
});
