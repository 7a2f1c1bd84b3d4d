import { expect, test } from 'vitest';
import { openFollower } from './open-requests.ts';

function afterLeaderLoss() {
  const node = openFollower();
  node.raft.peerLost(2);
  node.requests.statusWaiters.hold();
  node.ask({ id: 1, command: 'status' });
  node.requests.goOn();
  expect(node.said()).toEqual([]);
  return node;
}

test('a status request during a fast failover is answered when the next leader is known', () => {
  const { hear, requests, said } = afterLeaderLoss();
  hear({ type: 'Heartbeat', from: 3, term: 2, leaderCommit: 0, readRound: 0 });
  requests.goOn();
  expect(said()).toEqual([{ id: 1, status: 'ok' }]);
});

test('without a new leader, status requests wait only during the first 100 ms', () => {
  const { ask, clock, said } = afterLeaderLoss();
  clock.pass(99);
  expect(said()).toEqual([]);
  clock.pass(1);
  ask({ id: 2, command: 'status' });
  expect(said().map(({ id }) => id)).toEqual([1, 2]);
});
