// A lesson pauses its client while the reader is away, unless it waits for a write. The pause is no outage.
import { expect, it } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
// The backend imports the parser on demand, and a run in virtual time cannot wait for that I/O.
import '../../../../src/shared/lessons/parse-lesson.ts';
import { chartMarkers } from '../../../../src/renderer/features/charts/chart-markers.ts';
import { withPauseMarkers } from '../../../../src/renderer/features/charts/pause-markers.ts';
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

it('the charts mark a pause of the client, which writes again before the next fault', () =>
  inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      const steps = '  - say: The leader is killed.\n    do: kill leader\n    expect: [new leader, writes]';
      await host.call('lesson:start', { onOwnCluster: true, text: `title: Talk\nsteps:\n${steps}` });
      await host.call('lesson:next', {});
      await sleep(ABSENCE_MS);
      await host.call('lesson:next', {});
      await sleep(10_000);
      const markers = withPauseMarkers(chartMarkers(view.feed), view.lesson.clientPauses);
      const [paused, resumed, kill] = markers.slice(
        markers.findIndex(({ label }) => label === 'client paused'),
      );
      expect([paused.label, resumed.label, kill.kind]).toEqual(['client paused', 'client resumed', 'kill']);
      const between = view.samples.filter(({ at }) => resumed.at < at && at <= kill.at);
      expect(between.at(-1).writesPerSecond).toBeGreaterThan(0);
      expect(view.failovers.at(-1).lastAcknowledgedAt).toBeGreaterThan(resumed.at);
    } finally {
      await host.close();
    }
  }));
