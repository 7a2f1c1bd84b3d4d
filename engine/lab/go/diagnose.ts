// Explains why a run could not be checked, or only in part.
import type { CommandResult } from './run-command.ts';
import { isGoProgram, isOlder } from './toolchain.ts';

export interface RunFacts extends Pick<CommandResult, 'exit' | 'stoppedBy' | 'output'> {
  command: readonly string[];
  timeoutSeconds: number;
  installedGo: string | null;
  requiredGo: string | null;
  /** Each server is a process that make builds, as in 2026. */
  hasServerProgram: boolean;
  /** The numbers of tests that were recorded, had Raft servers, had calls, and were checked. */
  counts: Record<'recorded' | 'withServers' | 'withCalls' | 'checked' | 'withSeveralGroups', number>;
}

const MAKE_EXAMPLE = 'quorumlab lab -- make RUN="-run 3A" raft1';

/** Returns complete sentences with the cause and the remedy, or null if the run needs no explanation. */
export function diagnose(facts: RunFacts): string | null {
  const { exit, stoppedBy, output, counts, timeoutSeconds } = facts;
  if (exit.error !== null) {
    const cause = exit.error.code === 'ENOENT' ? 'it was not found' : exit.error.message;
    return `Cannot run "${facts.command[0]}": ${cause}. Check the command after "--" and your PATH.`;
  }
  if (stoppedBy === 'interrupt') return null;
  if (stoppedBy === 'timeout')
    return (
      `The command was stopped because no test started or ended for ${timeoutSeconds} s. ` +
      'If a test hung, the output ends with its goroutines. If it needs more time, raise --timeout.'
    );
  if (output.traceError !== null)
    return `The recorder could not write its temporary file (${output.traceError}). Free some space or set TMPDIR.`;
  if (counts.recorded === 0) return whyNothingWasRecorded(facts);
  if (counts.checked === 0) return whyNothingWasChecked(facts);
  if (exit.code !== 0 && output.results.every(({ result }) => result === 'passed'))
    return `The command ${ending(facts)} although no test failed. ${buildErrors(facts) || 'See its output.'}`;
  return null;
}

function ending({ exit }: RunFacts): string {
  return exit.signal === null ? `exited with code ${exit.code}` : `was ended by ${exit.signal}`;
}

function buildErrors({ output }: RunFacts): string {
  return output.buildErrors.length === 0 ? '' : ['Go reported:', ...output.buildErrors].join('\n  ');
}

function whyNothingWasRecorded(facts: RunFacts): string {
  const { output, exit, installedGo, requiredGo } = facts;
  if (exit.code !== 0 && output.results.length === 0 && output.buildErrors.length > 0) {
    let advice = 'Fix these errors and run the command again.';
    if (installedGo !== null && requiredGo !== null && isOlder(installedGo, requiredGo))
      advice = `go.mod asks for Go ${requiredGo}, but Go ${installedGo} is installed. If the errors are not in your code, install a newer Go.`;
    else if (
      output.buildErrors.some(
        (line) =>
          /quorumlab(-\w+\.go|[A-Z])|too few values/.test(line) && /lab(rpc|gob)|persister/.test(line),
      )
    )
      advice =
        "The recorder does not fit this harness. Restore the course's labrpc, labgob and persister.go.";
    return `Nothing was recorded because the build failed. ${buildErrors(facts)}\n${advice}`;
  }
  if (output.hasCachedResults)
    return 'Nothing was recorded because Go used cached test results. The command must not replace GOFLAGS; extend it instead.';
  if (output.progress > 0 && exit.code !== 0)
    return 'Nothing was recorded because the tests failed before they created a labrpc network. See their output.';
  if (output.results.length > 0 || (output.hasPackageResult && !output.hasNoMatchingTests))
    return (
      'Nothing was recorded because no test created a labrpc network with the recorder in it. ' +
      'Run the Raft tests with "go test" or "make", in a command that keeps the environment and GOFLAGS.'
    );
  const last = output.lastLine === '' ? '' : ` Its last line was: ${output.lastLine}`;
  return (
    `Nothing was recorded because the command ${ending(facts)} without running a test. ` +
    `Check the directory and the -run pattern; "go test -list ." lists the tests.${last.replaceAll('\t', ' ')}`
  );
}

function whyNothingWasChecked({ counts, hasServerProgram, command }: RunFacts): string {
  if (counts.withSeveralGroups > 0)
    return 'Nothing was checked because these tests run several Raft groups on one network. Run the Raft tests instead.';
  if (counts.withServers === 0 && hasServerProgram && isGoProgram(command[0] ?? ''))
    return (
      'No server was recorded. In this lab each server is a separate program that "go test" does not build. ' +
      `Run make in the src directory: ${MAKE_EXAMPLE}`
    );
  if (counts.withServers === 0)
    return (
      'No Raft server was recorded. Run the Raft tests, check that Make returns, ' +
      "and keep the skeleton's field of type []*labrpc.ClientEnd in the Raft structure."
    );
  if (counts.withCalls === 0)
    return 'Nothing was checked because the servers made no calls. Run the command again when they send RequestVote.';
  return (
    'Nothing was checked because the calls were not understood. ' +
    'Method names must resemble RequestVote and AppendEntries, and --field names a field that was not recognized.'
  );
}
