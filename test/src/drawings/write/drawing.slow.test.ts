// Checks the drawing of each typed write after every report of seeded runs.
import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import type { EntryLife } from '../../../../engine/protocol/control/entry-view.ts';
import { CLOCK_ERROR_MS_MAX } from '../../../../src/analysis/model/clock-error.ts';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import type { TypedWrite } from '../../../../src/analysis/model/typed-write.ts';
import { reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { drawWrite } from '../../../../src/drawings/diagram/write-diagram.ts';
import { typedProgress, type WriteProgress } from '../../../../src/drawings/write/write-progress.ts';
import {
  writeLabels,
  writeNotes,
  writeTitle,
} from '../../../../src/renderer/features/sequences/write-text.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { type Plan, recordRun } from '../election/recorded-run.ts';

const measure = (text: string, size: number): number => (text.length * size) / 2;
const FRAME = { width: 900, height: 200, fontSize: 13, measure, nameOf: (id: number) => `n${id}` };

const FAULTS = [
  'kill leader',
  'kill follower',
  'pause leader',
  'partition leader',
  'partition follower',
  'restart leader',
  'restart follower',
  'fault follower sync-delay 200',
  'slow n1 n2 120ms 60\nlose n2 n3 40%',
];

const acceptedOf = (write: TypedWrite) => write.attempts.filter((each) => each.type === 'accepted');

/** Returns the write as it is reported if each node's clock differs from the client's by `errorMs`. */
function withClockErrors(write: TypedWrite, errorMs: (nodeId: number) => number): TypedWrite {
  const move = (life: EntryLife, byMs: number): EntryLife =>
    JSON.parse(JSON.stringify(life), (key, value) =>
      typeof value === 'number' && key !== 'id' ? value + byMs : value,
    );
  const attempts = write.attempts.map((each) =>
    each.type === 'accepted'
      ? {
          ...each,
          lives: each.lives.map(({ nodeId, life }) => ({ nodeId, life: move(life, errorMs(nodeId)) })),
        }
      : each,
  );
  return { ...write, attempts };
}

/** No error, and then every other node ahead or behind. */
const CLOCK_ERRORS: ((nodeId: number) => number)[] = [
  () => 0,
  (nodeId) => (nodeId % 2) * CLOCK_ERROR_MS_MAX,
  (nodeId) => (nodeId % 2) * -CLOCK_ERROR_MS_MAX,
  (nodeId) => ((nodeId + 1) % 2) * -CLOCK_ERROR_MS_MAX,
];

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
        forward: ['request'],
        send: ['request', 'forward'],
        fsync: ['request', 'forward', 'send'],
        apply: ['send', 'commit'],
        ack: ['fsync'],
        reply: ['apply'],
      }[kind];
      const causes = stages.filter((each) => kinds?.includes(each.kind) && each.to === from);
      if ((kind === 'apply' || kind === 'commit') && startAt < commit.at) return false;
      if (kind === 'ack' && commit?.disks.includes(from) && endAt > commit.at) return false;
      return startAt < (endAt ?? Infinity) && causes.every((cause) => (cause.endAt ?? Infinity) <= startAt);
    }),
  'an acknowledgement that followed the commit is drawn after it': ({ stages, commit, entry }) =>
    commit === null ||
    stages
      .filter(({ kind, endAt }) => kind === 'ack' && endAt !== null && endAt < commit.at)
      .every(
        ({ from }) =>
          entry.history.rows.find(({ nodeId }) => nodeId === from).acknowledged <=
          entry.history.committed + 0.01,
      ),
  'the node that received the request applies the write and replies': ({ stages }) => {
    const server = stages.find(({ kind }) => kind === 'request')?.to;
    return stages.every(({ kind, from }) => !['forward', 'apply', 'reply'].includes(kind) || from === server);
  },
  'no bar covers an arrow': (progress) => {
    const { shapes, arrows } = drawWrite(progress, writeLabels(progress, 1), FRAME);
    const lastBar = shapes.findLastIndex((shape) => shape.kind === 'line' && shape.width > 5);
    return arrows.every((arrow) => shapes.indexOf(arrow.shapes[0]) > lastBar);
  },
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

/** Reports the first violation of each property, and returns the titles and stages that occurred, one drawing per line. */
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
    const writes =
      item.type === 'typedWrite'
        ? CLOCK_ERRORS.map((errorMs) => withClockErrors(item.write, errorMs))
        : latest;
    for (const write of writes ?? []) {
      const progress = typedProgress(view, write);
      const json = JSON.stringify(progress);
      if (hasFalseFollower(progress, view)) violations['a candidate is called a follower'] ??= json;
      if (seen.has(json)) continue;
      seen.add(json);
      titles.add(
        `${writeTitle(progress)} ${writeNotes(progress)} ${progress.stages.map(({ kind }) => kind).join()}`,
      );
      for (const [name, holds] of Object.entries(PROPERTIES))
        if (!holds(progress, plan.nodes)) violations[name] ??= json;
    }
  }
  expect
    .soft(violations, `Replay: QUORUMLAB_SEED=${plan.seed} npm run test:unit -- test/src/drawings/write`)
    .toEqual({});
  return [...titles].join('\n');
}

test.each(seedsFrom(SEED, 3 * VOLUME))('the drawing is true under random faults (%i)', async (seed) => {
  const { next } = new Random(seed);
  const fault = (): string => FAULTS[Math.floor(next() * FAULTS.length)];
  const lines = [
    'set a 1',
    'at follower set a 2',
    `${fault()}\nset b 2`,
    'heal',
    `${fault()}\nat follower set c 3\nheal`,
  ];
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
  ['a forwarded write', ['at follower set b 2'], /set b 2 became.*request,forward,.*commit,apply,reply/],
  [
    'a restart of every node',
    ['set b 2\nrestart n1\nrestart n2\nrestart n3', 'set c 3'],
    /set c 3 became.*committed once/,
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
