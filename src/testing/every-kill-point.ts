// Runs a test's body once to count its writes, and then once for each write and each kill point.
import { KILL_POINTS } from '../../engine/protocol/control/kill-point.ts';
import { seenWritesText } from '../backend/cluster/kill-point-text.ts';
import type { KillOutcome } from '../backend/cluster/kill-points.ts';
import type {
  KillPointBody,
  KillPointOptions,
  KillPointSummary,
  RunnerOptions,
} from './every-kill-point-types.ts';
import { killRequestOf, requireOptions, requirePositive } from './kill-options.ts';
import { type PlannedKill, runBody } from './kill-point-run.ts';

type Options = KillPointOptions & RunnerOptions;

const OPTIONS = [
  'key',
  'prefix',
  'runsMax',
  'only',
  'runTimeoutMs',
  'clusterOptions',
  'outputDir',
  'step',
  'controls',
];
/** Without `runsMax`, more runs are an error, so that a test neither skips writes nor runs for hours by default. */
const RUNS_MAX_DEFAULT = 100;

export async function runEveryKillPoint(body: KillPointBody, options: Options): Promise<KillPointSummary> {
  checkArguments(body, options);
  const { only, runsMax = Infinity } = options;
  const run = (title: string, kill: PlannedKill | null): Promise<KillOutcome> =>
    inStep(title, () => runBody(body, kill, options), options);
  const kills = only ? [only] : killsOf(await run('Run without a fault', null), options);
  const planned = kills.slice(0, runsMax);
  for (const kill of planned) await run(`Kill the leader at write ${kill.nth}, ${kill.point}`, kill);
  return { passed: planned.length, skipped: kills.length - planned.length };
}

function checkArguments(body: KillPointBody, options: Options): void {
  if (typeof body !== 'function')
    throw new TypeError('everyKillPoint takes a function that receives the cluster, and then its options');
  requireOptions(options, 'everyKillPoint', OPTIONS);
  const { key, prefix, runsMax, runTimeoutMs, only = { point: 'after-commit', nth: 1 } } = options;
  requireOptions(only, '"only"', ['point', 'nth']);
  killRequestOf(only.point, { key, prefix, nth: only.nth });
  requirePositive('only.nth', only.nth ?? null);
  requirePositive('runsMax', runsMax);
  if (runTimeoutMs !== 0) requirePositive('runTimeoutMs', runTimeoutMs);
}

/** Throws if the run without a fault has no write, or too many. */
function killsOf(seen: KillOutcome, { runsMax }: Options): PlannedKill[] {
  const { count } = seen;
  const runs = count * KILL_POINTS.length;
  if (count === 0) {
    throw new Error(
      `The body made no matching write, so nothing was tested. Connect the program to the cluster that the body receives, and check "key" and "prefix".${seenWritesText(seen)}`,
    );
  }
  if (runsMax === undefined && runs > RUNS_MAX_DEFAULT) {
    throw new Error(
      `The body's ${count} writes need ${runs} runs, and the limit is ${RUNS_MAX_DEFAULT}. Select fewer with "prefix", or set "runsMax".${seenWritesText(seen)}`,
    );
  }
  return Array.from({ length: count }).flatMap((_, position) =>
    KILL_POINTS.map((point) => ({ point, nth: position + 1 })),
  );
}

/** Rejects if the run fails, even if the runner's step does not, as a subtest of `node:test` does not. */
async function inStep<T>(title: string, run: () => Promise<T>, { step }: Options): Promise<T> {
  if (step === undefined) return run();
  let result: Promise<T> | undefined;
  await step(title, async () => {
    result = run();
    await result;
  });
  if (result === undefined) throw new Error(`"step" did not call its function for "${title}"`);
  return result;
}
