// A restore or an import in batches reads its input twice: to validate it, and to write it.
import { randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { UsageError } from '../../shared/usage-error.ts';
import { removeAtEnd } from '../common/remove-at-end.ts';

/** Returns the path of the file itself, or of a temporary copy of a pipe. `-` is standard input. */
export async function rereadableInput(file: string): Promise<string> {
  const stats = file === '-' ? null : await stat(file).catch(() => null);
  if (file !== '-' && !stats?.isFIFO() && !stats?.isSocket()) return file;
  const directory = join(tmpdir(), `quorumlab-restore-${randomUUID()}`);
  removeAtEnd(directory);
  const copy = join(directory, 'input');
  try {
    await mkdir(directory, { mode: 0o700 });
    await pipeline(
      file === '-' ? process.stdin : createReadStream(file),
      createWriteStream(copy, { mode: 0o600 }),
    );
  } catch (error) {
    throw new UsageError(
      `cannot copy the input to a temporary file (${(error as Error).message}). Pass a file name, or set TMPDIR to a directory with free space. Nothing was written`,
    );
  }
  return copy;
}
