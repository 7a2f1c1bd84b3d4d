// Detects that a question's options were reordered after a student answered it. Work stores an answer by position.
import { checksumOf } from '../link-format.ts';

/** Returns one checksum per option, separated by periods. `options` are the texts in the lesson file. */
export function optionChecksums(options: readonly string[]): string {
  return options.map(checksumOf).join('.');
}

/** Returns whether a recorded option is now at another position. A reworded option matches no position. */
export function areOptionsReordered(recorded: string | undefined, options: readonly string[]): boolean {
  const current = options.map(checksumOf);
  const checksums = recorded?.split('.') ?? [];
  return checksums.some((checksum, index) => checksum !== current[index] && current.includes(checksum));
}
