// Writes a file that was made from a tape.
import { stat, writeFile } from 'node:fs/promises';
import { UsageError } from '../../engine/cli/exit-code.ts';

/** Throws a UsageError when the file cannot be written, or is the tape itself. */
export async function writeOutput(tape: string, output: string, text: string): Promise<void> {
  const [source, target] = await Promise.all([tape, output].map((path) => stat(path).catch(() => null)));
  if (target && source && target.ino === source.ino && target.dev === source.dev) {
    throw new UsageError(`${output} is the file that is read: write to another one`);
  }
  await writeFile(output, text).catch((error: Error) => {
    throw new UsageError(`cannot write ${output}: ${error.message}`);
  });
}
