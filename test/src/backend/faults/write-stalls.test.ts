import { expect, it } from 'vitest';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import { WriteStalls } from '../../../../src/backend/faults/write-stalls.ts';
import { sampleProcess, sampleStatus } from '../sample-values.ts';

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
  stalls.take('sent', 1000);
  stalls.update(view, 2000);
  return stalls;
}

it.each([
  ['overload', healthy, healthy, { kind: 'noGap', longestMs: 2000 }],
  ['slow disks', slow, slow, { kind: 'noGap', longestMs: 2000 }],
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
  ['only without a quorum', healthy, []],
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
