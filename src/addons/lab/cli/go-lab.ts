// Runs `quorumlab lab` for a Go lab: progress, signals, the report and the exit code.

import { CliExitCode } from '../../../cli/common/exit-code.ts';
import { whenAskedToStop, whenNpmEnds } from '../../../cli/common/stop-signals.ts';
import { printJson, printLine, remark } from '../../../cli/common/terminal.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { type GoLabOptions, runGoLab } from '../go/go-lab.ts';
import { LabError } from '../go/lab-error.ts';
import type { FieldOverride } from '../inference/field-overrides.ts';
import { describeReport, describeRun, safeOutput } from './go-report.ts';
import { EXIT_CODES } from './report-text.ts';

export interface GoLabFlags extends Pick<GoLabOptions, 'runs' | 'parallel' | 'keep' | 'out'> {
  timeout: number;
  field?: FieldOverride[];
  json?: boolean;
}

export async function runGoLabCommand(command: readonly string[], flags: GoLabFlags): Promise<void> {
  const { runs, parallel, keep, out, json = false } = flags;
  const interruption = new AbortController();
  const interrupt = (): void => {
    remark('\nStopping the tests and checking what was recorded. Press Ctrl-C again to exit immediately.');
    interruption.abort();
  };
  const report = await runGoLab({
    command,
    cwd: process.cwd(),
    runs,
    parallel,
    keep,
    out,
    timeoutSeconds: flags.timeout,
    fields: flags.field ?? [],
    signal: interruption.signal,
    onStart() {
      whenAskedToStop(interrupt, () => process.exit(CliExitCode.interrupted));
      whenNpmEnds(interrupt);
      if (!json) remark('Recording the tests. Your files are not changed.');
    },
    onOutput(lines, stream) {
      if (runs === 1 && lines.length > 0) process[json ? 'stderr' : stream].write(safeOutput(lines));
    },
    onRunEnd(totals) {
      if (runs > 1) remark(describeRun(totals, runs));
    },
  }).catch((error: unknown) => {
    throw error instanceof LabError ? new UsageError(error.message) : error;
  });
  const exitCode = report.isInterrupted ? CliExitCode.interrupted : EXIT_CODES[report.verdict];
  process.exitCode = exitCode;
  if (json) printJson({ ...report, exitCode });
  else printLine(`\n${describeReport(report, out).join('\n')}`);
}
