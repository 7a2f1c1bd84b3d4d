// `npm test [-- unit|cluster|desktop|browser|e2e ...] [--strict] [--portable]`: sets up and runs every suite, or those named.
// Ends with one line that counts all of them. A suite that cannot run here is skipped and says why; with --strict or
// CI=true that is a failure. --portable limits the unit suite to the tests that also run on Windows.
import { prepare } from './lib/prepare.mjs';
import { sum, tally } from './lib/reports.mjs';
import { filesOf, runSuite, SUITES, strayFiles } from './lib/suites.mjs';
import { bold, elapsed, PlainError, runMain, say, yellow } from './lib/terminal.mjs';

/** @typedef {import('./lib/suites.mjs').Suite} Suite */

const LEFT_TO_EXPLORE =
  'Left to `npm run explore`: installation from git, most upgrade checks, other test runners, real etcd, Wine and new seeds.';

/** @param {string[]} names @returns {Suite[]} */
function pickSuites(names) {
  const wanted = names.flatMap((name) => (name === 'e2e' ? ['desktop', 'browser'] : [name]));
  const known = SUITES.map((suite) => suite.name);
  const unknown = wanted.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new PlainError(`Unknown suite ${unknown.join(', ')}. Use one of: ${known.join(', ')}, e2e.`);
  return wanted.length === 0 ? SUITES : SUITES.filter((suite) => wanted.includes(suite.name));
}

/** @typedef {Promise<import('./lib/suites.mjs').Command>} Preparation */

/** @param {Suite} suite @param {Preparation} preparation @param {boolean} strict */
async function tallyOf(suite, preparation, strict) {
  const files = filesOf(suite);
  say(bold(`\n== ${suite.name}: ${files.length} files`));
  if (files.length === 0) return tally({ reasons: [`${suite.name} has no test files`] });
  const startedAtMs = Date.now();
  try {
    return await runSuite(suite, await preparation);
  } catch (error) {
    if (!(error instanceof PlainError)) throw error;
    const reasons = [`${suite.name} was skipped: ${error.message}`];
    say(yellow(reasons[0] ?? ''));
    return strict ? tally({ failed: files.length, reasons }) : tally({ skipped: files.length, reasons });
  } finally {
    say(`${suite.name} took ${elapsed(startedAtMs)}`);
  }
}

runMain(async () => {
  const args = process.argv.slice(2);
  const strict = args.includes('--strict') || process.env.CI === 'true';
  const suites = pickSuites(args.filter((arg) => arg !== '--strict' && arg !== '--portable'));
  const options = { isStrict: strict, isPortable: args.includes('--portable') };
  await prepare();
  const tallies = [];
  // What the later suites need is fetched while the first one runs.
  const preparations = suites.map((suite) => suite.prepare(suite.timeLimitMs, options));
  for (const preparation of preparations) preparation.catch(() => {});
  for (const [position, suite] of suites.entries()) {
    tallies.push(await tallyOf(suite, /** @type {Preparation} */ (preparations[position]), strict));
  }

  say(bold('\n== summary'));
  for (const [position, suite] of suites.entries()) {
    const { passed, failed, skipped, reasons } = tallies[position] ?? tally();
    say(`${suite.name}: ${passed} passed, ${failed} failed, ${skipped} skipped`);
    for (const reason of reasons) say(yellow(`  ${reason}`));
  }
  const strays = strayFiles().map((file) => `test/${file} belongs to no suite and was not run`);
  for (const stray of strays) say(yellow(stray));
  say(LEFT_TO_EXPLORE);
  const total = sum([...tallies, tally({ failed: strays.length })]);
  process.stdout.write(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped\n`);
  return total.failed > 0 ? 1 : 0;
});
