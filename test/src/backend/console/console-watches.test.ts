// A watch in the console shows every event in order, or ends and names the revision to resume from.
import { afterEach, expect, test, vi } from 'vitest';
import type { Client } from '../../../../engine/client/client-api.ts';
import type { ConsoleLine } from '../../../../src/analysis/model/console-line.ts';
import { ConsoleWatches } from '../../../../src/backend/console/console-watches.ts';

const DRAIN_MS = 10_000;

afterEach(() => void vi.useRealTimers());

/** Starts a watch that receives all its events in one burst. `sizes` has the number of events in each revision. */
async function burst(sizes: number[]) {
  vi.useFakeTimers();
  const revisions = sizes.flatMap((size, at) => Array<number>(size).fill(at + 1));
  let close = () => {};
  const closed = new Promise<void>((resolve) => {
    close = resolve;
  });
  async function* events() {
    for (const [at, revision] of revisions.entries()) yield { type: 'delete', key: `k${at}`, revision };
    await closed;
  }
  const watch = Object.assign(events(), { started: Promise.resolve(1), close });
  const shown: ConsoleLine[] = [];
  const ends: boolean[] = [];
  const watches = new ConsoleWatches({
    client: () => ({ watch: () => watch }) as unknown as Client,
    onLines: (_id, lines, ended) => {
      shown.push(...lines);
      ends.push(ended);
    },
  });
  await watches.begin({ type: 'watch', prefix: 'k', key: null, fromRevision: null });
  await vi.advanceTimersByTimeAsync(100);
  return { watches, shown, ends };
}

const keysOf = (lines: ConsoleLine[]) => lines.map(({ text }) => text.split(' ').at(-1));
const keysUpTo = (length: number) => Array.from({ length }, (_, at) => `k${at}`);

test('a burst is shown completely and in order', async () => {
  const { shown, ends } = await burst([60, 900, 1]);
  await vi.advanceTimersByTimeAsync(DRAIN_MS);
  expect(keysOf(shown)).toEqual(keysUpTo(961));
  expect(ends).not.toContain(true);
});

test('a watch that falls too far behind shows whole revisions and names the next one', async () => {
  const { shown, ends } = await burst([9000, 2000, 5]);
  await vi.advanceTimersByTimeAsync(DRAIN_MS);
  expect(shown.pop()?.text).toContain('--from 3.');
  expect(keysOf(shown)).toEqual(keysUpTo(11_000));
  expect(ends.indexOf(true)).toBe(ends.length - 1);
});

test('the list has the revisions that were sent, and not those that still wait', async () => {
  const { watches } = await burst([100, 100, 100]);
  expect(watches.list()).toEqual([{ watchId: 1, subject: 'k*', sent: { from: 1, to: 2 } }]);
});

test('unwatch shows the waiting events immediately', async () => {
  const { watches, shown } = await burst([3000]);
  watches.end(null);
  await vi.advanceTimersByTimeAsync(0);
  expect(shown.pop()?.text).toBe('The watch has ended');
  expect(keysOf(shown)).toEqual(keysUpTo(3000));
});
