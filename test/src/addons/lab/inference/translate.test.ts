import { describe, expect, test } from 'vitest';
import { kindOf } from '../../../../../src/addons/lab/inference/field-names.ts';
import {
  parseCallOverride,
  parseFieldOverride,
} from '../../../../../src/addons/lab/inference/field-overrides.ts';
import type { Observation } from '../../../../../src/addons/lab/inference/observation.ts';
import { LiveTranslator, translateRun } from '../../../../../src/addons/lab/inference/translate.ts';
import { readTape } from '../../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../../src/checkers/recording/check-recording.ts';

const NODES = ['S0', 'S1', 'S2'];
const EMPTY = { $list: 0 };
let calls = 0;

function call(
  from: string,
  to: string,
  method: string,
  args: unknown,
  reply: unknown,
  ...handler: Observation[]
): Observation[] {
  const id = ++calls;
  return [
    { kind: 'send', t: 0, id, from, to, method, args },
    { kind: 'arrive', t: 0, id },
    ...handler,
    { kind: 'answer', t: 0, id, reply },
    { kind: 'deliver', t: 0, id },
  ];
}

const save = (node: string, ...values: unknown[]): Observation => ({ kind: 'save', t: 0, node, values });

const grant = (from: string, to: string, Term: number, ...handler: Observation[]) =>
  call(
    from,
    to,
    'Raft.RequestVote',
    { Term, LastLogIndex: 0, LastLogTerm: 0 },
    { Term, VoteGranted: true },
    ...handler,
  );

function translate(script: (Observation | Observation[])[], ...overrides: string[]) {
  const starts = NODES.map((node): Observation => ({ kind: 'start', t: 0, node }));
  const seen = [...starts, ...script.flat()].map((observation, t) => ({ ...observation, t }));
  const { tests, interpretation } = translateRun(
    [seen],
    overrides.map((text) =>
      text.startsWith('--call ') ? parseCallOverride(text.slice(7)) : parseFieldOverride(text),
    ),
  );
  const lines = tests[0] ?? [];
  const text = [{ tape: 1, nodes: NODES }, ...lines].map((row) => JSON.stringify(row)).join('\n');
  const { verdict, findings, reason } = judgeTape(readTape(text));
  const rules = findings.map(({ rule }) => rule);
  const bodies = lines.filter((line) => line.send ?? line.answer).map(({ body }) => body);
  return { ...interpretation, lines, bodies, rules, verdict, reason };
}

test.each([
  [{ Entries: [{ Term: -1, Command: null }] }, 0],
  [{ Entries: [{ Term: 1, Command: null }] }, 1],
  [{ Entries: [{ Term: 0, Command: 7 }] }, undefined],
  [{ Entry: { Term: 0, Command: null } }, 0],
  [{ Entry: { Term: 1, Command: 0 } }, 1],
  [{ Entry: { Term: 1, Command: 7 }, IsHeartbeat: true }, 0],
  [{ Entry: { Term: 1, Command: null } }, undefined],
])('the number of entries in %j is %s', (fields, count) => {
  const args = { Term: 1, PrevLogIndex: 0, PrevLogTerm: 0, LeaderCommit: 0, ...fields };
  const { bodies, problems } = translate([
    grant('S0', 'S1', 1),
    call('S0', 'S1', 'Raft.AppendEntries', args, { Term: 1, Success: true }),
  ]);
  expect((bodies[2] as { entries?: number }).entries).toBe(count);
  expect(problems).toEqual(count === undefined ? [expect.stringContaining('placeholder')] : []);
});

describe('names', () => {
  test.each([
    ['Raft.HandleRequestVote', 'RequestVote'],
    ['request_pre_vote', 'PreVote'],
    ['Raft.AppendEntry', 'AppendEntries'],
    ['Raft.InstallSnapshotRPC', 'InstallSnapshot'],
    ['append_entries_res', undefined],
    ['KVServer.PutAppend', undefined],
  ])('%s is a call of kind %s', (method, kind) => {
    expect(kindOf(method)).toBe(kind);
  });

  test('fields are found by their words, at any depth', () => {
    const NewEntries = [
      { ElectionTerm: 2, SnapshotTerm: 0, Command: 7 },
      { ElectionTerm: 3, SnapshotTerm: 0, Command: 'x\u001b[2J' },
    ];
    const { bodies, lines, summary, notices } = translate([
      call(
        'S0',
        'S1',
        'Raft.RequestVote',
        { CandidateTerm: 3, CandidateIndex: 0, CandidateLastLogIndex: 4, CandidateLastLogTerm: 2 },
        { FollowerTerm: 3, VoteGrant: 1 },
      ),
      call(
        'S0',
        'S1',
        'Raft.AppendEntries',
        { LeaderTerm: 3, IndexBeforeNewEntries: 4, TermBeforeNewEntries: 2, NewEntries, CommittedIndex: 1 },
        { XTerm: 9, ReplyTerm: 3, Success: false },
      ),
      call('S0', 'S1', 'Raft.InstallSnapshot', { Term: 3, Snapshot: { Index: 1, Term: 2 } }, { Term: 3 }),
    ]);
    expect(bodies).toEqual([
      { term: 3, lastLogIndex: 4, lastLogTerm: 2 },
      { term: 3, voteGranted: true },
      {
        term: 3,
        prevLogIndex: 4,
        prevLogTerm: 2,
        entries: 2,
        entryTerms: [
          [5, 2],
          [6, 3],
        ],
        leaderCommit: 1,
      },
      { term: 3, success: false },
      { term: 3, lastIncludedIndex: 1, lastIncludedTerm: 2 },
      { term: 3 },
    ]);
    expect(lines.find(({ commands }) => commands)).toMatchObject({
      fields: { LeaderTerm: 3, NewEntries: '2 entries' },
      commands: [
        [5, '7'],
        [6, 'x\uFFFD[2J'],
      ],
    });
    expect(summary).toContain('vote granted = VoteGrant');
    expect(summary).toContain('term = CandidateTerm or LeaderTerm or Term');
    expect(notices).toEqual([]);
  });

  test('an unrecognized field is omitted until --field names it', () => {
    const args = { Term: 1, PrevLogIndex: 0, PrevLogTerm: 0, Entries: EMPTY, LeaderCommit: 0 };
    const script = [1, 3].map((Err) =>
      call('S0', 'S1', 'Raft.AppendEntries', args, { Term: 1, From: 1, XIndex: 0, Err }),
    );
    const unnamed = translate(script);
    expect(unnamed.bodies[1]).toEqual({ term: 1 });
    expect(unnamed.problems).toEqual([
      expect.stringContaining('Name it with --field success=Err:VALUE, where VALUE means yes (seen: 1, 3).'),
    ]);
    const named = translate(script, 'success=err:1');
    expect([named.bodies[1], named.bodies[3]]).toMatchObject([{ success: true }, { success: false }]);
    expect([named.notices, named.problems]).toEqual([[], []]);
    expect(translate(script, 'success=Typo').notices[0]).toContain('--field success=Typo had no effect');
  });

  test('an unknown flag in RequestVote is not read as a vote until --field explains it', () => {
    const args = { Term: 1, LastLogIndex: 0, LastLogTerm: 0, Trial: true };
    const script = [call('S0', 'S1', 'Raft.RequestVote', args, { Term: 0, VoteGranted: true })];
    const voters = (...fields: string[]) =>
      translate(script, ...fields).lines.flatMap(({ n, vote }) => (vote ? [n] : []));
    expect(translate(script).problems).toEqual([expect.stringContaining('--field preVote=Trial if')]);
    expect(translate(script, 'preVote=Trial').problems).toEqual([]);
    expect([voters(), voters('preVote=Trial'), voters('preVote=Trial:never')]).toEqual([
      [],
      [],
      ['S0', 'S1'],
    ]);
  });

  test.each([
    ['success', 'Expected MEANING=NAME'],
    ['colour=Red', 'Unknown meaning "colour"'],
    ['term=Epoch:1', 'take a value'],
  ])('--field %s is rejected', (text, message) => {
    expect(() => parseFieldOverride(text)).toThrow(message);
  });

  test('a program without Raft calls or with malformed ones yields no state', () => {
    const other = translate([call('S0', 'S1', 'gossip', { term: 1 }, {})]);
    expect(other.problems).toEqual([expect.stringContaining('The call gossip was not recognized')]);
    expect(other.verdict).toBe('undecided');
    const malformed = [null, 'text', [1], { term: 1.5, entries: [null] }, { term: { $list: 1 } }];
    const { raftCalls, lines } = translate(
      malformed.map((value) => call('S0', 'S1', 'append_entries', value, value)),
    );
    expect(raftCalls).toBe(0);
    expect(lines.filter(({ inferred }) => inferred)).toEqual([]);
  });
});

const append = (method: string, Entries: unknown, rest = {}) =>
  call(
    'S0',
    'S1',
    method,
    { Term: 1, PrevLogIndex: 0, PrevLogTerm: 0, Entries, LeaderCommit: 0, ...rest },
    { Term: 1, Success: true },
  );

describe('calls', () => {
  const elected = grant('S0', 'S1', 1);
  const ask = (from: string, method: string) =>
    call(from, 'S1', method, { Term: 1, LastLogIndex: 0, LastLogTerm: 0 }, { Term: 1, VoteGranted: true });

  test('a call with an unknown name is recognized by its fields', () => {
    const snapshot = call(
      'S0',
      'S1',
      'Raft.IS',
      { Term: 1, LastIncludedIndex: 1, LastIncludedTerm: 1 },
      { Term: 1 },
    );
    const { summary, problems, verdict } = translate([
      ask('S0', 'Raft.Ask'),
      append('Raft.Sync', [{ Term: 1 }]),
      snapshot,
    ]);
    expect(summary).toContain('RequestVote = Raft.Ask, AppendEntries = Raft.Sync, InstallSnapshot = Raft.IS');
    expect([problems, verdict]).toEqual([[], 'ok']);
  });

  test('a live run recognizes log lengths and fields with one-letter prefixes', () => {
    const args = { lTerm: 2, lPrefixLength: 3, lPrefixTerm: 1, lCommitLength: 2, lSuffix: [] };
    const translator = new LiveTranslator();
    const lines = call('n1', 'n2', 'logRequest', args, { fTerm: 2, fSuccess: true }).flatMap((seen) =>
      translator.translate(seen),
    );
    expect(lines[0]).toMatchObject({
      type: 'AppendEntries',
      body: { term: 2, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 2 },
    });
    expect(translator.interpretation.problems).toEqual([]);
  });

  test('a second call with the fields of RequestVote is not taken for a vote', () => {
    const script = [ask('S2', 'Raft.Ask'), elected];
    expect(translate(script)).toMatchObject({
      rules: [],
      problems: [expect.stringContaining('--call PreVote=Raft.Ask')],
    });
    expect(translate(script, '--call PreVote=Raft.Ask')).toMatchObject({ problems: [], verdict: 'ok' });
    const translator = new LiveTranslator();
    expect(script.flat().flatMap((seen) => translator.translate(seen))[0]?.type).toBe('Raft.Ask');
  });

  test('an unknown call is a problem until --call names or ignores it', () => {
    const script = [elected, call('S0', 'S1', 'Raft.Ping', { Term: 1 }, { Term: 1, Success: true })];
    expect(translate(script)).toMatchObject({
      verdict: 'undecided',
      problems: [expect.stringContaining('--call ignore=Raft.Ping')],
    });
    for (const option of ['--call ignore=Raft.Ping', '--call AppendEntries=ping'])
      expect(translate(script, option)).toMatchObject({ verdict: 'ok', problems: [] });
    expect(translate(script, '--call ignore=Typo').notices).toEqual([
      expect.stringContaining('had no effect'),
    ]);
  });

  test('a forwarded client operation needs no option', () => {
    const forward = call(
      'S1',
      'S0',
      'forward',
      { client: 'c1', op: { type: 'write', key: 1, value: 2 } },
      {},
    );
    expect(translate([elected, forward])).toMatchObject({ verdict: 'ok', problems: [] });
  });

  test('each kind of request needs a term, and --field can name several', () => {
    const script = [elected, append('Raft.AppendEntries', EMPTY, { Term: undefined, Epoch: 1 })];
    expect(translate(script).problems).toEqual([expect.stringContaining('--field term=Epoch')]);
    expect(translate(script, 'term=Epoch', 'term=Term')).toMatchObject({ problems: [], notices: [] });
  });

  test.each([
    ['2 items', ['not declared as structures']],
    ['40 bytes', ['encoded data']],
    ['0 items', []],
    ['0 bytes', []],
  ])('entries that are recorded as "%s" yield the problems %j', (entries, texts) => {
    const { problems, rules } = translate([elected, append('Raft.AppendEntries', entries)]);
    expect([problems, rules]).toEqual([texts.map((text) => expect.stringContaining(text)), []]);
  });

  test('a RequestVote that always shows an empty log is not reported as a lost entry', () => {
    const request = call(
      'S1',
      'S2',
      'Raft.RequestVote',
      { Term: 2, LastLogIndex: 0, LastLogTerm: 0 },
      { VoteGranted: false },
    );
    const { rules, reason, lines } = translate([
      elected,
      append('Raft.AppendEntries', [{ Term: 1 }]),
      request,
    ]);
    expect([rules, reason]).toEqual([[], expect.stringContaining('do not describe the log')]);
    expect(lines.findLast(({ n, last }) => n === 'S1' && last !== undefined)?.last).toBe(1);
  });

  test('a majority is counted among all nodes, including those that were not asked', () => {
    const { lines } = translate([elected, append('Raft.AppendEntries', EMPTY)]);
    const header = { tape: 1, nodes: [...NODES, 'S3', 'S4'] };
    const text = [header, ...lines].map((row) => JSON.stringify(row)).join('\n');
    expect(judgeTape(readTape(text)).findings).toMatchObject([
      { message: expect.stringContaining('2 of 5 votes') },
    ]);
  });
});

describe('state', () => {
  test('a pre-vote is neither a vote nor a new term', () => {
    const args = { Term: 5, LastLogIndex: 0, LastLogTerm: 0, PreVote: true };
    const { lines, rules } = translate(
      ['S0', 'S2'].map((from) => call(from, 'S1', 'Raft.RequestVote', args, { Term: 5, VoteGranted: true })),
    );
    expect(lines.filter(({ inferred }) => inferred)).toEqual([]);
    expect(rules).toEqual([]);
  });

  test('a heartbeat with a placeholder index shows nothing about the log', () => {
    const args = { Term: 1, PrevLogIndex: -1, PrevLogTerm: -1, Entries: EMPTY, LeaderCommit: 0 };
    const { bodies } = translate([grant('S0', 'S1', 1), call('S0', 'S1', 'Raft.AppendEntries', args, {})]);
    expect(bodies[2]).toEqual({ term: 1, entries: 0, leaderCommit: 0 });
  });

  test('the term decreases when a node restarts without it', () => {
    const restart: Observation[] = [
      { kind: 'stop', t: 0, node: 'S1' },
      { kind: 'start', t: 0, node: 'S1' },
    ];
    const { lines } = translate([grant('S0', 'S1', 4), restart, grant('S1', 'S2', 1)]);
    expect(lines.flatMap(({ n, term }) => (n === 'S1' && term ? [term] : []))).toEqual([4, 1]);
  });
});

describe('saves', () => {
  const election = [save('S2', 1, 2, EMPTY), grant('S2', 'S1', 1, save('S1', 1, 2, EMPTY))];

  test('a vote that is cleared within its term is reported', () => {
    expect(translate([...election, save('S1', 1, -1, EMPTY)]).rules).toEqual(['oneVoteATerm']);
  });

  test('a vote that is cleared just before the term is raised is not reported', () => {
    expect(translate([...election, save('S1', 1, -1, EMPTY), save('S1', 2, -1, EMPTY)]).rules).toEqual([]);
  });

  test('the vote is learned from candidates if voters do not save it', () => {
    const { lines } = translate([save('S2', 1, 2, EMPTY), grant('S2', 'S1', 1, save('S1', 1, -1, EMPTY))]);
    expect(lines.flatMap(({ saved }) => (saved ? [saved.vote] : []))).toEqual(['S2', null]);
  });

  test('the vote is learned from later saves if neither voter nor candidate saves it in time', () => {
    const script = [
      save('S2', 1, -1, EMPTY),
      grant('S2', 'S1', 1, save('S1', 1, -1, EMPTY)),
      save('S1', 1, 2, EMPTY),
    ];
    expect(translate(script).rules).toEqual(['voteNotSaved']);
  });

  test.each([
    ['votes', [save('S2', 1, 70, EMPTY), grant('S2', 'S1', 1, save('S1', 1, 71, EMPTY))]],
    ['term', [save('S2', 'a'), grant('S2', 'S1', 1, save('S1', 'b'))]],
  ])('saves that do not match the %s are a problem', (what, script) => {
    expect(translate(script)).toMatchObject({
      verdict: 'undecided',
      problems: [expect.stringContaining(`No saved value matches the ${what}`)],
    });
  });

  test('the vote is null if nothing could hold it, and absent if it is not identified', () => {
    const savedVotes = (...extra: number[][]) =>
      translate([
        save('S2', 1, EMPTY, ...(extra[0] ?? [])),
        grant('S2', 'S1', 1, save('S1', 1, EMPTY, ...(extra[1] ?? []))),
      ]).lines.flatMap(({ saved }) => (saved ? [saved.vote] : []));
    expect(savedVotes()).toEqual([null, null]);
    expect(savedVotes([70], [71])).toEqual([undefined, undefined]);
  });
});
