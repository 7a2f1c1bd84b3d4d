// One run of `everyKillPoint`: the body on a new cluster, with one armed fault or with none.
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { printable } from '../../engine/protocol/bytes/printable.ts';
import type { KillPoint, SeenWrites } from '../../engine/protocol/control/kill-point.ts';
import { type Attempt, Attempts } from '../../engine/protocol/control/sweep.ts';
import { MISSING_COMMANDS } from '../../engine/protocol/redis/missing-commands.ts';
import { disarmedText, type KillRequest, seenWritesText } from '../backend/cluster/kill-point-text.ts';
import type { KillOutcome, KillPoints } from '../backend/cluster/kill-points.ts';
import type { KillPointBody, KillPointError, OnlyRun, SweepRun } from './every-kill-point-types.ts';
import { saveFailureFiles } from './failure-files.ts';
import { readRequests } from './request-report.ts';
import { RunningTestCluster } from './running-test-cluster.ts';
import type { SweepOptions } from './sweep-options.ts';
import type { PlannedWrite } from './sweep-plan.ts';
import {
  clientWritesText,
  NAME_CLIENTS,
  repeatHint,
  strikeText,
  unfinishedLateText,
  unsupportedText,
  writeName,
} from './sweep-text.ts';

const RUN_TIMEOUT_MS_DEFAULT = 30_000;
/** The body can change its time limit, so the limit is read at this interval. */
const LIMIT_CHECK_MS = 50;
const BODY_ENDED = 'the body ended';

type Failure = { cause: unknown } | null;

/** What happened while the body ran. */
interface Observed {
  outcome: KillOutcome;
  attempts: Attempts;
  hasFailed: boolean;
}

/** The result of a run, or the first lines of its error. */
type Verdict<T> = { result: T } | { error: string };

interface FaultTry {
  run: OnlyRun;
  /** The write that the fault must strike. Without it, any write counts. */
  write: PlannedWrite | undefined;
  isLastTry: boolean;
}

/** Rejects with a KillPointError if the body fails, or if the count of its writes ends before it does. */
export function runWithoutFault(
  body: KillPointBody,
  options: SweepOptions,
): Promise<{ attempts: Attempt[]; seen: SeenWrites }> {
  return runBody(body, null, options, ({ outcome, attempts, hasFailed }) => {
    if (hasFailed || outcome.hasFired) return { error: 'The body failed in the run without a fault.' };
    if (outcome.reason === BODY_ENDED) return { result: { attempts: attempts.all, seen: outcome } };
    return {
      error: `The body's writes could not be counted, because ${outcome.reason}. The body must not arm a kill, or reset or stop the cluster.`,
    };
  });
}

/** Rejects with a KillPointError if the body fails. If the fault misses its write, it resolves to null, except in the last try. */
export function runWithFault(
  body: KillPointBody,
  { run, write, isLastTry }: FaultTry,
  options: SweepOptions,
): Promise<SweepRun | null> {
  return runBody<SweepRun | null>(body, run, options, (observed) => {
    const { outcome, attempts, hasFailed } = observed;
    const unfinished = unfinishedLateText(attempts, run);
    if (unfinished !== null) return hasFailed || isLastTry ? { error: unfinished } : { result: null };
    const struck = struckIn(observed, run);
    const strike = struck && strikeText(struck, outcome.hasFired ? outcome.nodeId : undefined);
    if (hasFailed && strike) return { error: `The body failed after ${strike}` };
    const isPlanned =
      write === undefined || (attempts.struck !== undefined && write.matches(attempts.struck));
    if (!hasFailed && struck !== null && isPlanned) return { result: struck };
    if (!hasFailed && !isLastTry) return { result: null };
    const place = `point ${run.point} of ${writeName(run)}`;
    const planned = write === undefined ? '' : `: ${write.text}`;
    const lines = hasFailed
      ? [`The body failed before the fault at the ${place}.`]
      : [`The ${place} was not tested${planned || '.'}`, NAME_CLIENTS];
    if (strike) lines.push(`In the last try, ${strike}`);
    return { error: [...lines, writesText(observed, run, options)].join('\n') };
  });
}

/** `only` without a client selects a write by its position in the log, as `killAt` does. */
function killRequestOf({ point, nth }: OnlyRun, { key, prefix }: SweepOptions): KillRequest {
  return { key, prefix, point: point as KillPoint, nth };
}

function arm(killPoints: KillPoints, run: OnlyRun | null, options: SweepOptions) {
  const { key, prefix } = options;
  if (run === null) return killPoints.armSweep({ key, prefix }, null);
  const { point, client, nth, attempt } = run;
  if (client === undefined) return killPoints.arm(killRequestOf(run, options), { survivesHeal: true });
  return killPoints.armSweep({ key, prefix }, { point, client, nth, awaitsChange: attempt !== 'first' });
}

function struckIn({ outcome, attempts: { struck, overtaking } }: Observed, run: OnlyRun): SweepRun | null {
  if (run.client === undefined) {
    if (!outcome.hasFired) return null;
    return { ...run, nth: outcome.write?.nth ?? run.nth, text: printable(outcome.write?.text ?? '') };
  }
  if (struck === undefined) return null;
  const late = run.point === 'late-request' && { overtakenBy: overtaking?.text ?? null };
  return { ...run, text: struck.text, ...late };
}

function writesText({ outcome, attempts }: Observed, run: OnlyRun, options: SweepOptions): string {
  if (run.client !== undefined) return clientWritesText(attempts.all, run.client);
  const reason = outcome.hasFired ? BODY_ENDED : outcome.reason;
  return `${disarmedText(killRequestOf(run, options), reason, outcome)}${seenWritesText(outcome)}`;
}

async function runBody<T>(
  body: KillPointBody,
  run: OnlyRun | null,
  options: SweepOptions,
  check: (observed: Observed) => Verdict<T>,
): Promise<T> {
  const { setup, clusterOptions = {}, controls, runTimeoutMs = RUN_TIMEOUT_MS_DEFAULT } = options;
  const cluster = await RunningTestCluster.start(clusterOptions);
  const call = async (act: KillPointBody): Promise<Failure> => {
    const limitMs = (): number => controls?.limitMs() ?? runTimeoutMs;
    const failure = await failureOf(async () => act(cluster), limitMs);
    if (failure !== null && controls?.isSkipped()) throw failure.cause;
    return failure;
  };
  try {
    const setupFailure = setup === undefined ? null : await call(setup);
    if (setupFailure !== null) throw await errorOf(cluster, ['"setup" failed.'], setupFailure, run, options);
    const armed = await cluster.withKillPoints((killPoints) => arm(killPoints, run, options));
    const failure = await call(body);
    cluster.disarmKill(BODY_ENDED);
    const outcome = await armed.outcome;
    const attempts = new Attempts(outcome.journal);
    const verdict = check({ outcome, attempts, hasFailed: failure !== null });
    const unsupported = await unsupportedIn(cluster, attempts, options);
    if ('result' in verdict && unsupported.length === 0) return verdict.result;
    const lines = [
      ...('error' in verdict ? [verdict.error] : []),
      ...(unsupported.length > 0 ? [unsupportedText(unsupported)] : []),
    ];
    throw await errorOf(cluster, lines, failure, run, options);
  } finally {
    await cluster.stop();
  }
}

/** Resolves to the scripts and missing commands on keys that the program has sent, and that the options do not allow. */
async function unsupportedIn(
  cluster: RunningTestCluster,
  attempts: Attempts,
  options: SweepOptions,
): Promise<string[]> {
  const allowed = (options.allowUnsupported ?? []).map((name) => name.toLowerCase());
  const { requests } = await readRequests(cluster.backend, 0);
  // The list can drop requests, and the journal ends with a kill.
  const commands = new Set([...attempts.unsupported, ...requests.map(({ command }) => command)]);
  return [...commands].filter((name) => MISSING_COMMANDS.has(name) && !allowed.includes(name));
}

async function errorOf(
  cluster: RunningTestCluster,
  summary: readonly string[],
  failure: Failure,
  run: OnlyRun | null,
  options: SweepOptions,
): Promise<KillPointError> {
  const directory = await createDirectory(options, run);
  const { attachments, excerpt } = await saveFailureFiles(cluster.backend, directory, 'cluster');
  const lines = [
    ...summary,
    ...(excerpt === '' ? [] : ['', excerpt, '']),
    ...(run === null ? [] : [repeatHint(run)]),
    ...attachments.map((file) => ('path' in file ? `See ${file.path}` : file.body)),
  ];
  const error = new Error(lines.join('\n'), failure ?? undefined);
  if (failure?.cause instanceof Error) adoptFrames(error, failure.cause);
  return Object.assign(error, { attachments });
}

/** The name is unique, because parallel tests may share `outputDir`. */
async function createDirectory(
  { outputDir = 'test-results' }: SweepOptions,
  run: OnlyRun | null,
): Promise<string> {
  await mkdir(outputDir, { recursive: true });
  return mkdtemp(join(resolve(outputDir), run ? `write-${run.nth}-${run.point}-` : 'no-fault-'));
}

/** Makes a test runner show the line of the body that failed. */
function adoptFrames(error: Error, { stack = '' }: Error): void {
  const frames = stack.match(/\n +at .*/g);
  if (frames !== null) error.stack = `${String(error)}${frames.join('')}`;
}

/** Resolves to null if the body passes in time. */
async function failureOf(body: () => Promise<unknown>, limitMs: () => number): Promise<Failure> {
  const startedAt = performance.now();
  let timer: ReturnType<typeof setInterval> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setInterval(() => {
      const timeoutMs = limitMs();
      if (timeoutMs === 0 || performance.now() - startedAt < timeoutMs) return;
      reject(
        new Error(`The body did not finish within ${timeoutMs} ms. To wait longer, set "runTimeoutMs".`),
      );
    }, LIMIT_CHECK_MS);
  });
  try {
    await Promise.race([body(), timeout]);
    return null;
  } catch (cause) {
    return { cause };
  } finally {
    clearInterval(timer);
  }
}
