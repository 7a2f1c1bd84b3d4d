// Runs a test's body twice to plan its writes, and then once for each write and each point.
import { KILL_POINTS } from '../../engine/protocol/control/kill-point.ts';
import { isAfterExecution, type SweepPoint } from '../../engine/protocol/control/sweep.ts';
import { seenWritesText } from '../backend/cluster/kill-point-text.ts';
import type {
  KillPointBody,
  KillPointError,
  KillPointSummary,
  OnlyRun,
  SweepRun,
} from './every-kill-point-types.ts';
import { runWithFault, runWithoutFault } from './kill-point-run.ts';
import { checkSweepArguments, type SweepOptions } from './sweep-options.ts';
import { type PlannedWrite, planWrites } from './sweep-plan.ts';
import { runTitle } from './sweep-text.ts';

/** Without `runsMax`, more runs are an error, so that a test neither skips writes nor runs for hours by default. */
const RUNS_MAX_DEFAULT = 100;
/** A run is repeated if its fault strikes another write, or none. */
const TRIES_MAX = 3;

interface PlannedRun {
  only: OnlyRun;
  /** Absent if the user has chosen the run. */
  write?: PlannedWrite;
}

interface Plan {
  all: PlannedRun[];
  rejected: NonNullable<KillPointSummary['rejected']>;
}

export async function runEveryKillPoint(
  body: KillPointBody,
  options: SweepOptions,
): Promise<KillPointSummary> {
  checkSweepArguments(body, options);
  const { only, runsMax = Infinity, bail = true } = options;
  const { all, rejected } = only ? { all: [{ only }], rejected: [] } : await planRuns(body, options);
  const planned = all.slice(0, runsMax);
  const runs: SweepRun[] = [];
  const failures: KillPointError[] = [];
  for (const run of planned) {
    try {
      runs.push(await tryRun(body, run, options));
    } catch (error) {
      if (bail || !isRunFailure(error)) throw error;
      failures.push(error);
    }
  }
  if (failures.length > 0) throw joinFailures(failures, planned.length);
  return {
    passed: runs.length,
    skipped: all.length - planned.length,
    runs,
    ...(rejected.length > 0 && { rejected }),
  };
}

/** Throws if the runs without a fault have no write, or too many. */
async function planRuns(body: KillPointBody, options: SweepOptions): Promise<Plan> {
  const { points = KILL_POINTS, runsMax } = options;
  const first = await inStep('Run without a fault', () => runWithoutFault(body, options), options);
  const second = await inStep('Run without a fault again', () => runWithoutFault(body, options), options);
  const sent = planWrites(first.attempts, second.attempts);
  const writes = sent.filter(({ isRejected }) => !isRejected);
  const rejected = sent
    .filter(({ isRejected }) => isRejected)
    .map(({ client, nth, text }) => ({ client, nth, text }));
  const count = writes.length * points.length;
  if (count === 0) {
    throw new Error(
      `The body made no matching write, so nothing was tested. Connect the program to the cluster that the body receives, and check "key" and "prefix". Writes of run() and of "setup" do not count.${seenWritesText(first.seen)}`,
    );
  }
  if (runsMax === undefined && count > RUNS_MAX_DEFAULT) {
    throw new Error(
      `The body's ${writes.length} writes need ${count} runs, and the limit is ${RUNS_MAX_DEFAULT}. Select fewer with "prefix" or "setup", or set "runsMax".${seenWritesText(first.seen)}`,
    );
  }
  const all = writes.flatMap((write) =>
    points.map((point: SweepPoint) => ({ only: { point, client: write.client, nth: write.nth }, write })),
  );
  return { all, rejected };
}

async function tryRun(
  body: KillPointBody,
  { only, write }: PlannedRun,
  options: SweepOptions,
): Promise<SweepRun> {
  const triesMax = only.client === undefined ? 1 : TRIES_MAX;
  for (let tries = 1; ; tries++) {
    const isLastTry = tries === triesMax;
    // A write that changed a key in only one run of the plan may not do so again.
    const awaitsChange = isLastTry
      ? !write?.changes.includes(false)
      : write?.changes.includes(true) !== false;
    const run: OnlyRun = awaitsChange || !isAfterExecution(only.point) ? only : { ...only, attempt: 'first' };
    const title = `${runTitle(run)}${tries > 1 ? ` (try ${tries})` : ''}`;
    const struck = await inStep(title, () => runWithFault(body, { run, write, isLastTry }, options), options);
    if (struck !== null) return struck;
  }
}

function isRunFailure(error: unknown): error is KillPointError {
  return error instanceof Error && 'attachments' in error;
}

function joinFailures(failures: KillPointError[], runCount: number): KillPointError {
  const reports = failures.map(({ message, cause }, at) => {
    const reason =
      cause === undefined ? '' : `\nCause: ${cause instanceof Error ? cause.message : String(cause)}`;
    return `${at + 1}) ${message}${reason}`;
  });
  const error = new Error([`${failures.length} of ${runCount} runs failed.`, ...reports].join('\n\n'));
  return Object.assign(error, { attachments: failures.flatMap(({ attachments }) => attachments), failures });
}

/** Rejects if the run fails, even if the runner's step does not, as a subtest of `node:test` does not. */
async function inStep<T>(title: string, run: () => Promise<T>, { step }: SweepOptions): Promise<T> {
  if (step === undefined) return run();
  let result: Promise<T> | undefined;
  await step(title, async () => {
    result = run();
    await result;
  });
  if (result === undefined) throw new Error(`"step" did not call its function for "${title}"`);
  return result;
}
