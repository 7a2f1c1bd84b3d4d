// A lesson that waits for a write must keep its client writing, even if the reader is away.
import { expect, it } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
// The backend imports the parser on demand, and a run in virtual time cannot wait for that I/O.
import '../../../../src/shared/lessons/parse-lesson.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, run, view, watch } from '../watch-backend.ts';

/** Longer than the minute after which a lesson normally pauses its client. */
const ABSENCE_MS = 90_000;

it.each(['writes', 'Writes'])('a lesson that waits for "%s" continues after a long outage', (word) =>
  inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      const steps = `  - do: [kill n1, kill n2]\n    expect: ${word} within 1s`;
      await host.call('lesson:start', { onOwnCluster: true, text: `title: Outage\nsteps:\n${steps}` });
      await host.call('lesson:next', {});
      await sleep(ABSENCE_MS);
      expect(view.lesson.stall).toMatchObject({ kind: 'expectations' });
      await run('heal');
      await sleep(5000);
      expect(view.lesson.ended).toMatchObject({ held: true });
    } finally {
      await host.close();
    }
  }),
);
