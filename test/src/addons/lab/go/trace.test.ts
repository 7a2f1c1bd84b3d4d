import { describe, expect, it } from 'vitest';
import { observeTest } from '../../../../../src/addons/lab/go/observe-test.ts';
import { TraceReader } from '../../../../../src/addons/lab/go/trace-reader.ts';

const net = 'net';
const begin = (test = 'TestA', network = net) => ({ k: 'begin', net: network, test });
/** The incarnation `a` of server 0 has the ends a0 and a1, the service `a` and the disk `disk-a`. */
const connect = (name: string, group = '') =>
  [0, 1].map((peer) => ({ k: 'connect', net, end: `${name}${peer}`, server: `${group}${peer}` }));
const service = (name: string, me: number) => ({
  k: 'service',
  service: name,
  ends: [`${name}0`, `${name}1`],
  me,
  disk: `disk-${name}`,
});
const start = (name: string, me: number) => [...connect(name), service(name, me)];
const cluster = [begin(), ...start('a', 0), ...start('b', 1)];
const send = (id: string, end: string) => ({ k: 'send', id, end, method: 'Raft.RequestVote', args: {} });
const handle = (id: string, by: string) => [
  { k: 'arrive', id, service: by },
  { k: 'answer', id, reply: {} },
];
const save = (name: string, term: number) => ({
  k: 'save',
  disk: `disk-${name}`,
  digest: `9-${term}`,
  values: [term],
});
const crash = (server: number) => ({ k: 'delete', net, server: String(server) });
const enable = (end: string, isOn: boolean, ms: number) => ({ k: 'enable', net, end, isOn, t: ms * 1000 });

function split(events: (object | string)[]) {
  const reader = new TraceReader();
  const lines = events.map((event) =>
    typeof event === 'string' ? event : JSON.stringify({ t: 0, ...event }),
  );
  return [...lines.flatMap((line) => reader.read(line)), ...reader.end()];
}

const observe = (events: object[]) => observeTest(split(events)[0]?.events ?? []);

function story(events: object[]) {
  return observe(events).observations.map((seen) => {
    if (seen.kind === 'send') return `send ${seen.id} ${seen.from}>${seen.to}`;
    if (seen.kind === 'save') return `save ${seen.node} ${seen.values}`;
    if (seen.kind === 'line') return seen.line.dropped ? `gap ${seen.line.n}` : JSON.stringify(seen.line);
    return `${seen.kind} ${'node' in seen ? seen.node : seen.id}`;
  });
}

describe('trace of a run', () => {
  it('keeps the servers of an earlier test out of the next', () => {
    const tests = split([...cluster, { k: 'end', net }, begin('TestB'), send('x', 'a1'), save('a', 1)]);
    expect(tests.map(({ name }) => name)).toEqual(['TestA', 'TestB']);
    expect(tests[1]?.events).toHaveLength(1);
  });

  it('separates tests that run in parallel', () => {
    const tests = split([...cluster, begin('TestB', 'other'), send('x', 'a1')]);
    expect(tests.map(({ events }) => events.at(-1)?.k)).toEqual(['send', 'begin']);
  });

  it.each([{ k: 'full' }, '{"k":"sa'])('ends the test at %j and resumes with the next', (line) => {
    const tests = split([...cluster, line, send('x', 'a1'), begin('TestB')]);
    expect(tests.map(({ isTruncated, events }) => [isTruncated, events.length])).toEqual([
      [true, cluster.length],
      [false, 1],
    ]);
  });
});

describe('trace of a test', () => {
  it('attributes what a server does before MakeService', () => {
    const early = [
      ...connect('a'),
      save('a', 1),
      save('a', 2),
      send('x', 'a1'),
      save('a', 3),
      service('a', -1),
    ];
    expect(story([begin(), ...early, { k: 'add', net, server: '0' }])).toEqual([
      'start S0',
      'save S0 1',
      'save S0 2',
      'send 1 S0>S1',
      'save S0 3',
    ]);
  });

  it('omits what a crashed server sends, answers, saves and receives', () => {
    const after = [
      send('z', 'b0'),
      ...handle('x', 'b'),
      save('b', 1),
      { k: 'lose', id: 'x' },
      { k: 'deliver', id: 'y' },
    ];
    expect(
      story([...cluster, send('x', 'a1'), send('y', 'b0'), ...handle('y', 'a'), crash(1), ...after]).slice(6),
    ).toEqual(['stop S1', 'lose 1', 'lose 2']);
  });

  it('keeps a save after the crash if the next incarnation starts from it', () => {
    const load = { k: 'load', disk: 'disk-c', digest: '9-2' };
    const events = [...cluster, save('b', 1), crash(1), save('b', 2), save('b', 3), ...start('c', 1), load];
    expect(story(events).slice(2)).toEqual(['save S1 1', 'save S1 2', 'stop S1', 'start S1']);
  });

  it('marks a gap when a crashed server reaches a running one', () => {
    expect(story([...cluster, crash(1), send('x', 'b0'), ...handle('x', 'a')]).slice(2)).toEqual([
      'stop S1',
      'gap S0',
    ]);
  });

  it('accepts an empty or repeated save without values, but no other', () => {
    const bytes = (name: string, digest: string) => ({ k: 'save', disk: `disk-${name}`, digest });
    const events = [
      ...cluster,
      bytes('b', '0-0'),
      save('b', 1),
      crash(1),
      ...start('c', 1),
      bytes('c', '9-1'),
    ];
    expect(observe(events).hasUnreadableSaves).toBe(false);
    expect(story(events)).toContain('save S1 1');
    expect(observe([...events, bytes('c', '9-2')]).hasUnreadableSaves).toBe(true);
    expect(story([...events, bytes('c', '9-2')])).not.toContain('save S1 1');
  });

  it('reports each burst of link changes once', () => {
    const changes = [0, 10, 20].flatMap((ms) => [
      enable('a1', ms !== 10, ms),
      enable('b0', ms !== 10, ms + 1),
    ]);
    expect(story([...cluster, ...changes]).slice(2)).toEqual([
      '{"cut":[["S0","S1"],["S1","S0"]]}',
      '{"cut":[]}',
    ]);
  });

  it('does not observe several groups on one network', () => {
    const events = [...cluster, ...connect('c', 'other-'), service('c', 0), send('x', 'a1')];
    expect(observe(events)).toMatchObject({ hasSeveralGroups: true, calls: 0 });
  });
});
