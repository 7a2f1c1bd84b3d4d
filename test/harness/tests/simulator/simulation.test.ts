// Any seed, any fault: still safe, and live once healed? Some seeds here; `npm run sim` has the rest.
import { describe, expect, it } from 'vitest';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { CampaignTotals } from '../../simulator/campaign.ts';
import { Application } from '../../simulator/checkers/application.ts';
import type { AppliedEntry, NodeView } from '../../simulator/checkers/checker.ts';
import { FileHoles } from '../../simulator/file-holes.ts';
import { drawPlan } from '../../simulator/plan.ts';
import { replayCommand } from '../../simulator/shrink.ts';
import { STORAGE_CONDITIONS } from '../../simulator/storage-coverage.ts';
import { importUnpatched } from './patched-engine.ts';

/** These seeds of six themes reach each of the LIMITS and inject a disk fault. Otherwise the test tries more. */
const SEEDS = [75, 79, 82, 83, 86, 89, 94];
const LIMITS = [
  ...['keyBytesMax', 'valueBytesMax', 'bulkItemsMax', 'lineBytesMax', 'lineBytesMax of a transaction'],
  ...['replyBytesMax', 'grownValueBytesMax'],
];
/** A busy machine may be ten times slower than a quiet one. */
const TIMEOUT_MS = 300_000;

describe('simulated clusters', () => {
  it('stay safe and converge under faults and at every limit', { timeout: TIMEOUT_MS }, async () => {
    const totals = new CampaignTotals();
    const { simulate } = await importUnpatched();
    const missing = (): string[] => [
      ...LIMITS.filter((limit) => !totals.counts.has(`too large: ${limit}`)),
      ...(totals.faults.has('injected') ? [] : ['an injected disk fault']),
    ];
    for (const seed of new Set([...SEEDS, ...seedsFrom(75, 50)])) {
      if (!SEEDS.includes(seed) && missing().length === 0) break;
      const result = await simulate(drawPlan(seed));
      expect(result.violation, replayCommand(seed, {})).toBeNull();
      totals.add(result);
    }
    expect(missing()).toEqual([]);
    expect(totals.elections).toBeGreaterThan(SEEDS.length);
    expect(totals.operations).toBeGreaterThan(SEEDS.length * 20);
    expect(totals.undecided).toBe(0);
  });

  it('stay safe and converge with the replication of Figure 2', { timeout: TIMEOUT_MS }, async () => {
    const { simulate } = await importUnpatched();
    const overrides = { theme: 'paper', nodes: 3, steps: 2000 } as const;
    let runsWithoutHeartbeats = 0;
    for (const seed of seedsFrom(1, 4)) {
      const { violation, counts } = await simulate(drawPlan(seed, overrides));
      expect(violation, replayCommand(seed, overrides)).toBeNull();
      if (!counts.has('Heartbeat')) runsWithoutHeartbeats += 1;
    }
    expect(runsWithoutHeartbeats).toBeGreaterThan(0);
  });
});

describe('one seed', () => {
  it('decides everything: two runs give the same trace, line by line', async () => {
    const { simulate } = await importUnpatched();
    for (const seed of seedsFrom(SEED + 20, VOLUME)) {
      const traces: string[][] = [[], []];
      for (const lines of traces) {
        const trace = (line: string): void => void lines.push(line);
        await simulate(drawPlan(seed, { steps: 2000 }), { trace, tracesMessages: true });
      }
      // A random seed may draw a single node, which sends no messages.
      expect(traces[0]?.length).toBeGreaterThan(VOLUME > 1 ? 1 : 300);
      expect(traces[0]).toEqual(traces[1]);
    }
  });

  it('draws its own faults, sizes and loads', () => {
    const plans = Array.from({ length: 200 }, (_, seed) => drawPlan(seed));
    expect(new Set(plans.map((plan) => plan.nodes))).toEqual(new Set([1, 3, 4, 5, 6, 7]));
    expect(new Set(plans.map((plan) => [...plan.faults.keys()].join())).size).toBeGreaterThan(150);
    expect(plans.some((plan) => plan.faults.size === 0)).toBe(true);
  });
});

it('the checker of applied entries goes on where a node was killed right after a snapshot of one that it saw nobody apply', () => {
  const checker = new Application();
  const started = (id: number, baseIndex: number) => {
    const node = { id, life: 1, log: { baseIndex } } as NodeView;
    checker.nodeStarted(node);
    return node;
  };
  const apply = (node: NodeView, index: number, sum: number) =>
    checker.applied(node, { entry: { index }, sum, result: null } as AppliedEntry);
  const [killed, other] = [started(1, 7), started(2, 0)];
  apply(killed, 8, 80);
  for (let index = 1; index <= 8; index++) apply(other, index, 10 * index);
  checker.restored(started(3, 0), 8);
  apply(killed, 9, 90);
  expect(() => apply(other, 9, 91)).toThrow('the state of n2 at 9 differs');
  expect(() => checker.restored(other, 10)).toThrow('applied nowhere');
});

describe('storage coverage', () => {
  const OVERRIDES = { theme: 'disk', nodes: 3, steps: 4000, clients: 6 } as const;
  /** Each test stops at the first seeds that suffice, so a change of the engine needs no new seeds. */
  const SEEDS_MAX = 40;

  it('the disk theme reaches every storage condition without a violation', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const { simulate } = await importUnpatched();
    const totals = new CampaignTotals();
    const missing = (): string[] =>
      [...STORAGE_CONDITIONS, 'vote saved outside the log'].filter(
        (condition) => !totals.counts.has(condition),
      );
    for (let seed = 1; seed <= SEEDS_MAX && missing().length > 0; seed++) {
      const result = await simulate(drawPlan(seed, OVERRIDES));
      expect(result.violation, replayCommand(seed, OVERRIDES)).toBeNull();
      totals.add(result);
    }
    expect(missing()).toEqual([]);
  });

  it('counts no deferred snapshot if the settings allow none', { timeout: TIMEOUT_MS }, async () => {
    const { simulate } = await importUnpatched();
    const overrides = { ...OVERRIDES, steps: 3000, clients: 8, faults: [] };
    let deferring = await simulate(drawPlan(1, overrides));
    for (let seed = 2; seed <= SEEDS_MAX && !deferring.counts.has('snapshot deferred'); seed++) {
      deferring = await simulate(drawPlan(seed, overrides));
    }
    const { plan } = deferring;
    const prompt = await simulate({ ...plan, snapshots: { ...plan.snapshots, logBytesMax: 0 } });
    expect(deferring.counts.get('snapshot deferred')).toBeGreaterThan(0);
    expect(prompt.counts.get('snapshot taken')).toBeGreaterThan(0);
    expect(prompt.counts.get('snapshot deferred')).toBeUndefined();
  });

  it('seeds draw the disk theme without an override', () => {
    const plans = Array.from({ length: 200 }, (_, seed) => drawPlan(seed));
    expect(plans.filter(({ theme }) => theme === 'disk').length).toBeGreaterThan(10);
  });

  it('a write to a sparse file allocates only the blocks that it touches', () => {
    const holes = new FileHoles();
    holes.resize(0, 1024);
    holes.allocate(0, 10);
    holes.allocate(800, 810);
    expect(holes.firstIn(10, 256)).toBeNull();
    expect(holes.firstIn(10, 257)).toBe(256);
    expect(holes.firstIn(300, 1024)).toBe(300);
    expect(holes.firstIn(768, 1024)).toBeNull();
  });
});
