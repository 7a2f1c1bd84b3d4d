import { expect, it } from 'vitest';
import type { TapeLine } from '../../../src/analysis/model/recording-line.ts';
import { NodeJudges } from '../../../src/checkers/recording/node-judges.ts';

type Step = Partial<TapeLine>[];

const entries = (...indexes: number[]): Step => indexes.map((index) => ({ apply: { index } }));
const delivers = (index: number, bytes = 50): Step => [{ apply: { index, isSnapshot: true, bytes } }];
const saves = (snapshotBytes: number): Step => [{ saved: { snapshotBytes } }];
const fails = (text: string): Step => [{ outcome: { result: 'failed', message: `server 1 ${text}` } }];
const restarts: Step = [{ life: 'dead' }, { life: 'up' }];
const receives = (index: number, Offset = 0): Step => [
  {
    n: 'S0',
    send: 1,
    to: 'S1',
    type: 'InstallSnapshot',
    body: { term: 1, lastIncludedIndex: index },
    fields: { Data: '50 bytes', Offset },
  },
  { recv: 1 },
  { answer: 1, body: { term: 1 } },
];
const repeat = (step: (round: number) => Step): Step =>
  Array.from({ length: 12 }, (_, round) => step(round)).flat();
const replied = (offset: number): Step => [...receives(5, offset), { n: 'S0', reply: 1, body: { term: 1 } }];
const compacts: Step = [{ saved: { last: 5 }, first: 6 }];

function rulesOf(steps: Step[]): string[] {
  const judges = new NodeJudges();
  for (const [number, line] of steps.flat().entries())
    judges.check({ number, line: { t: number * 100, n: 'S1', ...line } });
  return [...judges.findings, ...judges.hints]
    .map(({ rule }) => rule)
    .filter((rule) => rule.startsWith('snapshot'));
}

it.each<[string, Step[]]>([
  ['a stale snapshot that the service rejects', [receives(2), entries(1, 2, 3), delivers(2), entries(4)]],
  ['a superseded snapshot', [entries(1), receives(5), receives(9), delivers(9), entries(10)]],
  ['entries in place of a snapshot', [entries(1), receives(2), entries(2, 3)]],
  ['a snapshot from the disk', [entries(1, 2, 3), restarts, receives(9), delivers(2, 20), entries(3)]],
  ['a renumbered and unwrapped snapshot', [entries(1), receives(9), delivers(6, 40), entries(7)]],
  ['a wrong snapshot from the leader', [receives(5), delivers(5), fails("snapshot doesn't match")]],
  ['a test that ends before the delivery', [entries(1), receives(5), compacts, fails('')]],
  ['a wiped disk', [saves(50), [{ life: 'wiped' }], saves(0)]],
  ['retries without replies', [repeat(() => receives(5))]],
  ['chunks', [repeat(replied)]],
])('accepts %s', (_name, steps) => {
  expect(rulesOf(steps)).toEqual([]);
});

it.each<[string, Step[]]>([
  [
    'snapshotGoesBack',
    [entries(1, 2, 3), delivers(2), entries(4), fails('apply out of order, expected index 3, got 4')],
  ],
  ['snapshotDiffers', [entries(1), receives(5), delivers(4), fails("snapshot doesn't match")]],
  ['snapshotDiffers', [entries(1, 2), receives(5), delivers(2), entries(6)]],
  [
    'snapshotNotDelivered',
    [restarts, receives(5), entries(6), fails('apply out of order, expected index 1, got 6')],
  ],
  ['snapshotNotDelivered', [entries(1), receives(5), compacts, repeat(() => receives(5)), fails('')]],
])('reports %s when later lines confirm it (%#)', (rule, steps) => {
  expect(rulesOf(steps)).toEqual([rule]);
});
