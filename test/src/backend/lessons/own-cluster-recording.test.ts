import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';

test("the recording holds no value that the console, a lesson or step mode has read from the user's cluster", async () => {
  const host = await persistentMemoryCluster().launch();
  onTestFinished(() => host.close());
  await host.started;
  const run = (line: string) => host.call('console:execute', { line, confirmed: true });
  const view = () => host.call('cluster:view', undefined);
  await run('set fruit quince');
  await run('get fruit');

  await host.call('lesson:start', { onOwnCluster: true, text: 'title: Read\nsteps:\n  - do: get fruit' });
  await eventually('the lesson ends', async () => {
    const { lesson } = await view();
    if (lesson?.waitsFor === 'next') await host.call('lesson:next', {});
    return lesson?.ended ?? null;
  });
  expect(JSON.stringify((await view()).lesson)).toContain('quince');

  for (const line of ['step on', 'get fruit', 'settle']) await run(line);
  expect(JSON.stringify((await view()).step)).toContain('quince');

  const { text } = await host.call('tape:chunk', { at: Date.now() });
  expect(text).toContain('"line":"get fruit"');
  expect(text).not.toContain('quince');
});
