// What Events and Why? say of simulated runs, in which faults overlap far more than anybody makes them by hand.
// `npm run explore -- why` reads the cards of new seeds.
import { expect, test } from 'vitest';
import { FEED_MAX, type FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../../../src/analysis/recording/reader.ts';
import { episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { Playback } from '../../../../../src/playback/playback.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';
import { importUnpatched } from '../../../../harness/tests/simulator/patched-engine.ts';
import { SEED, seedsFrom, VOLUME } from '../../../../support/randomised.ts';
import { falseClaims } from './false-claims.ts';
import { contradictions, electionLines } from './trace-claims.ts';
import { CALM } from './why-cards.ts';

/** Each has shown a false sentence, or a true one that was taken for false. `npm test -- slow` runs the first six. */
const FOUND = [
  1, 15, 16, 23, 127_826_918, 302_818_198, 302_818_242, 348_348_776, 1_217_406_836, 1_217_406_838,
  1_217_406_881, 1_370_521_680, 1_027_559_221, 1_210_373_423, 340_219_933, 340_219_978, 1_387_811_278,
  1_103_514_061,
];
/** In these runs, a node's last request is outdated, belongs to a later term, or does not exist. */
const UNUSUAL_REQUESTS = [793_358_733, 793_358_776, 793_358_790, 1_313_955_892];
/** A run is looked at where nothing has happened for so long: what nodes tell of one moment is complete then. */
const QUIET_MS = 100;
const LOOKS_MAX = 8;

interface RunOptions {
  stepsMax?: number;
  trace?: (line: string) => void;
}

/** In order of time, up to where old items would be thrown away. */
async function feedOf(
  seed: number,
  { stepsMax = Infinity, trace }: RunOptions = {},
): Promise<readonly FeedItem[]> {
  const { simulate, drawPlan } = await importUnpatched();
  const rows: string[] = [];
  const isNeeded = (line: object) => !['send', 'recv', 'lost', 'process'].some((field) => field in line);
  const plan = drawPlan(seed);
  const tape = (line: object) => isNeeded(line) && rows.push(JSON.stringify(line));
  await simulate(
    { ...plan, steps: Math.min(plan.steps, stepsMax) },
    { tape, trace, tracesMessages: trace !== undefined },
  );
  const playback = new Playback(readTape(rows.join('\n')));
  const told = playback.items.filter(({ item }) => item.type !== 'status');
  const until = told[FEED_MAX - 1]?.at ?? playback.to + 1;
  return [...playback.viewAt(until - 1).feed].sort((left, right) => left.at - right.at);
}

test.each(VOLUME > 1 ? [...FOUND, ...seedsFrom(SEED, VOLUME)] : FOUND.slice(0, 6))(
  'seed %i: no card contradicts the events',
  async (seed) => {
    const feed = await feedOf(seed);
    expect(episodesOf(feed).map(({ kind }) => kind)).toContain('election');
    const ends = feed.flatMap(({ at }, position) =>
      (feed[position + 1]?.at ?? Number.POSITIVE_INFINITY) - at > QUIET_MS ? position + 1 : [],
    );
    const looks = ends.filter(
      (_, position) => (ends.length - 1 - position) % Math.ceil(ends.length / LOOKS_MAX) === 0,
    );
    expect(looks.flatMap((end) => falseClaims(feed.slice(0, end)))).toEqual([]);
  },
);

test(`seeds from ${SEED}: the claims about each election agree with the simulator's trace`, async () => {
  const checked = [];
  for (const seed of [...UNUSUAL_REQUESTS, ...seedsFrom(SEED, Math.max(6, VOLUME))]) {
    const lines: string[] = [];
    const episodes = episodesOf(await feedOf(seed, { stepsMax: 5000, trace: (line) => lines.push(line) }));
    const trace = electionLines(lines);
    for (const episode of episodes.filter(({ after }) => after !== null)) {
      const claims = explain({ episode, item: null }, { ...CALM, episodes })?.claims;
      if (claims === undefined) throw new Error(`seed ${seed}: term ${episode.after?.term} has no claims`);
      expect.soft(contradictions(claims, trace), `seed ${seed}`).toEqual([]);
      checked.push(claims);
    }
  }
  expect(checked.map(({ order }) => order)).toEqual(
    expect.arrayContaining(['winnerFirst', 'rivalFirst', 'winnerOnly']),
  );
  expect(checked.some(({ logs }) => logs?.newer)).toBe(true);
});
