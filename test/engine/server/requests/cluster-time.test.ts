// The leader's time under clocks that are wrong, and the entries that end keys.

import { describe, expect, test } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import type { Command, Proposal } from '../../../../engine/protocol/operations/command.ts';
import { decodeProposal, encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import type { Message } from '../../../../engine/raft/types.ts';
import { ClusterTime } from '../../../../engine/server/requests/cluster-time.ts';
import { SingleNode } from '../../raft/single-node.ts';

const T = 1_700_000_000_000;

function open() {
  const { raft } = new SingleNode({});
  const keyspace = new Keyspace();
  const clocks = { wall: T, elapsed: 5 };
  const time = new ClusterTime({
    raft,
    keyspace,
    clock: { ...PROCESS_CLOCK, wallTime: () => clocks.wall, elapsed: () => clocks.elapsed },
  });
  const pass = (ms: number) => {
    clocks.wall += ms;
    clocks.elapsed += ms;
  };
  let index = 1;
  const apply = (at: number, ttlMs: number) => {
    const expiry = { type: 'after', ms: ttlMs } as const;
    const set = { type: 'setWith', key: `k${index}`, value: 'v', kind: 0, when: 'always', expiry } as const;
    const command = { ...set, returnsPrevious: false };
    keyspace.apply(++index, 1, encodeProposal({ command, session: null }, at).data);
  };
  const elect = () => {
    raft.campaign();
    drain(raft);
    for (const type of ['PreVoteResponse', 'RequestVoteResponse'] as const) {
      raft.step({ type, from: 2, to: 1, term: 1, voteGranted: true });
      drain(raft);
    }
    expect(raft.role).toBe('leader');
  };
  return { raft, keyspace, clocks, time, pass, apply, elect };
}

describe('[K7] the time of proposals', () => {
  test('is the clock of this node, in whole milliseconds', () => {
    const { time, pass } = open();
    expect(time.now()).toBe(T);
    pass(1.5);
    expect(time.now()).toBe(T + 1);
    pass(0.5);
    expect(time.now()).toBe(T + 2);
  });

  test('goes on from what the log says, at its own pace', () => {
    const { time, pass, apply } = open();
    apply(T + 60_000, 1);
    expect(time.now()).toBe(T + 60_000);
    pass(500);
    expect(time.now()).toBe(T + 60_500);
    for (let step = 0; step < 1000; step++) {
      pass(0.25);
      time.now();
    }
    expect(time.now()).toBe(T + 60_750);
  });

  test("a date is in the cluster's time, and shown as it was given, whatever the leader's clock does", () => {
    const { time, clocks, pass, elect } = open();
    elect();
    const expiry = { type: 'at', ms: T + 90_000 } as const;
    const expire: Proposal = { command: { type: 'expire', key: 'k', expiry, when: 'always' }, session: null };
    const end = () => {
      time.tick();
      time.turnBegins();
      const [admitted] = time.admit([encodeProposal(expire, time.now())]);
      return decodeProposal(admitted?.data ?? new Uint8Array(0)).command as Extract<
        Command,
        { type: 'expire' }
      >;
    };
    expect(end().expiry).toEqual({ type: 'at', ms: T + 90_000 });
    // Ahead: that may be a moment's error. Behind: so may this, but an end that comes late is no harm.
    clocks.wall += 3_600_000;
    expect(end().expiry).toEqual({ type: 'at', ms: T + 90_000 });
    clocks.wall -= 7_200_000;
    expect(end().expiry).toEqual({ type: 'at', ms: T + 90_000 + 3_600_000 });
    const read = { type: 'expiry', exists: true, expiresAt: T + 3_690_000, time: T, revision: 1 } as const;
    const result = { type: 'txn', succeeded: true, results: [read], revision: 0, index: 1, term: 1 } as const;
    expect(time.dated(result)).toMatchObject({ results: [{ expiresAt: T + 90_000, time: T - 3_600_000 }] });
    // Set right, and for long enough.
    clocks.wall += 3_600_000;
    end();
    pass(60_000);
    expect(end().expiry).toEqual({ type: 'at', ms: T + 90_000 });
  });
});

test('[K8] a follower tells dates as its leader does, whatever its own clock shows', () => {
  const [leader, follower] = [open(), open()];
  leader.elect();
  follower.clocks.wall -= 3_600_000;
  const beat = { type: 'Heartbeat', from: 1, to: 2, term: 1, leaderCommit: 0, readRound: 0 } as const;
  const hear = () => {
    const message: Message = { ...beat };
    leader.time.now();
    leader.time.tell([message]);
    follower.time.heard(message);
    return follower.time.datesAhead;
  };
  expect(hear()).toBe(0);
  leader.clocks.wall -= 7_200_000;
  expect(hear()).toBe(-7_200_000);
});

describe('[K8] the end of a key', () => {
  test('is proposed by the leader alone, once it has come, and one entry at a time', () => {
    const { raft, keyspace, time, pass, apply, elect } = open();
    apply(T, 100);
    pass(100);
    time.turnBegins();
    expect(time.waitIndex).toBe(0); // it does not lead
    elect();
    // As long as it has not come, there is nothing to propose.
    const early = new ClusterTime({
      raft,
      keyspace,
      clock: { ...PROCESS_CLOCK, wallTime: () => T + 99, elapsed: () => 0 },
    });
    early.turnBegins();
    expect(early.waitIndex).toBe(0);
    time.turnBegins();
    const index = time.waitIndex;
    expect(index).toBe(2);
    pass(1000);
    time.turnBegins();
    expect(time.waitIndex).toBe(index);
    expect(raft.status().lastIndex).toBe(2);
    // Deposed: what it proposed may never come, and nothing waits for it.
    raft.step({ type: 'Heartbeat', from: 3, to: 1, term: 9, leaderCommit: 0, readRound: 0 });
    expect(time.waitIndex).toBe(0);
  });
});

function drain(raft: SingleNode['raft']): void {
  while (raft.hasReady()) raft.advance(raft.ready());
}
