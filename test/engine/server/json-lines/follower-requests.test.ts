// Requests that a follower passes on to its leader, through a real core and a real keyspace.

import { describe, expect, test } from 'vitest';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import type { Message, Propose } from '../../../../engine/raft/types.ts';
import { ofType } from '../../raft/single-node.ts';
import { REQUEST_TIMEOUT_MS } from '../requests/hosted-queue.ts';
import { open, openFollower, replicate } from './open-requests.ts';

const set = (id: number, key: string, value: string) => ({ id, command: 'set', key, value });

describe('on a follower', () => {
  const forwarded = (id: number) => ({ ...set(id, `k${id}`, 'v'), forward: true });

  test('requests are passed on only to a leader that is known, and only when asked for', () => {
    const opened = open();
    opened.ask(forwarded(1));
    opened.turn();
    expect(opened.said()).toMatchObject([{ id: 1, status: 'redirect', leader_id: null }]);
    opened.hear({ type: 'Heartbeat', from: 2, term: 1, leaderCommit: 0, readRound: 0 });
    opened.ask(forwarded(2));
    opened.ask(set(3, 'a', '1'));
    expect(ofType(opened.turn(), 'Propose')).toMatchObject([{ to: 2, entries: [{}] }]);
    expect(opened.said()).toMatchObject([{ id: 3, status: 'redirect', leader_id: 2 }]);
  });

  test('[L11] one message is under way at a time, and the next one has all that came meanwhile', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    const [first] = ofType(opened.turn(), 'Propose');
    for (const id of [2, 3]) opened.ask(forwarded(id));
    expect(ofType(opened.turn(), 'Propose')).toEqual([]);
    replicate(opened, first);
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok', index: 1 }]);
    expect(ofType(opened.turn(), 'Propose')).toMatchObject([{ entries: [{}, {}] }]);
  });

  test('[L11] nothing is passed on before the term is on the disk', () => {
    const opened = openFollower();
    opened.raft.step({ type: 'Heartbeat', from: 3, to: 1, term: 2, leaderCommit: 0, readRound: 0 });
    const hanging = opened.raft.ready();
    opened.ask(forwarded(1));
    expect(ofType(opened.turn(), 'Propose')).toEqual([]);
    expect(opened.said()).toEqual([]);
    opened.raft.advance(hanging);
    expect(ofType(opened.turn(), 'Propose')).toMatchObject([{ to: 3, entries: [{}] }]);
  });

  test('[L11] what the leader had no room for is passed on again, before what came later', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    const [refused] = ofType(opened.turn(), 'Propose');
    opened.ask(forwarded(2));
    const answer = { type: 'ProposeResponse', from: 2, term: 1, firstIndex: 0 } as const;
    opened.hear({ ...answer, requestId: refused?.requestId ?? 0 });
    const [again] = ofType(opened.turn(), 'Propose');
    expect(again?.entries).toEqual(refused?.entries);
    expect(again?.requestId).toBeGreaterThan(refused?.requestId ?? 0);
    replicate(opened, again);
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok' }]);
  });

  test('[R7] a read behind what was passed on asks for its place first, and goes behind it when it is refused', () => {
    const opened = openFollower();
    const get = (id: number) => ({ id, command: 'get', key: 'k1', forward: true });
    opened.ask(forwarded(1));
    const [refused] = ofType(opened.turn(), 'Propose');
    opened.ask(get(2));
    expect(opened.turn()).toEqual([]);
    const answer = { type: 'ProposeResponse', from: 2, term: 1, firstIndex: 0 } as const;
    opened.hear({ ...answer, requestId: refused?.requestId ?? 0 });
    const [again, ...rest] = opened.turn();
    expect(rest).toEqual([]);
    opened.ask(get(3));
    replicate(opened, again as Propose);
    expect(opened.said()).toMatchObject([
      { id: 1, status: 'ok' },
      { id: 2, value: 'v' },
    ]);
    expect(ofType(opened.turn(), 'ReadIndex')).toHaveLength(1);
  });

  test('[L11] what was passed on stays so when the leader is out of reach for a moment', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    const [proposed] = ofType(opened.turn(), 'Propose');
    opened.raft.peerLost(2);
    opened.turn();
    expect(opened.raft.leaderId).toBe(0);
    opened.hear({ type: 'Heartbeat', from: 2, term: 1, leaderCommit: 0, readRound: 0 });
    replicate(opened, proposed);
    expect(opened.said()).toMatchObject([{ id: 1, status: 'ok', index: 1 }]);
  });

  test('[L11] a follower that hears nothing asks again, and sends no entry twice', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    const [proposed] = ofType(opened.turn(), 'Propose');
    const messages: Message[] = [];
    for (let tick = 0; tick < 20; tick++) {
      opened.raft.tick();
      messages.push(...opened.hear({ type: 'Heartbeat', from: 2, term: 1, leaderCommit: 0, readRound: 0 }));
    }
    expect(ofType(messages, 'Propose')).toMatchObject([{ requestId: proposed?.requestId, entries: [] }]);
  });

  test('[L11] a snapshot that covers what was passed on leaves it unknown, and the next one goes on', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    const [proposed] = ofType(opened.turn(), 'Propose');
    opened.raft.installSnapshot({ index: 9, term: 1, configuration: opened.raft.configuration });
    opened.ask(forwarded(2));
    opened.turn();
    const placed = { requestId: proposed?.requestId ?? 0, firstIndex: 5 };
    opened.hear({ type: 'ProposeResponse', from: 2, term: 1, ...placed });
    expect(ofType(opened.turn(), 'Propose')).toMatchObject([{ entries: [{}] }]);
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
  });

  test('[L11] a place that comes too late is not taken for that of the next write', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    const [proposed] = ofType(opened.turn(), 'Propose');
    const placed = { requestId: proposed?.requestId ?? 0, firstIndex: 1 };
    opened.raft.step({ type: 'ProposeResponse', from: 2, to: 1, term: 1, ...placed });
    opened.clock.ms = REQUEST_TIMEOUT_MS + 1;
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
    opened.ask(forwarded(2));
    opened.turn();
    replicate(opened, proposed);
    expect(opened.said()).toEqual([]);
  });

  test('that is heard by nobody, a write is unknown at its deadline, whatever the others write', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    opened.turn();
    const others = encodeProposal({ command: { type: 'delete', key: 'x' }, session: null }).data;
    for (let index = 1; index <= 6; index++) {
      opened.queue.expire();
      expect(opened.said()).toEqual([]);
      opened.clock.ms += REQUEST_TIMEOUT_MS / 5;
      const entries = [{ index, term: 1, kind: 1 as const, data: others }];
      const place = { prevLogIndex: index - 1, prevLogTerm: Math.min(1, index - 1), leaderCommit: index };
      opened.hear({ type: 'AppendEntries', from: 2, term: 1, ...place, entries });
    }
    opened.queue.expire();
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
  });

  test('[W12] whose disk is full, writes are refused by name: it would not hear for long what became of them', () => {
    const opened = openFollower();
    opened.disk.full = true;
    opened.ask(forwarded(1));
    expect(opened.turn()).toEqual([]);
    expect(opened.said()).toMatchObject([{ id: 1, code: 'NO_SPACE' }]);
  });

  test('a write is unknown when its leader is gone', () => {
    const opened = openFollower();
    opened.ask(forwarded(1));
    opened.turn();
    opened.hear({ type: 'Heartbeat', from: 3, term: 2, leaderCommit: 0, readRound: 0 });
    expect(opened.said()).toMatchObject([{ id: 1, code: 'TIMEOUT', outcome: 'unknown' }]);
  });
});
