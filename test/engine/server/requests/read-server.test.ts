// Whose reads are served when there is no time for all.
import { expect, test } from 'vitest';
import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import { ClientCounters } from '../../../../engine/server/requests/client-counters.ts';
import { ReadServer } from '../../../../engine/server/requests/read-server.ts';

const MIB = 1024 * 1024;

function openReads(now = () => 0, raft = { hasDiverged: false }): ReadServer {
  return new ReadServer({
    raft,
    ...{ keyspace: new Keyspace(), counters: new ClientCounters(), wake: () => {}, now },
    replyBytesPerTurnMax: 5 * MIB,
  });
}

test('a client that asks for much that takes long does not keep the others waiting', () => {
  let now = 0;
  const reads = openReads(() => now);
  const served: string[] = [];
  const client = (name: string) => ({
    ...{ closed: false, hasRoomFor: () => true, writesWaiting: 0, readsWaiting: 0, readsBehindWrites: 0 },
    reply: () => void served.push(name),
    fail: () => {},
  });
  const [slow, quick] = [client('slow'), client('quick')];
  const takesLong = (): string => {
    now += 30;
    return '';
  };
  reads.turnBegins();
  for (let slot = 0; slot < 5; slot++) reads.serve(slow, slot, takesLong, null);
  reads.serve(quick, 0, () => '', null);
  for (let turn = 0; turn < 4; turn++) reads.turnBegins();
  expect(served).toEqual(['slow', 'slow', 'quick', 'slow', 'slow', 'slow']);
});

test('large values that many ask for at once are sent in several turns', () => {
  const reads = openReads();
  const value = 'x'.repeat(4 * MIB);
  let served = 0;
  const clients = Array.from({ length: 10 }, () => ({
    ...{ closed: false, hasRoomFor: () => true, writesWaiting: 0, readsWaiting: 0, readsBehindWrites: 0 },
    reply: () => void served++,
    fail: () => {},
  }));
  const afterTurns: number[] = [];
  for (const client of clients) reads.serve(client, 0, () => value, null);
  for (let turn = 0; turn < 5; turn++) {
    afterTurns.push(served);
    reads.turnBegins();
  }
  expect(afterTurns).toEqual([2, 4, 6, 8, 10]);
});

test('[R8] when a write of a client is lost, its reads that wait for it to take their replies fail', () => {
  const failures: string[] = [];
  let hasRoom = false;
  const client = {
    ...{ closed: false, hasRoomFor: () => hasRoom, writesWaiting: 0, readsWaiting: 0, readsBehindWrites: 0 },
    reply: (_slot: number, reply: string) => void failures.push(reply),
    fail: (slot: number, failure: string) => void failures.push(`${slot} ${failure}`),
  };
  const reads = openReads();
  reads.serve(client, 7, () => 'served', null);
  reads.failAllOf(client);
  hasRoom = true;
  reads.turnBegins();
  expect(failures).toEqual(['7 readLost']);
});

test('a read that waits for the start index is served after a snapshot has passed that index', () => {
  const raft = { hasDiverged: false, commitIndex: 5, lastApplied: 2 };
  const reads = openReads(() => 0, raft);
  const replies: string[] = [];
  const client = { hasRoomFor: () => true, reply: (_slot: number, reply: string) => replies.push(reply) };
  reads.serve(client, 0, () => 'served', null);
  reads.turnBegins();
  expect(replies).toEqual([]);
  raft.lastApplied = 9;
  reads.turnBegins();
  expect(replies).toEqual(['served']);
});
