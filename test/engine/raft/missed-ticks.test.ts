// A host whose turns are long delivers few ticks, while its peers count them all.
import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { elect, hostedQueue } from '../server/requests/hosted-queue.ts';

test('a leader that is late sends a heartbeat with its next tick', () => {
  const hosted = hostedQueue({}, { clock: PROCESS_CLOCK });
  elect(hosted);
  for (let turn = 0; turn < 3; turn++) {
    hosted.raft.ticksMissed(30);
    hosted.raft.tick();
    expect(hosted.turn().map(({ type }) => type)).toEqual(['Heartbeat', 'Heartbeat']);
  }
});

test('a follower that is late does not take it for silence', () => {
  const { raft, turn } = hostedQueue({}, { clock: PROCESS_CLOCK });
  raft.ticksMissed(1000);
  raft.tick();
  expect(turn()).toEqual([]);
});
