import { describe, expect, test } from 'vitest';
import { Pacer } from '../../../engine/replica/driver/pacer.ts';
import { CoreCluster, command } from './core-cluster.ts';

/** A cluster that n1 leads, with a pacer on a clock that the test advances. The first interval has started. */
function paced(ids = [1, 2, 3]) {
  const cluster = new CoreCluster({ ids });
  const leader = cluster.node(1);
  leader.raft.campaign();
  cluster.settle();
  let now = 0;
  const timers: { at: number; run: () => void }[] = [];
  const after = (ms: number, run: () => void) => {
    timers.push({ at: now + ms, run });
    return () => {};
  };
  const pacer = new Pacer({ after }, leader.raft, () => pacer.pace(now));
  const write = () => {
    cluster.propose('x', leader);
    pacer.pace(now);
    cluster.settle();
  };
  const advance = (ms: number) => {
    now += ms;
    while (timers[0] !== undefined && timers[0].at <= now) timers.shift()?.run();
    cluster.settle();
  };
  /** The number of the leader's entries that each follower lacks. */
  const lag = () => ids.slice(1).map((id) => leader.raft.log.lastIndex - cluster.node(id).raft.log.lastIndex);
  const uncommitted = () => leader.raft.log.lastIndex - leader.raft.commitIndex;
  write();
  return { cluster, leader, timers, write, advance, lag, uncommitted };
}

describe('[L13] pacing', () => {
  test.each([
    [3, [0, 3]],
    [4, [0, 0, 3]],
    [5, [0, 0, 3, 3]],
  ])('with %i voters, the highest IDs receive one message when the interval ends', (voters, expected) => {
    const { cluster, write, advance, lag, uncommitted } = paced([1, 2, 3, 4, 5].slice(0, voters));
    for (let count = 0; count < 3; count++) write();
    expect(lag()).toEqual(expected);
    expect(uncommitted()).toBe(0);
    const sizes: number[] = [];
    cluster.passes = (message) => {
      if (message.type === 'AppendEntries' && message.to === voters) sizes.push(message.entries.length);
      return true;
    };
    advance(10);
    expect(sizes).toEqual([3]);
  });

  test('infrequent writes reach every follower immediately, without a timer', () => {
    const { write, advance, lag, timers } = paced();
    advance(10);
    write();
    expect(lag()).toEqual([0, 0]);
    expect(timers).toEqual([]);
  });

  test('a failed follower of the quorum delays writes by one interval, once', () => {
    const { cluster, write, advance, uncommitted } = paced();
    cluster.down.add(2);
    write();
    expect(uncommitted()).toBe(1);
    advance(10);
    for (let round = 0; round < 3; round++) {
      expect(uncommitted()).toBe(0);
      write();
      write();
      expect(uncommitted()).toBe(0);
      advance(10);
    }
  });

  test("no follower is deferred while the leader's disk is behind", () => {
    const { leader, write, advance, lag, uncommitted } = paced();
    leader.sync = () => [];
    write();
    advance(10);
    for (let round = 0; round < 3; round++) {
      write();
      expect([uncommitted(), ...lag()]).toEqual([0, 0, 0]);
      advance(10);
    }
  });

  test('a deferred follower receives the entries that its read needs', () => {
    const { cluster, leader, write } = paced();
    write();
    cluster.node(3).raft.readIndex(7);
    cluster.settle();
    expect(cluster.node(3).reads).toEqual([{ token: 7, index: leader.raft.commitIndex }]);
    expect(cluster.node(3).raft.lastApplied).toBe(leader.raft.commitIndex);
  });

  test('a deferred follower applies the write that it forwards', () => {
    const { cluster, leader, write } = paced();
    write();
    cluster.node(3).raft.passOn([command('own')]);
    cluster.settle();
    expect(cluster.node(3).raft.lastApplied).toBe(leader.raft.log.lastIndex);
  });

  test('leadership can be transferred to a deferred follower', () => {
    const { cluster, leader, write } = paced();
    write();
    leader.raft.transferLeadership(3);
    cluster.settle();
    expect(cluster.leader()?.id).toBe(3);
  });

  test('the follower that campaigns first after a failure wins', () => {
    const { cluster, write } = paced();
    write();
    cluster.down.add(1);
    for (const id of [2, 3]) cluster.node(id).raft.peerLost(1);
    cluster.settle();
    expect(cluster.leader()?.id).toBe(2);
  });
});
