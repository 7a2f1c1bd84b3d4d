// `npm test [-- quick|slow|all] [unit|cluster|desktop|browser|e2e ...] [--strict] [--portable]` sets up and runs the quick
// tier, or the named tiers and suites. Its last line counts the tests. A suite that cannot run here is skipped with the
// reason; with --strict or CI=true, that is a failure. --portable limits the unit suite to the tests that also run on Windows.
import { prepare } from './lib/prepare.mjs';
import { sum, tally } from './lib/reports.mjs';
import { describeSlowTier, runSuite, SUITES, selectFiles, strayFiles } from './lib/suites.mjs';
import { bold, elapsed, PlainError, runMain, say, yellow } from './lib/terminal.mjs';
import { describeSlowest, selectTests } from './lib/tiers.mjs';

/**
 * @typedef {import('./lib/suites.mjs').Suite} Suite
 * @typedef {{ suite: Suite, files: string[], preparation: Promise<import('./lib/suites.mjs').Command> }} SuiteRun
 */

const LEFT_TO_EXPLORE =
  'Left to `npm run explore`: installation from git, most upgrade checks, other test runners, real etcd, Wine and new seeds.';

/** @param {SuiteRun} run @param {boolean} strict */
async function tallyOf({ suite, files, preparation }, strict) {
  say(bold(`\n== ${suite.name}: ${files.length} ${files.length === 1 ? 'file' : 'files'}`));
  const startedAtMs = Date.now();
  try {
    return await runSuite(suite, await preparation, files);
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
  const isPortable = args.includes('--portable') || process.platform === 'win32';
  const names = args.filter((arg) => arg !== '--strict' && arg !== '--portable');
  const suiteNames = SUITES.map((suite) => suite.name);
  const { tiers, suites } = selectTests(names, suiteNames);
  if (isPortable && suites.includes('unit'))
    say(yellow('The unit suite runs only its portable tests. The others assume a POSIX system.'));
  const selected = SUITES.filter((suite) => suites.includes(suite.name))
    .map((suite) => ({ suite, files: selectFiles(suite, tiers, isPortable) }))
    .filter(({ files }) => files.length > 0);
  if (selected.length === 0)
    throw new PlainError(`"${names.join(' ')}" selects no test. Name the suite without a tier.`);
  await prepare();
  const options = { isStrict: strict, hasSlowTier: tiers.includes('slow') };
  // What the later suites need is fetched while the first one runs.
  const runs = selected.map((run) => ({
    ...run,
    preparation: run.suite.prepare(run.suite.timeLimitMs, options),
  }));
  for (const { preparation } of runs) preparation.catch(() => {});
  const tallies = [];
  for (const run of runs) tallies.push(await tallyOf(run, strict));

  say(bold('\n== summary'));
  for (const [position, { suite }] of runs.entries()) {
    const { passed, failed, skipped, reasons } = tallies[position] ?? tally();
    say(`${suite.name}: ${passed} passed, ${failed} failed, ${skipped} skipped`);
    for (const reason of reasons) say(yellow(`  ${reason}`));
  }
  const strays = strayFiles().map((file) => `test/${file} belongs to no suite and was not run`);
  for (const stray of strays) say(yellow(stray));
  if (!options.hasSlowTier) say(describeSlowTier(isPortable));
  say(LEFT_TO_EXPLORE);
  const total = sum([...tallies, tally({ failed: strays.length })]);
  for (const tier of tiers) say(describeSlowest(total.times, tier));
  process.stdout.write(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped\n`);
  return total.failed > 0 ? 1 : 0;
});
