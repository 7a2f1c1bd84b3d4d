// Tapes of simulated runs, judged by nothing but what stands on them: sound runs are sound, whatever went wrong in
// them, and mutations are found with the simulator's own checkers looking away.
import { expect, it } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { drawPlan } from '../../simulator/plan.ts';
import type { SimulationOptions } from '../../simulator/simulation.ts';
import { mutationNamed } from './mutations/all-mutations.ts';
import { importPatched, importUnpatched } from './patched-engine.ts';

/** The length of a short run. `npm run explore` lets each seed draw its own. */
const SHORT = { steps: 1500 };

async function judge(run: (options: SimulationOptions) => Promise<unknown>) {
  const lines: string[] = [];
  await run({ tape: (line) => lines.push(JSON.stringify(line)) });
  return judgeTape(readTape(lines.join('\n')));
}

it.each(seedsFrom(SEED, VOLUME))(
  'seed %i breaks no promise, and runs as it does without a tape',
  async (seed) => {
    const { simulate } = await importUnpatched();
    const plan = drawPlan(seed, VOLUME > 1 ? {} : SHORT);
    const plain = await simulate(plan);
    const verdict = await judge(async (options) => expect(await simulate(plan, options)).toEqual(plain));
    expect(verdict).toMatchObject({ verdict: 'ok', findings: [] });
  },
);

const WITHOUT = [
  'election safety',
  'log matching',
  'commitment',
  'own-term commit',
  'application',
  'durability',
];

/** Returns the rules that the recording of a mutated engine breaks, for the first seed whose recording breaks `rule`. */
async function rulesBrokenBy(
  name: string,
  rule: string,
  recordedSeed: number,
  withoutCheckers: readonly string[],
) {
  const { simulate } = await importPatched(mutationNamed(name));
  for (const seed of [recordedSeed, ...seedsFrom(1, 300)]) {
    const { findings } = await judge((options) =>
      simulate(drawPlan(seed, SHORT), { ...options, withoutCheckers }),
    );
    const rules: string[] = findings.map((finding) => finding.rule);
    if (!rules.includes(rule)) continue;
    if (seed !== recordedSeed) console.log(`${name}: replace the recorded seed ${recordedSeed} with ${seed}`);
    return rules;
  }
  return [];
}

it.each([
  ['votes again after a restart', 'oneVoteATerm', 5],
  ['votes without comparing logs', 'committedEntryLost', 10],
  ['accepts entries without checking the previous entry', 'logsMatch', 24],
])('%s: %s', async (name, rule, seed) => {
  const withoutCheckers = [...WITHOUT, 'acknowledgement', 'read freshness'];
  expect(await rulesBrokenBy(name, rule, seed, withoutCheckers)).toContain(rule);
});

it('a run that ends at a violation says so on its tape, and how the nodes were then', async () => {
  const rules = await rulesBrokenBy('votes without comparing logs', 'committedEntryLost', 10, []);
  expect(rules).toEqual(['committedEntryLost', 'violationTold']);
});

it('at the end of a run without violations, every member follows the leader, and the charts have values', async () => {
  const { simulate } = await importUnpatched();
  const rows: string[] = [];
  await simulate(drawPlan(128), { tape: (line) => rows.push(JSON.stringify(line)) });
  const playback = new Playback(readTape(rows.join('\n')));
  const { nodes, samples } = playback.viewAt(playback.to);
  // A removed node, or one that waits to be added, has no leader.
  const memberIds = rows
    .map((row) => JSON.parse(row))
    .flatMap(({ n, state, applied }) => (state && applied ? Number(n) : []));
  const members = nodes.filter(({ status }) => memberIds.includes(status?.nodeId));
  const followed = new Set(members.map(({ status }) => status?.raft.leaderId));
  expect([members.length, followed.size, followed.has(0)]).toEqual([memberIds.length, 1, false]);
  expect(samples.some(({ writesPerSecond }) => writesPerSecond > 0)).toBe(true);
});
