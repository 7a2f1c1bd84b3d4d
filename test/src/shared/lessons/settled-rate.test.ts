import { expect, test } from 'vitest';
import { initialView } from '../../../../src/analysis/reducer/reduce.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { runLesson } from '../../../../src/shared/lessons/run-lesson.ts';

const START = 10_000;

/** Runs a step that quotes the rate. `rateAt` returns the rate of each half second, by its end since the command. */
async function quote(rateAt: (ms: number) => number): Promise<[text: string, afterMs: number]> {
  let now = START;
  const samples = () =>
    Array.from({ length: Math.floor(now / 500) }, (_, position) => {
      const at = (position + 1) * 500;
      return { at, intervalMs: 500, writesPerSecond: rateAt(at - START) };
    });
  const cluster = {
    view: () => ({ ...initialView({ clusterId: 'c', at: now, processes: [] }), samples: samples() }),
    now: () => now,
    wait: async (ms: number) => {
      now += ms;
    },
    execute: async () => ({ ok: true, lines: [] }),
    writes: () => ({}),
    pace: () => 1,
  };
  let text = '';
  const lesson = parseLesson('title: x\nsteps:\n  - do: load max\n    happened: $rate writes');
  await runLesson(lesson, cluster, (event) => {
    if (event.type === 'said') text = event.text;
  });
  return [text, now - START];
}

test.each([
  ['ignores the rate before the command', (ms) => (ms <= 0 ? 90 : 20), ['20 writes', 4000]],
  ['waits for a load that starts slowly', (ms) => (ms <= 2000 ? 8 : 30), ['30 writes', 6000]],
  [
    'quotes both ends of a rate that keeps changing',
    (ms) => 2 ** Math.ceil((ms - 1000) / 2000),
    ['64 to 128 writes', 15_000],
  ],
])('a lesson %s', async (_, rateAt, expected) => {
  expect(await quote(rateAt)).toEqual(expected);
});
