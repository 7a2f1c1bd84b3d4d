// Runs a test's body twice without a fault, and then once for each write and each point.
import { Attempts } from '../../engine/faults/sweep/attempts.ts';
import type { KillPointBody, KillPointError, KillPointSummary } from './every-kill-point-types.ts';
import { runBody } from './kill-point-run.ts';
import { type MakeRun, Sweep } from './sweep.ts';
import { checkSweepArguments, type SweepOptions } from './sweep-options.ts';
import { missedText } from './sweep-text.ts';

export async function runEveryKillPoint(
  body: KillPointBody,
  options: SweepOptions,
): Promise<KillPointSummary> {
  checkSweepArguments(body, options);
  const { bail = true } = options;
  const failures: KillPointError[] = [];
  const makeRun: MakeRun = async (request) => {
    let attempts = new Attempts();
    const run = async (): Promise<void> => {
      const observed = await runBody(body, request, options);
      attempts = observed.attempts;
      if (observed.error !== null) throw observed.error;
    };
    try {
      await inStep(request.title, run, options);
      return { attempts, hasFailed: false };
    } catch (error) {
      if (bail || request.target === null || !isRunFailure(error)) throw error;
      failures.push(error);
      return { attempts, hasFailed: true };
    }
  };
  const sweep = new Sweep(makeRun, options);
  const summary = await sweep.run();
  if (failures.length > 0) throw joinFailures(failures, sweep.runCount);
  if (summary.missed.length > 0) console.warn(missedText(summary.missed));
  return summary;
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
