// Runs random sequences of two to four faults and heals. After each step, it compares the result with a model of the
// commands and with an independent client, live and at the end of a range that is saved after the whole sequence.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { sleep } from '../../../engine/client/timer.ts';
import { resultOf } from '../../../src/analysis/incident/result.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { excerptOf } from '../../../src/playback/trim-recording.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { headlineOf } from '../../../src/renderer/model/text/episodes.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { HeadlessWindow } from './headless-window.ts';
import { inVirtualTime } from './virtual-time.ts';
import { Witness } from './witness.ts';

/** Covers an election and a read-back. The next step still follows within the time of late reports. */
const STEP_MS = 3500;
const KINDS = ['isolate', 'isolate', 'isolate', 'partition', 'kill', 'pause', 'healOne', 'heal'] as const;

type Step = { kind: (typeof KINDS)[number]; nodeId: number };
type Plan = { nodes: number; hasLoad: boolean; steps: Step[] };

const link = (a, b) => `cut ${Math.min(a, b)}-${Math.max(a, b)}`;

/** The faults that the commands have left in effect, such as `kill 2` and `cut 1-3`. */
class Model {
  faults = new Set<string>();
  readonly ids: number[];

  constructor(nodes: number) {
    this.ids = Array.from({ length: nodes }, (_, position) => position + 1);
  }

  isUp = (id) => !this.faults.has(`kill ${id}`) && !this.faults.has(`pause ${id}`);

  get hasQuorum(): boolean {
    const up = this.ids.filter(this.isUp);
    return up.some((a) => up.filter((b) => !this.faults.has(link(a, b))).length > this.ids.length / 2);
  }

  /** Returns the step's command. `isolate` replaces the partition, as the menu does, and `healOne` heals one link. */
  apply({ kind, nodeId }: Step) {
    const up = this.ids.filter(this.isUp);
    const id = up[nodeId % up.length];
    const cuts = [...this.faults].filter((fault) => fault.startsWith('cut'));
    const node = (nodeId) => ({ kind: 'node', nodeId });
    if (
      kind === 'heal' ||
      up.length <= 1 ||
      (kind === 'healOne' && (cuts.length === 0 || up.length < this.ids.length))
    ) {
      this.faults.clear();
      return { type: 'heal' };
    }
    if (kind === 'healOne') {
      this.faults.delete(cuts[0]);
      return { type: 'healLinks', links: cuts[0].match(/\d/g).map(Number).map(node) };
    }
    if (kind === 'kill' || kind === 'pause') {
      this.faults.add(`${kind} ${id}`);
      return { type: kind, target: node(id) };
    }
    // A paused node cannot report that its cuts were removed.
    const replace = kind === 'isolate' && ![...this.faults].some((fault) => fault.startsWith('pause'));
    if (replace) for (const cut of cuts) this.faults.delete(cut);
    for (const other of this.ids) if (other !== id) this.faults.add(link(id, other));
    return { type: 'partition', groups: [[node(id)]], ...(replace && { replace }) };
  }
}

/** Returns what the result claims, in the terms of the model. */
function claimsOf(view, isPast: boolean) {
  const { cause, verdict } = resultOf(view, null, view.at, isPast);
  const faults = (cause.incident?.activeFaults ?? []).flatMap(({ kind, nodeId, groups, remainingCuts }) => {
    if (kind !== 'partition') return `${kind} ${nodeId}`;
    return (remainingCuts ?? groups[0].flatMap((a) => groups[1].map((b) => [a, b]))).map(([a, b]) =>
      link(a, b),
    );
  });
  return { faults: [...new Set(faults)].sort(), verdict };
}

function expectTrue({ faults, verdict: { availability, loss } }, truth, where: string): void {
  expect(faults, where).toEqual(truth.faults);
  if (truth.hadOutage) expect(availability?.kind, where).not.toBe('noGap');
  if (!truth.hasQuorum && truth.hasLoad) expect(availability.kind, where).toBe('unavailable');
  if (!truth.isWritable) return;
  expect(availability?.kind, where).not.toBe('unavailable');
  if (availability) expect(loss, where).toMatchObject({ kind: 'checked', lost: truth.lost });
}

function runPlan({ nodes, hasLoad, steps }: Plan, seed: number) {
  return inVirtualTime(seed, async () => {
    const cluster = persistentMemoryCluster(nodes, {}, seed);
    const window = new HeadlessWindow();
    const model = new Model(nodes);
    const witness = new Witness(cluster, () => 0);
    const host = await cluster.launch();
    await window.open(host);
    await window.type(hasLoad ? 'load 10' : 'set a 1');
    const from = wallClockMs();
    const moments = [];
    let hadOutage = false;
    for (const step of steps) {
      if (model.faults.size === 0) hadOutage = false;
      const command = model.apply(step);
      await window.click({ label: step.kind, command });
      await sleep(STEP_MS);
      const { hasQuorum } = model;
      // Without the load, one write gives the result a passing verdict that a later loss of the quorum must withdraw.
      const isWritable = (await witness.write(2000)) !== null;
      if (isWritable && !hasLoad) await window.type('set a 2');
      hadOutage ||= !hasQuorum;
      const lost = (await witness.missingKeys())?.length;
      const truth = { faults: [...model.faults].sort(), hasQuorum, hasLoad, hadOutage, isWritable, lost };
      const where = [`seed ${seed}`, ...window.transcript].join('\n');
      expect(isWritable, where).toBe(hasQuorum);
      expectTrue(claimsOf(window.view, false), truth, `live, ${where}`);
      moments.push({ to: wallClockMs(), truth, where });
      await sleep(10);
    }
    const events = episodesIn(window.view.feed).flatMap((each) =>
      each.kind === 'fault' ? headlineOf(each).text : [],
    );
    await window.execute('heal');
    await sleep(STEP_MS);
    for (const { to, truth, where } of moments) {
      const texts = await excerptOf((at) => host.call('tape:chunk', { at }), { from, to });
      const end = new Playback(readTape(texts.join(''))).viewAt(to + 1);
      expectTrue(claimsOf(end, true), truth, `saved, ${where}`);
    }
    await window.close();
    return events;
  });
}

const plans = fc.record({
  nodes: fc.constantFrom(3, 3, 5),
  hasLoad: fc.boolean(),
  steps: fc.array(fc.record({ kind: fc.constantFrom(...KINDS), nodeId: fc.nat(4) }), {
    minLength: 2,
    maxLength: 4,
  }),
});

test.each(seedsFrom(SEED, 16 * VOLUME))('the result of combined faults is true (%i)', async (seed) => {
  await runPlan(fc.sample(plans, { seed, numRuns: 1, unbiased: true })[0], seed);
});

test('a partition that another has replaced has ended, also in Events', async () => {
  const steps = [0, 1, 0, 2].map((nodeId): Step => ({ kind: 'isolate', nodeId }));
  expect(await runPlan({ nodes: 3, hasLoad: true, steps }, 1)).toEqual([
    expect.stringMatching(/^n1 partitioned from n2 and n3\. Ended after [34]/),
    expect.stringMatching(/^n2 partitioned from n1 and n3\. Ended after [34]/),
    expect.stringMatching(/^n1 partitioned from n2 and n3\. Ended after [34]/),
    'n3 partitioned from n1 and n2',
  ]);
});
