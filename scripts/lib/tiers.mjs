// The two tiers of tests, and the arguments of `npm test` that select tiers and suites.
import { PlainError } from './terminal.mjs';

/** @typedef {'quick' | 'slow'} Tier */

/**
 * Returns the tier of a test file. A tier in the name decides, as in `search.slow.test.ts`. Otherwise, the directories whose
 * tests run the build or replay earlier releases are slow.
 * @param {string} file relative to test/, with forward slashes
 * @returns {Tier}
 */
export function tierOf(file) {
  const named = /\.(quick|slow)\.(?:test|spec)\.\w+$/.exec(file)?.[1];
  if (named !== undefined) return /** @type {Tier} */ (named);
  return /^(compatibility|integration|e2e)\//.test(file) ? 'slow' : 'quick';
}

/**
 * Returns the tiers and suites that the arguments select. No argument selects the quick tier, and a suite without a tier
 * selects the whole suite.
 * @param {string[]} names
 * @param {string[]} knownSuites
 * @returns {{ tiers: Tier[], suites: string[] }}
 */
export function selectTests(names, knownSuites) {
  const known = ['quick', 'slow', 'all', ...knownSuites, 'e2e'];
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0)
    throw new PlainError(`Unknown tier or suite ${unknown.join(', ')}. Use one of: ${known.join(', ')}.`);
  if (names.length === 0) return { tiers: ['quick'], suites: knownSuites };
  const wanted = names.flatMap((name) => (name === 'e2e' ? ['desktop', 'browser'] : [name]));
  /** @type {Tier[]} */
  const bothTiers = ['quick', 'slow'];
  const tiers = bothTiers.filter((tier) => wanted.includes(tier) || wanted.includes('all'));
  const suites = knownSuites.filter((suite) => wanted.includes(suite));
  return { tiers: tiers.length > 0 ? tiers : bothTiers, suites: suites.length > 0 ? suites : knownSuites };
}

const SLOWEST_LISTED = 10;

/**
 * Lists the slowest files of a tier. Files run concurrently, so their times add up to more than the tier's.
 * @param {import('./reports.mjs').FileTime[]} times
 * @param {Tier} tier
 */
export function describeSlowest(times, tier) {
  const slowest = times.filter(({ file }) => tierOf(file) === tier).sort((left, right) => right.ms - left.ms);
  const lines = slowest
    .slice(0, SLOWEST_LISTED)
    .map(({ file, ms }) => `${(ms / 1000).toFixed(1).padStart(8)} s  test/${file}`);
  return [`Slowest files of the ${tier} tier:`, ...lines].join('\n');
}
