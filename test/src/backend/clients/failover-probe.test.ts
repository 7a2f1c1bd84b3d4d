// How the panel learns that a cluster of etcd works again.

import { expect, test, vi } from 'vitest';
import { PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import type { NodeView } from '../../../../src/analysis/model/cluster-view.ts';
import { FailoverProbe } from '../../../../src/backend/clients/failover-probe.ts';
import { sampleProcess, sampleStatus } from '../sample-values.ts';

function leading(commitIndex: number, at: number): NodeView {
  const own = sampleStatus(2, { role: 'leader', term: 5, leaderId: 2, at });
  const status = { ...own, raft: { ...own.raft, commitIndex } };
  return { process: sampleProcess(2), status, lastWords: null, disk: [], links: [], recovery: [] };
}

test('by the first commit of a new leader, which is not asked before that, and by a read when it has long led', async () => {
  const get = vi.fn().mockResolvedValue({ receipt: { nodeId: 3 } });
  let [node, now] = [leading(7, 1000), 1000];
  const probe = new FailoverProbe({
    read: get,
    view: () => ({ nodes: [node] }),
    profile: PROFILES.etcd,
    now: () => now,
  });
  await expect(probe.ask(1, 4)).rejects.toThrow();
  const answer = probe.ask(60_000, 4);
  node = leading(8, 1100);
  expect(await answer).toEqual({ startedAt: 1000, at: 1100, nodeId: 2 });
  expect(get).not.toHaveBeenCalled();
  // A leader that was only paused is no new one.
  expect(await probe.ask(1, 5)).toMatchObject({ nodeId: 3 });
  now = 9000;
  expect(await probe.ask(1, 4)).toMatchObject({ nodeId: 3 });
});
