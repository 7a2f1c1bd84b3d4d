// @vitest-environment node
// Health in words: what the top bar says, and that it never says more than the nodes did.

import { expect, test } from 'vitest';
import type { NodeStatus } from '../../../../../engine/protocol/control/node-status.ts';
import { RESET_RESTART, TIMING_RESTART } from '../../../../../engine/protocol/control/process-view.ts';
import type { NodeView } from '../../../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../../../src/analysis/model/leader.ts';
import type { OutlineMark } from '../../../../../src/analysis/timeline/outline.ts';
import { faultsInForce } from '../../../../../src/renderer/model/cluster/active-faults.ts';
import { healthOf } from '../../../../../src/renderer/model/cluster/health.ts';
import { killed, processOf, progressOf, START, statusItem, viewAfter } from '../../sample-view.ts';

const dead = (nodeId: number) => ({ type: 'process', process: killed(nodeId) }) as const;

test('three running nodes and a leader are healthy', () => {
  expect(healthOf(viewAfter())).toEqual({ level: 'good', words: 'Healthy' });
});

test('a cluster with an open outage is not healthy', () => {
  const view = { ...viewAfter(), outages: [{ from: START, to: null }] };
  expect(healthOf(view)).toEqual({ level: 'warn', words: 'Waiting for a write to succeed' });
});

test('a dead follower is named', () => {
  expect(healthOf(viewAfter(dead(2)))).toEqual({ level: 'warn', words: 'Degraded: n2 is down' });
});

test('a node that has left the cluster may be down', () => {
  const configuration = { voters: [1, 3], votersOutgoing: [], learners: [], addresses: [] };
  const leader = statusItem(1, { raft: { role: 'leader', configuration, progress: [progressOf(3)] } });
  expect(healthOf(viewAfter(leader, dead(2))).words).toBe('Healthy');
});

test('a paused node is not up, and is called paused', () => {
  const view = viewAfter({ type: 'process', process: processOf(3, { state: 'paused' }) });
  expect(healthOf(view).words).toBe('Degraded: n3 is paused');
});

test('one of three up is no quorum, whatever the survivor thinks it is', () => {
  const view = viewAfter(dead(2), dead(3));
  expect(healthOf(view)).toEqual({ level: 'bad', words: 'No quorum: 1 of 3 up' });
});

test('the dead leader leads nobody: the others elect', () => {
  const view = viewAfter(dead(1));
  expect(leaderOf(view)).toBeNull();
  expect(healthOf(view)).toEqual({ level: 'warn', words: 'Electing…' });
});

test('a leader that a majority has left behind in a later term is not the leader any more', () => {
  const moved = { raft: { currentTerm: 5, leaderId: 0, role: 'candidate' } } as const;
  const view = viewAfter(statusItem(2, moved), statusItem(3, { raft: { currentTerm: 5, leaderId: 0 } }));
  expect(leaderOf(view)).toBeNull();
  expect(healthOf(view).words).toBe('Electing…');
});

test('of two leaders in different terms, the later one leads', () => {
  const view = viewAfter(
    statusItem(2, { raft: { role: 'leader', currentTerm: 5, leaderId: 2 } }),
    statusItem(3, { raft: { currentTerm: 5, leaderId: 2 } }),
  );
  expect(leaderOf(view)?.process.nodeId).toBe(2);
});

const SUCCESSOR = [
  statusItem(2, { raft: { role: 'leader', currentTerm: 5, leaderId: 2 } }),
  statusItem(3, { raft: { currentTerm: 5, leaderId: 2 } }),
];

test('the cluster is not healthy until a replaced leader has stepped down', () => {
  expect(healthOf(viewAfter(...SUCCESSOR))).toEqual({
    level: 'warn',
    words: 'Degraded: n1 is a stale leader',
  });
  const steppedDown = statusItem(1, { raft: { currentTerm: 5, leaderId: 2 } });
  expect(healthOf(viewAfter(...SUCCESSOR, steppedDown)).words).toBe('Healthy');
});

test('a replaced leader that is partitioned or down counts as one fault', () => {
  const links = [2, 3].map((peer) => ({
    id: `cut-${peer}`,
    peer,
    direction: 'both',
    effect: { kind: 'cut' },
  }));
  const isolated = statusItem(1, { raft: { role: 'leader' }, faults: { disk: [], links } });
  expect(healthOf(viewAfter(...SUCCESSOR, isolated)).words).toBe('Partitioned: n1 isolated');
  expect(healthOf(viewAfter(...SUCCESSOR, dead(1))).words).toBe('Degraded: n1 is down');
});

test('nodes that start for the first time are no failure', () => {
  const starting = [1, 2, 3].map(
    (id) => ({ type: 'process', process: processOf(id, { state: 'starting', pid: 2000 + id }) }) as const,
  );
  expect(healthOf(viewAfter(...starting))).toEqual({ level: 'waiting', words: 'Starting…' });
});

test('cut links, disk faults and alarms are named', () => {
  const faults = {
    disk: [{ id: 'd', operations: ['sync'], effect: { kind: 'delay', delayMs: 50 } }],
    links: [{ id: 'l', peer: 3, direction: 'both', effect: { kind: 'cut' } }],
  } as const;
  const cut = viewAfter(statusItem(2, { faults: { disk: [], links: faults.links }, at: START + 1 }));
  expect(healthOf(cut).words).toBe('Degraded: link n2–n3 is cut');
  const disk = viewAfter(statusItem(2, { faults: { disk: faults.disk, links: [] }, at: START + 1 }));
  expect(healthOf(disk).words).toBe('Degraded: disk fault on n2');
  const full = {
    disk: [{ id: 'f', operations: ['write'], effect: { kind: 'error', code: 'ENOSPC' } }],
    links: [],
  } as const;
  const alarm = viewAfter(statusItem(3, { alarms: ['noSpace'], faults: full, at: START + 1 }));
  expect(healthOf(alarm).words).toBe("Degraded: n3's disk is full");
});

test('a node without a single whole link is cut off; its alarm and its links need no words then', () => {
  const cut = (peer: number) =>
    ({ id: `c${peer}`, peer, direction: 'both', effect: { kind: 'cut' } }) as const;
  const view = viewAfter(
    statusItem(3, { faults: { disk: [], links: [cut(1), cut(2)] }, alarms: ['noQuorum'], at: START + 1 }),
  );
  expect(healthOf(view).words).toBe('Partitioned: n3 isolated');
});

test('a follower that stays behind is catching up; one that is merely in flight is not', () => {
  const late = (lagMs: number) =>
    viewAfter(
      statusItem(1, {
        raft: { role: 'leader', progress: [progressOf(2), progressOf(3, { lagEntries: 5200, lagMs })] },
        at: START + 1,
      }),
    );
  expect(healthOf(late(4000)).words).toBe('Degraded: n3 lags by 5,200');
  expect(healthOf(late(20)).words).toBe('Healthy');
});

const cutFrom = (...peers: number[]) => ({
  disk: [],
  links: peers.map((peer) => ({ id: `l${peer}`, peer, direction: 'both', effect: { kind: 'cut' } }) as const),
});

test('the symptoms of a fault are not counted as further faults', () => {
  const progress = [progressOf(2), progressOf(3, { lagEntries: 238, lagMs: 4000 })];
  const full = viewAfter(
    statusItem(1, { raft: { role: 'leader', progress }, at: START + 1 }),
    statusItem(3, { alarms: ['noSpace'], at: START + 1 }),
  );
  expect(healthOf(full, [], true).words).toBe("Degraded: n3's disk is full");
  const cut = viewAfter(
    statusItem(1, { raft: { role: 'leader', progress }, faults: cutFrom(3), at: START + 1 }),
    statusItem(3, { raft: { leaderId: 0 }, alarms: ['noQuorum'], at: START + 1 }),
  );
  expect(healthOf(cut).words).toBe('Degraded: link n1–n3 is cut');
});

test('a partition is named by its sides, not by its links', () => {
  const apart = (nodeId: number) => statusItem(nodeId, { faults: cutFrom(1, 2, 3), alarms: ['noQuorum'] });
  const three = viewAfter();
  const nodes = [4, 5].map((nodeId) => {
    const { status } = apart(nodeId) as { status: NodeStatus };
    const [first] = three.nodes as [NodeView];
    return { ...first, process: { ...first.process, nodeId }, status, links: status.faults.links };
  });
  expect(healthOf({ ...three, nodes: [...three.nodes, ...nodes] }).words).toBe('Partitioned: 3 | 2');
});

test('where waiting does not help, nobody is said to be electing, or merely degraded', () => {
  const cutOff = statusItem(2, { faults: cutFrom(1, 3), at: START + 1 });
  expect(healthOf(viewAfter(cutOff, dead(1)))).toEqual({ level: 'bad', words: 'No quorum: partitioned' });
  const full = [2, 3].map((id) => statusItem(id, { alarms: ['noSpace'], at: START + 1 }));
  expect(healthOf(viewAfter(...full, dead(1)), [], true).words).toBe('Writes blocked: disk on n2 and n3');
});

test('a disk that was made to hang stops writes before its alarm, which comes only with the next one', () => {
  const hanging = (probability: number) => {
    const disk = [{ id: 'hang', operations: ['sync'], effect: { kind: 'hang' }, probability }] as const;
    return viewAfter(statusItem(2, { faults: { disk, links: [] }, at: START + 1 }), dead(3));
  };
  expect(healthOf(hanging(1)).words).toBe('Writes blocked: disk on n2');
  expect(healthOf(hanging(0.01)).level).toBe('warn');
});

test('a node without its memory is no way between two that are cut off from each other', () => {
  const follower = { role: 'follower', leaderId: 0 } as const;
  const cutOff = statusItem(1, { raft: follower, faults: cutFrom(2), at: START + 1 });
  const wiped = statusItem(3, { alarms: ['refetching'], at: START + 1 });
  expect(healthOf(viewAfter(cutOff, wiped)).words).toBe('No leader: n3 lost entries');
});

test('two leaders of one term are not healthy', () => {
  const view = viewAfter(statusItem(2, { raft: { role: 'leader', leaderId: 2 }, at: START + 1 }));
  expect(healthOf(view)).toEqual({ level: 'bad', words: 'Two leaders in term 4: n1, n2' });
});

test('many troubles are counted, not listed', () => {
  const view = viewAfter(
    statusItem(2, { faults: cutFrom(1, 3), alarms: ['diskHung', 'storeFull'], at: START + 1 }),
  );
  expect(healthOf(view).words).toBe('Partitioned: n2 isolated, 2 more faults');
});

test('a faulty link says what is wrong with it', () => {
  const links = [
    { id: 'l', peer: 3, direction: 'both', effect: { kind: 'loss', probability: 0.5 } },
  ] as const;
  const view = viewAfter(statusItem(1, { raft: { role: 'leader' }, faults: { disk: [], links } }));
  expect(healthOf(view).words).toBe('Degraded: link n1–n3 loses 50 %');
});

test('without a leader and a majority that remembers, waiting is not offered [E11]', () => {
  const lost = (nodeId: number) =>
    statusItem(nodeId, { raft: { role: 'follower', leaderId: 0 }, alarms: ['refetching'] });
  const whole = statusItem(3, { raft: { role: 'preCandidate', leaderId: 0 } });
  const stuck = healthOf(viewAfter(lost(1), lost(2), whole));
  expect(stuck.level).toBe('bad');
  expect(stuck.words).toBe('No leader: n1 and n2 lost entries');
  const short = healthOf(viewAfter(lost(1), whole, dead(2)));
  expect(short.words).toBe('No leader: n1 lost entries');
  const electing = healthOf(viewAfter(lost(1), statusItem(2, { raft: { leaderId: 0 } }), whole));
  expect(electing.words).toBe('Electing…');
});

test('a fault of another program lasts until it is over, and one that never is was a moment', () => {
  const marks = [
    [10, 'cut'],
    [15, 'hiccup'],
    [20, 'cut'],
    [30, 'cut is over', 'cut'],
  ].map(
    ([at, text, ends]) => ({ at, text, ends, kind: 'fault', source: 'userAction', nodeId: 1 }) as OutlineMark,
  );
  const inForce = [5, 10, 29, 30].map((at) => faultsInForce(marks, at).map(({ text }) => text));
  expect(inForce).toEqual([[], ['cut'], ['cut'], []]);
});

test.each([
  ['has not heard from the leader', 0, {}, 'Degraded: n3 is rejoining'],
  ['has not replied to a new leader', 1, { matchIndex: 0 }, 'Degraded: n3 is rejoining'],
  ['lacks entries that it missed', 1, { lagEntries: 90, lagMs: 900 }, 'Degraded: n3 is rejoining'],
  ['lacks only entries in flight', 1, { lagEntries: 2, lagMs: 20 }, 'Healthy'],
])('health with a restarted node that %s', (_, leaderId, progress, words) => {
  const view = viewAfter(
    { type: 'process', process: processOf(3, { restarts: 1 }) },
    statusItem(3, { raft: { leaderId }, uptimeMs: 400 }),
    statusItem(1, { raft: { role: 'leader', progress: [progressOf(2), progressOf(3, progress)] } }),
  );
  expect(healthOf(view).words).toBe(words);
});

test('a restarted node is rejoining between the election of a leader and its next status', () => {
  const event = { type: 'roleChanged', from: 'candidate', to: 'leader', term: 4, leaderId: 1 };
  const view = viewAfter(
    { type: 'process', process: processOf(3, { restarts: 1 }) },
    statusItem(3, { raft: { leaderId: 0 }, uptimeMs: 400 }),
    statusItem(1, { raft: { role: 'candidate', leaderId: 0 } }),
    { type: 'event', event: { at: START, sequence: 1, nodeId: 1, event } },
  );
  expect(healthOf(view).words).toBe('Degraded: n3 is rejoining');
});

test.each([
  ['before', 500, 'Degraded: n3 is rejoining'],
  ['after', 300, 'Healthy'],
])('health after a failover, if a node followed the old leader %s its restart', (_, agoMs, words) => {
  const view = viewAfter(
    { type: 'process', process: processOf(3, { restarts: 1 }) },
    statusItem(3, { raft: { leaderId: 0 }, uptimeMs: 400 }),
    statusItem(1, { raft: { role: 'leader', progress: [progressOf(2), progressOf(3, { matchIndex: 0 })] } }),
  );
  const event = { type: 'leaderChanged', leaderId: 2, term: 1 };
  const feed = [{ id: 1, source: 'node', nodeId: 3, at: view.nodes[2].status.at - agoMs, event }];
  expect(healthOf({ ...view, feed }).words).toBe(words);
});

test.each([
  { state: 'stopped', exit: null },
  { exit: { reason: `killed ${TIMING_RESTART}` } },
  { exit: { reason: `killed ${RESET_RESTART}` } },
])('nodes that the app is about to start are no loss of the quorum: %j', (changes) => {
  const items = [1, 2].map((id) => ({ type: 'process', process: { ...killed(id), ...changes } }));
  expect(healthOf(viewAfter(...items)).words).toBe('Starting…');
});
