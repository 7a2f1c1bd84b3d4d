// Writes a file that was made from a tape.
import { constants, open, readFile, stat } from 'node:fs/promises';
import { UsageError } from '../../shared/usage-error.ts';

/**
 * Throws a UsageError if the file cannot be written, or is the recording itself. By default, the file is private, like the
 * recording whose keys and values it shows.
 */
export async function writeOutput(tape: string, output: string, text: string, mode = 0o600): Promise<void> {
  if (await isSameFile(tape, output)) {
    throw new UsageError(`cannot write ${output}: it is the input file. Choose another output file.`);
  }
  await writeWithMode(output, text, mode).catch((error: Error) => {
    throw new UsageError(`cannot write ${output}: ${error.message}`);
  });
}

/** Writes a file. An existing file loses the permissions that `mode` lacks before it gets the text. */
export async function writeWithMode(path: string, text: string, mode: number): Promise<void> {
  // Not in append mode, in which Windows cannot truncate a file.
  const file = await open(path, constants.O_WRONLY | constants.O_CREAT, mode);
  try {
    const stats = await file.stat();
    if (stats.isFile()) {
      if ((stats.mode & 0o066 & ~mode) !== 0) await file.chmod(stats.mode & mode);
      await file.truncate();
    }
    await file.writeFile(text);
  } finally {
    await file.close();
  }
}

/** Throws a UsageError if a file with a default name exists and lacks `marker`, the text that the command writes into it. */
export async function requireOwnOutput(output: string, marker: string): Promise<void> {
  const content = await readFile(output).catch(({ code }: NodeJS.ErrnoException) =>
    code === 'ENOENT' ? null : '',
  );
  if (content === null || content.includes(marker)) return;
  throw new UsageError(
    `${output} exists, and is not an earlier output of this command. Choose another file with -o, or pass -o ${output} to replace it.`,
  );
}

/** Also through a link. False when one of them is not there. */
export async function isSameFile(left: string, right: string): Promise<boolean> {
  const [one, other] = await Promise.all([left, right].map((path) => stat(path).catch(() => null)));
  return one != null && one.ino === other?.ino && one.dev === other.dev;
}
