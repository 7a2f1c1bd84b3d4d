import { expect, onTestFinished, test } from 'vitest';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import { eventually } from '../../../support/wait-until.ts';
import { openMemoryBackend } from '../memory-launches.ts';

test('a transfer of leadership succeeds whether or not the successor already leads', async () => {
  const host = await openMemoryBackend();
  onTestFinished(() => host.close());
  await host.started;
  const leader = async () => leaderOf(await host.call('cluster:view', undefined))?.process.nodeId;
  const transfer = () => host.call('console:execute', { line: 'step-down leader n2' });
  await eventually('a leader', async () => (await leader()) !== undefined);
  expect(await transfer()).toMatchObject({ ok: true });
  await eventually('n2 as the leader', async () => (await leader()) === 2);
  expect(await transfer()).toMatchObject({ ok: true, lines: [{ text: 'n2 is already the leader' }] });
});
