// The exit codes of the command line, and the errors that lead to them.
import { ClientError } from '../../../engine/client/client-error.ts';
import type { Outcome } from '../../../engine/protocol/json-lines/client.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { temporaryErrorMessage } from './temporary-error.ts';

export const CliExitCode = {
  ok: 0,
  /** The answer is no: there is no such key, its value is another one, or there is no leader. */
  negative: 1,
  /** An option, an argument or a file is wrong. Nothing was done. */
  usage: 2,
  /** No node could serve the request. Nothing was done. */
  unavailable: 3,
  /** The reply was lost. The write may have been applied. */
  unknown: 4,
  /** Ctrl-C, after which the command said how to go on. */
  interrupted: 130,
  /** A bug in this program. */
  internal: 70,
} as const;

export const EXIT_CODES_HELP = `
Exit codes:
  0  success
  1  negative result, such as a missing key, a failed comparison or no leader
  2  invalid command or request; nothing was changed
  3  the cluster was unavailable or rejected a valid request; nothing was changed
  4  outcome unknown: the write may have been applied, but its reply was lost
     or could not be printed`;

/** The command was right but could not be carried out. Nothing was done. */
export class UnavailableError extends Error {
  override readonly name = 'UnavailableError';
}

/** Converts a failure to start a node. A temporary cause gets exit code 3, so that a supervisor tries again. */
export function startupError(error: unknown): UnavailableError | UsageError {
  const temporary = temporaryErrorMessage(error);
  if (temporary !== null) return new UnavailableError(temporary);
  return new UsageError(error instanceof Error ? error.message : String(error));
}

export interface ErrorReport {
  exitCode: number;
  code: string;
  message: string;
  outcome: Outcome;
}

/** Codes of requests that would fail again if they were repeated without a change. */
export const WRONG_REQUESTS: ReadonlySet<string> = new Set([
  'INVALID_ARGUMENT',
  'INVALID_JSON',
  'TOO_LARGE',
  'UNKNOWN_COMMAND',
]);

/** The message and the exit code for anything that was thrown. */
export function reportError(error: unknown): ErrorReport {
  if (error instanceof UsageError) {
    const isDenied = /EACCES: permission denied, (open|stat) /.test(error.message);
    const message = isDenied
      ? `${error.message}. Check the owner and permissions of that path`
      : error.message;
    return { exitCode: CliExitCode.usage, code: 'USAGE', message, outcome: 'definite' };
  }
  if (error instanceof UnavailableError) {
    return {
      exitCode: CliExitCode.unavailable,
      code: 'UNAVAILABLE',
      message: error.message,
      outcome: 'definite',
    };
  }
  if (error instanceof ClientError) {
    const { code, outcome } = error;
    const message = code === 'UNAUTHENTICATED' ? passwordAdvice() : error.message;
    if (outcome !== 'definite') return { exitCode: CliExitCode.unknown, code, message, outcome };
    const isUsage = WRONG_REQUESTS.has(code) || code === 'CLUSTER_MISMATCH';
    const exitCode = isUsage ? CliExitCode.usage : CliExitCode.unavailable;
    return { exitCode, code, message, outcome };
  }
  const temporary = temporaryErrorMessage(error);
  if (temporary !== null) return reportError(new UnavailableError(temporary));
  const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { exitCode: CliExitCode.internal, code: 'INTERNAL', message, outcome: 'definite' };
}

function passwordAdvice(): string {
  const isSet = Boolean(process.env.QUORUMLAB_PASSWORD);
  return `the nodes require a password: ${isSet ? 'the password in QUORUMLAB_PASSWORD is incorrect' : 'set QUORUMLAB_PASSWORD'}`;
}
