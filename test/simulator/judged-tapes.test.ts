// Tapes of simulated runs, judged by nothing but what stands on them: sound runs are sound, whatever went wrong in
// them, and planted bugs are found with the simulator's own checkers looking away.
import { expect, it } from 'vitest';
import { drawPlan } from '../../engine/simulator/plan.ts';
import type { SimulationOptions } from '../../engine/simulator/simulation.ts';
import { judgeTape } from '../../engine/tape/judges/judge-tape.ts';
import { readTape } from '../../engine/tape/tape-reader.ts';
import { SEED, seedsFrom } from '../randomised.ts';
import { importPatched, importUnpatched } from './patched-engine.ts';
import { PLANTED_BUGS } from './planted-bugs.ts';

async function judge(run: (options: SimulationOptions) => Promise<unknown>) {
  const lines: string[] = [];
  await run({ tape: (line) => lines.push(JSON.stringify(line)) });
  return judgeTape(readTape(lines.join('\n')));
}

it.each(seedsFrom(SEED, 4))('seed %i breaks no promise, and runs as it does without a tape', async (seed) => {
  const { simulate } = await importUnpatched();
  const plain = await simulate(drawPlan(seed));
  const verdict = await judge(async (options) =>
    expect(await simulate(drawPlan(seed), options)).toEqual(plain),
  );
  expect(verdict).toMatchObject({ verdict: 'ok', findings: [] });
});

const WITHOUT = [
  'election safety',
  'log matching',
  'commitment',
  'own-term commit',
  'application',
  'durability',
];

it.each([
  ['votes again after a restart', 'oneVoteATerm'],
  ['votes without comparing logs', 'committedEntryLost'],
  ['takes entries without looking at the one before', 'logsMatch'],
])('%s: %s', async (name, rule) => {
  const bug = PLANTED_BUGS.find((planted) => planted.name === name);
  if (bug === undefined) throw new Error(`no bug is called ${name}`);
  const patched = await importPatched(bug);
  const plan = patched.drawPlan(bug.seed ?? 1);
  const verdict = await judge((options) =>
    patched.simulate(plan, {
      ...options,
      withoutCheckers: [...WITHOUT, 'acknowledgement', 'read freshness'],
    }),
  );
  expect(verdict.findings.map((finding) => finding.rule)).toContain(rule);
});
