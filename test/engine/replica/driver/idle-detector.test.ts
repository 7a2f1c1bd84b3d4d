import { expect, test } from 'vitest';
import { IdleDetector } from '../../../../engine/replica/driver/idle-detector.ts';
import { ClientCounters } from '../../../../engine/server/requests/client-counters.ts';
import { SingleNode } from '../../raft/single-node.ts';

test('a node is idle after a second of heartbeats alone, until a request or an overdue heartbeat', () => {
  const { raft } = new SingleNode();
  const counters = new ClientCounters();
  let activations = 0;
  const idle = new IdleDetector({ raft, counters, events: { sequence: 0 }, onActive: () => activations++ });
  const isIdleAt = (now: number) => {
    idle.observe(now);
    return idle.isIdle;
  };
  expect([isIdleAt(0), isIdleAt(2000)]).toEqual([false, false]);
  raft.step({ type: 'Heartbeat', from: 2, to: 1, term: 1, leaderCommit: 0, readRound: 0 });
  expect([isIdleAt(2999), isIdleAt(3000)]).toEqual([false, true]);
  counters.readsTotal++;
  expect([isIdleAt(3050), isIdleAt(4050), activations]).toEqual([false, true, 1]);
  for (let ticks = raft.idleTicks; ticks > 0; ticks--) raft.tick();
  expect([isIdleAt(4100), activations]).toEqual([false, 2]);
});
