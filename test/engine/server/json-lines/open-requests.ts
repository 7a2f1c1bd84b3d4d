// JSON requests in front of a real core and a real keyspace; only the connection is the test's.

import { expect } from 'vitest';
import { parseRequest } from '../../../../engine/protocol/json-lines/request.ts';
import type { Propose } from '../../../../engine/raft/types.ts';
import { JsonRequests } from '../../../../engine/server/json-lines/requests.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import type { SingleStart } from '../../raft/single-node.ts';
import { elect, hostedQueue, REQUEST_TIMEOUT_MS } from '../requests/hosted-queue.ts';

const HISTORY_BYTES = 10_000;

export interface Answer {
  id: number;
  status: string;
  code?: string;
  outcome?: string;
  [field: string]: unknown;
}

export function open(start: SingleStart = {}) {
  let slot = 0;
  const replies: Answer[] = [];
  const clock = new FakeClock();
  const connection = {
    closed: false,
    unreadBytes: 0,
    flush: () => {},
    isFull: false,
    hasRoomFor(): boolean {
      return !this.isFull;
    },
    onDrained: null as (() => void) | null,
    reserve: () => slot++,
    reply: (_slot: number, line: string | Uint8Array) =>
      void replies.push(JSON.parse(Buffer.from(line).toString()) as Answer),
  };
  const hosted = hostedQueue(start, { clock, historyBytesMax: HISTORY_BYTES, goOn: () => requests.goOn() });
  const { raft, keyspace, counters, queue, time } = hosted;
  const requests: JsonRequests = new JsonRequests({
    ...{ clock, raft, keyspace, counters, queue, time },
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    clientAddressOf: (id) => `127.0.0.1:${7100 + id}`,
    statusReply: (id) => `{"id":${id},"status":"ok"}\n`,
    wake: () => {},
    members: { take: () => expect.unreachable() },
    password: null,
    replyBytesOwedMax: 1024 * 1024,
  });
  const ask = (request: object): void => {
    const parsed = parseRequest(JSON.stringify(request));
    if (parsed.type === 'refused') throw new Error(parsed.reply);
    requests.take(connection, [{ slot: slot++, request: parsed }]);
  };
  return { ...hosted, requests, connection, clock, ask, said: () => replies.splice(0) };
}

/** Leader of term 1 of three, its first entry committed. */
export function openLeader(start: SingleStart = {}) {
  const opened = open(start);
  elect(opened);
  expect(opened.raft.commitIndex).toBe(1);
  return opened;
}

/** Node 2 leads. */
export function openFollower() {
  const opened = open();
  opened.hear({ type: 'Heartbeat', from: 2, term: 1, leaderCommit: 0, readRound: 0 });
  return opened;
}

/** The leader has taken what was passed on to it, and sends it to everybody. */
export function replicate(
  { hear }: ReturnType<typeof open>,
  proposed: Propose | undefined,
  leaderCommit = proposed?.entries.length ?? 0,
): void {
  if (proposed === undefined) throw new Error('nothing was passed on');
  const entries = proposed.entries.map(({ kind, data }, at) => ({ kind, data, index: at + 1, term: 1 }));
  const place = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit };
  const placed = { requestId: proposed.requestId, firstIndex: 1 };
  hear({ type: 'AppendEntries', from: 2, term: 1, ...place, entries, placed });
}
