// A leader sends a snapshot over links that are slow, or lose a message.
import { expect, test } from 'vitest';
import type { Raft } from '../../../../engine/raft/raft.ts';
import type { InstallSnapshot, InstallSnapshotResponse, Message } from '../../../../engine/raft/types.ts';
import {
  SnapshotSender,
  type SnapshotSenderOptions,
} from '../../../../engine/replica/driver/snapshot-sender.ts';
import type { SnapshotStore } from '../../../../engine/storage/snapshots/snapshot-store.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

const CHUNK_BYTES = 1000;
const SNAPSHOT = { lastIncludedIndex: 50, lastIncludedTerm: 1, sizeBytes: 10 * CHUNK_BYTES };

interface Link {
  /** What a chunk needs. */
  chunkMs: number;
  isLost?: (message: InstallSnapshot, sent: number) => boolean;
}

/** Sends the snapshot over the link, which keeps the order. Returns what was sent. */
async function sendOver({ chunkMs, isLost = () => false }: Link) {
  const clock = new FakeClock();
  const sent: InstallSnapshot[] = [];
  const failures: unknown[] = [];
  const completed: unknown[] = [];
  let received = 0;
  let freeAt = 0;
  const answer = (chunk: InstallSnapshot): void => {
    if (chunk.offset === received) received += chunk.data.length;
    const installed = received === SNAPSHOT.sizeBytes;
    sender.answered({
      from: 2,
      lastIncludedIndex: 50,
      offset: received,
      installed,
    } as InstallSnapshotResponse);
  };
  const send = ([message]: readonly Message[]): void => {
    const chunk = message as InstallSnapshot;
    sent.push(chunk);
    if (isLost(chunk, sent.length)) return;
    freeAt = Math.max(freeAt, clock.ms) + (chunkMs * chunk.data.length) / CHUNK_BYTES;
    clock.after(freeAt - clock.ms + 1, () => answer(chunk));
  };
  const status = { lastIncludedIndex: 50, progress: [{ id: 2, state: 'snapshot' }] };
  const options: Partial<SnapshotSenderOptions> = {
    clock,
    nodeId: 1,
    raft: { currentTerm: 1, status: () => status, snapshotFailed: () => {} } as unknown as Raft,
    snapshots: {
      newestSound: () => Promise.resolve(SNAPSHOT),
      hold: () => () => {},
      readChunk: (_of: unknown, { offset, bytesMax }: { offset: number; bytesMax: number }) =>
        Promise.resolve(new Uint8Array(Math.min(bytesMax, SNAPSHOT.sizeBytes - offset))),
    } as unknown as SnapshotStore,
    send,
    termSpans: () => [],
    chunkBytes: CHUNK_BYTES,
    answerMs: 1000,
    onSent: (transfer) => void completed.push(transfer),
    onFailed: (_follower, error) => void failures.push(error),
  };
  const sender = new SnapshotSender(options as SnapshotSenderOptions);
  sender.begin(2);
  do {
    await new Promise(setImmediate);
    clock.pass(50);
    sender.watch(clock.ms);
  } while (sender.progressOf(2) !== null);
  const sentBytes = sent.reduce((sum, { data }) => sum + data.length, 0);
  const chunks = sent.map(({ data }) => data.length / CHUNK_BYTES).filter(Boolean);
  return { chunks, completed, failures, received, sentBytes, tookMs: clock.ms };
}

test.each([10, 1500, 7000])('[S7] each chunk crosses a link once, when it needs %i ms', async (chunkMs) => {
  const { failures, sentBytes, received } = await sendOver({ chunkMs });
  expect({ failures, sentBytes, received }).toEqual({
    failures: [],
    sentBytes: SNAPSHOT.sizeBytes,
    received: SNAPSHOT.sizeBytes,
  });
});

test('[S7] chunks grow on a fast link and stay small on a slow one', async () => {
  expect((await sendOver({ chunkMs: 10 })).chunks).toEqual([1, 2, 4, 3]);
  expect((await sendOver({ chunkMs: 400 })).chunks).toEqual(Array(10).fill(1));
});

test('[S7] a chunk that was lost is sent again, once', async () => {
  const { completed, sentBytes, received } = await sendOver({
    chunkMs: 10,
    isLost: (_message, sent) => sent === 2,
  });
  expect(completed).toEqual([{ index: 50, sizeBytes: SNAPSHOT.sizeBytes, to: 2 }]);
  expect(received).toBe(SNAPSHOT.sizeBytes);
  expect(sentBytes).toBe(SNAPSHOT.sizeBytes + 2 * CHUNK_BYTES);
});

test('[S7] a follower that answers nothing is given up', async () => {
  const { failures, sentBytes, tookMs } = await sendOver({ chunkMs: 10, isLost: () => true });
  expect(failures).toHaveLength(1);
  expect(sentBytes).toBe(CHUNK_BYTES);
  expect(tookMs).toBeLessThan(30_000);
});

test('[S3] a leader that cannot send a new snapshot either hands over, and writes ever fewer', async () => {
  const clock = new FakeClock();
  const [takenAt, handedOverAt]: [number[], number[]] = [[], []];
  const raft = {
    currentTerm: 1,
    snapshotFailed: () => {},
    transferLeadership: () => handedOverAt.push(clock.ms),
  };
  const options: Partial<SnapshotSenderOptions> = {
    clock,
    raft: raft as unknown as Raft,
    snapshots: { newestSound: () => Promise.resolve(null) } as unknown as SnapshotStore,
    takeNew: async () => takenAt.push(clock.ms),
  };
  const sender = new SnapshotSender(options as SnapshotSenderOptions);
  for (; clock.ms < 20_000; clock.pass(100)) {
    sender.begin(2);
    await new Promise(setImmediate);
  }
  expect(takenAt).toEqual([0, 100, 2100, 6100, 14_100]);
  expect(handedOverAt).toEqual(takenAt.slice(1));
});
