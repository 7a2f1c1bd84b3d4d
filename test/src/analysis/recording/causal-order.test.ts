// The tapes of several nodes, put together with `cat`.
import { expect, test } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';

/** Each line as its `action` and its time. */
function orderOf(...tapes: readonly (readonly object[])[]): string[] {
  const rows = tapes.flatMap((lines, at) => [
    { tape: 1, nodes: ['1', '2', '3'] },
    ...lines.map((line) => ({ n: String(at + 1), ...line })),
  ]);
  const { lines } = readTape(rows.map((row) => JSON.stringify(row)).join('\n'));
  return lines.map(({ line }) => `${line.action} ${line.t}`);
}

const ASKS = { send: 'a', to: '2', action: 'asks' };

test.each([
  ['in the same millisecond', 7, ['asks 7', 'hears 7', 'votes 7', 'counts 7', 'leads 7']],
  ['by a clock that is ahead', 8.5, ['asks 7', 'hears 8.5', 'votes 8.5', 'counts 8.5', 'leads 8.5']],
])('a vote that is cast %s is received after that', (_, t, order) => {
  const candidate = [ASKS, { recv: 'b', action: 'counts' }, { action: 'leads' }];
  const voter = [
    { t, recv: 'a', action: 'hears' },
    { t, send: 'b', to: '1', action: 'votes' },
  ];
  const dated = candidate.map((line) => ({ t: 7, ...line }));
  expect(orderOf(dated, voter)).toEqual(order);
});

test('a reply comes after its question was received, and a client does not wait with it', () => {
  const call = { t: 7, process: 'c', type: 'invoke', f: 'read', key: 'x', action: 'calls' };
  const asker = [{ t: 7, ...ASKS }, { t: 7, reply: 'a', action: 'counts' }, call];
  expect(orderOf(asker, [{ t: 8, recv: 'a', action: 'hears' }])).toEqual([
    'asks 7',
    'calls 7',
    'hears 8',
    'counts 8',
  ]);
});

test('lines that wait for each other, or for what nobody sent, are not lost', () => {
  const crossed = (recv: string, send: string) => [
    { t: 1, recv, action: `hears ${recv}` },
    { t: 1, send, to: '3', action: `says ${send}` },
  ];
  const unsent = [{ t: 100, recv: 'z', action: 'hears z' }];
  const order = ['hears a 1', 'says b 1', 'hears b 1', 'says a 1', 'hears z 100'];
  expect(orderOf(crossed('a', 'b'), crossed('b', 'a'), unsent)).toEqual(order);
});
