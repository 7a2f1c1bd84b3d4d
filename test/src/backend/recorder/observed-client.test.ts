// Which answers of a client are told to the judge, and as what.
import { expect, test } from 'vitest';
import type { Client } from '../../../../engine/client/client.ts';
import type { AnsweredOperation } from '../../../../src/backend/recorder/client-checker.ts';
import { observedClient } from '../../../../src/backend/recorder/observed-client.ts';

test('an operation that is given as data is told like one that is called', async () => {
  const told: Partial<AnsweredOperation>[] = [];
  const ended: string[] = [];
  let term: number | null = 2;
  let revision: number | null = 7;
  const answer = async () => ({
    success: term === null ? null : true,
    revision,
    receipt: { index: 7, term },
  });
  const client = observedClient({ run: answer, set: answer } as unknown as Client, {
    answered: ({ startedAt: _startedAt, at: _at, ...rest }) => told.push(rest),
    ended: ({ words }) => ended.push(words()),
  });
  await client.set('x', '1');
  await client.run({ command: 'set', key: 'x', value: '1' });
  expect(told[1]).toEqual(told[0]);
  term = null;
  await client.run({ command: 'get', key: 'x' });
  expect(told[2]).toEqual({ what: 'get', isWrite: false, index: 7, key: { name: 'x', revision: 7 } });
  revision = null;
  await client.run({ command: 'get', key: 'x' });
  expect(told[3]).toMatchObject({ key: { name: 'x', revision: null } });
  expect(ended).toEqual(['set x', 'set x', 'get x', 'get x']);
});

test('a batch of a restore is reported as an acknowledged write, with its text keys', async () => {
  const reports: unknown[] = [];
  const bulkLoad = async () => ({ count: 3, receipt: { index: 7, term: 2 } });
  const client = observedClient({ bulkLoad } as unknown as Client, {
    attempted: ({ stage }) => reports.push(stage),
    answered: ({ isWrite, index }, _receipt, keys) => reports.push({ isWrite, index, keys }),
    ended: ({ words }) => reports.push(words()),
  });
  await client.bulkLoad([
    '{"key":"a","value":"x"}',
    '["b","y"]',
    '{"key":"/w==","key_encoding":"base64","value":1}',
  ]);
  expect(reports).toEqual(['sent', 'restore', 'acknowledged', { isWrite: true, index: 7, keys: ['a', 'b'] }]);
});
