// One run of `everyKillPoint`: the body on a new cluster, with one armed fault or with none.
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Attempts } from '../../engine/faults/sweep/attempts.ts';
import { MISSING_COMMANDS } from '../../engine/protocol/redis/missing-commands.ts';
import type { KillOutcome } from '../backend/cluster/kill-points.ts';
import type { KillPointBody, KillPointError, OnlyRun } from './every-kill-point-types.ts';
import { saveFailureFiles } from './failure-files.ts';
import { readRequests } from './request-report.ts';
import { RunningTestCluster } from './running-test-cluster.ts';
import type { RunRequest } from './sweep.ts';
import type { SweepOptions } from './sweep-options.ts';
import { missOf, struckRunOf } from './sweep-result.ts';
import { MISS_TEXTS, repeatHint, strikeText, unsupportedText, writeName, writesText } from './sweep-text.ts';

const RUN_TIMEOUT_MS_DEFAULT = 30_000;
/** The body can change its time limit, so the limit is read at this interval. */
const LIMIT_CHECK_MS = 50;
const BODY_ENDED = 'the body ended';

type Failure = { cause: unknown } | null;

export interface ObservedRun {
  attempts: Attempts;
  error: KillPointError | null;
}

/** Rejects only if the test is skipped, or if the cluster cannot start. */
export async function runBody(
  body: KillPointBody,
  request: RunRequest,
  options: SweepOptions,
): Promise<ObservedRun> {
  const { setup, clusterOptions = {}, controls, key, prefix } = options;
  const { target } = request;
  const cluster = await RunningTestCluster.start(clusterOptions);
  const call = async (act: KillPointBody): Promise<Failure> => {
    const failure = await failureOf(async () => act(cluster), options);
    if (failure !== null && controls?.isSkipped()) throw failure.cause;
    return failure;
  };
  try {
    const setupFailure = setup === undefined ? null : await call(setup);
    if (setupFailure !== null) {
      const error = await errorOf(cluster, ['"setup" failed.'], setupFailure, target, options);
      return { attempts: new Attempts(), error };
    }
    const armed = await cluster.withKillPoints((killPoints) => killPoints.armSweep({ key, prefix }, target));
    const failure = await call(body);
    cluster.disarmKill(BODY_ENDED);
    const outcome = await armed.outcome;
    const attempts = new Attempts(outcome.journal);
    const unsupported = await unsupportedIn(cluster, attempts, options);
    const problem = problemOf(request, outcome, attempts, failure !== null);
    const lines = [
      ...(problem === null ? [] : [problem]),
      ...(unsupported.length > 0 ? [unsupportedText(unsupported)] : []),
    ];
    return {
      attempts,
      error: lines.length === 0 ? null : await errorOf(cluster, lines, failure, target, options),
    };
  } finally {
    await cluster.stop();
  }
}

/** Returns the first lines of the run's error, or null if it has none. */
function problemOf(
  { target, mustStrike }: RunRequest,
  outcome: KillOutcome,
  attempts: Attempts,
  hasFailed: boolean,
): string | null {
  if (target === null && hasFailed) return 'The body failed in the run without a fault.';
  if (!hasFailed && !outcome.hasFired && outcome.reason !== BODY_ENDED)
    return `The body's writes could not be counted, because ${outcome.reason}. The body must not arm a kill, or reset or stop the cluster.`;
  if (target === null) return null;
  const struck = struckRunOf(attempts, target);
  if (hasFailed && struck !== null)
    return `The body failed after ${strikeText(struck, outcome.hasFired ? outcome.nodeId : undefined)}`;
  const place = `the point ${target.point} of ${writeName(target)}`;
  if (hasFailed) return `The body failed before the fault at ${place}.${writesText(attempts)}`;
  const reason = mustStrike ? missOf(attempts, target) : null;
  return reason && `The fault at ${place} missed, because ${MISS_TEXTS[reason]}.${writesText(attempts)}`;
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
async function failureOf(body: () => Promise<unknown>, options: SweepOptions): Promise<Failure> {
  const { controls, runTimeoutMs = RUN_TIMEOUT_MS_DEFAULT } = options;
  let checkedAt = performance.now();
  let elapsedMs = 0;
  let timer: ReturnType<typeof setInterval> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setInterval(() => {
      const now = performance.now();
      if (!controls?.isPaused()) elapsedMs += now - checkedAt;
      checkedAt = now;
      const timeoutMs = controls?.limitMs() ?? runTimeoutMs;
      if (timeoutMs === 0 || elapsedMs < timeoutMs) return;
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
