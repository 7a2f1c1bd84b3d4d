import { expect, test } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';

const HEADER = { tape: 1, startedAt: 0, nodes: ['1', '2', '3'] };

function read(fields: object) {
  const event = {
    type: 'voteCast',
    term: 2,
    candidate: 2,
    preVote: false,
    granted: false,
    rule: '',
    ...fields,
  };
  const lines = [HEADER, { t: 1, n: '1', event, sequence: 1 }];
  return readTape(lines.map((line) => JSON.stringify(line)).join('\n')).lines[0]?.line.event;
}

test.each([
  ['heard of term 7 from n3', { code: 'laterTerm', term: 7, from: 3 }],
  ['n3 leads term 7', { code: 'leaderDiscovered', leaderId: 3, term: 7 }],
  ['won with the votes of 1, 3', { code: 'electionWon', votes: [1, 3] }],
  ['heard from no leader for an election timeout', { code: 'electionTimeout' }],
  ['n2 transferred leadership', { code: 'leadershipTransferred', from: 2 }],
  ['it already voted for n1 in this term, but one-vote is off', { code: 'oneVoteOff', votedFor: 1 }],
  [
    "the candidate's log ends at index 4 of term 1, behind index 5 of term 2 here",
    { code: 'logBehind', candidateLogEnd: { index: 4, term: 1 }, logEnd: { index: 5, term: 2 } },
  ],
])('the recorded text "%s" is kept and gains its cause', (reason, cause) => {
  expect(read({ reason })).toMatchObject({ reason, cause });
});

test.each([undefined, null, 'timeout', { code: 'ofALaterRelease' }, { code: 'electionWon', votes: 3 }])(
  'third-party text with the cause %j stays text',
  (cause) => {
    const event = read({ reason: 'no majority for n2', cause });
    expect(event).toMatchObject({ reason: 'no majority for n2' });
    expect(event).not.toHaveProperty('cause');
  },
);
