// The Sentinel's flags and events over time, with a manual clock.
import { expect, test, vi } from 'vitest';
import type { Alarm, NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import { ClusterMonitor, type Instance } from '../../../../src/cluster/sentinel/cluster-monitor.ts';
import { sentinelReply } from '../../../../src/cluster/sentinel/sentinel-replies.ts';
import { sampleStatus } from '../../../src/backend/sample-values.ts';

const IDS = [1, 2, 3];

/** n1 leads. The members that are not in `managed` run elsewhere. */
function setUp(managed = IDS) {
  const state = { now: 0, leaderId: 1, silent: [] as number[], partitioned: [] as number[] };
  const alarms: Alarm[] = [];
  const act = vi.fn(async () => {});
  const view = { state: 'running' as const };
  const nodes = managed.map((nodeId) => ({ nodeId, view, act, status: null as NodeStatus | null }));
  const events: string[] = [];
  const monitor = new ClusterMonitor({
    masterName: 'm',
    now: () => state.now,
    publish: (channel, message) => events.push(`${channel} ${message}`),
    cluster: {
      nodes,
      get directory() {
        return {
          leaderId: state.leaderId,
          nodes: IDS.map((id) => ({ id, host: 'h', port: id, isUp: true })),
        };
      },
    },
  });
  const members = IDS.map((id) => ({ id, role: 'voter' as const, client: '', peer: '' }));
  const advance = (ms: number) => {
    for (const end = state.now + ms; state.now < end; state.now += 100) {
      const progress = IDS.map((id) => ({ id, recentActive: !state.partitioned.includes(id) }));
      for (const node of nodes.filter(({ nodeId }) => !state.silent.includes(nodeId))) {
        const role = node.nodeId === state.leaderId ? 'leader' : 'follower';
        const changes = { role, leaderId: state.leaderId, progress: progress as never } as const;
        node.status = { ...sampleStatus(node.nodeId, changes), members, alarms };
      }
      monitor.refresh();
    }
  };
  advance(100);
  const values = (subcommand: string, field: string) =>
    [
      ...sentinelReply(monitor, [subcommand, 'm'], 2).matchAll(new RegExp(`\n${field}\r\n.*\r\n(.*)`, 'g')),
    ].map(([, value]) => value);
  const failOver = () => monitor.startFailover(monitor.master as Instance);
  return { state, alarms, act, events, monitor, advance, values, failOver };
}

test('a silent leader is down after a second, and remains down as a replica', () => {
  const { state, events, advance, values } = setUp();
  state.silent = [1];
  advance(1000);
  expect(events).toEqual([]);
  advance(100);
  expect(values('master', 'flags')).toEqual(['s_down,o_down,master']);
  expect(values('replicas', 'master-link-status')).toEqual(['err', 'err']);
  state.leaderId = 2;
  advance(100);
  expect(values('replicas', 'flags')).toEqual(['s_down,slave', 'slave']);
  expect(values('master', 'config-epoch')).toEqual(['1']);
  state.silent = [];
  advance(100);
  expect(events).toEqual([
    '+sdown master m h 1',
    '+odown master m h 1 #quorum 1/1',
    '+new-epoch 1',
    '+promoted-slave slave h:2 h 2 @ m h 1',
    '+failover-end master m h 1',
    '+switch-master m h 1 h 2',
    '+slave slave h:1 h 1 @ m h 2',
    '+slave slave h:3 h 3 @ m h 2',
    '+sdown slave h:1 h 1 @ m h 2',
    '-sdown slave h:1 h 1 @ m h 2',
  ]);
});

test('a stall of the monitoring process marks no node as down', () => {
  const { state, events, monitor } = setUp();
  state.now += 5000;
  monitor.refresh();
  expect(events).toEqual([]);
});

test('a master that responds but has not led for a second is down', () => {
  const { state, advance, values } = setUp();
  state.leaderId = 0;
  advance(500);
  expect(values('master', 'flags')).toEqual(['master']);
  advance(1000);
  expect(values('master', 'flags')).toEqual(['s_down,o_down,master']);
  expect(values('master', 'role-reported')).toEqual(['slave']);
});

test('a partitioned replica is up, has no link and is not promoted', () => {
  const { state, act, advance, values, failOver } = setUp();
  state.partitioned = [2, 3];
  advance(100);
  expect(failOver()).toMatch(/^NOGOODSLAVE/);
  state.partitioned = [2];
  advance(100);
  expect(values('replicas', 'flags')).toEqual(['slave', 'slave']);
  expect(values('replicas', 'master-link-status')).toEqual(['err', 'ok']);
  expect(failOver()).toBeNull();
  expect(act.mock.calls).toEqual([[{ kind: 'stepDown', target: 3 }]]);
});

test('a failover is rejected while the nodes respond but cannot elect a leader', () => {
  const { state, alarms, advance, failOver } = setUp();
  state.leaderId = 0;
  alarms.push('noQuorum');
  advance(1500);
  expect(failOver()).toMatch(/^NOGOODSLAVE/);
});

test('a failover that does not complete is retried and then aborted', () => {
  const { act, events, advance, failOver } = setUp();
  act.mockRejectedValue(new Error('rejected'));
  failOver();
  advance(10_000);
  expect(act).toHaveBeenCalledTimes(10);
  expect(failOver()).toMatch(/^INPROG/);
  advance(200);
  expect(events.at(-1)).toBe('-failover-abort-slave-timeout master m h 1');
  expect(failOver()).toBeNull();
});

test('the error for an unmanaged leader names the way to transfer leadership', () => {
  expect(setUp([2, 3]).failOver()).toBe(
    'ERR the leader n1 is an unmanaged member; send RAFT TRANSFER to h:1',
  );
});
