// Checks the drawing of each typed write after every report of seeded runs.
import { expect, test } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { drawWrite } from '../../../src/analysis/diagram/write-diagram.ts';
import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import type { TypedWrite } from '../../../src/analysis/model/typed-write.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { typedProgress, type WriteProgress } from '../../../src/analysis/write/write-progress.ts';
import { writeLabels, writeNotes, writeTitle } from '../../../src/renderer/features/write/write-text.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { type Plan, recordRun } from '../election/recorded-run.ts';

const measure = (text: string, size: number): number => (text.length * size) / 2;
const FRAME = { width: 900, height: 200, fontSize: 13, measure, nameOf: (id: number) => `n${id}` };

const FAULTS = [
  'kill leader',
  'kill follower',
  'pause leader',
  'partition leader',
  'partition follower',
  'fault follower sync-delay 200',
  'slow n1 n2 120ms 60\nlose n2 n3 40%',
];

const acceptedOf = (write: TypedWrite) => write.attempts.filter((each) => each.type === 'accepted');

const PROPERTIES: Record<string, (progress: WriteProgress, nodes: number) => boolean> = {
  'a commit has a majority of fsyncs, or its times are called missing': (progress, nodes) => {
    const { state, stages, commit } = progress;
    if (commit === null) return state !== 'committed' || writeTitle(progress).includes('missing');
    const synced = stages.filter(
      ({ kind, from, endAt }) =>
        kind === 'fsync' && commit.disks.includes(from) && endAt && endAt < commit.at,
    );
    return synced.length === commit.disks.length && synced.length > nodes / 2;
  },
  'nothing precedes its cause': ({ stages, commit }) =>
    stages.every(({ kind, from, startAt, endAt }) => {
      const kinds = {
        request: ['session'],
        rejection: ['request'],
        send: ['request'],
        fsync: ['request', 'send'],
        ack: ['fsync'],
        reply: ['apply'],
      }[kind];
      const causes = stages.filter((each) => kinds?.includes(each.kind) && each.to === from);
      if (kind === 'apply' && startAt < commit.at) return false;
      if (kind === 'ack' && commit?.disks.includes(from) && endAt > commit.at) return false;
      return startAt < (endAt ?? Infinity) && causes.every((cause) => (cause.endAt ?? Infinity) <= startAt);
    }),
  'a write with a committed attempt is shown as committed': ({ write, state }) =>
    state === 'committed' || acceptedOf(write).every(({ fate }) => fate !== 'committed'),
  'an fsync has the duration that its node reported': ({ write, entry, stages }) =>
    stages
      .filter(({ kind, endAt }) => kind === 'fsync' && endAt !== null)
      .every(({ from, durationMs }) =>
        acceptedOf(write).some(
          ({ index, lives }) =>
            index === entry.index &&
            lives.some(({ nodeId, life }) => nodeId === from && life.synced - life.received === durationMs),
        ),
      ),
  'no texts overlap': (progress) => {
    const { shapes } = drawWrite(progress, writeLabels(progress, 1), FRAME);
    const texts = shapes.filter((shape) => shape.kind === 'text').filter(({ text }) => text !== '');
    return !texts.some((a) =>
      texts.some(
        (b) => a !== b && Math.abs(a.y - b.y) < a.size && a.x <= b.x && b.x < a.x + measure(a.text, a.size),
      ),
    );
  },
};

function hasFalseFollower({ lanes, entry }: WriteProgress, { nodes }: ClusterView): boolean {
  return lanes.some(({ nodeId, role, isStored }) => {
    const raft = nodes.find(({ process }) => process.nodeId === nodeId)?.status?.raft;
    const received = entry?.history.rows.find((row) => row.nodeId === nodeId)?.received;
    return role === 'follower' && !isStored && received === undefined && /candidate/i.test(raft?.role ?? '');
  });
}

/** Reports the first violation of each property, and returns the titles that occurred, one per line. */
async function check(plan: Plan): Promise<string> {
  const { first, batches } = await recordRun(plan);
  const violations: Record<string, string> = {};
  const titles = new Set<string>();
  const seen = new Set<string>();
  let view = first;
  for (const { item, at } of batches.flatMap(({ items, at }) => items.map((item) => ({ item, at })))) {
    view = reduceBatch(view, { sequence: view.sequence + 1, at, dropped: 0, items: [item] });
    // The stages of a write depend only on its own reports. The faults beside it depend on the nodes.
    const latest = item.type === 'status' || item.type === 'process' ? view.writes?.slice(-1) : [];
    for (const write of item.type === 'typedWrite' ? [item.write] : (latest ?? [])) {
      const progress = typedProgress(view, write);
      const json = JSON.stringify(progress);
      if (hasFalseFollower(progress, view)) violations['a candidate is called a follower'] ??= json;
      if (seen.has(json)) continue;
      seen.add(json);
      titles.add(`${writeTitle(progress)} ${writeNotes(progress)}`);
      for (const [name, holds] of Object.entries(PROPERTIES))
        if (!holds(progress, plan.nodes)) violations[name] ??= json;
    }
  }
  expect.soft(violations, `Replay: QUORUMLAB_SEED=${plan.seed} npx vitest run test/src/write`).toEqual({});
  return [...titles].join('\n');
}

test.each(seedsFrom(SEED, 3 * VOLUME))('the drawing is true under random faults (%i)', async (seed) => {
  const { next } = new Random(seed);
  const fault = (): string => FAULTS[Math.floor(next() * FAULTS.length)];
  const lines = ['set a 1', `${fault()}\nset b 2`, 'heal', `${fault()}\nset c 3\nheal`];
  expect(await check({ seed, nodes: [3, 5, 7][seed % 3], pace: 1, isLate: true, lines })).toMatch(
    /committed once/,
  );
});

test.each<[string, string[], RegExp]>([
  [
    'an isolated leader',
    ['partition leader\nset b 2', 'heal'],
    /on 1 of the 2 disks.*cannot reach a majority.*committed once[^\n]*Retried[^\n]*never committed/s,
  ],
  [
    'no quorum',
    ['kill follower', 'kill follower\nset b 2', 'set c 3', 'heal'],
    /outcome is unknown\. No quorum.*No node accepted set c 3.*set b 2 (became|was)/s,
  ],
  [
    'a batch and a failed comparison',
    ['fault leader sync-delay 50', 'mset b=1 c=2', 'cas a 7 8'],
    /of 2 keys became.*committed once[^\n]*changed nothing/s,
  ],
])('the drawing is true for %s', async (_name, lines, titles) => {
  expect(await check({ seed: 1, nodes: 3, pace: 1, isLate: true, lines: ['set a 1', ...lines] })).toMatch(
    titles,
  );
});

test('no times are called missing while every node runs', async () => {
  const lines = [
    'set a 1',
    'slow n1 n2 40ms\nslow n1 n3 40ms\nslow n2 n3 40ms',
    'set b 2',
    'partition leader\nset c 3',
    'heal',
    'cas a 7 8',
    'set d x',
    'incr d',
  ];
  const titles = await check({ seed: 1, nodes: 3, pace: 1, isLate: true, lines });
  expect(titles).toMatch(/incr d became.*changed nothing/);
  expect(titles).not.toMatch(/missing|No node accepted/);
});
