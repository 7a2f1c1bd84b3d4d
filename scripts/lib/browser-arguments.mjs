// The desktop app accepts files and Chromium's options, which `quorumlab panel` would reject.

const SWITCHES = ['--ephemeral', '--no-open', '--json', '--help', '-h'];
const VALUE_OPTIONS = ['--port', '--data-dir', '--engine', '--history', '--history-mib'];
const LIST_OPTION = '--autoplay';

/** Separates the arguments of `quorumlab panel` from the others. @param {string[]} args */
export function splitBrowserArguments(args) {
  const isUsable = (/** @type {string} */ arg, /** @type {number} */ index) =>
    SWITCHES.includes(arg) ||
    arg.startsWith(`${LIST_OPTION}=`) ||
    args.slice(0, index + 1).findLast((each) => each.startsWith('-')) === LIST_OPTION ||
    VALUE_OPTIONS.includes(arg.split('=')[0] ?? '') ||
    VALUE_OPTIONS.includes(args[index - 1] ?? '');
  return { usable: args.filter(isUsable), ignored: args.filter((arg, index) => !isUsable(arg, index)) };
}

/**
 * Returns the desktop app's error message for a misspelled flag, or null. The dependencies must be installed.
 * @param {string[]} args
 */
export async function findMisspelling(args) {
  const { tsImport } = await import('tsx/esm/api');
  const { rejectMisspelledFlags } = await tsImport('../../src/shared/misspelled-flags.ts', import.meta.url);
  try {
    rejectMisspelledFlags(args);
    return null;
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
}
