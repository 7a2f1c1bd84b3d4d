// The order of side effects: what may overtake the disk and what may not, however slow the disk is.

import { describe, expect, test, vi } from 'vitest';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import type { Entry, Message } from '../../../../engine/raft/types.ts';
import { HostLoop, type HostLoopParts } from '../../../../engine/replica/driver/host-loop.ts';
import { command, textOf } from '../../raft/core-cluster.ts';
import { entry, SingleNode, type SingleStart } from '../../raft/single-node.ts';
import { type MemoryLogStore, openMemoryLog } from '../../storage/memory-log-store.ts';

/** A loop over a disk that completes one write when it is told to, and a host that notes what it is asked for. */
function hosted(
  start: SingleStart = {},
  before: (notes: string[], single: SingleNode) => void = () => {},
  applied: (entry: Entry) => void = () => {},
) {
  const single = new SingleNode(start);
  const { raft } = single;
  const completions: (() => void)[] = [];
  const { store } = openMemoryLog({ schedule: (complete) => void completions.push(complete) });
  const notes: string[] = [];
  const sent: Message[] = [];
  const peers = {
    sendNow: (messages: readonly Message[]) => {
      for (const message of messages) {
        sent.push(message);
        notes.push(noted(message, store));
      }
    },
  };
  const parts: HostLoopParts = {
    ...{ clock: PROCESS_CLOCK, raft, store },
    queue: {
      submit: () => before(notes, single),
      apply: (entries, until = Number.POSITIVE_INFINITY) => {
        const last = entries.findIndex((each) => {
          applied(each);
          raft.appliedUpTo(each.index);
          return performance.now() >= until;
        });
        notes.push(`apply ${(last < 0 ? entries : entries.slice(0, last + 1)).map(textOf).join(' ')}`);
      },
      proposed: ({ firstIndex }) => notes.push(`proposed ${firstIndex}`),
      confirmReads: (reads) =>
        notes.push(`reads ${reads.map(({ token, index }) => `${token}@${index}`).join(' ')}`),
      turnEnds: () => {},
      hasPendingWrites: false,
    },
    ticker: { catchUp: () => {}, plan: () => {} },
    json: { goOn: () => {}, watches: { applied: () => true } },
    resp: { turnEnds: () => {} },
    clients: { isAccepting: () => false, expectFlush: () => {}, flush: () => {} },
    time: { turnBegins: () => {}, tell: () => {}, heard: () => {}, admit: (entries) => [...entries] },
    history: { tell: () => {}, heard: () => {}, compare: () => {} },
    entryTimes: { note: () => {}, noteReplication: () => {}, noteSynced: () => {}, happened: () => {} },
    events: {
      record: () => {},
      recordSent: () => {},
      recordReceived: () => {},
      flush: () => {},
    },
    members: {
      follow: () => notes.push('members'),
      requests: { handleEvents: () => {}, leadershipLost: () => notes.push('does not lead') },
    },
    snapshots: { carryOut: () => notes.push('snapshots'), answered: () => {} },
    counters: { leaderChangesTotal: 0 },
  };
  const loop = new HostLoop(parts);
  return {
    parts,
    ...{ single, raft, store, loop, notes, sent, start: () => loop.start(peers) },
    /** The disk finishes the write in flight. */
    sync: () => completions.shift()?.(),
    turn: () => new Promise<void>((resolve) => setImmediate(resolve)),
    said: () => notes.splice(0),
  };
}

function noted(message: Message, store: MemoryLogStore): string {
  const { hardState, entries } = store.durable();
  return `${message.type} to ${message.to} over term ${hardState.currentTerm}, vote ${hardState.votedFor}, ${entries.length} entries`;
}

const append = { type: 'AppendEntries', from: 2, to: 1, term: 1, leaderCommit: 0 } as const;

describe('the disk', () => {
  test('[L8] an acknowledgement waits for its own batch and for every earlier one', async () => {
    const { raft, loop, start, said, sync, turn } = hosted();
    start();
    raft.step({ ...append, prevLogIndex: 0, prevLogTerm: 0, entries: [entry(1, 1)] });
    loop.wake();
    await turn();
    raft.step({ ...append, prevLogIndex: 1, prevLogTerm: 1, entries: [entry(2, 1)] });
    loop.wake();
    await turn();
    // Nothing to persist, and still behind the others.
    raft.step({ ...append, prevLogIndex: 2, prevLogTerm: 1, entries: [] });
    loop.wake();
    await turn();
    expect(said()).toEqual(['does not lead']);
    sync();
    expect(said()).toEqual(['AppendEntriesResponse to 2 over term 1, vote 0, 1 entries']);
    sync();
    expect(said()).toEqual([
      'AppendEntriesResponse to 2 over term 1, vote 0, 2 entries',
      'AppendEntriesResponse to 2 over term 1, vote 0, 2 entries',
    ]);
  });

  test('[E3] a vote leaves with the vote on disk', async () => {
    const { raft, loop, start, said, sync, turn } = hosted();
    start();
    const candidate = { lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false };
    raft.step({ type: 'RequestVote', from: 3, to: 1, term: 4, ...candidate });
    loop.wake();
    await turn();
    expect(said()).toEqual([]);
    sync();
    expect(said()).toEqual(['RequestVoteResponse to 3 over term 4, vote 3, 0 entries']);
  });

  test('a leader sends its entries at once and commits them by itself only when they are on its disk', async () => {
    const { raft, loop, start, said, sync, turn } = hosted({ voters: [1] });
    start();
    raft.campaign();
    loop.wake();
    await turn();
    sync();
    await turn();
    raft.propose([command('a')]);
    loop.wake();
    await turn();
    expect(said()).toEqual(['does not lead']);
    sync();
    await turn();
    expect(said()).toEqual(['apply <2>']);
    sync();
    await turn();
    expect(said()).toEqual(['apply a']);
  });

  test('a completion wakes the loop: what it committed is applied without any other event', async () => {
    const { raft, loop, start, said, sync, turn } = hosted({ voters: [1] });
    start();
    raft.campaign();
    loop.wake();
    await turn();
    sync();
    await turn();
    expect(said()).toEqual(['does not lead']);
    sync();
    await turn();
    expect(said()).toEqual(['apply <2>']);
    expect(raft.hasReady()).toBe(false);
  });
});

describe('a stalled write', () => {
  const heartbeat = { type: 'Heartbeat', from: 2, to: 1, term: 1, leaderCommit: 0, readRound: 0 } as const;

  /** Starts a follower whose first write, of one entry and term 1, does not complete. */
  async function stalled() {
    const host = hosted();
    const deliver = async (message: Message): Promise<void> => {
      host.loop.receive([message]);
      await host.turn();
    };
    host.start();
    await deliver({ ...append, prevLogIndex: 0, prevLogTerm: 0, entries: [entry(1, 1)] });
    return { ...host, deliver };
  }

  test('[L7] holds a bounded number of responses, including the newest of each type', async () => {
    const { deliver, sent, sync } = await stalled();
    for (let readRound = 1; readRound <= 200; readRound++) {
      await deliver({ ...heartbeat, readRound });
      await deliver({ ...append, prevLogIndex: 1, prevLogTerm: 1, entries: [] });
    }
    expect(sent).toEqual([]);
    sync();
    expect(sent.length).toBeLessThanOrEqual(64);
    expect(sent.slice(-2)).toMatchObject([{ readRound: 200 }, { success: true, matchIndex: 1 }]);
  });

  test('[L7] queues a bounded number of terms, and stores the last one', async () => {
    const { deliver, store, raft, sync } = await stalled();
    for (let term = 2; term <= 400; term++) await deliver({ ...heartbeat, term });
    expect(store.status().batchesQueued).toBeLessThanOrEqual(256);
    for (let write = 0; write < 400; write++) sync();
    expect([store.durable().hardState.currentTerm, raft.isTermDurable]).toEqual([400, true]);
  });

  test('[L7] makes a follower ignore entries beyond 64 MiB', async () => {
    const { raft } = await stalled();
    for (let count = 0; count < 4; count++) {
      const { lastIndex } = raft.log;
      const entries = [{ ...entry(lastIndex + 1, 1), frameBytes: 32 * 1024 * 1024 }];
      raft.step({ ...append, prevLogIndex: lastIndex, prevLogTerm: 1, entries });
      raft.ready();
    }
    expect(raft.log.lastIndex).toBe(3);
  });

  test('[W12] on a full disk delays acknowledgements, but not votes or heartbeat responses', async () => {
    const { deliver, store, sent, sync } = await stalled();
    const saves: (() => void)[] = [];
    Object.assign(store, {
      health: () => ({ noSpace: true }),
      saveVote: (_hardState: unknown, onDurable: () => void) => saves.push(onDurable),
    });
    await deliver(heartbeat);
    await deliver({
      type: 'RequestVote',
      from: 3,
      to: 1,
      term: 2,
      lastLogIndex: 1,
      lastLogTerm: 1,
      leadershipTransfer: true,
    });
    // The first write holds term 1, so the vote needs a second one.
    saves.shift()?.();
    expect(sent).toEqual([]);
    saves.shift()?.();
    await deliver({ ...heartbeat, from: 3, term: 2 });
    expect(sent.splice(0)).toMatchObject([
      { type: 'HeartbeatResponse', term: 1 },
      { type: 'RequestVoteResponse', term: 2, voteGranted: true },
      { type: 'HeartbeatResponse', term: 2 },
    ]);
    sync();
    expect(sent).toMatchObject([{ type: 'AppendEntriesResponse', matchIndex: 1 }]);
  });
});

describe('turns', () => {
  test('are postponed while clients are connecting', async () => {
    const { parts, raft, start, said, turn } = hosted();
    let connections = 2;
    parts.clients.isAccepting = () => connections-- > 0;
    raft.step({ type: 'Heartbeat', from: 2, to: 1, term: 1, leaderCommit: 0, readRound: 0 });
    start();
    await turn();
    await turn();
    expect(said()).toEqual([]);
    await turn();
    expect(said()).toEqual(['does not lead']);
  });

  test('what comes before the host is complete waits for the start', async () => {
    const { raft, loop, start, said, turn } = hosted();
    raft.step({ type: 'Heartbeat', from: 2, to: 1, term: 1, leaderCommit: 0, readRound: 0 });
    loop.wake();
    await turn();
    expect(said()).toEqual([]);
    start();
    await turn();
    expect(said()).toEqual(['does not lead']);
  });

  test('the host may still propose when a turn begins', async () => {
    let proposed = false;
    const { raft, loop, start, said, turn, sync } = hosted({ voters: [1] }, (_notes, single) => {
      if (single.raft.role === 'leader' && !proposed)
        proposed = single.raft.propose([command('late')]).accepted;
    });
    start();
    raft.campaign();
    loop.wake();
    await turn();
    loop.wake();
    await turn();
    for (let write = 0; write < 3; write++) {
      sync();
      await turn();
    }
    expect(said().join()).toContain('late');
  });

  test('that apply what takes long are broken off, so that heartbeats and clients have theirs', async () => {
    const clock = vi.spyOn(performance, 'now');
    let ms = 0;
    clock.mockImplementation(() => ms);
    const logTerms = Array<number>(200).fill(1);
    const { start, said, turn } = hosted(
      { logTerms, hardState: { currentTerm: 1, commitIndex: 200 } },
      () => {},
      () => {
        ms += 4;
      },
    );
    start();
    const counts: number[][] = [];
    while (counts.flat().reduce((sum, count) => sum + count, 0) < 200 && counts.length < 100) {
      await turn();
      const applied = said().filter((note) => note.startsWith('apply'));
      counts.push(applied.map((note) => note.split(' ').length - 1));
    }
    clock.mockRestore();
    // 25 ms in a turn, from the first one on.
    expect(counts).toEqual([...Array(28).fill([7]), [4]]);
  });

  test('after a stop nothing leaves, whatever the disk still completes', async () => {
    const { raft, loop, start, said, sync, turn } = hosted();
    start();
    raft.step({ ...append, prevLogIndex: 0, prevLogTerm: 0, entries: [entry(1, 1)] });
    loop.wake();
    await turn();
    said();
    loop.stop();
    sync();
    loop.wake();
    await turn();
    expect(said()).toEqual([]);
  });
});
