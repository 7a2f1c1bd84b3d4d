// The desktop app ignores unknown flags, because they may be Chromium's. Ignoring a misspelled flag that selects the data
// directory would open the user's own cluster.
import { editDistance } from '../../engine/protocol/bytes/edit-distance.ts';
import { UsageError } from './usage-error.ts';

/** Throws if an argument resembles one of `flags`, whatever its letter case and dashes, but is not that flag. */
export function rejectMisspelledFlags(args: readonly string[], flags = ['--ephemeral', '--data-dir']): void {
  for (const [index, arg] of args.entries()) {
    if (/^--(ephemeral|(user-)?data-dir(=.*)?)$/s.test(arg) || args[index - 1] === '--data-dir') continue;
    const intended = flags.find((flag) => resembles(lettersOf(arg), lettersOf(flag)));
    if (intended !== undefined) throw new UsageError(`unknown option "${arg}". Did you mean ${intended}?`);
  }
}

/** Returns the letters of a flag's name in lowercase, and an empty string for any other argument. */
function lettersOf(arg: string): string {
  const name = /^\s*\p{Dash}+([\p{Dash}\w]+)/u.exec(arg)?.[1] ?? '';
  return name.toLowerCase().replace(/[^a-z]/g, '');
}

/** Matches two wrong letters, an abbreviation to at least half of the name, and any suffix. */
function resembles(name: string, real: string): boolean {
  const isAbbreviation = real.startsWith(name) && name.length >= real.length / 2;
  return isAbbreviation || name.startsWith(real) || editDistance(name, real) <= 2;
}
