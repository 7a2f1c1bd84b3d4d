import { expect, onTestFinished, test } from 'vitest';
import { AddedMembers } from '../../../../src/addons/etcd/attach/added-members.ts';
import { Outsiders } from '../../../../src/backend/cluster/unmanaged-members.ts';
import { eventually } from '../../../support/wait-until.ts';
import { statusOf } from '../../renderer/sample-view.ts';

const ETCD = {
  version: '3.4.23',
  memberId: '1',
  storeBytes: 0,
  storeBytesInUse: 0,
  quotaBytes: null,
  errors: [],
};

test('an etcd voter that has never started is unreachable for as long as the leader lists it', async () => {
  const shown: string[] = [];
  const listener = {
    onProcess: ({ nodeId, state }) => shown.push(`n${nodeId} ${state}`),
    onGone: (nodeId) => shown.push(`n${nodeId} gone`),
    onStatus() {},
    onEvents() {},
  };
  const outsiders = new Outsiders(
    listener,
    () => [1, 2],
    (cluster) => new AddedMembers(cluster),
  );
  onTestFinished(() => outsiders.close());
  const lists = (nodeId: number, role: 'leader' | 'follower', ids: number[]) => {
    const members = ids.map((id) => ({ id, role: 'voter', client: '', peer: `n${id}` }) as const);
    outsiders.ofOwnNodes.onStatus({ ...statusOf(nodeId, { raft: { role } }), members, etcd: ETCD });
  };
  lists(1, 'leader', [1, 2, 734]);
  lists(2, 'follower', [1, 2]);
  await eventually('the first poll', () => shown.length > 0);
  expect(shown).toEqual(['n734 unreachable']);
  lists(1, 'leader', [1, 2]);
  lists(2, 'follower', [1, 2, 734]);
  expect([shown.at(-1), outsiders.addresses]).toEqual(['n734 gone', []]);
});
