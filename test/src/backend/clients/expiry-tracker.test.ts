// The cards report that a key has expired only if its TTL removed it.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { excerptOf } from '../../../../src/playback/trim-recording.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, leaderId, nodeIds, run, view, watch } from '../watch-backend.ts';

/** Starts with a lease of 2 seconds that the cards have read. */
function withLease(body: () => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      await run('set lease secret --ttl 2s');
      expect(await readCardsAfter(300)).toEqual(['TTL', 'TTL', 'TTL']);
      await body();
    } finally {
      await host.close();
    }
  });
}

const statesIn = ({ keyTtl }) => keyTtl?.nodes.map(({ isExpired }) => (isExpired ? 'expired' : 'TTL')) ?? [];

async function readCardsAfter(ms: number): Promise<string[]> {
  await sleep(ms);
  await host.call('keys:copies', { key: null });
  await sleep(200);
  return statesIn(view);
}

test('a key expires on the nodes that apply its removal, and a replay shows that without its value', () =>
  withLease(async () => {
    const from = view.at;
    const follower = nodeIds().find((nodeId) => nodeId !== leaderId());
    await run(`partition n${follower}`);
    const states = await readCardsAfter(2000);
    expect(states).toEqual(nodeIds().map((nodeId) => (nodeId === follower ? 'TTL' : 'expired')));
    const text = (await excerptOf((at) => host.call('tape:chunk', { at }), { from, to: view.at })).join('');
    const playback = new Playback(readTape(text));
    expect(statesIn(playback.viewAt(from + 1000))).toEqual(['TTL', 'TTL', 'TTL']);
    expect(playback.viewAt(view.at).keyTtl).toEqual(view.keyTtl);
    expect(text).not.toContain('secret');
  }));

test.each([
  ['delete lease', 2500],
  ['redis unlink lease', 300],
  ['alice: redis del lease other', 2500],
  ['persist lease', 2500],
  ['set lease other', 2500],
  ['set other 1', 2500],
])('after %j, the key neither counts down nor expires', (line, ms) =>
  withLease(async () => {
    await run(line);
    expect(await readCardsAfter(ms)).toEqual([]);
    expect(await readCardsAfter(2500)).toEqual([]);
  }),
);
