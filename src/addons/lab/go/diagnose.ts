// Explains why a run could not be checked, or only in part.
import type { CommandResult } from './run-command.ts';
import { isGoProgram, isOlder } from './toolchain.ts';

export interface RunFacts extends Pick<CommandResult, 'exit' | 'stoppedBy' | 'output'> {
  command: readonly string[];
  timeoutSeconds: number;
  installedGo: string | null;
  requiredGo: string | null;
  /** The user's GOFLAGS. */
  flags: string;
  /** The import path of labgob according to go.mod. */
  labgobPath: string | null;
  /** Each server is a process that make builds, as in 2026. */
  hasServerProgram: boolean;
  /** The report already gives a reason why calls were not understood. */
  hasProblems: boolean;
  /** The numbers of tests that were recorded, had Raft servers, had calls, and were checked. */
  counts: Record<'recorded' | 'withServers' | 'withCalls' | 'checked' | 'withSeveralGroups', number>;
}

const MAKE_EXAMPLE = 'quorumlab lab -- make RUN="-run 3A" raft1';
const COVERAGE = /(?:^|[\s"'=])--?cover(?:mode|pkg|profile)?(?![\w-]|=false)/;
const UNKNOWN_PACKAGE =
  /is not in (?:GOROOT|std)|no required module provides|cannot find (?:module|package)|(?:local|relative) import/;
const LABGOB_PATH = /(?:package|import|:) "?((?:[^\s"]+\/)?labgob)(?=["\s;:]|$)/;
/** The packages of the labs that build a service on Raft. */
const SERVICE_PACKAGE = /(?:^|\/)(?:kvraft|shardkv|shardctrler|shardmaster)1?(?:\/|$)/;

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
      'If it needs more time, raise --timeout.'
    );
  if (output.traceError !== null)
    return `The recorder could not write its temporary file (${output.traceError}). Free some space or set TMPDIR.`;
  if (counts.recorded === 0) return whyNothingWasRecorded(facts);
  if (counts.checked === 0) return whyNothingWasChecked(facts);
  if (exit.code !== 0 && output.results.every(({ result }) => result === 'passed'))
    return `The command ${ending(facts)} although no test failed. ${buildErrors(facts) || 'See its output.'}`;
  return null;
}

/** Returns a sentence about tests whose clients the recorder does not see, or null if there are none. */
export function describeUncheckedClients({ packages }: RunFacts['output']): string | null {
  const names = [...packages].filter((name) => SERVICE_PACKAGE.test(name));
  if (names.length === 0) return null;
  return (
    `The client operations in the tests of ${names.join(', ')} were not checked. ` +
    'Quorumlab checks only the Raft below a service, so this report does not cover the service itself.'
  );
}

function ending({ exit }: RunFacts): string {
  return exit.signal === null ? `exited with code ${exit.code}` : `was ended by ${exit.signal}`;
}

function buildErrors({ output }: RunFacts): string {
  return output.buildErrors.length === 0 ? '' : ['Go reported:', ...output.buildErrors].join('\n  ');
}

/** Returns the cause of a build failure that Go's own errors would attribute to the recorder. */
function whyRecorderWasNotBuilt({ command, flags, output, labgobPath }: RunFacts): string | null {
  const unknown = output.buildErrors.filter((line) => UNKNOWN_PACKAGE.test(line));
  const wrongPath = unknown.map((line) => LABGOB_PATH.exec(line)?.[1]).find(Boolean);
  if (wrongPath !== undefined && labgobPath !== null && wrongPath !== labgobPath)
    return (
      `Nothing was recorded because the build failed. The lab imports "${wrongPath}", but according to go.mod ` +
      `that package is "${labgobPath}". Change the imports or the module line of go.mod so that they agree.`
    );
  const hasCoverage = [flags, ...command].some((text) => COVERAGE.test(text));
  if (hasCoverage && output.buildErrors.every((line) => /quorumlab/i.test(line)))
    return 'Coverage does not work with the recorder, so nothing was recorded. Remove the -cover options from the command and GOFLAGS.';
  return null;
}

function whyNothingWasRecorded(facts: RunFacts): string {
  const { output, exit, installedGo, requiredGo } = facts;
  const cause = exit.code !== 0 && output.progress === 0 ? whyRecorderWasNotBuilt(facts) : null;
  if (cause !== null) return cause;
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

function whyNothingWasChecked({ counts, hasServerProgram, hasProblems, command }: RunFacts): string | null {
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
  if (hasProblems) return null;
  return 'Nothing was checked because the calls were not understood. Name a call with --call.';
}
