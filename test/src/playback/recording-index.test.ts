// A long tape is read from places in its middle, and looks from there as it does from its beginning.
import { expect, test } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { messagesIn } from '../../../src/analysis/timeline/messages.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { TapeIndex, type TapePlace } from '../../../src/playback/recording-index.ts';

/** n1 and n2 take turns in leading, a term a second; each line says one thing. */
function longTape(seconds: number): string[] {
  const rows = ['{"tape":1,"title":"Turns","nodes":["1","2"],"startedAt":1000}'];
  for (let t = 0; t < seconds * 1000; t += 1) {
    const term = 1 + Math.floor(t / 1000);
    const leader = 1 + (term % 2);
    if (t % 1000 === 0) {
      rows.push(`{"t":${t},"n":"${3 - leader}","role":"follower","term":${term}}`);
      rows.push(`{"t":${t},"n":"${leader}","role":"leader","term":${term}}`);
    } else rows.push(`{"t":${t},"n":"${leader}","commit":${t}}`);
  }
  return rows;
}

test('from any place on, the pictures are the same', () => {
  const rows = longTape(8);
  const index = new TapeIndex();
  const places: (TapePlace & { row: number })[] = [];
  for (const [row, text] of rows.entries()) {
    const place = index.add(text);
    if (place !== null) places.push({ ...place, row });
  }
  expect(places.length).toBeGreaterThan(2);
  const whole = new Playback(readTape(rows.join('\n')));
  for (const { row, at, frame } of places) {
    const begin = JSON.stringify({ t: at - 1000, frame });
    const part = new Playback(readTape([rows[0], ...(frame ? [begin] : []), ...rows.slice(row)].join('\n')));
    const said = (playback: Playback) =>
      playback.viewAt(at + 1500).nodes.map(({ status }) => {
        const { role, currentTerm, commitIndex } = status?.raft ?? {};
        return { role, currentTerm, commitIndex };
      });
    expect(said(part)).toEqual(said(whole));
  }
});

test('long rows are read from more places', () => {
  const index = new TapeIndex();
  const note = 'x'.repeat(1024);
  const rows = longTape(2).map((row) => row.replace('}', `,"note":"${note}"}`));
  expect(rows.flatMap((row) => index.add(row) ?? []).length).toBeGreaterThan(3);
});

test('a message that is under way between two places arrives', () => {
  const index = new TapeIndex();
  const rows = longTape(3);
  rows.splice(2500, 0, '{"t":2496,"n":"1","send":"a","to":"2","type":"Gossip"}');
  rows.push('{"t":3000,"n":"2","recv":"a"}');
  const [place] = rows.flatMap((row) => index.add(row) ?? []).slice(1);
  const frame = JSON.stringify({ t: (place?.at ?? 0) - 1000, ...place });
  const { items } = new Playback(readTape([rows[0], frame, rows.at(-1)].join('\n')));
  expect(messagesIn(items)).toMatchObject([{ type: 'Gossip', from: 1, to: 2, lost: false }]);
});

test('its outline has each term, and it knows whether it is in order', () => {
  const rows = longTape(3);
  const index = new TapeIndex();
  for (const row of rows) index.add(row);
  const leaders = index.outline().spans.filter(({ role }) => role === 'leader');
  expect(leaders.map(({ nodeId, term }) => [nodeId, term])).toEqual([
    [2, 1],
    [1, 2],
    [2, 3],
  ]);
  expect(index.outline()).toMatchObject({ from: 1000, to: 3999 });
  expect(index.isOrdered).toBe(true);
  index.add('{"t":1,"n":"1","role":"follower"}');
  expect(index.isOrdered).toBe(false);
});

test('a tape without frames is out of order as soon as one line is a little early', () => {
  const index = new TapeIndex();
  for (const row of [...longTape(1), '{"t":990,"n":"1","commit":1}']) index.add(row);
  expect(index.isOrdered).toBe(false);
});

test('what clients did may be told late: the tape is in order nevertheless', () => {
  const rows = longTape(3);
  const calls = Array.from({ length: 2500 }, (_, t) => `{"t":${t / 10},"process":"c1","type":"info"}`);
  rows.splice(2000, 0, ...calls);
  const index = new TapeIndex();
  const places = rows.flatMap((row) => index.add(row) ?? []);
  expect(index.isOrdered).toBe(true);
  expect(places.map(({ at }) => at)).toEqual([1000, 2996, 3497]);
  expect(index.outline()).toMatchObject({ from: 1000, to: 3999 });
});

test('a file that is no tape is refused with its line', () => {
  expect(() => new TapeIndex().add('{"hello"}')).toThrow('line 1: invalid JSON');
  expect(() => new TapeIndex().header()).toThrow('line 1');
});

test('a node that the header does not name is refused, instead of being drawn as another one', () => {
  const index = new TapeIndex();
  index.add('{"tape":1,"nodes":["alice","n1"]}');
  index.add('{"t":0,"n":"n1","role":"leader","term":1}');
  expect(index.outline().spans.at(-1)).toMatchObject({ nodeId: 2, role: 'leader' });
  const bob = '{"t":1,"n":"bob","role":"follower","term":1}';
  index.add(bob);
  expect(() => index.header()).toThrow('line 3: unknown node "bob"');
  const late = new TapeIndex();
  for (const row of ['{"tape":1,"nodes":["1"]}', '{"t":0,"n":"1","term":1}']) late.add(row);
  late.add('{"t":5,"n":"4","role":"follower","term":1}');
  expect(late.outline().spans.at(-1)).toMatchObject({ nodeId: 4, role: 'follower' });
  const bare = new TapeIndex();
  bare.add('{"tape":1}');
  bare.add('{"t":1,"n":"1","role":"leader","term":1}');
  expect(() => bare.header()).toThrow('line 2: unknown node "1"');
});

test('who leads is a mark, also where nobody tells who voted', () => {
  const index = new TapeIndex();
  for (const row of longTape(2)) index.add(row);
  expect(index.outline().marks.map(({ kind, nodeId, at }) => [kind, nodeId, at])).toEqual([
    ['election', 2, 1000],
    ['election', 1, 2000],
  ]);
});

test('a node that leads one term after the other has won twice', () => {
  const index = new TapeIndex();
  const says = (t: number, term: number) => `{"t":${t},"n":"1","role":"leader","term":${term}}`;
  for (const row of ['{"tape":1,"nodes":["1"]}', says(0, 1), says(5, 1), says(10, 2)]) index.add(row);
  expect(index.outline().marks.map(({ at }) => at)).toEqual([0, 10]);
});

test('lines that stand a little out of order are judged in order of time', () => {
  const brokenIn = (...commits: [t: number, commit: number][]) => {
    const index = new TapeIndex();
    for (const row of longTape(6)) index.add(row);
    for (const [t, commit] of commits) index.add(JSON.stringify({ t, n: '2', commit }));
    return index.judgeNodes()?.rule;
  };
  expect(brokenIn([6002, 30_001], [6001, 30_000])).toBeUndefined();
  expect(brokenIn([6002, 30_000], [6001, 30_001])).toBe('commitGoesBack');
});

test('fields of another program that have the names of ours are passed over', () => {
  const more = [
    '{"t":1000,"operations":{"clients":3},"failover":{"ms":5}}',
    '{"t":1001,"n":"2","life":"dead","status":{"cpu":1}}',
  ];
  const { nodes, failovers } = new Playback(readTape([...longTape(1), ...more].join('\n'))).viewAt(2001);
  expect([nodes[1]?.process.state, failovers]).toEqual(['crashed', []]);
});

test('a lesson that was closed before its end is not the one that the tape reports', () => {
  const lessonOf = (ended: object | null) => {
    const lesson = { at: 1001, title: 'A', about: '', step: 1, steps: 2, lines: [], waitsFor: null, ended };
    const index = new TapeIndex();
    const rows = [lesson, null].map((shown, t) => JSON.stringify({ t, lesson: { lesson: shown } }));
    for (const row of [...longTape(0), ...rows]) index.add(row);
    return index.lesson?.title;
  };
  expect([lessonOf({ held: true }), lessonOf(null)]).toEqual(['A', undefined]);
});
