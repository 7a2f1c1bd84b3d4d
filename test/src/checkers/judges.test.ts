// Tapes with one promise broken each, and tapes that only look like it.
import { describe, expect, it } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';

/** Lines happen a millisecond apart, from line 2 on. */
function judge(lines: readonly object[], header: object = {}) {
  const rows = [{ tape: 1, nodes: ['1', '2', '3'], ...header }, ...lines.map((line, t) => ({ t, ...line }))];
  return judgeTape(readTape(rows.map((row) => JSON.stringify(row)).join('\n')));
}

const broken = (lines: readonly object[], header?: object) =>
  judge(lines, header).findings.map(({ rule, witnesses }) => [rule, ...witnesses]);

const runs = (...log: [index: number, term: number][]) => log;
const call = (process: string, f: string, value?: unknown) => ({
  process,
  type: 'invoke',
  f,
  key: 'x',
  value,
});
const ok = (process: string, value?: unknown) => ({ process, type: 'ok', value });

describe('what breaks a promise is found, with its witnesses', () => {
  it.each<[string, object[], (string | number)[]]>([
    [
      'two leaders in a term',
      [
        { n: '1', term: 2, role: 'leader' },
        { n: '3', term: 2 },
        { n: '3', role: 'leader' },
      ],
      ['oneLeaderATerm', 2, 4],
    ],
    [
      'a vote that a restart forgot',
      [
        { n: '2', term: 4, vote: '1' },
        { n: '2', life: 'dead' },
        { n: '2', life: 'up', term: 4, vote: null },
      ],
      ['oneVoteATerm', 2, 4],
    ],
    [
      'two votes that only messages tell of',
      [
        { n: '1', send: 1, to: '2', type: 'RequestVote', body: { Term: 4 } },
        { n: '3', send: 2, to: '2', type: 'RequestVote', body: { Term: 4 } },
        { n: '1', reply: 1, body: { VoteGranted: true } },
        { n: '3', reply: 2, body: { VoteGranted: true } },
      ],
      ['oneVoteATerm', 4, 5],
    ],
    [
      'two leaders, whose lines have a field of their own',
      [
        { n: '1', term: 4, role: 'leader', cluster: 'prod' },
        { n: '2', term: 4, role: 'leader', cluster: 'prod' },
      ],
      ['oneLeaderATerm', 2, 3],
    ],
    [
      'a term that falls',
      [
        { n: '1', term: 5 },
        { n: '1', life: 'dead' },
        { n: '1', term: 4 },
      ],
      ['termGoesBack', 2, 4],
    ],
    [
      'a commit that falls',
      [
        { n: '1', life: 'up', commit: 9 },
        { n: '1', commit: 8 },
      ],
      ['commitGoesBack', 2, 3],
    ],
    [
      'one entry with two contents',
      [
        {
          n: '1',
          log: [
            [1, 1, 'a'],
            [2, 1, 'b'],
          ],
        },
        {
          n: '2',
          log: [
            [1, 1, 'a'],
            [2, 1, 'c'],
          ],
        },
      ],
      ['logsMatch', 2, 3],
    ],
    [
      'a common entry after different ones',
      [
        {
          n: '1',
          log: [
            [1, 1],
            [4, 3],
          ],
          last: 9,
        },
        { n: '2', log: [[1, 1]], last: 3 },
        {
          n: '2',
          log: [
            [3, 2],
            [4, 3],
          ],
        },
      ],
      ['logsMatch', 2, 4],
    ],
    [
      'a leader without a committed entry',
      [
        { n: '1', term: 2, role: 'leader', last: 9 },
        { n: '2', term: 2, commit: 9 },
        { n: '3', term: 3, role: 'leader', last: 8 },
      ],
      ['committedEntryLost', 3, 4],
    ],
    [
      'a leader whose longer log has other entries in place of committed ones',
      [
        { n: '1', term: 2, role: 'leader', log: runs([1, 1], [4, 2]), last: 5, commit: 5 },
        { n: '2', term: 3, role: 'leader', log: runs([1, 1]), last: 9, commit: 3 },
      ],
      ['committedEntryLost', 2, 3],
    ],
    [
      'a leader that was one entry short, and tells of its first one at once',
      [
        { n: '1', term: 2, role: 'leader', log: runs([1, 2]), last: 5, commit: 5 },
        { n: '2', term: 3, role: 'leader', log: runs([1, 2], [5, 3]) },
      ],
      ['committedEntryLost', 2, 3],
    ],
    [
      'a leader that cuts off what others have committed',
      [
        { n: '1', term: 2, role: 'leader', last: 5, commit: 5 },
        { n: '2', term: 3, role: 'leader', last: 5, commit: 3 },
        { n: '2', last: 4 },
      ],
      ['committedEntryLost', 2, 4],
    ],
    [
      'two entries committed at one index',
      [
        {
          n: '1',
          term: 2,
          log: [
            [1, 1],
            [3, 2],
          ],
          last: 3,
          commit: 3,
        },
        {
          n: '2',
          term: 4,
          log: [
            [1, 1],
            [3, 4],
          ],
          last: 4,
          commit: 4,
        },
      ],
      ['committedEntryLost', 2, 3],
    ],
    [
      'a committed entry that its node lets go',
      [
        { n: '1', commit: 9, last: 9 },
        { n: '1', last: 7 },
      ],
      ['committedEntryLost', 2, 3],
    ],
    [
      'a committed entry that was replaced after a restart',
      [
        ...['1', '2'].map((n) => ({ n, log: [[1, 1]], last: 5, commit: 5 })),
        { n: '2', life: 'up', log: [[4, 3]], last: 5, commit: 2 },
        { n: '2', commit: 5 },
      ],
      ['committedEntryLost', 2, 5],
    ],
    [
      'a leader that has said before where its log ends',
      [
        { n: '1', term: 4, role: 'leader', last: 20, commit: 20 },
        { n: '3', term: 4, last: 12 },
        { n: '3', term: 5, role: 'leader' },
      ],
      ['committedEntryLost', 2, 4],
    ],
    [
      'different logs, one of which grows into the common entry',
      [
        { n: '1', log: runs([1, 1], [5, 3]), last: 5 },
        { n: '1', last: 9 },
        { n: '2', log: runs([1, 1], [7, 3]), last: 9 },
      ],
      ['logsMatch', 3, 4],
    ],
    [
      'the same, where the log that grows is told last',
      [
        { n: '2', log: runs([1, 1], [7, 3]), last: 9 },
        { n: '1', log: runs([1, 1], [5, 3]), last: 5 },
        { n: '1', last: 9 },
      ],
      ['logsMatch', 2, 4],
    ],
    [
      'a commit behind the end of the log',
      [
        { n: '1', last: 7 },
        { n: '1', commit: 9 },
      ],
      ['committedEntryLost', 2, 3],
    ],
    ['the same in one line', [{ n: '1', last: 7, commit: 9 }], ['committedEntryLost', 2]],
    [
      'committed entries that a restart lost, and others in their place',
      [
        ...['1', '2'].map((n) => ({ n, log: runs([1, 1], [4, 2]), last: 5, commit: 5 })),
        { n: '2', life: 'up', last: 2 },
        { n: '2', last: 5, commit: 5 },
      ],
      ['committedEntryLost', 2, 5],
    ],
    [
      'two states',
      [
        { n: '1', applied: 7, state: 'a' },
        { n: '2', applied: 7, state: 'b' },
      ],
      ['statesDiffer', 2, 3],
    ],
    [
      'two states of one node',
      [
        { n: '1', applied: 7, state: 'a' },
        { n: '1', state: 'ahead of its entry' },
        { n: '1', life: 'up', applied: 7, state: 'b' },
      ],
      ['statesDiffer', 2, 4],
    ],
    [
      'a stale read',
      [call('a', 'write', 1), ok('a'), call('b', 'read'), ok('b', null)],
      ['linearizable', 2, 3, 4, 5],
    ],
  ])('%s', (_, lines, expected) => {
    expect(broken(lines)).toEqual([expected]);
  });

  it('at the end of a log with thousands of terms', () => {
    const terms = Array.from({ length: 5000 }, (_, at) => at + 1);
    const lines = terms.flatMap((term) =>
      ['1', '2'].map((n) => ({ n, term, log: [[term, term]], commit: term - 1 })),
    );
    const last = { n: '3', term: 5001, log: [[4999, 5001]], commit: 4999 };
    expect(broken([...lines, last])).toEqual([['committedEntryLost', 10_000, 10_002]]);
  });

  it('what broke first stands first', () => {
    const lines = [
      { n: '1', term: 5, commit: 3, life: 'up' },
      { n: '1', commit: 2 },
      { n: '1', term: 4 },
    ];
    expect(broken(lines).map(([rule]) => rule)).toEqual(['commitGoesBack', 'termGoesBack']);
  });
});

describe('what only looks like it is not', () => {
  it.each<[string, object[]]>([
    [
      'a node that repeats itself',
      [
        { n: '1', term: 2, role: 'leader', vote: '1' },
        { n: 'n1', term: 2, role: 'leader', vote: 'n1' },
      ],
    ],
    [
      'a leader that has gone into the next term',
      [
        { n: '1', term: 2, role: 'leader' },
        { n: '1', term: 3 },
        { n: '1', last: 4 },
        { n: '2', term: 3, role: 'leader' },
      ],
    ],
    [
      'pre-votes that are asked for with a flag',
      ['1', '3'].flatMap((n) => [
        { n, send: n, to: '2', type: 'RequestVote', body: { term: 4, pre_vote: true } },
        { n, reply: n, body: { term: 4, voteGranted: true } },
      ]),
    ],
    [
      'a restart that knows less to be committed',
      [
        { n: '1', life: 'up', commit: 9 },
        { n: '1', life: 'dead' },
        { n: '1', life: 'up', commit: 5, last: 7 },
      ],
    ],
    [
      'the same without a word about its life',
      [
        { n: '1', commit: 9 },
        { n: '1', commit: 0 },
      ],
    ],
    [
      'a new leader of ours, whose status tells later how its log has grown',
      [
        { n: '1', term: 2, role: 'leader', last: 9, commit: 9 },
        { n: '2', term: 2, last: 7 },
        { n: '2', term: 3, role: 'leader', event: { type: 'roleChanged' }, sequence: 5 },
        { n: '2', life: 'paused' },
        { n: '2', term: 3, role: 'leader', last: 10 },
      ],
    ],
    [
      'a node that lost its disk',
      [
        { n: '1', term: 9, vote: '1', commit: 9 },
        { n: '1', life: 'wiped' },
        { n: '1', life: 'up', term: 1, last: 0 },
      ],
    ],
    [
      'another cluster in the same folders',
      [
        { n: '1', term: 9, role: 'leader' },
        { cluster: { clusterId: 'b', at: 0 } },
        { n: '2', term: 9, role: 'leader' },
      ],
    ],
    [
      'a lost line that may have told of a restart',
      [
        { n: '1', life: 'up', commit: 9 },
        { n: '1', dropped: 1 },
        { n: '1', commit: 5 },
      ],
    ],
    [
      'uncommitted entries that are replaced',
      [
        {
          n: '1',
          term: 2,
          log: [
            [1, 1],
            [3, 2],
          ],
          commit: 2,
        },
        { n: '1', term: 3, log: [[3, 3]], commit: 3 },
      ],
    ],
    [
      'a log whose beginning is in a snapshot',
      [
        {
          n: '1',
          log: [
            [1, 1],
            [4, 3],
          ],
          last: 9,
        },
        { n: '2', log: [[6, 3]], last: 9 },
      ],
    ],
    [
      'entries of one term, each told or not',
      [
        {
          n: '1',
          log: [
            [1, 1],
            [2, 1],
            [3, 1],
          ],
          commit: 3,
        },
        { n: '2', log: [[1, 1]], last: 3, commit: 3 },
      ],
    ],
  ])('%s', (_, lines) => {
    expect(broken(lines)).toEqual([]);
  });

  it('calls that are missing make the rest say nothing', () => {
    const lines = [call('a', 'write', 1), ok('a'), { dropped: 2 }, call('b', 'read'), ok('b', 7)];
    expect(judge(lines)).toMatchObject({ findings: [], notSeen: expect.arrayContaining(['linearizable']) });
  });

  it.each<[string, object[]]>([
    [
      'a list from before the tape that grows',
      [call('a', 'append', 3), ok('a'), call('b', 'read'), ok('b', [1, 2, 3])],
    ],
    [
      'a value from before the tape, which a failed call would have written',
      [call('a', 'write', 7), { ...ok('a'), type: 'fail' }, call('b', 'read'), ok('b', 7)],
    ],
    ['a list that began on the tape', [call('a', 'append', 3), ok('a'), call('b', 'read'), ok('b', [3])]],
    [
      'a value from before the tape, written again',
      [call('b', 'read'), ok('b', 7), call('a', 'write', 7), ok('a')],
    ],
  ])('%s', (_, lines) => {
    expect(broken(lines, { continues: true })).toEqual([]);
  });

  it('a value from before the tape, once', () => {
    const former = [call('a', 'read'), ok('a', 7), call('a', 'write', 1), ok('a')];
    expect(broken(former, { continues: true })).toEqual([]);
    expect(judge(former, { continues: true }).operations).toBe(2);
    expect(broken(former)).toEqual([['linearizable', 2, 3]]);
    const again = [...former, call('b', 'read'), ok('b', 7)];
    expect(broken(again, { continues: true })[0]?.[0]).toBe('linearizable');
  });
});

it('a tape on which nothing can be judged is undecided', () => {
  expect(judge([{ n: '1', life: 'up' }])).toMatchObject({
    verdict: 'undecided',
    reason: 'the recording has too little data to check any rule',
  });
});

it('a role with a capital and a hash that is a list, as Go writes them, are understood', () => {
  const state = { term: 2, role: 'Leader', log: [[1, 2, [7, 7]]] };
  expect(broken(['1', '2'].map((n) => ({ n, ...state })))).toEqual([['oneLeaderATerm', 2, 3]]);
});

it('no dropped line excuses nothing, and fields of any other name are passed over', () => {
  const lines = [2, 1].map((term) => ({ n: '1', term, dropped: 0, constructor: 'raft' }));
  expect(broken(lines)).toEqual([['termGoesBack', 2, 3]]);
});

it('where each node counts its own messages, an answer belongs to the question of the node that gets it', () => {
  const asks = (n: string, to: string) => ({ n, send: 1, to, type: 'RequestVote', body: { term: 4 } });
  const granted = (n: string) => ({ n, reply: 1, body: { term: 4, voteGranted: true } });
  const header = { nodes: ['1', '2', '3', '4'] };
  const voted = { n: '4', term: 4, vote: '1' };
  expect(broken([asks('1', '4'), asks('2', '4'), voted, granted('1')], header)).toEqual([]);
  expect(broken([asks('1', '4'), asks('2', '4'), granted('1'), granted('2')], header)).toEqual([
    ['oneVoteATerm', 4, 5],
  ]);
});
