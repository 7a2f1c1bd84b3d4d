// What clients asked for: read from their lines, drawn as bars, and shown with what the checker says.
import { expect, test } from 'vitest';
import type { ClientOperation } from '../../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { checkParsed, checkText } from '../../../../src/checkers/linearizability/check-text.ts';
import { clientHistory } from '../../../../src/checkers/recording/clients.ts';
import { checkedTape } from '../../../../src/checkers/recording/history-recording.ts';
import { drawSpaceTime } from '../../../../src/drawings/diagram/space-time.ts';
import { TapeIndex } from '../../../../src/playback/recording-index.ts';

function indexOf(rows: Iterable<string | object>): TapeIndex {
  const index = new TapeIndex();
  for (const row of rows) index.add(typeof row === 'string' ? row.trimEnd() : JSON.stringify(row));
  return index;
}

const call = (process: string | number, f: string, key: string, value?: unknown) => {
  return { process, type: 'invoke', f, key, value };
};
const end = (process: string | number, type: string, value?: unknown) => ({ process, type, value });

test('a call and its reply are one operation, in words; without a reply it stays open', () => {
  const lines = [
    ...[call('a', 'write', 'x', 1), end('a', 'ok'), call('a', 'cas', 'x', [1, 2]), end('a', 'fail')],
    ...[call(7, 'read', 'x'), end(7, 'ok', { v: 1 }), call('b', 'append', 'l', 'e'), end('b', 'info')],
    ...[call('b', 'write', 'x', 'y'.repeat(99)), call('a', 'read', 'x'), end('nobody', 'ok')],
  ];
  const { operations = [] } = indexOf([{ tape: 1 }, ...lines.map((line, t) => ({ t, ...line }))]).outline();
  expect(
    operations.map(({ client, words, outcome, from, to }) => [client, words, outcome, from, to]),
  ).toEqual([
    ['a', 'set x 1', 'ok', 0, 1],
    ['a', 'cas x 1 → 2', 'failed', 2, 3],
    ['c7', 'get x → {"v":1}', 'ok', 4, 5],
    ['b', 'append l e', 'unknown', 6, 7],
    ['b', `set x ${'y'.repeat(40)}…`, 'unknown', 8, null],
    ['a', 'get x', 'unknown', 9, null],
  ]);
});

const frame = {
  ...{ from: 0, to: 1000, origin: 0, end: 1000, width: 1000, height: 300, messages: [] },
  outline: { spans: [], gaps: [], marks: [] },
  nameOf: String,
  measure: (text: string, size: number) => text.length * size * 0.55,
};
const operation = (client: string, from: number, more: Partial<ClientOperation> = {}): ClientOperation => {
  const rest = { words: 'set x 1', to: from + 5, outcome: 'ok', isWitness: false, untold: 0 } as const;
  return { client, from, ...rest, ...more };
};

test.each([[[1, 2, 3]], [[]]])(
  'of too many clients and operations, witnesses are always drawn: nodes %j',
  (nodes) => {
    const many = Array.from({ length: 9000 }, (_, at) => operation(`c${at % 90}`, at / 9));
    const witness = operation('late', 900, { isWitness: true, words: 'get x → 0' });
    const { bars, shapes } = drawSpaceTime({ ...frame, nodes, operations: [...many, witness] });
    expect(bars.some((bar) => bar.operation === witness)).toBe(true);
    expect(bars.length).toBeGreaterThan(nodes.length === 0 ? 400 : 100);
    expect(bars.length).toBeLessThan(1200);
    const left = (9001 - bars.length).toLocaleString('en-US');
    const texts = shapes.flatMap((shape) => (shape.kind === 'text' ? shape.text : []));
    expect(texts).toContain(`${left} operations not shown`);
    expect(texts).toContain('get x → 0');
    for (const { x1, x2, y1 } of bars) {
      expect(x1).toBeGreaterThanOrEqual(38);
      expect(x2).toBeLessThanOrEqual(990);
      expect(y1).toBeLessThan(283);
    }
  },
);

const STALE = [
  { time: 0, ...call('a', 'write', 'x', 1) },
  { time: 2, ...end('a', 'ok') },
  { type: 'fault', name: 'kill', target: 'n1', time: 3, until: 6 },
  // Not in the order of time.
  { time: 6, ...call('b', 'read', 'x') },
  { time: 7, ...end('b', 'ok', null) },
  { time: 4, ...call('c', 'write', 'other', 2) },
  { time: 5, ...end('c', 'ok') },
].map((line) => JSON.stringify(line));

test('a history that was checked is a tape in the order of its times, with the verdict', () => {
  const index = indexOf(checkedTape(STALE, checkText(STALE.join('\n')), 'a history') ?? []);
  const { verdict, title, nodes } = index.header();
  expect({ title, nodes }).toEqual({ title: 'a history', nodes: [] });
  expect(verdict).toMatchObject({ result: 'violation', isTimed: false });
  const { operations = [], marks } = index.outline();
  expect(operations.map(({ words, isWitness }) => [words, isWitness])).toEqual([
    ['set x 1', true],
    ['set other 2', false],
    ['get x → null', true],
  ]);
  const [first, other, last] = operations;
  expect(first?.to).toBeLessThan(other?.from ?? 0);
  expect(other?.to).toBeLessThan(last?.from ?? 0);
  expect(verdict?.shows).toEqual({ from: first?.from, to: last?.to });
  expect(marks).toMatchObject([{ text: 'kill n1' }, { text: 'kill n1 ended' }]);
});

test('a tape that was checked keeps its lines and times', () => {
  const rows = [
    '{"tape":1,"nodes":["1"],"startedAt":1000}',
    '{"t":1,"n":"1","term":1}',
    JSON.stringify({ t: 20, ...call('a', 'read', 'x') }),
    JSON.stringify({ t: 30, ...end('a', 'ok', 5) }),
  ];
  const checked = checkParsed(clientHistory(readTape(rows.join('\n'))).parsed);
  const tape = [...(checkedTape(rows, checked, '') ?? [])];
  expect(tape[1]?.trimEnd()).toBe(rows[1]);
  expect(indexOf(tape).header().verdict).toMatchObject({ isTimed: true, shows: { from: 20, to: 30 } });
  expect(indexOf(tape).outline().operations).toMatchObject([{ isWitness: true, from: 1020, to: 1030 }]);
});

test('nothing is made of a history that makes no sense', () => {
  expect(checkedTape(['{}'], checkText('{}'), '')).toBeNull();
});

test.each([7, 40])(
  'in a low panel, the names of %i nodes and of clients never lie on each other',
  (count) => {
    const nodes = Array.from({ length: count }, (_, position) => position + 1);
    const operations = ['c1', 'c2', 'c3'].map((client) => operation(client, 100, { to: 900 }));
    const { shapes } = drawSpaceTime({ ...frame, height: 115, nodes, operations });
    const names = shapes.flatMap((shape) => (shape.kind === 'text' && shape.x === 12 ? shape.y : []));
    expect(names.length).toBeGreaterThan(7);
    const apart = names.slice(1).map((y, position) => y - (names[position] ?? 0));
    expect(Math.min(...apart)).toBeGreaterThan(8.9);
  },
);
