import { expect, it } from 'vitest';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { WriteStalls } from '../../../../src/analysis/incident/write-stalls.ts';
import { quorumState } from '../../../../src/analysis/model/quorum.ts';
import { sampleProcess, sampleStatus } from '../../backend/sample-values.ts';

/** Returns a view in which n1 leads, and both followers have these disk faults and alarms. */
function viewOf(faults = [], alarms = []) {
  const nodes = [1, 2, 3].map((id) => ({
    process: sampleProcess(id),
    status: {
      ...sampleStatus(id, { role: id === 1 ? 'leader' : 'follower', term: 1, leaderId: 1 }),
      alarms: id === 1 ? [] : alarms,
    },
    disk: id === 1 ? [] : faults.map((name) => namedDiskFault(name)),
    links: [],
  }));
  return { nodes, failovers: [] };
}
const [healthy, slow, hung] = [
  viewOf(),
  viewOf(['sync-delay'], ['diskHung']),
  viewOf(['sync-hangs'], ['diskHung']),
];
const afterFailover = (from, to) => ({
  ...healthy,
  failovers: [{ id: 1, lastAcknowledgedAt: from, firstAcknowledgedAt: to, gapMs: to - from }],
});

/** Returns a meter with a write that was sent at 1,000 ms and still waits at 2,000 ms. */
function waitingIn(view) {
  const stalls = new WriteStalls();
  stalls.update(healthy, 0);
  stalls.beginIncident();
  stalls.take('sent', 1000);
  stalls.update(view, 2000);
  return stalls;
}

it.each([
  ['overload', healthy, healthy, { kind: 'gap', count: 1, totalMs: 2000 }],
  ['slow disks', slow, slow, { kind: 'gap', count: 1, totalMs: 2000 }],
  ['hung disks', hung, healthy, { kind: 'gap', count: 1, totalMs: 2000 }],
  ['a failover', hung, afterFailover(1005, 2995), { kind: 'gap', count: 1, totalMs: 1990 }],
  [
    'a stall that ends with a failover',
    hung,
    afterFailover(2900, 3000),
    { kind: 'gap', count: 1, totalMs: 2000 },
  ],
])('measures a write that waits because of %s', (_, during, after, expected) => {
  const stalls = waitingIn(during);
  stalls.take('acknowledged', 3000);
  stalls.update(after, 3000);
  expect(stalls.measure(after, 0)).toEqual(expected);
});

it.each([
  ['until the quorum returns', slow, [{ from: 1000, to: 9000 }]],
  ['even if its cause is unknown', healthy, [{ from: 1000, to: 3000 }]],
])('counts a failed write as an outage %s', (_, view, outages) => {
  const stalls = waitingIn(view);
  stalls.take('failed', 3000);
  stalls.update(view, 3000);
  stalls.update(healthy, 9000);
  expect(stalls.outages).toEqual(outages);
});

it('reports no outage for a failover during which no client wrote', () => {
  const view = afterFailover(10, 132);
  const stalls = new WriteStalls();
  stalls.update(view, 140);
  stalls.take('sent', 500);
  stalls.take('acknowledged', 504);
  stalls.update(view, 600);
  expect(stalls.measure(view, 0)).toEqual({ kind: 'noWrites', leaderlessMs: 122 });
});

it('measures a failover that fits between two writes of a steady client', () => {
  const [gap] = afterFailover(10, 18).failovers;
  const view = { ...healthy, failovers: [{ ...gap, measuredFrom: 'acknowledgement' }] };
  const stalls = new WriteStalls();
  stalls.update(view, 19);
  stalls.take('sent', 20);
  stalls.update(view, 21);
  expect(stalls.measure(view, 0)).toEqual({ kind: 'gap', count: 1, totalMs: 8 });
});

it('adds a second outage to the total', () => {
  const view = afterFailover(10, 510);
  const stalls = new WriteStalls();
  stalls.update(view, 600);
  stalls.take('sent', 1000);
  stalls.update({ ...view, nodes: hung.nodes }, 2000);
  expect(stalls.measure(view, 0)).toEqual({ kind: 'unavailable', since: 1000, earlierMs: 500 });
  stalls.update(view, 2500);
  stalls.take('acknowledged', 3000);
  stalls.update(view, 3000);
  expect(stalls.measure(view, 0)).toEqual({ kind: 'gap', count: 2, totalMs: 2500, isBound: true });
});

it('reports no outage for a write that fails before the first leader', () => {
  const stalls = new WriteStalls();
  stalls.take('sent', 0);
  stalls.take('failed', 3000);
  stalls.update({ nodes: healthy.nodes.map((node) => ({ ...node, status: null })), failovers: [] }, 3000);
  stalls.update(healthy, 4000);
  expect(stalls.outages).toEqual([]);
});

it('excludes only the wait for the first acknowledgement after a launch', () => {
  const stalls = waitingSinceLaunch();
  stalls.take('acknowledged', 2000, 2000);
  stalls.take('sent', 3000);
  stalls.update(healthy, 4000);
  expect(stalls.outages).toEqual([{ from: 3000, to: null }]);
});

it('reports an outage if the first write after a launch fails', () => {
  const stalls = waitingSinceLaunch();
  stalls.take('failed', 3000);
  stalls.update(healthy, 3000);
  expect(stalls.outages).toEqual([{ from: 0, to: null }]);
});

function waitingSinceLaunch() {
  const stalls = new WriteStalls();
  stalls.update(healthy, 0);
  stalls.take('sent', 0);
  stalls.update(healthy, 1500);
  return stalls;
}

/** Returns the verdict after one client's successive writes with these latencies. */
function verdictAfter(latencies, view = healthy) {
  const stalls = new WriteStalls();
  let now = 0;
  stalls.update(view, now);
  stalls.beginIncident();
  for (const latencyMs of latencies) {
    stalls.take('sent', now);
    now += latencyMs;
    stalls.update(view, now - 1);
    stalls.take('acknowledged', now, latencyMs);
  }
  stalls.update(view, now);
  return stalls.measure(view, 0);
}

it.each([
  [[999], { kind: 'noGap', longestMs: 999 }],
  [[2000, 4000, 2000], { kind: 'noGap', longestMs: 4000, isSlow: true }],
  [[2000, 5, 2000], { kind: 'gap', count: 2, totalMs: 4000 }],
  [[2000, 2000, 9000], { kind: 'gap', count: 1, totalMs: 9000, slowMs: 2000 }],
  [[9000, 3000, 2000], { kind: 'gap', count: 1, totalMs: 9000, slowMs: 3000 }],
])('judges writes that take %j ms', (latencies, expected) => {
  expect(verdictAfter(latencies)).toEqual(expected);
});

it('allows four message delays in Slow', () => {
  const nodes = healthy.nodes.map((node) => ({ ...node, process: { ...node.process, pace: 20 } }));
  expect([2599, 2600].map((ms) => verdictAfter([ms], { ...healthy, nodes }).kind)).toEqual(['noGap', 'gap']);
});

it('reports a period without a quorum in which no client wrote', () => {
  const stalls = new WriteStalls();
  stalls.update(healthy, 0);
  stalls.beginIncident();
  stalls.take('sent', 10);
  stalls.take('acknowledged', 15, 5);
  stalls.update(hung, 1000);
  stalls.update(healthy, 1200);
  expect(stalls.measure(healthy, 0)).toEqual({ kind: 'noWrites', leaderlessMs: 200, hasLostQuorum: true });
});

it('does not call a full follower blocked until it falls behind', () => {
  const obstacleAt = (lagMs) => {
    const view = viewOf([], ['noSpace']);
    view.nodes[0].status.raft.progress = [2, 3].map((id) => ({ id, lagMs }));
    return quorumState(view).obstacle?.kind;
  };
  expect([5, 1000].map(obstacleAt)).toEqual([undefined, 'disks']);
});
