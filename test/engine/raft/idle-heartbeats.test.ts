import { expect, test } from 'vitest';
import { SingleNode } from './single-node.ts';

/** Returns the ticks at which an idle leader sends heartbeats. `responds` decides whether n3 answers each of them. */
function heartbeatTicks({ isIdle = true, responds = (_tick: number) => true, lags = false }) {
  const node = new SingleNode({ raft: { idleHeartbeatTicks: 20, leaderPatienceTicks: 85 } });
  node.becomeLeader();
  const { raft } = node;
  const common = { to: 1, term: raft.currentTerm } as const;
  for (const from of lags ? [2] : [2, 3])
    raft.step({ ...common, from, type: 'AppendEntriesResponse', success: true, matchIndex: 1 } as never);
  raft.setIdle(isIdle);
  raft.ready();
  const ticks = [];
  for (let tick = 1; tick <= 55; tick++) {
    raft.tick();
    if (!raft.ready().messages.some(({ type }) => type === 'Heartbeat')) continue;
    ticks.push(tick);
    for (const from of responds(tick) ? [2, 3] : [2])
      raft.step({ ...common, from, type: 'HeartbeatResponse', readRound: 0 });
  }
  return ticks;
}

test('an idle leader uses the longer heartbeat interval', () => {
  expect(heartbeatTicks({})).toEqual([20, 40]);
});

test.each([{ isIdle: false }, { lags: true }])('the usual interval applies with %o', (condition) => {
  expect(heartbeatTicks(condition).slice(0, 3)).toEqual([5, 10, 15]);
});

test('a missing response restores the usual interval until the follower responds', () => {
  expect(heartbeatTicks({ responds: (tick) => tick > 30 })).toEqual([20, 26, 31, 51]);
});
