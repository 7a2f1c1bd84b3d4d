import { expect, test, vi } from 'vitest';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { allocateEntry } from '../../../../engine/protocol/operations/entry-frame.ts';
import { EntryKind } from '../../../../engine/raft/types.ts';
import type { Requester } from '../../../../engine/server/requests/requester.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { hostedQueue } from './hosted-queue.ts';

/** Fills the current slab, which earlier test files in this worker can leave with too little room. */
function beginNewSlab() {
  const previous = allocateEntry(EntryKind.command, 0).bytes;
  let current = previous;
  while (current === previous) current = allocateEntry(EntryKind.command, 0).bytes;
}

test('writes that a full store refuses keep no memory alive between those that it takes', () => {
  const { keyspace, queue } = hostedQueue({}, { clock: new FakeClock() });
  vi.spyOn(keyspace, 'hasRoomFor').mockImplementation(({ data }) => data.length < 100);
  const client: Requester = {
    ...{ closed: false, writesWaiting: 0, readsWaiting: 0, readsBehindWrites: 0 },
    ...{ hasRoomFor: () => true, reply() {}, fail() {} },
  };
  beginNewSlab();
  const slabs = new Set<Uint8Array>();
  for (let round = 0; round < 50; round++) {
    for (let refused = 0; refused < 16; refused++) {
      const large = allocateEntry(EntryKind.command, 4000);
      expect(large.data.every((byte) => byte === 0)).toBe(true);
      large.data.fill(7);
      queue.write(client, 0, large, () => '', null);
    }
    const small = encodeProposal({ command: { type: 'advanceTime' }, session: null }, 1);
    queue.write(client, 0, small, () => '', null);
    slabs.add(small.bytes);
  }
  expect(client.writesWaiting).toBe(50);
  expect(slabs.size).toBe(1);
});
