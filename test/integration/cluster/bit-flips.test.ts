// Bits turned at random places in a stopped follower's log: what they damage is never served, and is refetched
// from the others, or the node says why it cannot start.
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { inspectLog } from '../../../engine/storage/log/log-inspect.ts';
import { VOLUME } from '../../support/randomised.ts';
import { LARGE_SEGMENTS, TestCluster, type TestNode } from './harness.ts';
import { staleView } from './load.ts';
import { type SeededChoice, seededChoice } from './seed.ts';

const ROUNDS = 4 * VOLUME;
const KEYS_A_ROUND = 40;
const BITS_MAX = 3;
const ROUND_MS_MAX = 60_000;

interface Place {
  file: string;
  start: number;
  end: number;
}

/**
 * Where something stands that counts: not the zeros that nobody reads, nor what an earlier round put out of the log, nor
 * segments that a snapshot has just taken the place of and that were about to be removed.
 */
async function writtenPlaces(folder: string): Promise<Place[]> {
  const places: Place[] = [];
  for await (const record of inspectLog(createNodeFileSystem(), folder)) {
    const { kind, file, offsetBytes, lengthBytes, givenUp } = record;
    if (kind === 'bad' || kind === 'blank' || givenUp) continue;
    places.push({ file, start: offsetBytes, end: offsetBytes + lengthBytes });
  }
  return places;
}

async function flipBit(path: string, offset: number, bit: number): Promise<void> {
  const file = await open(path, 'r+');
  try {
    const byte = new Uint8Array(1);
    await file.read(byte, 0, 1, offset);
    await file.write(Uint8Array.of((byte[0] as number) ^ (1 << bit)), 0, 1, offset);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Turns one to three bits. Says where, for the message of a failure. */
async function damage(folder: string, { integer, pick }: SeededChoice): Promise<string> {
  const places = await writtenPlaces(folder);
  const flips: string[] = [];
  for (let left = 1 + integer(BITS_MAX); left > 0; left--) {
    const { file, start, end } = pick(places);
    const offset = start + integer(end - start);
    const bit = integer(8);
    await flipBit(join(folder, file), offset, bit);
    flips.push(`${file}:${offset}.${bit}`);
  }
  return flips.join(' ');
}

/** Keys are written once: whatever differs was never written by anybody. */
function expectOnlyTruth(view: Map<string, unknown>, truth: Map<string, string>, where: string): void {
  for (const [key, value] of view) expect(value, `${where}: ${key}`).toBe(truth.get(key));
}

/**
 * What its start found that `heard`, its earlier starts, had not: a hole that the snapshot covers is told of at every
 * start until compaction removes it. When entries of before are missing, all that it says is about this start.
 */
function newReports(node: TestNode, heard: Set<string>, lastIndex: number): string {
  const said = node.events.flatMap(({ event }) =>
    event.type === 'recovery' ? [`${event.message} (${event.lostBytes} bytes)`] : [],
  );
  const isShort = node.events.some(({ event }) => event.type === 'started' && event.lastIndex < lastIndex);
  const news = said.filter((report) => isShort || !heard.has(report));
  for (const report of said) heard.add(report);
  return news.join('\n');
}

test(`bits flipped in a stopped follower's log, ${ROUNDS} times: never served, always recovered or reported`, {
  timeout: ROUNDS * ROUND_MS_MAX,
}, async () => {
  const choice = seededChoice();
  const cluster = await TestCluster.start({
    config: { ...LARGE_SEGMENTS, snapshotLogBytes: 128 * 1024, snapshotTrailingBytes: 64 * 1024 },
  });
  try {
    const client = cluster.client();
    const truth = new Map<string, string>();
    const told = { corrupt: 0, torn: 0 };
    const heard = new Map(cluster.nodes.map(({ id }) => [id, new Set<string>()]));
    for (let round = 0; round < ROUNDS; round++) {
      const pairs = Array.from({ length: KEYS_A_ROUND }, (_, n): [string, string] => [
        `r${round}-${n}`,
        `${round}:${n}:${'x'.repeat(choice.integer(200))}`,
      ]);
      await Promise.all(pairs.map(([key, value]) => client.set(key, value)));
      for (const [key, value] of pairs) truth.set(key, value);
      await cluster.converged();
      const node = choice.pick(await cluster.followers());
      const lastIndex = node.status?.raft.lastIndex ?? 0;
      if (choice.integer(2) === 0) await node.kill();
      else await node.stop();
      const where = `seed ${choice.seed}, round ${round}, n${node.id} ${await damage(node.dataDir, choice)}`;
      await node.start();
      expectOnlyTruth(await staleView(node), truth, where);
      const said = newReports(node, heard.get(node.id) ?? new Set(), lastIndex);
      // A segment that the snapshot covers is put aside when its header is gone.
      expect(said, where).toMatch(/corrupt|torn|set aside/);
      if (said.includes('corrupt')) told.corrupt++;
      else told.torn++;
      await cluster.converged();
      const view = await staleView(node);
      expectOnlyTruth(view, truth, where);
      expect(view.size, where).toBe(truth.size);
    }
    console.info(
      `${ROUNDS} damaged logs: ${told.corrupt} corrupt, ${told.torn} taken for a torn tail; all whole again`,
    );
    // One flipped bit in three, at least, is anywhere but in the last write.
    expect(told.corrupt).toBeGreaterThan(ROUNDS / 3);
  } finally {
    await cluster.stop();
  }
});
