// `npm run sim`: simulates clusters. One seed is shown as a trace; many are a campaign over all processors.
// This script runs and prints; the simulator itself (test/harness/simulator) knows no host.
import { createWriteStream } from 'node:fs';
import { availableParallelism } from 'node:os';
import { finished } from 'node:stream/promises';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { counted } from '../src/analysis/model/counted.ts';
import { CampaignTotals, summarize } from '../test/harness/simulator/campaign.ts';
import {
  drawPlan,
  FAULT_KINDS,
  isFaultKind,
  type PlanOverrides,
  THEMES,
} from '../test/harness/simulator/plan.ts';
import { replayCommand, shrinkRun } from '../test/harness/simulator/shrink.ts';
import { type SimulationResult, simulate } from '../test/harness/simulator/simulation.ts';
import { readFlags } from './lib/flags.mjs';
import { bold, dim, green, PlainError, red, runMain, say } from './lib/terminal.mjs';

const USAGE = `Usage: npm run sim -- --seed N [options]        run one simulation and print its trace
       npm run sim -- --seeds COUNT [options]   run many simulations and print a summary

Options:
  --nodes N, --steps N, --clients N   override the values that the seed generates
  --faults KIND,KIND | none           restrict the seed's faults to these kinds
  --theme NAME                        bias the runs: ${THEMES.join(', ')}

With --seed:
  --trace messages                    include every message in the trace
  --quiet                             omit the trace
  --tape FILE                         write a recording for \`quorumlab recording\`

With --seeds:
  --from N                            first seed (default: 1)
  --jobs N                            number of threads (default: one per CPU)
  --full                              do not shrink failing runs`;

/** Seeds handed to a thread at a time. */
const CHUNK_SEEDS = 20;
/** Failing seeds that are made small and explained. */
const EXPLAINED_MAX = 3;

/** Node.js 20 does not apply the tsx loader to worker threads, so each worker registers it. */
const WORKER_SOURCE = `import(${JSON.stringify(import.meta.resolve('tsx/esm/api'))}).then(({ register }) => {
  register();
  return import(${JSON.stringify(import.meta.url)});
});`;

type Arguments = ReturnType<typeof readArguments>;

/** Resolves after all pending promise callbacks have run. */
const settle = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

function readArguments() {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  return readFlags(USAGE, {
    seed: text,
    seeds: text,
    from: text,
    nodes: text,
    steps: text,
    clients: text,
    faults: text,
    theme: text,
    jobs: text,
    trace: text,
    tape: text,
    quiet: flag,
    full: flag,
    help: flag,
  });
}

function wholeNumber(value: string | undefined, name: string, least: number): number | undefined {
  if (value === undefined) return undefined;
  const number = Number(value);
  if (!Number.isSafeInteger(number) || number < least) {
    throw new PlainError(`--${name}: "${value}" is not an integer of at least ${least}.`);
  }
  return number;
}

function readOverrides(given: Arguments): PlanOverrides {
  const nodes = wholeNumber(given.nodes, 'nodes', 1);
  const steps = wholeNumber(given.steps, 'steps', 0);
  const clients = wholeNumber(given.clients, 'clients', 0);
  const faults = given.faults?.split(',').filter((kind) => kind !== 'none' && kind !== '');
  const unknown = faults?.find((kind) => !isFaultKind(kind));
  if (unknown !== undefined)
    throw new PlainError(
      `--faults: unknown fault "${unknown}". Use one of: ${Object.keys(FAULT_KINDS).join(', ')}.`,
    );
  const theme = THEMES.find((name) => name === given.theme);
  if (theme !== given.theme)
    throw new PlainError(`--theme: unknown theme "${given.theme}". Use one of: ${THEMES.join(', ')}.`);
  return {
    ...(theme !== undefined && { theme }),
    ...(nodes !== undefined && { nodes }),
    ...(steps !== undefined && { steps }),
    ...(clients !== undefined && { clients }),
    ...(faults !== undefined && { faults: faults.filter(isFaultKind) }),
  };
}

/** One seed: the trace on standard output, the verdict behind it. Returns the exit code. */
async function showOne(seed: number, overrides: PlanOverrides, given: Arguments): Promise<number> {
  const plan = drawPlan(seed, overrides);
  const faults = [...plan.faults.keys()];
  say(
    bold(
      `seed ${seed}: ${counted(plan.nodes, 'node')}, ${counted(plan.clients.count, 'client')}, ${plan.steps} steps`,
    ),
  );
  for (const kind of faults) say(dim(`  ${kind.padEnd(10)} ${FAULT_KINDS[kind]}`));
  const trace = given.quiet ? undefined : (line: string) => process.stdout.write(`${line}\n`);
  const file = given.tape === undefined ? null : createWriteStream(given.tape);
  const tape = file === null ? undefined : (line: object) => file.write(`${JSON.stringify(line)}\n`);
  const result = await simulate(plan, settle, { trace, tape, tracesMessages: given.trace === 'messages' });
  if (file !== null) await finished(file.end());
  const { violation } = result;
  if (violation !== null) {
    say(
      red(
        `VIOLATION at step ${violation.step}: ${violation.checker} [${violation.rule}] ${violation.message}`,
      ),
    );
    return 1;
  }
  const healed = `converged ${result.healingTicks} ticks after the last fault`;
  say(
    green(
      `no violation: ${result.steps} events, ${result.elections} elections, ${result.committed} entries; ${healed}`,
    ),
  );
  return 0;
}

async function explain(seed: number, overrides: PlanOverrides, full: boolean): Promise<void> {
  say(red(bold(`\nseed ${seed}`)));
  say(`replay:           ${replayCommand(seed, overrides)}`);
  const found = { seed, overrides, result: await simulate(drawPlan(seed, overrides), settle) };
  const small = full ? found : await shrinkRun(found, settle);
  if (!full) say(`replay, shrunk:   ${replayCommand(seed, small.overrides)}`);
  say(
    `view:             ${replayCommand(seed, small.overrides)} --tape seed-${seed}.tape.jsonl && quorumlab recording open seed-${seed}.tape.jsonl`,
  );
  const lines: string[] = [];
  await simulate(drawPlan(seed, small.overrides), settle, {
    trace: (line) => lines.push(line),
  });
  const shown = [lines[0], ...lines.slice(1).slice(-40)];
  for (const line of shown) process.stdout.write(`${line}\n`);
}

async function runCampaign(count: number, overrides: PlanOverrides, given: Arguments): Promise<number> {
  const first = wholeNumber(given.from, 'from', 0) ?? 1;
  const jobs = Math.min(
    wholeNumber(given.jobs, 'jobs', 1) ?? availableParallelism(),
    Math.ceil(count / CHUNK_SEEDS),
  );
  const totals = new CampaignTotals();
  const startedAt = performance.now();
  let next = first;
  let shownAt = 0;
  const { isTTY } = process.stderr;
  const progress = () => {
    const now = performance.now();
    if (now - shownAt < (isTTY ? 500 : 60_000)) return;
    shownAt = now;
    const rate = Math.round((totals.steps / (now - startedAt)) * 1000);
    const failing = totals.failures.map(({ seed }) => seed).join(', ');
    const line = `${totals.seeds} of ${count} seeds, ${rate} events/s${failing && red(`, FAILING: ${failing}`)}`;
    process.stderr.write(isTTY ? `\r${line}   ` : `${line}\n`);
  };
  const runThread = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(WORKER_SOURCE, { eval: true, workerData: { overrides } });
      const giveWork = () => {
        const end = Math.min(next + CHUNK_SEEDS, first + count);
        if (next >= end) worker.postMessage(null);
        else worker.postMessage({ from: next, end });
        next = end;
      };
      worker.on('message', (results: SimulationResult[]) => {
        for (const result of results) totals.add(result);
        progress();
        giveWork();
      });
      worker.on('error', reject);
      worker.on('exit', () => resolve());
    });
  await Promise.all(Array.from({ length: jobs }, runThread));
  if (isTTY) process.stderr.write('\r');
  for (const line of summarize(totals, performance.now() - startedAt)) process.stdout.write(`${line}\n`);
  totals.failures.sort((a, b) => a.seed - b.seed);
  for (const { seed, checker, rule, message } of totals.failures.slice(0, 50)) {
    process.stdout.write(`seed ${seed}: ${checker} [${rule}] ${message}\n`);
  }
  for (const { seed } of totals.failures.slice(0, EXPLAINED_MAX)) {
    await explain(seed, overrides, given.full ?? false);
  }
  return totals.failures.length === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  const given = readArguments();
  if (given.help || (given.seed === undefined) === (given.seeds === undefined)) {
    process.stdout.write(`${USAGE}\n`);
    return given.help ? 0 : 2;
  }
  const overrides = readOverrides(given);
  const seed = wholeNumber(given.seed, 'seed', 0);
  if (seed !== undefined) return await showOne(seed, overrides, given);
  return await runCampaign(wholeNumber(given.seeds, 'seeds', 1) ?? 1, overrides, given);
}

/** A thread of a campaign: ranges of seeds in, results out. */
function work(): void {
  const { overrides } = workerData as { overrides: PlanOverrides };
  parentPort?.on('message', async (range: { from: number; end: number } | null) => {
    if (range === null) {
      parentPort?.close();
      return;
    }
    const results: SimulationResult[] = [];
    for (let seed = range.from; seed < range.end; seed++) {
      results.push(await simulate(drawPlan(seed, overrides), settle));
    }
    parentPort?.postMessage(results);
  });
  // Ready for the first range.
  parentPort?.postMessage([]);
}

if (isMainThread) runMain(main);
else work();
