import { expect, it } from 'vitest';
import { IncidentReducer } from '../../../../src/analysis/incident/reducer.ts';
import { WriteLedger } from '../../../../src/analysis/incident/write-ledger.ts';
import { failoverOf, killed, START, viewAfter } from '../../renderer/sample-view.ts';

const action = (id, kind, nodeId, outcome = 'running') => ({
  type: 'action',
  action: { id, kind, nodeIds: [nodeId], outcome },
});

/** Returns a reducer in an incident with a killed follower, and the verdict that it has recorded last. */
function afterKill() {
  const reducer = new IncidentReducer(viewAfter(), () => new WriteLedger());
  const requests = [];
  const step = (report, ms = 0) => {
    const added = reducer.step(report, START + ms);
    requests.push(...added);
    return added;
  };
  const view = viewAfter({ type: 'process', process: killed(3) });
  const show = (ms = 0) => step({ type: 'view', view, items: [] }, ms);
  step({ type: 'view', view: viewAfter(), items: [] });
  step(action(1, 'kill', 3));
  show();
  step(action(1, 'kill', 3, 'done'));
  const last = (type) => requests.findLast(({ item }) => item?.type === type)?.item[type];
  return { step, show, last };
}

it('excludes the time in which the app did not run', () => {
  const { step, show, last } = afterKill();
  step({ type: 'attempt', stage: 'sent' });
  show(60_000);
  step({ type: 'attempt', stage: 'acknowledged', latencyMs: 60_005 }, 60_005);
  show(60_005);
  expect(last('faultResult').verdict.availability).toEqual({ kind: 'noGap', longestMs: 5 });
});

it('requests one read-back after a fault, and lists a bounded number of lost keys with the user’s first', () => {
  const { step, show, last } = afterKill();
  step({ type: 'acknowledged', write: { index: 5, term: 4, at: START, keys: ['grade'] } });
  expect(show()).toContainEqual({ type: 'timer', name: 'readBack', delayMs: 300 });
  expect(show(100).filter(({ type }) => type === 'timer')).toEqual([]);
  expect(step({ type: 'timer', name: 'readBack' }, 300)).toMatchObject([{ type: 'readBack', incidentId: 1 }]);
  const keys = [...Array.from({ length: 30 }, (_, n) => `quorumlab:demo:${n}`), 'grade'];
  step({ type: 'readBack', incidentId: 1, counts: [{ acknowledged: 40, lost: 31, keys }] }, 310);
  expect(last('faultResult').verdict.loss).toMatchObject({ kind: 'checked', acknowledged: 40, lost: 31 });
  expect(last('dataLoss').keys).toEqual(['grade', ...keys.slice(0, 10)]);
});

it('removes a result that was dismissed before its last read-back, once that finds no further loss', () => {
  const { step, show, last } = afterKill();
  const readBack = (ms) => {
    step({ type: 'timer', name: 'readBack' }, ms);
    step({ type: 'readBack', incidentId: 1, counts: [{ acknowledged: 1, lost: 1 }] }, ms);
  };
  step({ type: 'acknowledged', write: { index: 5, term: 4, at: START, keys: [] } });
  show();
  readBack(300);
  step({ type: 'view', view: { ...viewAfter(), dataLoss: last('dataLoss') }, items: [] }, 400);
  step({ type: 'dismiss' }, 500);
  expect(last('faultResult')).toMatchObject({ endedAt: START + 400 });
  readBack(700);
  expect([last('dataLoss'), last('faultResult')]).toEqual([null, null]);
});

const failover = { type: 'failover', failover: failoverOf() };

it('opens an incident for a failover that no fault explains, and a new one for the next fault', () => {
  const { step, last } = afterKill();
  const view = viewAfter(failover);
  step({ type: 'interrupt' });
  step({ type: 'view', view, items: [failover] }, 200);
  expect(last('faultResult')).toMatchObject({
    startedAt: START,
    faults: [{ kind: 'failover', nodeId: 1, endedAt: START + 200 }],
    setup: undefined,
  });
  step(action(2, 'kill', 3), 210);
  expect(last('faultResult').faults).toMatchObject([{ kind: 'kill' }]);
});

it('does not add the outage of a transfer to that of the transfer before it', () => {
  const { step, last } = afterKill();
  const times = { lastAcknowledgedAt: START + 1500, firstAcknowledgedAt: START + 1550, gapMs: 50 };
  const second = { type: 'failover', failover: failoverOf({ id: 2, fromLeader: 2, fromTerm: 5, ...times }) };
  step({ type: 'interrupt' });
  step({ type: 'view', view: viewAfter(failover), items: [failover] }, 200);
  step({ type: 'view', view: viewAfter(failover, second), items: [second] }, 1600);
  expect(last('faultResult')).toMatchObject({
    faults: [{ kind: 'failover', nodeId: 2 }],
    verdict: { availability: { leaderlessMs: 50 } },
  });
});

it('leaves no failover active after a fault that was rejected during it', () => {
  const { step, last } = afterKill();
  const open = { type: 'failover', failover: failoverOf({ gapMs: null, firstAcknowledgedAt: null }) };
  step({ type: 'interrupt' });
  step({ type: 'view', view: viewAfter(open), items: [open] }, 100);
  expect(last('faultResult').faults).toMatchObject([{ kind: 'failover', endedAt: null }]);
  step(action(2, 'pause', 3), 110);
  step(action(2, 'pause', 3, 'failed'), 120);
  expect(last('faultResult')).toBeNull();
});

it('does not report a failover again after its incident is closed', () => {
  const { step, last } = afterKill();
  const view = viewAfter(failover, { type: 'process', process: killed(3) });
  step({ type: 'view', view, items: [failover] }, 200);
  expect(last('faultResult').faults).toMatchObject([{ kind: 'kill' }]);
  step({ type: 'interrupt' }, 300);
  step({ type: 'view', view, items: [failover] }, 400);
  expect(last('faultResult')).toBeNull();
});

it('reports the faults of a lesson apart from the user’s, and not for comparison', () => {
  const { step, last } = afterKill();
  const show = (lesson) =>
    step({ type: 'view', view: { ...viewAfter(), faultResult: last('faultResult'), lesson }, items: [] });
  show({ ended: null });
  expect(last('faultResult')).toBeNull();
  step(action(2, 'kill', 2));
  expect(last('faultResult')).toMatchObject({ faults: [{ nodeId: 2 }], setup: undefined });
  show(null);
  expect(last('faultResult')).toBeNull();
});

it('keeps the faults of an action on the nodes on which it has not failed', () => {
  const { step, last } = afterKill();
  const pause = { id: 2, kind: 'pause', nodeIds: [1, 2] };
  step({ type: 'action', action: { ...pause, outcome: 'running' } });
  step({ type: 'action', action: { ...pause, outcome: 'failed', failedNodeIds: [1] } });
  expect(last('faultResult').faults).toMatchObject([{ kind: 'kill' }, { kind: 'pause', nodeId: 2 }]);
});
