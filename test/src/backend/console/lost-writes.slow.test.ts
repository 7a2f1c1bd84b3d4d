// Compares the Write drawing's verdict with a later read, after power cuts of honest and lying disks.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { typedProgress } from '../../../../src/drawings/write/write-progress.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';

const CASES = [true, false].flatMap((lies) =>
  [true, false].flatMap((losesTerm) =>
    [0, 3].flatMap((earlierWrites) =>
      ['set', 'redis set'].map((command) => ({ lies, losesTerm, earlierWrites, command })),
    ),
  ),
);

test.each(CASES)(
  'a write is drawn as lost if and only if it is gone: %j',
  ({ lies, losesTerm, earlierWrites, command }) =>
    inVirtualTime(1, async () => {
      const host = await persistentMemoryCluster().launch();
      const run = async (line: string) => {
        const reply = await host.call('console:execute', { line, confirmed: true });
        await sleep(1000);
        return reply.lines[0].text;
      };
      await host.started;
      await run('set first 1');
      if (lies) await run('fault all sync-lies');
      if (losesTerm) await run('step-down leader');
      for (let count = 0; count < earlierWrites; count++) await run('incr other');
      expect(await run(`${command} ghost 1`)).toBe('OK');
      await run('power-cut all');
      await run('heal');
      await sleep(3000);
      const isGone = (await run('get ghost')) === '(nil)';
      const view = await host.call('cluster:view', undefined);
      await host.close();
      const [first, last] = [view.writes[0], view.writes.at(-1)].map(
        (write) => typedProgress(view, write).state,
      );
      expect({ first, last }).toEqual({ first: 'committed', last: isGone ? 'lost' : 'committed' });
      // A power cut can keep the first unsynced write.
      if (earlierWrites > 0) expect(isGone).toBe(lies);
    }),
);
