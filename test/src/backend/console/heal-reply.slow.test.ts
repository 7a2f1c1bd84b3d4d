import { expect, it, onTestFinished } from 'vitest';
import { healReply } from '../../../../src/backend/console/heal-reply.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { allUp, host, leaderId, node, run, view, watch } from '../watch-backend.ts';

it('names a disk that stays full, but not one that heal has freed', async () => {
  await watch(await openMemoryBackend());
  onTestFinished(() => host.close());
  await allUp();
  const nodeId = (leaderId() % 3) + 1;
  await run(`fault n${nodeId} disk-full`);
  await run('set key value');
  await waitUntil('the alarm is raised', () => node(nodeId).status.alarms.includes('noSpace'));
  expect(await healReply(() => view, 'Healed', '')).toEqual([
    {
      tone: 'note',
      text: `Injected faults removed, but n${nodeId} still reports a full disk; free some space`,
    },
  ]);
  expect(await run('heal')).toBe('All faults removed, all nodes up');
});
