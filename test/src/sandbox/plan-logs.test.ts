import { expect, test } from 'vitest';
import { planLogs } from '../../../src/sandbox/given-logs/plan-logs.ts';

test.each([
  ['1 1 2', null, { verdict: 'built', lastTerm: 3 }],
  ['1 1 2', 2, { reason: { kind: 'tooEarly' } }],
  ['1 1 2', 1, { reason: { kind: 'tooEarly' } }],
  ['124 12 12 1 13', null, { verdict: 'built', lastTerm: 4 }],
  ['1 121 1', null, { reason: { kind: 'decreasing', node: 1, index: 3 } }],
  ['12 1 112', null, { reason: { kind: 'prefix', nodes: [0, 2], term: 2, index: 2 } }],
  ['1 2 3', null, { reason: { kind: 'election', term: 3 } }],
  ['1144 1144 1144 1144 1147 119 122', null, { verdict: 'notFound', possibleTerm: 10 }],
])('plans the logs %s with the last term %s', async (text, lastTerm, expected) => {
  const logs = text.split(' ').map((log) => [...log].map(Number));
  expect(await planLogs(logs, lastTerm, async () => {})).toMatchObject(expected);
});
