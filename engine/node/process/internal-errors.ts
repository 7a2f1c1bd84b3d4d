import { ExitCode } from '../../protocol/control/control.ts';

/**
 * Logs an uncaught exception or an unhandled rejection, and exits. Rejections need their own listener, because a utility
 * process of Electron 37 or later only prints a warning, and a node must not continue after a failed assertion.
 */
export function exitOnInternalError(warn: (fields: object, message: string) => void): void {
  const exit = (reason: unknown): void => {
    const { stack, message } = reason instanceof Error ? reason : new Error(String(reason));
    warn({ stack }, `internal error: ${message}`);
    process.exit(ExitCode.programmerError);
  };
  process.on('uncaughtException', exit).on('unhandledRejection', exit);
}
