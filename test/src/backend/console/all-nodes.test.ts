// Commands with the target `all`.
import { expect, it, onTestFinished } from 'vitest';
import { openMemoryBackend } from '../memory-launches.ts';
import { host, run, view, watch } from '../watch-backend.ts';

async function open() {
  await watch(await openMemoryBackend({ sandbox: true }));
  onTestFinished(() => host.close());
}

const faults = () => view.nodes.map(({ disk }) => disk.map(({ id }) => id).join());

it('applies and clears a fault on the running nodes', async () => {
  await open();
  for (const line of ['kill n2', 'fault all sync-lies', 'fault n3 disk-full']) await run(line);
  await expect.poll(faults).toEqual(['sync-lies', '', 'sync-lies,disk-full']);
  await run('fault all clear disk-full');
  await expect.poll(faults).toEqual(['sync-lies', '', 'sync-lies']);
  await expect(run('fault all clear disk-full')).rejects.toThrow('No running node has the fault');
  await run('fault all clear');
  await expect.poll(faults).toEqual(['', '', '']);
});

it('kills every node that is alive, as one move', async () => {
  await open();
  const states = () => view.nodes.map(({ process }) => process.state);
  for (const line of ['kill n1', 'pause n2', 'kill all']) await run(line);
  await expect.poll(states).toEqual(['crashed', 'crashed', 'crashed']);
  await expect(run('kill all')).rejects.toThrow('No node is running');
  for (const line of ['undo', 'redo', 'undo']) await run(line);
  await expect.poll(states).toEqual(['crashed', 'paused', 'running']);
});
