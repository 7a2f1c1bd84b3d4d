// Requests through a real core and a real keyspace; only the connections are the test's.

import { describe, expect, test, vi } from 'vitest';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { EntryKind } from '../../../../engine/raft/types.ts';
import { ofType } from '../../raft/single-node.ts';
import { acknowledge, REQUEST_TIMEOUT_MS } from '../requests/hosted-queue.ts';
import { type Answer, open, openFollower, openLeader, replicate } from './open-requests.ts';

const set = (id: number, key: string, value: string) => ({ id, command: 'set', key, value });

describe('writes', () => {
  test('of one turn are one proposal, and answered when they are applied, in order', () => {
    const opened = openLeader();
    for (let id = 1; id <= 3; id++) opened.ask(set(id, `k${id}`, 'v'));
    const [append] = ofType(opened.turn(), 'AppendEntries');
    expect(append?.entries).toHaveLength(3);
    expect(opened.said()).toEqual([]);
    acknowledge(opened, 4);
    expect(opened.said()).toMatchObject(
      [1, 2, 3].map((id) => ({ id, status: 'ok', index: id + 1, term: 1 })),
    );
  });

  test('whose leader is deposed are unknown, each answered once', () => {
    const opened = openLeader();
    opened.ask(set(1, 'a', '1'));
    opened.turn();
    opened.hear({ type: 'HeartbeatResponse', from: 3, term: 7, readRound: 0 });
    expect(opened.said()).toMatchObject([{ id: 1, status: 'error', code: 'TIMEOUT', outcome: 'unknown' }]);
    opened.clock.ms = REQUEST_TIMEOUT_MS * 2;
    opened.queue.expire();
    opened.queue.turnEnds();
    expect(opened.said()).toEqual([]);
  });

  test('[X1] that are repeated are answered as the first time', () => {
    const opened = openLeader();
    opened.ask({ id: 1, command: 'open_session' });
    opened.turn();
    acknowledge(opened, 2);
    const [{ session } = { session: null }] = opened.said();
    for (const id of [2, 3]) opened.ask({ id, command: 'incr', key: 'n', session, seq: 1 });
    opened.ask(set(4, 'k', 'v'));
    opened.turn();
    acknowledge(opened, 5);
    expect(opened.said()).toMatchObject([
      { id: 2, value: 1, index: 3 },
      { id: 3, value: 1, index: 3 },
      { id: 4, status: 'ok', index: 5 },
    ]);
  });

  test('[E8] whose leader steps down are unknown at once, whether or not another one leads', () => {
    const opened = openLeader();
    opened.ask(set(1, 'a', '1'));
    opened.turn();
    while (opened.raft.role === 'leader') opened.raft.tick();
    opened.turn();
    expect(opened.raft.currentTerm).toBe(1);
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
  });

  test('[K8] that wait while leadership is handed over end as late as they were to', () => {
    const opened = openLeader();
    const { raft, clock, keyspace, time } = opened;
    raft.transferLeadership(2);
    opened.ask({ ...set(1, 'k', 'v'), ttl_ms: 500 });
    opened.turn();
    // The other node does not take over, but lets this one go on.
    while (raft.isTransferring) {
      clock.ms += 100;
      opened.hear({ type: 'HeartbeatResponse', from: 2, term: 1, readRound: 0 });
      raft.tick();
    }
    expect(clock.ms).toBeGreaterThan(500);
    opened.turn();
    acknowledge(opened, 2);
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok' }]);
    expect(keyspace.nextEnd).toBe(time.now() + 500);
  });

  test('[K8] that arrive after the process stood still within a turn do not end early', () => {
    const opened = openLeader();
    opened.ask(set(1, 'before', 'v'));
    opened.clock.ms += 700;
    opened.ask({ ...set(2, 'lock', 'v'), ttl_ms: 1000 });
    opened.turn();
    acknowledge(opened, 3);
    expect(opened.keyspace.nextEnd).toBe(opened.time.now() + 1000);
  });

  test('that were not proposed yet go to the next leader', () => {
    const opened = openLeader();
    opened.ask(set(1, 'a', '1'));
    opened.raft.step({ type: 'Heartbeat', from: 3, to: 1, term: 7, leaderCommit: 0, readRound: 0 });
    // This one writes the term.
    opened.turn();
    expect(ofType(opened.turn(), 'Propose')).toMatchObject([{ to: 3, entries: [{}] }]);
    expect(opened.said()).toEqual([]);
    expect(opened.raft.status().lastIndex).toBe(1);
  });

  test('that no majority takes in time are unknown, and one that comes later is still found', () => {
    const opened = openLeader();
    opened.ask(set(1, 'a', '1'));
    opened.turn();
    opened.clock.ms = 1000;
    opened.ask(set(2, 'b', '2'));
    opened.turn();
    opened.queue.expire();
    opened.clock.ms = REQUEST_TIMEOUT_MS + 1000;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
    acknowledge(opened, 3);
    expect(opened.said()).toMatchObject([{ id: 2, status: 'ok', index: 3 }]);
  });

  test('are refused by name on a full disk, and wait while leadership is handed over', () => {
    const opened = openLeader();
    opened.disk.full = true;
    opened.ask(set(1, 'a', '1'));
    opened.turn();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'NO_SPACE' }]);
    opened.disk.full = false;
    opened.raft.transferLeadership(3);
    opened.ask(set(2, 'a', '1'));
    opened.turn();
    expect(opened.said()).toEqual([]);
    opened.hear({ type: 'Heartbeat', from: 3, term: 7, leaderCommit: 0, readRound: 0 });
    expect(ofType(opened.turn(), 'Propose')).toMatchObject([{ to: 3, entries: [{}] }]);
  });

  test('are refused by name when there is hardly room for more keys, but for what makes room', () => {
    const opened = openLeader();
    vi.spyOn(opened.keyspace, 'isFull', 'get').mockReturnValue(true);
    opened.ask(set(1, 'a', '1'));
    expect(opened.said()).toMatchObject([{ id: 1, code: 'NO_SPACE' }]);
    opened.ask({ id: 2, command: 'open_session' });
    opened.ask({ id: 3, command: 'delete', key: 'a' });
    opened.turn();
    acknowledge(opened, 3);
    expect(opened.said()).toMatchObject([
      { id: 2, status: 'ok' },
      { id: 3, status: 'ok' },
    ]);
  });

  /** The first finds room, the others wait. */
  const crowd = () => {
    const opened = openLeader({ raft: { uncommittedBytesMax: 100 } });
    for (const id of [1, 2, 3]) {
      opened.ask(set(id, 'a', 'x'.repeat(60)));
      opened.turn();
    }
    expect(opened.raft.status().lastIndex).toBe(2);
    return opened;
  };

  test('[L7] wait while too much is uncommitted, and follow in their order when there is room', () => {
    const opened = crowd();
    acknowledge(opened, 2);
    opened.turn();
    acknowledge(opened, 4);
    expect(opened.said()).toMatchObject([1, 2, 3].map((id) => ({ id, status: 'ok', index: id + 1 })));
  });

  test('[K8] a date is translated once, however often the write has to wait', () => {
    const opened = openLeader({ raft: { uncommittedBytesMax: 100 } });
    const [hourMs, minuteMs] = [3_600_000, 60_000];
    opened.clock.wallMs = hourMs;
    opened.turn();
    opened.clock.ms += 2 * minuteMs;
    opened.clock.wallMs = hourMs + 2 * minuteMs;
    opened.ask(set(1, 'a', 'x'.repeat(60)));
    opened.turn();
    expect(opened.time.datesAhead).toBe(hourMs);
    opened.ask({ ...set(2, 'b', 'x'.repeat(60)), expires_at: 3 * hourMs });
    for (let turn = 0; turn < 3; turn++) opened.turn();
    acknowledge(opened, 2);
    opened.turn();
    acknowledge(opened, 3);
    expect(opened.keyspace.get('b')?.expiresAt).toBe(2 * hourMs);
  });

  test('[L7] waiting ends at the deadline where no majority works, and not before where one does', () => {
    const opened = crowd();
    acknowledge(opened, 2);
    opened.turn();
    opened.clock.ms = REQUEST_TIMEOUT_MS * 2;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok' }]);
    opened.ask(set(4, 'a', 'x'.repeat(60)));
    opened.turn();
    opened.clock.ms = REQUEST_TIMEOUT_MS * 3;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([2, 3].map((id) => ({ id, code: 'TIMEOUT', outcome: 'unknown' })));
    opened.clock.ms += 1;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 4, code: 'UNAVAILABLE' }]);
  });

  test('[L7] what waited in sockets meanwhile does not wait once more, until something is applied again', () => {
    const opened = openLeader();
    opened.input.isHeld = true;
    const repliesAfter = (id: number, ms: number) => {
      opened.ask(set(id, 'a', 'v'));
      opened.turn();
      opened.queue.expire();
      opened.clock.ms += ms;
      opened.queue.expire();
      return opened.said();
    };
    expect(repliesAfter(1, REQUEST_TIMEOUT_MS + 1)).toMatchObject([{ id: 1, code: 'TIMEOUT' }]);
    expect(repliesAfter(2, 1)).toMatchObject([{ id: 2, code: 'TIMEOUT' }]);
    acknowledge(opened, 3);
    expect(repliesAfter(3, 1)).toEqual([]);
    // Nor does a write that comes long after that pay for it.
    opened.clock.ms += REQUEST_TIMEOUT_MS;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 3, code: 'TIMEOUT' }]);
    opened.clock.ms += REQUEST_TIMEOUT_MS;
    expect(repliesAfter(4, 1)).toEqual([]);
  });

  test('[L7] a write of many MB has time to travel, and when that is up no copies pile up behind it', () => {
    const opened = openLeader();
    const repliesAfter = (ms: number) => {
      opened.turn();
      opened.queue.expire();
      opened.clock.ms += ms;
      opened.queue.expire();
      return opened.said();
    };
    const long = 'x'.repeat(4_000_000);
    opened.ask(set(1, 'a', long));
    expect(repliesAfter(2 * REQUEST_TIMEOUT_MS)).toEqual([]);
    expect(repliesAfter(REQUEST_TIMEOUT_MS)).toMatchObject([{ id: 1, code: 'TIMEOUT' }]);
    opened.ask(set(2, 'a', long));
    expect(repliesAfter(REQUEST_TIMEOUT_MS + 1)).toMatchObject([{ id: 2, code: 'UNAVAILABLE' }]);
    opened.ask(set(3, 'a', 'short'));
    opened.turn();
    acknowledge(opened, 2);
    opened.turn();
    acknowledge(opened, 3);
    expect(opened.said()).toMatchObject([{ id: 3, status: 'ok' }]);
  });

  test('[L7] nor does it end while a long write reaches the disk in pieces', () => {
    const opened = openLeader();
    opened.ask(set(1, 'a', 'long'));
    opened.turn();
    opened.queue.expire();
    opened.clock.ms = REQUEST_TIMEOUT_MS * 2;
    opened.disk.syncInFlightMs = REQUEST_TIMEOUT_MS / 2;
    opened.queue.expire();
    expect(opened.said()).toEqual([]);
    opened.clock.ms += REQUEST_TIMEOUT_MS;
    opened.disk.syncInFlightMs += REQUEST_TIMEOUT_MS;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
  });
});

describe('reads', () => {
  test('of one turn share one round, and see what was written before', () => {
    const opened = openLeader();
    opened.ask(set(1, 'a', 'new'));
    opened.turn();
    acknowledge(opened, 2);
    opened.said();
    opened.ask({ id: 2, command: 'get', key: 'a' });
    opened.ask({ id: 3, command: 'scan', prefix: '' });
    const beats = ofType(opened.turn(), 'Heartbeat');
    expect(beats.map(({ to }) => to)).toEqual([2, 3]);
    expect(opened.said()).toEqual([]);
    opened.hear({ type: 'HeartbeatResponse', from: 3, term: 1, readRound: beats[0]?.readRound ?? 0 });
    expect(opened.said()).toMatchObject([
      { id: 2, status: 'ok', value: 'new' },
      { id: 3, status: 'ok' },
    ]);
  });

  test('whose leader is deposed before the round ends are sent elsewhere', () => {
    const opened = openLeader();
    opened.ask({ id: 1, command: 'get', key: 'a' });
    opened.turn();
    opened.hear({ type: 'Heartbeat', from: 3, term: 7, leaderCommit: 0, readRound: 0 });
    expect(opened.said()).toMatchObject([{ id: 1, status: 'redirect', leader_id: 3 }]);
  });

  test('that no majority confirms are refused in time, and forgotten', () => {
    const opened = openLeader();
    opened.ask({ id: 1, command: 'get', key: 'a' });
    const [beat] = ofType(opened.turn(), 'Heartbeat');
    opened.queue.expire();
    opened.clock.ms = REQUEST_TIMEOUT_MS + 1;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'UNAVAILABLE' }]);
    opened.hear({ type: 'HeartbeatResponse', from: 3, term: 1, readRound: beat?.readRound ?? 0 });
    expect(opened.said()).toEqual([]);
  });

  test('on a follower wait until it has applied what the leader vouched for', () => {
    const opened = openFollower();
    opened.ask({ id: 1, command: 'get', key: 'a', forward: true });
    const [asked] = ofType(opened.turn(), 'ReadIndex');
    expect(asked).toMatchObject({ to: 2 });
    opened.hear({
      type: 'ReadIndexResponse',
      from: 2,
      term: 1,
      requestId: asked?.requestId ?? 0,
      readIndex: 1,
    });
    expect(opened.said()).toEqual([]);
    const noop = { index: 1, term: 1, kind: 2 as const, data: new Uint8Array(0) };
    const sent = { prevLogIndex: 0, prevLogTerm: 0, entries: [noop], leaderCommit: 1 };
    opened.hear({ type: 'AppendEntries', from: 2, term: 1, ...sent });
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok', value: null }]);
  });

  test('[K10] a watch of what comes from now on begins there, too: nothing old is told as new', () => {
    const opened = openFollower();
    opened.ask({ id: 1, command: 'watch', prefix: '' });
    opened.ask({ id: 2, command: 'unwatch', watch: 'none' });
    const [asked] = ofType(opened.turn(), 'ReadIndex');
    const answer = { type: 'ReadIndexResponse', from: 2, term: 1, readIndex: 1 } as const;
    opened.hear({ ...answer, requestId: asked?.requestId ?? 0 });
    const command = { type: 'set', key: 'old', value: 'v', kind: 0 } as const;
    const old = {
      index: 1,
      term: 1,
      kind: 1 as const,
      data: encodeProposal({ command, session: null }).data,
    };
    const sent = { prevLogIndex: 0, prevLogTerm: 0, entries: [old], leaderCommit: 1 };
    opened.hear({ type: 'AppendEntries', from: 2, term: 1, ...sent });
    expect(opened.said()).toMatchObject([
      { id: 1, status: 'ok', revision: 2 },
      { id: 2, success: false },
    ]);
  });

  test('[S8] on a follower are served when a snapshot brings the state there', () => {
    const opened = openFollower();
    opened.ask({ id: 1, command: 'get', key: 'a', forward: true });
    const [asked] = ofType(opened.turn(), 'ReadIndex');
    opened.hear({
      type: 'ReadIndexResponse',
      from: 2,
      term: 1,
      requestId: asked?.requestId ?? 0,
      readIndex: 9,
    });
    expect(opened.said()).toEqual([]);
    opened.raft.installSnapshot({ index: 9, term: 1, configuration: opened.raft.configuration });
    opened.turn();
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok' }]);
  });

  test('that may be stale are served at once, anywhere', () => {
    const opened = open();
    opened.ask({ id: 1, command: 'get', key: 'a', consistency: 'stale' });
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok', value: null }]);
  });
});

describe('one connection', () => {
  const get = (id: number) => ({ id, command: 'get', key: 'k' });

  test('[R7] [R8] reads what it wrote before, and not what it writes after, whatever else is under way', () => {
    const opened = openLeader();
    for (const request of [get(1), set(2, 'k', 'a'), get(3), set(4, 'k', 'b'), get(5)]) opened.ask(request);
    opened.turn();
    opened.ask(get(6));
    const beats = ofType(opened.turn(), 'Heartbeat');
    acknowledge(opened, 3);
    const values = (answers: Answer[]) => answers.filter(({ id }) => id % 2 === 1).map(({ value }) => value);
    const before = opened.said();
    expect(values(before)).toEqual([null, 'a', 'b']);
    expect(before.map(({ index }) => index)).toEqual([1, 2, 2, 3, 3]);
    opened.hear({ type: 'HeartbeatResponse', from: 3, term: 1, readRound: beats[0]?.readRound ?? 0 });
    expect(opened.said()).toMatchObject([{ id: 6, value: 'b' }]);
  });

  test('[R7] [R8] on a follower, too: what is passed on takes its place between the reads', () => {
    const opened = openFollower();
    for (const request of [get(1), set(2, 'k', 'a'), get(3)]) opened.ask({ ...request, forward: true });
    const messages = opened.turn();
    const [proposed] = ofType(messages, 'Propose');
    expect(ofType(messages, 'ReadIndex')).toHaveLength(1);
    replicate(opened, proposed);
    expect(opened.said()).toMatchObject([
      { id: 1, value: null },
      { id: 2, index: 1, term: 1 },
      { id: 3, value: 'a' },
    ]);
  });

  test('[R8] that waits on a follower does not see the write after it, whose outcome is unknown', () => {
    const opened = openFollower();
    for (const request of [get(1), set(2, 'k', 'a')]) opened.ask({ ...request, forward: true });
    const messages = opened.turn();
    const [asked] = ofType(messages, 'ReadIndex');
    opened.hear({
      ...{ type: 'ReadIndexResponse', from: 2, term: 1 },
      ...{ requestId: asked?.requestId ?? 0, readIndex: 1 },
    });
    replicate(opened, ofType(messages, 'Propose')[0], 0);
    const begins = { index: 2, term: 2, kind: EntryKind.noop, data: new Uint8Array(0) };
    const leads = { type: 'AppendEntries', from: 3, term: 2 } as const;
    // The next leader has the write, and commits it after this node has lost sight of it.
    opened.hear({ ...leads, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 0, entries: [begins] });
    opened.hear({ ...leads, prevLogIndex: 2, prevLogTerm: 2, leaderCommit: 2, entries: [] });
    expect(opened.keyspace.get('k')).toMatchObject({ value: 'a' });
    expect(opened.said()).toMatchObject([
      { id: 1, status: 'redirect' },
      { id: 2, code: 'TIMEOUT', outcome: 'unknown' },
    ]);
  });

  test('[K10] on a follower, too, reads at once what a watch on it has told', () => {
    const opened = openFollower();
    const stale = (id: number) => ({ ...get(id), consistency: 'stale' });
    opened.ask(stale(1));
    opened.ask({ id: 2, command: 'watch', key: 'k', from_revision: 1 });
    opened.ask({ ...set(3, 'k', 'a'), forward: true });
    replicate(opened, ofType(opened.turn(), 'Propose')[0]);
    opened.said();
    opened.turn();
    expect(opened.said()).toMatchObject([{ event: 'put', key: 'k', value: 'a' }]);
    opened.ask(stale(4));
    expect(opened.said()).toMatchObject([{ id: 4, value: 'a' }]);
  });

  test('that asks for what takes long lets others go first', () => {
    const opened = openLeader();
    const scan = vi.spyOn(opened.keyspace, 'scanRecords').mockImplementation(() => {
      opened.clock.ms += 15;
      return null;
    });
    for (let id = 1; id <= 5; id++) opened.ask({ id, command: 'scan', consistency: 'stale' });
    const counts = [opened.said().length];
    for (let turn = 0; turn < 3; turn++) {
      opened.turn();
      counts.push(opened.said().length);
    }
    expect(counts).toEqual([2, 2, 1, 0]);
    scan.mockRestore();
  });

  test('of large values are all answered before the next write is proposed, in several turns', () => {
    const opened = openLeader();
    opened.ask(set(1, 'k', 'x'.repeat(2 * 1024 * 1024)));
    opened.turn();
    acknowledge(opened, 2);
    opened.said();
    for (let id = 2; id <= 5; id++) opened.ask({ ...get(id), consistency: 'stale' });
    expect(opened.said()).toHaveLength(3);
    opened.ask(set(6, 'other', 'v'));
    expect(ofType(opened.turn(), 'AppendEntries')).toEqual([]);
    expect(opened.said()).toMatchObject([{ id: 5 }]);
    expect(ofType(opened.turn(), 'AppendEntries')).not.toEqual([]);
  });

  test('a watch behind a write that is held waits with it', () => {
    const opened = openLeader();
    opened.ask(set(1, 'k', 'x'.repeat(2 * 1024 * 1024)));
    opened.turn();
    acknowledge(opened, 2);
    opened.said();
    opened.ask(get(2));
    opened.ask(set(3, 'other', 'v'));
    opened.ask({ id: 4, command: 'watch', key: 'b' });
    expect(opened.said()).toEqual([]);
    opened.turn();
    opened.hear({ type: 'HeartbeatResponse', from: 2, term: 1, readRound: 1 });
    expect(opened.said()).toMatchObject([{ id: 2 }]);
    opened.turn();
    acknowledge(opened, 3);
    expect(opened.said().map(({ id }) => id)).toEqual([3, 4]);
  });

  test.each([
    { command: 'set', key: 'k', value: 'x'.repeat(600_000) },
    { command: 'append', key: 'k', value: 'x'.repeat(600_000) },
  ])(
    'that may read a long value which $command is still to write are answered before the next write',
    (write) => {
      const opened = openLeader();
      opened.ask(set(1, 'long', 'x'.repeat(600_000)));
      opened.turn();
      acknowledge(opened, 2);
      opened.said();
      opened.ask({ id: 2, ...write });
      opened.ask(get(3));
      opened.ask(get(4));
      opened.ask(set(5, 'other', 'v'));
      opened.turn();
      expect(opened.raft.status().lastIndex).toBe(3);
      acknowledge(opened, 3);
      expect(opened.said().map(({ id }) => id)).toEqual([2, 3, 4]);
      opened.requests.goOn();
      opened.turn();
      expect(opened.raft.status().lastIndex).toBe(4);
    },
  );

  test('whose client takes nothing gets its reads when it does, or before it writes', () => {
    const opened = openLeader();
    opened.connection.isFull = true;
    opened.ask(set(1, 'k', 'a'));
    opened.ask(get(2));
    opened.ask(get(3));
    opened.turn();
    acknowledge(opened, 2);
    expect(opened.said()).toMatchObject([{ id: 1 }]);
    opened.ask(set(4, 'k', 'b'));
    opened.turn();
    acknowledge(opened, 3);
    expect(opened.said()).toMatchObject([{ id: 2, value: 'a' }, { id: 3, value: 'a' }, { id: 4 }]);
    opened.ask({ ...get(5), consistency: 'stale' });
    expect(opened.said()).toEqual([]);
    opened.connection.isFull = false;
    opened.connection.onDrained?.();
    expect(opened.said()).toMatchObject([{ id: 5, value: 'b' }]);
  });

  test('so does a further page of a backup', () => {
    const opened = openLeader();
    opened.connection.isFull = true;
    opened.ask({ id: 1, command: 'backup', cursor: '1.1' });
    expect(opened.said()).toEqual([]);
    opened.connection.isFull = false;
    opened.connection.onDrained?.();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'REFUSED' }]);
  });
});
