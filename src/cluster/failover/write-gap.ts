// How long clients cannot write while leadership moves: a key is written again and again, and the longest time between two
// answers counts.

import type { Client } from '../../../engine/client/client.ts';
import { sleep } from '../../../engine/client/timer.ts';

/** Milliseconds since 1970. */
export interface WriteGap {
  lastAcknowledgedAt: number;
  firstAcknowledgedAt: number;
}

/** Writes are under way for so long before leadership moves, and at least so long after. */
const BEFORE_MS = 500;
const AFTER_MS = 1_000;
/** Longer gaps are not measured, and the first answer may take as long. */
const GAP_MS_MAX = 10_000;
const PAUSE_MS = 5;
/**
 * When a write takes longer, another one is begun. While leadership moves, etcd may drop a write that a follower passes on, and
 * says so after 7 s.
 */
const PATIENCE_MS = 50;
/** The first write of a client takes four round trips, and two entries of the log. */
const WRITE_MS_MAX = 2_000;
/** The key goes by itself when this program ends before it has deleted it. */
const KEY_MS = 60_000;

type Writer = Pick<Client, 'set' | 'delete' | 'close'>;

/**
 * Writes `key`, which must not exist, until `move` is done and writes are answered again; then deletes it. Rejects without
 * having moved anything when the key exists, or when no write is answered. `connect`: gives a client of its own to each of the
 * writes that are under way at a time, because those of one client may wait for each other.
 */
export async function measureWriteGap(
  connect: () => Writer,
  key: string,
  move: () => Promise<void>,
): Promise<WriteGap> {
  const client = connect();
  try {
    const askedAt = Date.now();
    const { written } = await client.set(key, 'written by Quorumlab to measure a gap', {
      ...{ onlyIf: 'absent', ttlMs: KEY_MS },
    });
    if (!written) throw new Error(`The key "${key}" already exists. Specify an unused key`);
    const beganAt = Date.now();
    const firstMs = beganAt - askedAt;
    const writes = writeOn(connect, key, firstMs);
    const answerAfter = async (time: number, trouble: string) => {
      while ((writes.answered.at(-1) ?? 0) <= time) {
        if (Date.now() > time + GAP_MS_MAX) throw new Error(trouble);
        await sleep(PAUSE_MS);
      }
    };
    try {
      await sleep(BEFORE_MS);
      await answerAfter(beganAt, 'No write was acknowledged, so leadership was not transferred');
      const movedAt = Date.now();
      await move();
      // Answers from before the move are still on their way.
      await sleep(AFTER_MS + firstMs);
      await answerAfter(
        Date.now(),
        'A leadership transfer was requested, and no write has been acknowledged since',
      );
      return longestGap(writes.answered, movedAt);
    } finally {
      await writes.stop();
      await client.delete(key);
    }
  } finally {
    client.close();
  }
}

/** `answered`: when each write was, in order. `firstMs`: what the first one took, by which a slow cluster gets more time. */
function writeOn(
  connect: () => Writer,
  key: string,
  firstMs: number,
): { answered: readonly number[]; stop(): Promise<void> } {
  const answered: number[] = [];
  const idle: Writer[] = [];
  const underWay = new Set<Promise<void>>();
  let isWanted = true;
  const write = async () => {
    let client: Writer | undefined;
    try {
      client = idle.pop() ?? connect();
      // Should it be carried out late, it does not bring back the key.
      const how = {
        onlyIf: 'present',
        keepTtl: true,
        deadlineMs: Math.max(WRITE_MS_MAX, 4 * firstMs),
      } as const;
      await client.set(key, String(answered.length), how);
      answered.push(Date.now());
      idle.push(client);
    } catch {
      // The gap goes on until another one is answered.
      client?.close();
    }
  };
  const writeAll = async () => {
    while (isWanted) {
      const writing = write().finally(() => underWay.delete(writing));
      underWay.add(writing);
      await Promise.race([writing, sleep(PATIENCE_MS)]);
      await sleep(PAUSE_MS);
    }
  };
  const writingAll = writeAll();
  return {
    answered,
    async stop() {
      isWanted = false;
      await writingAll;
      await Promise.all(underWay);
      for (const client of idle) client.close();
    },
  };
}

/** `answered`: when each write was, in order. */
function longestGap(answered: readonly number[], movedAt: number): WriteGap {
  let gap: WriteGap = { lastAcknowledgedAt: movedAt, firstAcknowledgedAt: movedAt };
  for (const [position, firstAcknowledgedAt] of answered.entries()) {
    const lastAcknowledgedAt = answered[position - 1];
    if (lastAcknowledgedAt === undefined || firstAcknowledgedAt < movedAt) continue;
    if (firstAcknowledgedAt - lastAcknowledgedAt > gap.firstAcknowledgedAt - gap.lastAcknowledgedAt) {
      gap = { lastAcknowledgedAt, firstAcknowledgedAt };
    }
  }
  return gap;
}
