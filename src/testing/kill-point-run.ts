// One run of `everyKillPoint`: the body on a new cluster, with one armed kill or with none.
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { printable } from '../../engine/protocol/bytes/printable.ts';
import { disarmedText, type KillRequest, seenWritesText } from '../backend/cluster/kill-point-text.ts';
import type { KillOutcome } from '../backend/cluster/kill-points.ts';
import type {
  KillPointBody,
  KillPointError,
  KillPointOptions,
  RunnerOptions,
} from './every-kill-point-types.ts';
import { saveFailureFiles } from './failure-files.ts';
import { RunningTestCluster } from './running-test-cluster.ts';

export type PlannedKill = NonNullable<KillPointOptions['only']>;

const RUN_TIMEOUT_MS_DEFAULT = 30_000;
/** The body can change its time limit, so the limit is read at this interval. */
const LIMIT_CHECK_MS = 50;
const BODY_ENDED = 'the body ended';

/** Rejects with a KillPointError if the body fails, if the kill does not fire, or if the count ends before the body. */
export async function runBody(
  body: KillPointBody,
  kill: PlannedKill | null,
  options: KillPointOptions & RunnerOptions,
): Promise<KillOutcome> {
  const { key, prefix, clusterOptions = {}, controls, runTimeoutMs = RUN_TIMEOUT_MS_DEFAULT } = options;
  const request = kill && { key, prefix, ...kill };
  const cluster = await RunningTestCluster.start(clusterOptions);
  try {
    const armed = await cluster.withKillPoints((killPoints) =>
      request ? killPoints.arm(request, { survivesHeal: true }) : killPoints.countWrites({ key, prefix }),
    );
    const failure = await failureOf(
      async () => body(cluster),
      () => controls?.limitMs() ?? runTimeoutMs,
    );
    if (failure !== null && controls?.isSkipped()) throw failure.cause;
    cluster.disarmKill(BODY_ENDED);
    const outcome = await armed.outcome;
    const isComplete = outcome.hasFired || (request === null && outcome.reason === BODY_ENDED);
    if (failure === null && isComplete) return outcome;

    const directory = await createDirectory(options, kill);
    const { attachments, excerpt } = await saveFailureFiles(cluster.backend, directory, 'cluster');
    const lines = [
      describeFailure(request, outcome, failure !== null),
      ...(excerpt === '' ? [] : ['', excerpt, '']),
      ...(kill
        ? [`To repeat only this run, pass { only: { point: '${kill.point}', nth: ${kill.nth} } }.`]
        : []),
      ...attachments.map((file) => ('path' in file ? `See ${file.path}` : file.body)),
    ];
    const error = new Error(lines.join('\n'), failure ?? undefined);
    if (failure?.cause instanceof Error) adoptFrames(error, failure.cause);
    throw Object.assign(error, { attachments }) satisfies KillPointError;
  } finally {
    await cluster.stop();
  }
}

/** Makes a test runner show the line of the body that failed. */
function adoptFrames(error: Error, { stack = '' }: Error): void {
  const frames = stack.match(/\n +at .*/g);
  if (frames !== null) error.stack = `${String(error)}${frames.join('')}`;
}

/** Resolves to null if the body passes in time. */
async function failureOf(
  body: () => Promise<unknown>,
  limitMs: () => number,
): Promise<{ cause: unknown } | null> {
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

/** The name is unique, because parallel tests may share `outputDir`. */
async function createDirectory(
  { outputDir = 'test-results' }: RunnerOptions,
  kill: PlannedKill | null,
): Promise<string> {
  await mkdir(outputDir, { recursive: true });
  return mkdtemp(join(resolve(outputDir), kill ? `write-${kill.nth}-${kill.point}-` : 'no-fault-'));
}

function describeFailure(request: KillRequest | null, outcome: KillOutcome, hasBodyFailed: boolean): string {
  if (request === null) {
    if (hasBodyFailed || outcome.hasFired) return 'The body failed in the run without a fault.';
    return `The body's writes could not be counted, because ${outcome.reason}. The body must not arm a kill, or reset or stop the cluster.`;
  }
  const { point, nth } = request;
  if (outcome.hasFired) {
    const { nodeId, write } = outcome;
    const content = write === undefined ? '' : `: ${printable(write.text)}`;
    return `The body failed after the leader, n${nodeId}, was killed at the point ${point} of write ${write?.nth ?? nth}${content}`;
  }
  const summary = hasBodyFailed
    ? `The body failed before the kill at the point ${point} of write ${nth}.`
    : `The point ${point} of write ${nth} was not tested. The body must await the same writes in every run.`;
  return `${summary}\n${disarmedText(request, outcome.reason, outcome)}${seenWritesText(outcome)}`;
}
