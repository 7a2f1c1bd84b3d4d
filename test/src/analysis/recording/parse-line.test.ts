// Tapes of other people's nodes, and files that are none.
import { describe, expect, it } from 'vitest';
import { parseLine } from '../../../../src/analysis/recording/parse-line.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { sampleProcess, sampleStatus } from '../../../src/backend/sample-values.ts';

const lines = (...rows: object[]) => rows.map((row) => JSON.stringify(row)).join('\n');

describe('a node of somebody else', () => {
  const tape = readTape(
    lines(
      { tape: 1, nodes: ['a', 'b', 'c'], startedAt: 1000 },
      { t: 0, n: 'a', term: 3, role: 'leader', commit: 17 },
      { t: 1, n: 'b', term: 3, role: 'follower', vote: 'a', colour: 'unknown fields do not matter' },
      { t: 9.5, n: 'a', life: 'dead', reason: 'SIGKILL' },
      { t: 20, n: 'b', term: 4, role: 'leader' },
    ),
  );
  const playback = new Playback(tape);
  const rolesAt = (at: number) => playback.viewAt(at).nodes.map(({ status }) => status?.raft.role ?? null);

  it('leads, dies and is followed by another', () => {
    expect(rolesAt(1001)).toEqual(['leader', 'follower', null]);
    expect(rolesAt(1010)).toEqual([null, 'follower', null]);
    expect(rolesAt(1020)).toEqual([null, 'leader', null]);
    expect(playback.viewAt(1010).nodes[0]?.process.exit?.reason).toBe('SIGKILL');
    expect(playback.viewAt(1001).nodes[1]?.status?.raft.votedFor).toBe(1);
  });

  it('follows whoever leads its term, and a vote is for one term', () => {
    const followed = readTape(
      lines(
        { tape: 1, nodes: ['a', 'b', 'c'], startedAt: 1000 },
        { t: 0, n: 'a', term: 3, role: 'leader', vote: 'a' },
        { t: 1, n: 'b', term: 3, vote: 'a' },
        { t: 2, n: 'c', term: 4 },
        { t: 3, n: 'a', term: 4 },
        { t: 4, n: 'b', term: 4, role: 'leader' },
      ),
    );
    const raftsAt = (at: number) =>
      new Playback(followed).viewAt(at).nodes.map(({ status }) => {
        const { role, leaderId, votedFor } = status?.raft ?? {};
        return [role, leaderId, votedFor];
      });
    expect(raftsAt(1001).slice(0, 2)).toEqual([
      ['leader', 1, 1],
      ['follower', 1, 1],
    ]);
    expect(raftsAt(1003)[0]).toEqual(['follower', 0, 0]);
    expect(raftsAt(1004)).toEqual([
      ['follower', 2, 0],
      ['leader', 2, 2],
      ['follower', 2, 0],
    ]);
  });

  it('has what it knows to be committed, unless it tells how far its log goes', () => {
    const said = readTape(
      lines(
        { tape: 1, nodes: ['a', 'b'], startedAt: 1000 },
        { t: 0, n: 'a', term: 3, role: 'leader', commit: 17 },
        { t: 0, n: 'b', term: 3, role: 'follower', last: 12 },
        ...[
          { t: 1, n: 'a', commit: 18 },
          { t: 1, n: 'b', commit: 18 },
        ],
      ),
    );
    const { nodes } = new Playback(said).viewAt(1001);
    expect(nodes.map(({ status }) => status?.raft.lastIndex)).toEqual([18, 12]);
  });

  it('is back when it follows again', () => {
    const back = { t: 30, n: 'a', term: 4, role: 'follower' };
    const all = [...tape.lines.map(({ line }) => line), { t: 25, n: 'a', life: 'up' }, back];
    const { feed } = new Playback(readTape(lines(tape.header, ...all))).viewAt(1040);
    expect(episodesOf(feed).find(({ kind }) => kind === 'outage')).toMatchObject({ from: 1009.5, to: 1030 });
  });

  it('votes like all others, since nobody says who does', () => {
    const { configuration } = playback.viewAt(1020).nodes[1]?.status?.raft ?? {};
    expect(configuration?.voters).toEqual([1, 2, 3]);
  });

  it('has its lines put in order of time', () => {
    const late = readTape(
      lines({ tape: 1, nodes: ['1'] }, { t: 5, n: '1', term: 2 }, { t: 1, n: '1', term: 1 }),
    );
    expect(late.lines.map(({ number }) => number)).toEqual([3, 2]);
  });
});

it('a node that was started again has what is on its disk, and does not lead until it says so', () => {
  const raftAfter = (life: string) => {
    const tape = readTape(
      lines(
        { tape: 1, nodes: ['1', '2'] },
        { t: 0, n: '1', term: 3, role: 'leader', vote: '1', commit: 17, last: 17 },
        { t: 5, n: '1', life },
        { t: 6, n: '1', life: 'up' },
        { t: 7, n: '1', vote: null },
      ),
    );
    return new Playback(tape).viewAt(9).nodes[0]?.status?.raft;
  };
  const volatile = { role: 'follower', leaderId: 0, commitIndex: 0, votedFor: 0 };
  expect(raftAfter('dead')).toMatchObject({ ...volatile, currentTerm: 3, lastIndex: 17 });
  expect(raftAfter('wiped')).toMatchObject({ ...volatile, currentTerm: 0, lastIndex: 0 });
  expect(raftAfter('paused')).toMatchObject({ role: 'leader', commitIndex: 17 });
});

it('a leader that starts again leads no more, though nobody told of its death', () => {
  const tape = readTape(
    lines(
      { tape: 1, nodes: ['1', '2'] },
      { t: 0, n: '1', life: 'up', term: 3, role: 'leader', commit: 17 },
      { t: 5, n: '1', life: 'up' },
    ),
  );
  const rolesAt = (at: number) => new Playback(tape).viewAt(at).nodes[0]?.status?.raft.role;
  expect([rolesAt(1), rolesAt(5)]).toEqual(['leader', 'follower']);
});

it('a numbered node that the header does not list is there from its first word on', () => {
  const tape = readTape(
    lines({ tape: 1, nodes: ['1'] }, { t: 0, n: '1', term: 1 }, { t: 5, n: '4', term: 1 }),
  );
  expect(new Playback(tape).viewAt(5).nodes.map(({ process }) => process.nodeId)).toEqual([1, 4]);
});

it('logs of several nodes, put together by `cat`, count from when each of them began', () => {
  const part = (node: string, startedAt: number, term: number) => [
    { tape: 1, nodes: [node], startedAt },
    { t: 0, n: node, term, role: 'leader' },
    { t: 50, n: node, role: 'follower' },
  ];
  const tape = readTape(lines(...part('b', 5000, 2), ...part('a', 1000, 1)));
  expect(tape.header).toMatchObject({ nodes: ['b', 'a'], startedAt: 5000 });
  expect(tape.lines.map(({ line }) => [line.n, line.t])).toEqual([
    ...[
      ['a', -4000],
      ['a', -3950],
    ],
    ...[
      ['b', 0],
      ['b', 50],
    ],
  ]);
});

it('a first line without a time happens when its own tape begins', () => {
  const part = (node: string, startedAt: number) => [
    { tape: 1, nodes: [node], startedAt },
    { n: node, term: 1 },
    { t: 50, n: node, term: 2 },
  ];
  const timesOf = (...tapes: object[][]) =>
    readTape(lines(...tapes.flat())).lines.map(({ line }) => [line.n, line.t]);
  expect(timesOf(part('a', 1000), part('b', 1020))).toEqual([
    ['a', 0],
    ['b', 20],
    ['a', 50],
    ['b', 70],
  ]);
});

describe('logs of killed nodes, put together by `cat`', () => {
  const rows = (node: string) => [
    JSON.stringify({ tape: 1, nodes: ['1', '2'] }),
    JSON.stringify({ t: 5, n: node, term: 2 }),
  ];
  const read = (text: string) => readTape(text).lines.map(({ number, line }) => [number, line.n]);
  const [first, second] = [rows('1').join('\n'), rows('2').join('\n')];
  it.each([
    ['without a line end', `${first}${second}`, 3],
    ['ending in a torn line', `${first}\n{"t":6,"n":"1","te\n${second}`, 5],
    ['ending in a torn line without a line end', `${first}\n{"t":6,"n":"1","te${second}`, 4],
  ])('%s', (_, text, last) => {
    expect(read(text)).toEqual([
      [2, '1'],
      [last, '2'],
    ]);
  });
});

it('a status has the last terms of a log, however many there were', () => {
  const terms = Array.from({ length: 100 }, (_, at) => ({ t: at, n: '1', log: [[at + 1, at + 1]] }));
  const raft = new Playback(readTape(lines({ tape: 1, nodes: ['1'] }, ...terms))).viewAt(99).nodes[0]?.status
    ?.raft;
  expect(raft?.logTerms).toHaveLength(32);
  expect(raft?.logTerms.at(-1)).toEqual([100, 100]);
});

it('fields of another program may be called as parts of our own tapes', () => {
  const tape = readTape(
    lines({ tape: 1, nodes: ['1'] }, { t: 0, n: '1', term: 4, role: 'leader', cluster: 'prod', sample: {} }),
  );
  const view = new Playback(tape).viewAt(0);
  expect(view.nodes[0]?.status?.raft.role).toBe('leader');
  expect(view.samples).toEqual([]);
});

it('a recording from before a figure was there has it as nothing', () => {
  const { keyspace: _, ...status } = sampleStatus(1, { role: 'leader' });
  const { snapshots: __, ...disk } = status.disk;
  const node = { process: sampleProcess(1), status: { ...status, disk }, lastWords: null };
  const tape = readTape(lines({ tape: 1, nodes: ['1'] }, { t: 0, frame: { at: 0, nodes: [node] } }));
  const [read] = new Playback(tape).viewAt(0).nodes;
  expect(read?.status).toMatchObject({
    raft: { role: 'leader' },
    keyspace: { keys: 0 },
    disk: { snapshots: [] },
  });
});

it('the last line may be cut off, where the writer was killed, and no other', () => {
  const rows = [
    { tape: 1, nodes: ['1'] },
    { t: 5, n: '1', term: 2 },
  ].map((row) => JSON.stringify(row));
  expect(readTape([...rows, '{"t":6,"n":"1","te'].join('\n')).lines).toHaveLength(1);
  expect(() => readTape([...rows, '{"t":6,"n', rows[1]].join('\n'))).toThrow('line 3: invalid JSON');
});

describe('what is no tape is refused with its line and the way out', () => {
  const header = JSON.stringify({ tape: 1, nodes: ['1'] });
  it.each([
    ['', 'line 1: the file is empty'],
    ['<!doctype html>', 'line 1: no line holds a header'],
    ['tape', 'line 1: no line holds a header'],
    ['{"process":0,"type":"invoke"}', 'line 1: a recording must start with a header'],
    ['{"t":0,"n":"1"}', 'line 1: a recording must start with a header such as {"tape":1'],
    ['{"tape":2}', 'line 1: unsupported recording version 2; this release reads version 1'],
    ['{"tape":1,"startedAt":1e20}', 'line 1: "startedAt" must be a Unix time in milliseconds'],
    [`${header}\n{"t":1e17}`, 'line 2: "t" must be a number of milliseconds'],
    [`${header}\n\n{"t":"soon"}`, 'line 3: "t" must be a number of milliseconds'],
    [`${header}\n{"n":1.5}`, 'line 2: "n" must be a string'],
    [`${header}\n{"n":"1","status":3}`, 'line 2: "status" must be an object'],
    [`${header}\n{"n":"1","life":"gone"}`, 'line 2: "life" must be one of starting, up, paused, dead'],
    [`${header}\n[{"t":1}]`, 'line 2: invalid JSON'],
  ])('%s', (text, message) => {
    expect(() => readTape(text)).toThrow(message);
  });
});

it.each([
  [{ event: { type: 'messages' } }, 'line 2: "event" is reserved for Quorumlab nodes'],
  [{ frame: { nodes: [{}] } }, 'line 2: "frame.nodes[].process" is missing'],
  [{ sequence: 1, event: { type: 'leaderElected' } }, 'line 2: "event.votes" is missing'],
  [{ sequence: 1, event: { type: 'faultsChanged' } }, 'line 2: "event.faults.disk" is missing'],
  [{ frame: { a: 1 } }, 'line 2: "frame" is reserved for Quorumlab nodes'],
  [{ vote: '-1' }, 'line 2: invalid "vote" "-1"; use null'],
  [{ vote: '' }, 'line 2: invalid "vote" ""; use null'],
])('%j is refused with the way out', (fields, words) => {
  expect(() => readTape(lines({ tape: 1, nodes: ['1'] }, { n: '1', ...fields }))).toThrow(words);
});

it('ids of messages keep all their digits', () => {
  const line = parseLine('{"t":1,"n":"1","recv":1798522677306000001}', 2, 0);
  expect(line?.recv).toBe('1798522677306000001');
});
