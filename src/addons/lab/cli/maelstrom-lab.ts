// Runs `quorumlab lab` for Maelstrom nodes, with or without the window, and reports the verdict.
import { randomInt } from 'node:crypto';
import { counted } from '../../../analysis/model/counted.ts';
import type { programFiles } from '../../../backend/program-files.ts';
import { CliExitCode } from '../../../cli/common/exit-code.ts';
import { whenAskedToStop, whenNpmEnds } from '../../../cli/common/stop-signals.ts';
import { printJson, printLine, remark, showProgress } from '../../../cli/common/terminal.ts';
import { describeDuration } from '../../../shared/console/durations.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { LabError } from '../go/lab-error.ts';
import { RunDirectory, requireWritable } from '../go/recording-store.ts';
import { MaelstromCluster } from '../maelstrom/cluster.ts';
import { runTimed } from '../maelstrom/timed-run.ts';
import { hasWindow, type MaelstromFlags } from './maelstrom-options.ts';
import { describeMaelstromReport } from './maelstrom-report.ts';
import { checkRun } from './maelstrom-verdict.ts';
import { EXIT_CODES } from './report-text.ts';

const DURATION_MS = 30_000;
const PROGRESS_MS = 500;

export async function runMaelstromLab(
  command: readonly string[],
  flags: MaelstromFlags,
  files: ReturnType<typeof programFiles>,
): Promise<void> {
  const seed = flags.seed ?? randomInt(1_000_000);
  const cluster = createCluster(command, flags, seed);
  let run = { faults: 0, isInterrupted: false };
  try {
    if (hasWindow(flags)) {
      const { serveLab } = await import('./serve-lab.ts');
      await serveLab(cluster, { command, rate: flags.rate, port: flags.port, open: flags.open, files });
    } else run = await runWithoutWindow(cluster, flags, seed);
  } catch (error) {
    // The report explains a node that did not start.
    if (cluster.hasStarted || !cluster.notices.some(({ kind }) => kind === 'stopped')) throw error;
  } finally {
    await cluster.close();
  }
  const report = await checkRun(cluster, run.isInterrupted);
  const exitCode = run.isInterrupted ? CliExitCode.interrupted : EXIT_CODES[report.verdict];
  process.exitCode = exitCode;
  if (flags.json) printJson({ ...report, faults: run.faults, seed, exitCode });
  else printLine(`\n${describeMaelstromReport(report).join('\n')}`);
}

function createCluster(
  command: readonly string[],
  { nodes, firstNode, out, field = [] }: MaelstromFlags,
  seed: number,
) {
  try {
    requireWritable(out);
    return new MaelstromCluster({
      command,
      nodes,
      firstNode,
      directory: new RunDirectory(out).path,
      overrides: field,
      seed,
    });
  } catch (error) {
    if (error instanceof LabError) throw new UsageError(error.message);
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    throw new UsageError(
      `cannot write recordings to ${out}: ${(error as Error).message}. Choose another directory with --out.`,
    );
  }
}

async function runWithoutWindow(
  cluster: MaelstromCluster,
  { nodes, rate, duration: durationMs = DURATION_MS, faults: kinds = ['partition'], json }: MaelstromFlags,
  seed: number,
): Promise<{ faults: number; isInterrupted: boolean }> {
  const interruption = new AbortController();
  whenAskedToStop(
    () => interruption.abort(),
    () => process.exit(CliExitCode.interrupted),
  );
  whenNpmEnds(() => interruption.abort());
  if (!json)
    remark(
      `Running ${counted(nodes, 'node')} for ${describeDuration(durationMs)} with --rate ${rate} --faults ${kinds.join(',') || 'none'} --seed ${seed}`,
    );
  const progress = showProgress();
  const startedAt = performance.now();
  const timer = setInterval(() => {
    const seconds = Math.floor((performance.now() - startedAt) / 1000);
    progress.show(`${seconds} s: ${counted(cluster.counts.ok, 'successful operation')}`);
  }, PROGRESS_MS);
  try {
    const faults = await runTimed(cluster, { rate, durationMs, kinds, seed, signal: interruption.signal });
    return { faults, isInterrupted: interruption.signal.aborted };
  } finally {
    clearInterval(timer);
    progress.end();
  }
}
