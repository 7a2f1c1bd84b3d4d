import { expect, it, onTestFinished } from 'vitest';
import { waitUntil } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, run, view, watch } from '../watch-backend.ts';

it('stores a loss without a shutdown, and keeps it stored until it is dismissed', async () => {
  let stored = null;
  const write = (text) => {
    stored = text;
  };
  const cluster = persistentMemoryCluster(3, { lossMarker: { read: () => stored, write } });
  await watch(await cluster.launch());
  onTestFinished(() => host.close());
  await allUp();
  for (const nodeId of [1, 2, 3]) await run(`fault n${nodeId} sync-lies`);
  for (const line of ['set a 1', 'set b 2', 'power-cut all --discard', 'heal']) await run(line);
  await waitUntil('the loss is stored', () => JSON.parse(stored)?.dataLoss?.writes?.lost === 2);

  const beforeShutdown = stored;
  await host.close();
  stored = beforeShutdown;
  await watch(await cluster.launch());
  await allUp();
  expect(view.dataLoss.writes).toEqual({ acknowledged: 2, lost: 2 });
  expect(JSON.parse(stored).dataLoss).toEqual(view.dataLoss);

  await run('dismiss');
  await waitUntil('nothing is stored', () => stored === null);
  await host.close();
  expect(stored).toBeNull();
});
