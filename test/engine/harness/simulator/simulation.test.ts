// Any seed, any fault: still safe, and live once healed? Some seeds here; `npm run sim` has the rest.
import { describe, expect, it } from 'vitest';
import { CampaignTotals } from '../../../../engine/harness/simulator/campaign.ts';
import { Application } from '../../../../engine/harness/simulator/checkers/application.ts';
import type { AppliedEntry, NodeView } from '../../../../engine/harness/simulator/checkers/checker.ts';
import { drawPlan } from '../../../../engine/harness/simulator/plan.ts';
import { replayCommand } from '../../../../engine/harness/simulator/shrink.ts';
import { importUnpatched } from './patched-engine.ts';

/** These meet each of the LIMITS several times. */
const [FIRST_SEED, SEEDS] = [75, 25];
const LIMITS = [
  ...['keyBytesMax', 'valueBytesMax', 'bulkItemsMax', 'lineBytesMax', 'lineBytesMax of a transaction'],
  ...['replyBytesMax', 'grownValueBytesMax'],
];
/** A busy machine may be ten times slower than a quiet one. */
const TIMEOUT_MS = 300_000;

describe('simulated clusters', () => {
  it(
    `${SEEDS} seeds keep every promise, and heal`,
    async () => {
      const totals = new CampaignTotals();
      const engine = await importUnpatched();
      for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
        const result = await engine.simulate(engine.drawPlan(seed));
        totals.add(result);
        const { violation } = result;
        if (violation === null) continue;
        const what = `${violation.checker} [${violation.rule}] ${violation.message}`;
        expect.fail(`seed ${seed}, step ${violation.step}: ${what}\nreplay: ${replayCommand(seed, {})}`);
      }
      // A campaign that meets no trouble proves nothing.
      expect(totals.elections).toBeGreaterThan(SEEDS);
      expect(totals.operations).toBeGreaterThan(SEEDS * 20);
      expect(totals.undecided).toBeLessThanOrEqual(SEEDS / 50);
      expect(totals.faults.get('injected')).toBeGreaterThan(0);
      for (const limit of LIMITS) expect(totals.counts.get(`too large: ${limit}`), limit).toBeGreaterThan(0);
    },
    TIMEOUT_MS,
  );
});

describe('one seed', () => {
  it('decides everything: two runs give the same trace, line by line', async () => {
    const { simulate } = await importUnpatched();
    for (const seed of [3, 21]) {
      const traces: string[][] = [[], []];
      for (const lines of traces) {
        const trace = (line: string): void => void lines.push(line);
        await simulate(drawPlan(seed, { steps: 4000 }), { trace, tracesMessages: true });
      }
      expect(traces[0]?.length).toBeGreaterThan(300);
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
