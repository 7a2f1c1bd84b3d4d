// Checks the logs' drawing after every report of seeded runs, and throughout the pinned and built-in recordings.
import { readdirSync, readFileSync } from 'node:fs';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import type { ClusterBatch, ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import type { TimedItem } from '../../../../src/analysis/model/recording-line.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { persistentMemoryCluster } from '../../backend/memory-launches.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { randomPlan } from '../election/recorded-run.ts';
import {
  blankRows,
  type Frame,
  frameOf,
  hiddenRetries,
  hiddenSurvivors,
  mismatches,
  unsyncedCommits,
  wrongPredictions,
} from './properties.ts';

/** A console command, or a wait in milliseconds of virtual time. */
type Step = string | number;

const INPUTS = ['nodes', 'feed', 'writes', 'faultResult', 'step'] as const;

/** Returns the view after each item that can change the drawing. */
function viewsAfter(first: ClusterView, items: readonly TimedItem[]): ClusterView[] {
  let view = first;
  return items.flatMap(({ at, item }) => {
    const before = view;
    view = reduceBatch(view, { sequence: view.sequence + 1, at, dropped: 0, items: [item] });
    return INPUTS.some((field) => view[field] !== before[field]) ? view : [];
  });
}

/** Runs the steps under a load, and returns the view after each report. A used cluster has had an earlier launch. */
function record(seed: number, nodes: number, isUsed: boolean, steps: Step[]): Promise<ClusterView[]> {
  return inVirtualTime(seed, async () => {
    const cluster = persistentMemoryCluster(nodes, {}, seed);
    const launch = async (own: Step[]): Promise<ClusterView[]> => {
      const host = await cluster.launch();
      const run = async (list: Step[]): Promise<void> => {
        for (const line of list)
          await (typeof line === 'number'
            ? sleep(line)
            : host.call('console:execute', { line, confirmed: true }));
      };
      await host.started;
      await run(['set color blue', 'load 20', 600]);
      const batches: ClusterBatch[] = [];
      host.onBatch((batch) => batches.push(batch));
      const first = await host.call('cluster:view', undefined);
      await run(own);
      const received = batches.filter(({ sequence }) => sequence > first.sequence);
      await host.close();
      return viewsAfter(
        first,
        received.flatMap(({ at, items }) => items.map((item) => ({ at, item }))),
      );
    };
    if (isUsed) await launch(['snapshot leader', 'kill leader', 500]);
    return launch(steps);
  });
}

/** Checks a folded and a wide drawing of each view, and returns the wide ones. */
function check(views: readonly ClusterView[]): Frame[] {
  const violations: Record<string, string> = {};
  const doomed = new Map();
  const frames = views.map((view) => frameOf(view, 12));
  for (const frame of frames.flatMap((wide) => [wide, frameOf(wide.view, 3)]))
    for (const violation of [
      ...mismatches(frame),
      ...unsyncedCommits(frame),
      ...wrongPredictions(frame, doomed),
      ...hiddenRetries(frame),
      ...hiddenSurvivors(frame),
    ])
      violations[violation] ??= `item ${frame.view.sequence}: ${frame.title}`;
  expect(
    violations,
    `Replay: QUORUMLAB_SEED=${SEED} QUORUMLAB_VOLUME=${VOLUME} npm run test:unit -- test/src/drawings/logs`,
  ).toEqual({});
  return frames;
}

/** The random runs cover the other combinations at full volume. */
const CLUSTERS = [
  { nodes: 3, isUsed: true },
  { nodes: 5, isUsed: false },
  { nodes: 7, isUsed: false },
];

test.each(CLUSTERS)(
  'the logs diverge and converge ($nodes nodes, used: $isUsed)',
  async ({ nodes, isUsed }) => {
    const steps = ['partition leader', 'set color red', 800, 'heal', 1200, 'kill follower', 600];
    const frames = check(await record(1, nodes, isUsed, steps));
    expect([...new Set(frames.map(({ title }) => title))].join('\n')).toMatch(
      /will be replaced.*your write.*match again\. n\d replaced.*retry is committed.*behind, because it is down/s,
    );
  },
);

test.each(CLUSTERS)(
  'no column moves under a steady load ($nodes nodes, used: $isUsed)',
  async ({ nodes, isUsed }) => {
    const frames = check(await record(2, nodes, isUsed, [800]));
    const shapes = frames.map(
      ({ columns, title }) => `${columns.map(({ first, width }) => [first, width])} ${title}`,
    );
    expect([...new Set(shapes)]).toEqual([expect.stringContaining('The logs match')]);
    expect(frames.at(-1).columns.at(-1).last).toBeGreaterThan(frames[0].columns.at(-1).last);
  },
);

test.each(CLUSTERS)(
  'slow disks show unsynced entries, but not a majority of a commit ($nodes nodes)',
  async ({ nodes }) => {
    const steps = ['fault all sync-delay 50', 'load 200 --clients 16', 1000, 'power-cut all', 200];
    const runs = check(await record(4, nodes, false, steps)).flatMap(({ rows }) =>
      rows.flatMap((row) => row.runs),
    );
    expect(runs.some(({ risk }) => risk === 'unsynced')).toBe(true);
  },
);

test('the only slow disk shows its unsynced committed entries in every frame', async () => {
  const frames = check(await record(4, 3, false, ['fault follower sync-delay 3000', 1500]));
  const markedIds = ({ rows }: Frame) =>
    rows
      .filter(({ runs }) => runs.some(({ state, risk }) => state === 'committed' && risk === 'unsynced'))
      .map(({ log }) => log.nodeId);
  const slowId = frames.at(-1).view.nodes.find(({ disk }) => disk.length > 0).process.nodeId;
  expect([...new Set(frames.slice(frames.length / 2).map((frame) => `${markedIds(frame)}`))]).toEqual([
    `${slowId}`,
  ]);
});

test('a retry inside the replaced range keeps its column, also without a recorded fate', async () => {
  const views = await record(1, 3, false, ['partition leader', 'set color red', 800, 'heal', 1200]);
  const last = check(views).at(-1).view;
  const { attempts, ...write } = last.writes.at(-1);
  const retry = attempts.find(({ fate }) => fate === 'committed');
  const widened = (item) =>
    item.event?.type === 'logTruncated'
      ? { ...item, event: { ...item.event, toIndex: retry.index + 5 } }
      : item;
  const writes = [{ ...write, attempts: attempts.map(({ fate: _fate, ...attempt }) => attempt) }];
  const [{ rows }] = check([{ ...last, writes, feed: last.feed.map(widened) }]);
  expect(rows.map(({ runs }) => runs.find((run) => run.write)?.first)).toEqual(Array(3).fill(retry.index));
  expect(rows.flatMap(({ runs }) => runs.flatMap(({ replaced }) => replaced?.writes ?? []))).toHaveLength(1);
});

test('a forwarded write is drawn on every node, and restarts blank no row', async () => {
  const steps = ['at follower set size 1', 'kill follower', 300, 'heal', 600, 'restart leader', 1200];
  const frames = check(await record(3, 3, false, steps));
  const known = new Set<number>();
  expect(frames.flatMap((frame) => [...blankRows(frame, known)])).toEqual([]);
  expect(
    frames.at(-1).rows.filter(({ runs }) => runs.some(({ write }) => write?.key === 'size')),
  ).toHaveLength(3);
});

test.each(seedsFrom(SEED, VOLUME))('the drawing is true under random faults (%i)', async (seed) => {
  const { nodes, lines } = randomPlan(seed);
  const frames = check(
    await record(
      seed,
      nodes,
      seed % 2 === 0,
      lines.flatMap((line, position) => [
        line,
        `${position % 2 ? 'at follower ' : ''}set k ${position}`,
        600,
      ]),
    ),
  );
  expect(frames.at(-1).rows).toHaveLength(nodes);
});

const RECORDINGS = ['test/compatibility/fixtures', 'src/renderer/public/recordings'].flatMap((directory) =>
  readdirSync(directory, { recursive: true })
    .filter((name) => /\.tape\.jsonl\.(br|gz)$/.test(name))
    .map((name) => `${directory}/${name}`),
);

test.each(RECORDINGS)('only what is known is drawn for %s', (path) => {
  const decompress = path.endsWith('.br') ? brotliDecompressSync : gunzipSync;
  let hasDrawing = false;
  // A file can hold several recordings, each of which starts with a header.
  for (const text of decompress(readFileSync(path))
    .toString()
    .split(/^(?=\{"tape":)/m)) {
    const playback = new Playback(readTape(text));
    const views = viewsAfter(playback.viewAt(Number.NEGATIVE_INFINITY), playback.items);
    const frames = check(views.filter((_, position) => position % 10 === 0));
    const isEtcd = ({ view }: Frame): boolean => view.nodes.some(({ status }) => status?.etcd);
    expect(frames.filter(isEtcd).flatMap(({ rows }) => rows)).toEqual([]);
    hasDrawing ||= frames.some((frame) => isEtcd(frame) || frame.columns.length > 0);
  }
  expect(hasDrawing).toBe(true);
});
