// Writes a file that was made from a tape.
import { readFile, stat } from 'node:fs/promises';
import { writePrivateFile } from '../../cluster/local/private-file.ts';
import { UsageError } from '../../shared/usage-error.ts';

/**
 * Throws a UsageError if the file cannot be written, or is the recording itself. By default, the file is private, like the
 * recording whose keys and values it shows.
 */
export async function writeOutput(
  tape: string,
  output: string,
  text: string,
  write: (path: string, text: string) => Promise<void> = writePrivateFile,
): Promise<void> {
  if (await isSameFile(tape, output)) {
    throw new UsageError(`cannot write ${output}: it is the input file. Choose another output file.`);
  }
  await write(output, text).catch((error: Error) => {
    throw new UsageError(`cannot write ${output}: ${error.message}`);
  });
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
