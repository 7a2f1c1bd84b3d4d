// How members that somebody else has started are asked, and what becomes of those that cannot answer yet.

import { afterEach, expect, test, vi } from 'vitest';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import { foreignProcess, foreignStatus } from '../../../../src/analysis/model/external-nodes.ts';
import { spareVoters } from '../../../../src/analysis/model/quorum.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { AttachedCluster } from '../../../../src/cluster/attach/attached-cluster.ts';
import { changesBetween } from '../../../../src/cluster/attach/changes-between.ts';
import type { MemberSource } from '../../../../src/cluster/attach/member-source.ts';

const NOBODY = { onProcess: () => {}, onStatus: () => {}, onEvents: () => {}, onGone: () => {} };

afterEach(() => void vi.useRealTimers());

interface Place {
  client: string;
  name: string | null;
  /** Where nobody answers, but for `silent`. */
  down?: string;
}

/** n1 leads at `one`; n2 is where `place` says. */
async function follow(place: Place, named = ['one']) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const asked: string[] = [];
  const source: MemberSource = {
    engine: 'etcd',
    read: async (address) => {
      asked.push(address);
      if (address === 'silent' || address === place.down) throw new Error('silent: no answer');
      const nodeId = address === 'one' ? 1 : 2;
      const status = foreignStatus(nodeId, foreignProcess(nodeId, 0), [1, 2]);
      const role: NodeStatus['raft']['role'] = nodeId === 1 ? 'leader' : 'follower';
      const members = [
        { id: 1, client: 'one' },
        { id: 2, client: place.client },
      ].map((member) => {
        return { ...member, role: 'voter', peer: '' } as const;
      });
      return { ...status, members, raft: { ...status.raft, role, leaderId: 1 } };
    },
    nameOf: (nodeId) => (nodeId === 1 ? 'a' : place.name),
    moveLeadership: async () => {},
    close: () => {},
  };
  const cluster = await AttachedCluster.open(source, named);
  cluster.follow(NOBODY);
  return { cluster, asked };
}

test('a member that was listed before it was started is asked once it has an address', async () => {
  const place: Place = { client: '', name: null };
  const { cluster } = await follow(place);
  expect(cluster.members[1]?.process.state).toBe('unreachable');
  Object.assign(place, { client: 'two', name: 'b' });
  await vi.advanceTimersByTimeAsync(5_000);
  expect(cluster.members[1]?.process).toMatchObject({ state: 'running', name: 'b', clientAddress: 'two' });
  cluster.close();
});

test('a member that was down is found again at the end of the tunnel that was named', async () => {
  const place: Place = { client: 'silent', name: 'b', down: 'tunnel' };
  const { cluster } = await follow(place, ['one', 'tunnel']);
  expect(cluster.members[1]?.process.state).toBe('unreachable');
  delete place.down;
  await vi.advanceTimersByTimeAsync(5_000);
  expect(cluster.members[1]).toMatchObject({
    address: 'tunnel',
    process: { state: 'running', clientAddress: 'tunnel' },
  });
  cluster.close();
});

test('a silent member is asked less and less often', async () => {
  const { cluster, asked } = await follow({ client: 'silent', name: 'b' });
  await vi.advanceTimersByTimeAsync(20_000);
  const times = (address: string) => asked.filter((each) => each === address).length;
  expect(times('one')).toBeGreaterThan(35);
  expect(times('silent')).toBeLessThan(10);
  cluster.close();
});

test('a node of ours on another machine that is cut off from the others cannot be spared', async () => {
  const source: MemberSource = {
    engine: 'quorumlab',
    read: async (address) => {
      const nodeId = Number(address);
      const status = foreignStatus(nodeId, foreignProcess(nodeId, 0), [1, 2, 3]);
      const process = { ...status.process, dataDir: `/data/n${nodeId}` };
      const role: NodeStatus['raft']['role'] = nodeId === 1 ? 'leader' : 'follower';
      const raft = { ...status.raft, role, leaderId: nodeId === 3 ? 0 : 1 };
      return { ...status, clusterId: 'ours', process, raft };
    },
    nameOf: () => null,
    moveLeadership: async () => {},
    close: () => {},
  };
  const cluster = await AttachedCluster.open(source, ['1', '2', '3']);
  const processes = cluster.members.map(({ process }) => process);
  const begin = initialView({ clusterId: 'ours', at: 0, processes });
  const items = cluster.members.flatMap(({ status }) =>
    status === null ? [] : [{ type: 'status', status } as const],
  );
  const view = reduceBatch(begin, { sequence: 1, at: 0, dropped: 0, items });
  expect(spareVoters(view)).toBe(0);
  cluster.close();
});

test('a leader that was away and follows now is not said to have stepped down: it may have been killed', () => {
  const status = foreignStatus(1, foreignProcess(1, 0), [1, 2]);
  const leading = { ...status, raft: { ...status.raft, role: 'leader', leaderId: 1 } } as const;
  const following = { ...status, raft: { ...status.raft, role: 'follower', leaderId: 2 } } as const;
  expect(changesBetween(leading, following)).toMatchObject([{ type: 'roleChanged', from: 'leader' }]);
  expect(changesBetween(leading, following, true)).toMatchObject([{ type: 'leaderChanged', leaderId: 2 }]);
  const again = { ...leading, raft: { ...leading.raft, currentTerm: leading.raft.currentTerm + 1 } };
  expect(changesBetween(leading, again, true)).toMatchObject([
    { from: 'candidate' },
    { type: 'leaderElected' },
  ]);
});

test('a member that fetches everything anew has lost its memory, which the judges must know', () => {
  const status = foreignStatus(1, foreignProcess(1, 0), [1, 2]);
  const emptied = { ...status, raft: { ...status.raft, refetching: { from: 1, to: 0 } } };
  expect(changesBetween(status, emptied, true)).toMatchObject([{ type: 'recovery', rule: 'E14' }]);
  expect(changesBetween(emptied, emptied)).toEqual([]);
  const votedFor = (nodeId: number) => ({ ...status, raft: { ...status.raft, votedFor: nodeId } });
  expect(changesBetween(votedFor(2), votedFor(1), true)).toMatchObject([{ type: 'recovery', rule: 'E14' }]);
  expect(changesBetween(votedFor(2), votedFor(1))).toEqual([]);
});
