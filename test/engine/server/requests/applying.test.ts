// Committed entries are applied for as long as a turn has time. [C6]
import { expect, test, vi } from 'vitest';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { elect, hostedQueue } from './hosted-queue.ts';

test('however cheap the entries before were, one that takes long ends the turn, and the rest comes again', () => {
  const clock = new FakeClock();
  const hosted = hostedQueue({}, { clock });
  const { raft, keyspace, queue } = hosted;
  elect(hosted);
  const entry = () => encodeProposal({ command: { type: 'advanceTime' }, session: null }, 1);
  raft.propose(Array.from({ length: 10 }, entry));
  hosted.turn();
  const acknowledged = { success: true, matchIndex: 11, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
  raft.step({ type: 'AppendEntriesResponse', from: 2, to: 1, term: 1, ...acknowledged });
  const apply = keyspace.apply.bind(keyspace);
  const applied = vi.spyOn(keyspace, 'apply').mockImplementation((index, ...more) => {
    if (index >= 9) clock.pass(300);
    return apply(index, ...more);
  });
  const reached: number[] = [];
  while (raft.hasReady()) {
    queue.apply(raft.ready().committed, clock.now() + 25);
    reached.push(raft.lastApplied);
  }
  expect(reached).toEqual([9, 10, 11]);
  expect(applied.mock.calls.map(([index]) => index)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
});
