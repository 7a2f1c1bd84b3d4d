// Recordings as other programs write them: other spellings, log lines, wrong units and oversized input.
import { describe, expect, it } from 'vitest';
import { readTape, startsRecording, TapeParser } from '../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';

const HEADER = { tape: 1, nodes: ['1', '2', '3'] };
const text = (...rows: unknown[]) =>
  rows.map((row) => (typeof row === 'string' ? row : JSON.stringify(row))).join('\n');
const check = (...rows: unknown[]) => judgeTape(readTape(text(...rows)));
const rules = (...rows: unknown[]) => check(...rows).findings.map(({ rule }) => rule);
const twoLeaders = (fields: object) => ['1', '2'].map((n, t) => ({ t, n, term: 3, ...fields }));
const LEADERS = twoLeaders({ role: 'leader' });
const TERMS = [1, 2].map((term) => ({ t: 0, n: '3', term }));
const twoVotes = (type: string, request: object, response: object) =>
  ['1', '3'].flatMap((n) => [
    { t: 1, n, send: n, to: '2', type, body: request },
    { t: 1, n, reply: n, body: response },
  ]);

function noticesOf(...rows: unknown[]) {
  const parser = new TapeParser();
  for (const row of text(...rows).split('\n')) parser.parse(row);
  parser.checkEnd();
  return parser.notices();
}

describe('other spellings', () => {
  it.each([
    { role: 'LEADER' },
    { role: 'leader ' },
    { role: 'StateLeader' },
    { role: 'Role::Leader' },
    { Role: 'leader' },
    { state: 'Leader' },
    { role: 'leader', process: 4711 },
    { role: 'leader', term: undefined, current_term: 3 },
  ])('finds two leaders written as %j', (fields) => {
    expect(rules(HEADER, ...twoLeaders(fields))).toEqual(['oneLeaderATerm']);
  });

  it.each([
    ['request_vote', { term: 4 }, { vote_granted: true }],
    ['RequestVoteArgs', { Term: 4 }, { VoteGranted: 1 }],
    ['Raft.RequestVote', { term: '4' }, { voteGranted: 'true' }],
  ])('finds two votes in %s messages', (type, request, response) => {
    expect(rules(HEADER, ...twoVotes(type, request, response))).toEqual(['oneVoteATerm']);
  });

  it('does not count a pre-vote', () => {
    const votes = twoVotes('request_vote', { term: 4, PRE_VOTE: 'true' }, { vote_granted: true });
    expect(check(HEADER, ...TERMS, ...votes).verdict).toBe('ok');
  });

  it('accepts whole numbers as names, including 0', () => {
    const votes = [0, 1].map((vote) => ({ n: 1, term: 1, vote }));
    expect(rules({ tape: 1, nodes: [0, 1] }, ...votes)).toEqual(['oneVoteATerm']);
  });

  it('prefers the documented field', () => {
    expect(readTape(text(HEADER, { n: '1', currentTerm: 9, term: 2 })).lines[0]?.line.term).toBe(2);
  });
});

describe('input that is not understood', () => {
  it.each([
    [twoLeaders({ role: 'primary' }), 'line 4: unknown role "primary"; expected one of leader, follower'],
    [twoLeaders({ role: 2 }), 'line 4: unknown role 2'],
    [twoLeaders({ isLeader: true }), 'line 4: no line about this node has "role", but "isLeader"'],
    [
      [LEADERS[0], { t: 2, n: '2', term: 3, raftState: 'leader' }],
      'line 5: no line about this node has "role"',
    ],
    [[LEADERS[0], { level: 'info', msg: LEADERS[1] }], 'line 5: a record is wrapped in the field "msg"'],
    [
      [LEADERS[0], { Output: JSON.stringify(LEADERS[1]) }],
      'line 5: a record is wrapped in the field "Output"',
    ],
    [[{ t: 1, server: 1, role: 'leader' }], 'line 4: the line reports the state of a node, but has no "n"'],
    [twoVotes('AskVote', { term: 4 }, {}), 'line 4: unknown message type "AskVote"'],
    [twoVotes('RequestVote', { term: 'four' }, {}), 'line 4: "term" in "body" is "four"'],
    [twoVotes('RequestVote', { term: 4 }, { yes: true }), 'line 5: the response to RequestVote has "yes"'],
  ])('is undecided: %j', (rows, reason) => {
    expect(check(HEADER, ...TERMS, ...rows)).toMatchObject({
      verdict: 'undecided',
      reason: expect.stringContaining(reason),
    });
  });

  it('does not hide a violation on other lines', () => {
    expect(check(HEADER, { n: '3', role: 'primary' }, ...LEADERS).verdict).toBe('violation');
  });

  it('is undecided if no rule could be checked', () => {
    expect(check(HEADER, 'PASS').verdict).toBe('undecided');
  });

  it.each([
    [[HEADER, { n: '2', term: 4, vote: 'None' }], 'line 2: invalid "vote" "None"; use null'],
    [[HEADER, { n: '2', term: 4, vote: '0' }], 'line 2: invalid "vote" "0"; use null'],
    [
      [
        { tape: 1, nodes: ['n1'] },
        { n: 'N1', term: 4 },
      ],
      'line 2: the node names "n1" and "N1"',
    ],
    [[{ tape: 1 }, { n: 'a', term: 4 }, { n: 'A', term: 4 }], 'line 3: the node names "a" and "A"'],
    [[HEADER, { n: '\u009b2J', term: 4 }, { n: '\u009b2j', term: 4 }], 'names "\\u009b2J" and'],
    [[HEADER, { n: '1', log: [[0, 0]] }], 'indexes start at 1'],
    [[HEADER, { n: '1', event: { type: 'messages' }, sequence: 1 }], 'line 2: "frame" and "event"'],
    [[HEADER, { frame: { nodes: [null] } }], 'line 2: "frame" is reserved'],
  ])('is an error: %j', (rows, message) => {
    expect(() => check(...rows)).toThrow(message);
  });
});

describe('log output', () => {
  it('is skipped and counted', () => {
    const records = [HEADER, ...LEADERS].map((row) => `raft_test.go:41: ${JSON.stringify(row)}`);
    const rows = ['', '=== RUN', { level: 'info', msg: 'up' }, ...records, 'got {"Term":3} from {2}', 'PASS'];
    expect(check(...rows).findings[0]?.witnesses).toEqual([5, 6]);
    expect(noticesOf(...rows)).toEqual([
      'skipped 4 lines without a record (the first is line 2)',
      'ignored a prefix on 3 lines (the first is line 4)',
    ]);
    expect(records.map(startsRecording)).toEqual([true, false, false]);
  });

  it.each(['{"t":1,}', '{"t":1\n', 'x: {"t":1,}\nPASS', "{'t': 1}", '"n":"1"}', 'x: { t: 1 }'])(
    'does not include the broken object %j',
    (row) => {
      expect(() => check(HEADER, row)).toThrow('line 2: invalid JSON');
    },
  );

  it('may end in an unfinished object', () => {
    expect(noticesOf(HEADER, 'x: {"t":1,"body":{}')).toContainEqual(expect.stringContaining('truncated'));
  });
});

describe('times', () => {
  const seconds = (startedAt: number) => [{ ...HEADER, startedAt }, ...TERMS];

  it('rejects "startedAt" in seconds only if it orders parts', () => {
    expect(noticesOf(...seconds(1.7e9))).toEqual([expect.stringContaining('in seconds')]);
    expect(() => check(...seconds(1.7e9), ...seconds(1.7e9 + 2))).toThrow('line 1: "startedAt" is in 1970');
  });

  it('rejects "time" only if it contradicts the order of the file', () => {
    const rows = (...times: number[]) => [HEADER, ...times.map((time) => ({ time, n: '1', term: 1 }))];
    expect(noticesOf(...rows(1, 2))).toEqual([expect.stringContaining('needs "t"')]);
    expect(() => check(...rows(2, 1))).toThrow('line 3: the lines are not in order of time');
  });
});

it.each([
  '{"format":"quorumlab-backup","version":1}',
  '{"process":0,"type":"invoke","f":"read"}',
  '[{:process 0, :type :invoke, :f :read}',
  '{"key":"a","value":1}',
  'title: A\nsteps:',
])('rejects the file %j of another command', (file) => {
  expect(() => readTape(file)).toThrow('line 1: ');
});

it('limits nesting and nodes', () => {
  const nested = (depth: number) => `{"x":${'['.repeat(depth)}${']'.repeat(depth)}}`;
  expect(readTape(text(HEADER, nested(199))).lines).toHaveLength(1);
  expect(() => check(HEADER, nested(20_000))).toThrow('line 2: the object is nested deeper than the limit');
  const nodes = Array.from({ length: 1001 }, (_, at) => at + 1);
  expect(() => check({ tape: 1, nodes })).toThrow('line 1: the recording exceeds the limit of 1,000 nodes');
  expect(() => check(HEADER, ...nodes.map((n) => ({ n })))).toThrow('line 1002: the recording exceeds');
});

it('accepts a log message whose logger is named in "log"', () => {
  expect(rules(HEADER, { level: 'info', msg: 'started', log: 'raft' }, ...LEADERS)).toEqual([
    'oneLeaderATerm',
  ]);
});

it('checks a node that the header does not list', () => {
  expect(rules({ tape: 1, nodes: ['a'] }, ...LEADERS)).toEqual(['oneLeaderATerm']);
});

describe('log messages with fields of a record', () => {
  it.each<(node: number) => unknown>([
    (node) => ({ level: 'INFO', msg: 'elected', node, term: 3, role: 'leader' }),
    (node) => ({ level: 30, message: 'elected', nodeId: node, currentTerm: 3, state: 'Leader' }),
    (node) => `time=2026-01-01T10:00:00Z level=INFO msg="won term=9" node=${node} term=3 role=leader`,
    (node) => `10:00 [INFO] raft: elected: node=${node} term=3 state=Leader`,
    (node) => `10:00\tINFO\telected\t{"node": ${node}, "term": 3, "state": "leader"}`,
    (node) => `{Node:${node} Term:3 Role:leader}`,
  ])('are checked in style %#', (style) => {
    expect(rules(HEADER, ...TERMS, style(1), style(2))).toEqual(['oneLeaderATerm']);
  });

  it.each([
    { msg: 'elected', id: 1, role: 'leader' },
    { msg: 'elected', raft: { node: 1, term: 3, role: 'leader' } },
    'level=info msg=elected id=1 role=leader',
  ])('are undecided without a node: %j', (row) => {
    expect(check(HEADER, ...TERMS, row).verdict).toBe('undecided');
  });

  it.each([
    'dropping msg=AppendEntries node=1 term=2',
    { level: 'INFO', msg: 'rejected stale RequestVote', node: 2, term: 1 },
    '[debug] node=2 got heartbeat from peer=1 role=leader term=3',
    'level=DEBUG msg="RequestVote reply" node=2 term=3 vote=false',
  ])('cause a notice and no violation if they may describe a message: %j', (row) => {
    const states = [
      { t: 1, n: '1', term: 3, role: 'leader' },
      { t: 2, n: '2', term: 3, role: 'follower', vote: '1' },
    ];
    expect(check(HEADER, ...states, row).verdict).toBe('ok');
    expect(noticesOf(HEADER, ...states, row).join()).toContain('not check');
  });

  it('cause a notice if the text is unclear', () => {
    expect(noticesOf(HEADER, 'stale request node=1 term=2')[1]).toContain('did not check the fields');
  });
});

it('skips debug output with braces', () => {
  const debug = ['{3 true}', '{Term:3 Success:true}', "{'term': 3}", '{', '  size: 3', '}'];
  expect(rules(...debug, HEADER, LEADERS[0], ...debug, LEADERS[1])).toEqual(['oneLeaderATerm']);
});

it('advises jq for indented objects', () => {
  expect(() => check(JSON.stringify(HEADER, null, 2))).toThrow('jq -c .');
});

it('reads null columns as absent', () => {
  const empty = { tape: null, nodes: null, startedAt: null, t: null, n: null, commit: null, send: null };
  const rows = [HEADER, LEADERS[0], { ...LEADERS[1], n: '2.0' }].map((row) => ({ ...empty, ...row }));
  expect(readTape(text(...rows)).lines.map(({ line }) => line)).toEqual(LEADERS);
});

it('names a node that is neither listed nor added as a voter', () => {
  const rows = [{ n: 'alcie' }, { n: 'carol', voters: ['alice', 'carol'] }];
  expect(noticesOf({ tape: 1, nodes: ['alice'] }, ...rows)).toEqual([
    expect.stringContaining('line 2: "alcie" is not in "nodes"'),
  ]);
});

it('limits the JSON values in a line', () => {
  expect(() => check(HEADER, `{"x":[${'{},'.repeat(1_000_000)}0]}`)).toThrow('5,000,000 JSON values');
});
