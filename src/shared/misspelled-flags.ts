// The desktop app ignores unknown flags, because they may be Chromium's. Ignoring a misspelled flag that selects the data
// directory would open the user's own cluster.
import { editDistance } from '../../engine/protocol/bytes/edit-distance.ts';
import { UsageError } from './usage-error.ts';

/** `--autoplay-policy` and `--user-data-dir` are Chromium's. */
const KNOWN_FLAG = /^--(ephemeral|(autoplay(-policy)?|(user-)?data-dir)(=.*)?)$/s;

/** Throws if an argument resembles one of `flags`, whatever its letter case and dashes, but is not that flag. */
export function rejectMisspelledFlags(
  args: readonly string[],
  flags = ['--ephemeral', '--data-dir', '--autoplay'],
): void {
  for (const [index, arg] of args.entries()) {
    if (KNOWN_FLAG.test(arg) || args[index - 1] === '--data-dir') continue;
    const intended = flags.find((flag) => resembles(lettersOf(arg), lettersOf(flag)));
    if (intended !== undefined) throw new UsageError(`unknown option "${arg}". Did you mean ${intended}?`);
  }
}

/** Returns the letters of a flag's name in lowercase, and an empty string for any other argument. */
function lettersOf(arg: string): string {
  const name = /^\s*\p{Dash}+([\p{Dash}\w]+)/u.exec(arg)?.[1] ?? '';
  return name.toLowerCase().replace(/[^a-z]/g, '');
}

/** Matches any suffix, and two wrong or missing letters. If the first letter is right, almost half may be wrong. */
function resembles(name: string, real: string): boolean {
  const editsMax = name[0] === real[0] ? (real.length - 1) / 2 : 2;
  return editDistance(name, real) <= editsMax || name.startsWith(real);
}
