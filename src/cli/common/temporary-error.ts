// Recognizes system errors whose cause can pass without a change to the command.
import { constants } from 'node:os';
import { FileSystemError } from '../../../engine/storage/files/file-system.ts';

const NO_SPACE = 'The disk is full. Free some space and try again';
const UNRESOLVED = 'The host name does not resolve. Check the name, or try again when DNS is available';

const ADVICE: Readonly<Record<string, string>> = {
  EAI_AGAIN: UNRESOLVED,
  ENOTFOUND: UNRESOLVED,
  EADDRNOTAVAIL:
    'No network interface of this machine has that address. Check the address, or try again when the network is up',
  ENOSPC: NO_SPACE,
  EDQUOT: NO_SPACE,
  EMFILE: 'The process has too many open files. Raise the limit (ulimit -n) and try again',
  ENFILE: 'The system has too many open files. Try again when other processes have closed some',
  ENOMEM: 'The system is out of memory. Free some memory and try again',
  ENOBUFS: 'The system is out of network buffers. Try again later',
};

/** Returns a message with the cause and the remedy if the error or one of its causes is temporary, and otherwise null. */
export function temporaryErrorMessage(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  // The wrapper of a FileSystemError has advice of its own, which must not be repeated.
  if (error.cause instanceof FileSystemError) return temporaryErrorMessage(error.cause);
  const { code, errno, path } = error as NodeJS.ErrnoException;
  // Node.js 20 has no name for EDQUOT.
  const advice = ADVICE[errno === -constants.errno.EDQUOT ? 'EDQUOT' : (code ?? '')];
  const message = advice === undefined ? null : `${error.message}. ${advice}`;
  // An error that names its file is more useful than the system error that it wraps.
  if (message !== null && path !== undefined) return message;
  return temporaryErrorMessage(error.cause) ?? message;
}
