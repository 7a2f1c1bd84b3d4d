import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, run, view, watch } from '../watch-backend.ts';

test("a named client's held write is no outage of the cluster", () =>
  inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      await run('alice: set x 0');
      await run('hold-request alice');
      const write = run('alice: set x 1');
      await sleep(5000);
      expect(view.clientFaults).toMatchObject([{ kind: 'clientFault' }]);
      expect((view.outages ?? []).filter(({ to }) => to === null)).toEqual([]);
      await run('release-request alice');
      await write;
    } finally {
      await host.close();
    }
  }));
