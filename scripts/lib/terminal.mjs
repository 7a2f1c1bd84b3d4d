// What scripts say to a person: one line per step, with the time it took; plain text when piped.
import util from 'node:util';

/** @param {'bold' | 'red' | 'green' | 'yellow' | 'dim'} format */
const styled = (format) => (/** @type {string} */ text) =>
  util.styleText(format, text, { stream: process.stderr });

export const bold = styled('bold');
export const red = styled('red');
export const green = styled('green');
export const yellow = styled('yellow');
export const dim = styled('dim');

/** Progress goes to stderr, so that the output of the program itself stays clean. @param {string} text */
export function say(text) {
  process.stderr.write(`${text}\n`);
}

/** Joins commands into a line that runs each of them as root when it is pasted. @param {...string} commands */
export function asRoot(...commands) {
  return commands.map((command) => (process.getuid?.() === 0 ? command : `sudo ${command}`)).join(' && ');
}

/** @param {number} startedAtMs */
export function elapsed(startedAtMs) {
  return `${((Date.now() - startedAtMs) / 1000).toFixed(1)} s`;
}

/**
 * Says what is being done, does it, and says how long it took.
 * @template T
 * @param {string} what
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function step(what, work) {
  const startedAtMs = Date.now();
  say(`${dim('›')} ${what} …`);
  const result = await work();
  say(`${green('✓')} ${what} ${dim(`(${elapsed(startedAtMs)})`)}`);
  return result;
}

/** An operating error whose message is meant for a person: shown without a stack. */
export class PlainError extends Error {}

/**
 * Runs a script's main function: a PlainError is shown as it is, anything else with its stack.
 * @param {() => Promise<number | void>} main resolves to the exit code
 */
export function runMain(main) {
  // A pipe takes only so much at once, and `process.exit` would drop the rest: the verdict.
  const exit = (/** @type {number} */ code) =>
    process.stdout.write('', () => process.stderr.write('', () => process.exit(code)));
  // Node.js exits with 0 when nothing is left to wait for, even if a library has lost a callback of the script.
  process.once('beforeExit', () => {
    say(red('The script stopped before its work was finished: an operation never completed.'));
    process.exitCode = 1;
  });
  main().then(
    (code) => exit(code ?? 0),
    (error) => {
      // The error can be that Node.js is too old, and so lacks `styleText`.
      say(error instanceof PlainError ? error.message : (error?.stack ?? String(error)));
      exit(1);
    },
  );
}
