// Distinguishes a file that cannot be read from one that is missing or corrupt. Its contents may be intact.
import { explained, FileSystemError } from '../../storage/files/file-system.ts';

/** Returns an error with the system's reason and the remedy, or null if `cause` means that the path does not exist. */
export function readError(path: string, cause: unknown): NodeJS.ErrnoException | null {
  const { code = 'UNKNOWN' } = cause as NodeJS.ErrnoException;
  if (code === 'ENOENT' || code === 'ENOTDIR') return null;
  const failure = new FileSystemError({ operation: 'read', code, path }, { cause });
  const message = explained(failure, 'make the file readable, and try again');
  return Object.assign(new Error(`cannot ${message}`, { cause: failure }), { code, path });
}
