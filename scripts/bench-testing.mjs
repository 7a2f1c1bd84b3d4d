// `npm run bench -- testing [--before DIR] [--rounds N]`: measures what a test waits for, in a new process for each round.
// With `--large`, it measures `everyKillPoint` and the list of requests instead.
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { alternate, printTable } from './lib/compare-builds.mjs';
import { positiveInteger, readFlags } from './lib/flags.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { runMain } from './lib/terminal.mjs';

const USAGE = 'Usage: npm run bench -- testing [--large] [--before DIR] [--rounds N]';

const OPTIONS = /** @type {const} */ ({
  large: { type: 'boolean' },
  before: { type: 'string' },
  rounds: { type: 'string', default: '5' },
  help: { type: 'boolean', short: 'h' },
});

/** @param {string} root a built checkout @param {'short' | 'large'} workload @returns {Promise<Map<string, number>>} */
async function measure(root, workload) {
  const script = inProject('scripts', 'lib', 'test-cluster-cost.mjs');
  const library = join(root, 'out', 'main', 'testing.js');
  // This variable makes every Node.js process load certificates, which triples its start.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const { stdout } = await promisify(execFile)(process.execPath, [script, library, workload], { env });
  return new Map(Object.entries(JSON.parse(stdout)));
}

runMain(async () => {
  const flags = readFlags(USAGE, OPTIONS);
  if (flags.help) return void process.stdout.write(`${USAGE}\n`);
  const roundsCount = positiveInteger('--rounds', flags.rounds);
  const roots = { ...(flags.before !== undefined && { before: resolve(flags.before) }), now: projectRoot };
  const builds = Object.entries(roots).map(([name, root]) => ({ name, root, rounds: [] }));
  await alternate(builds, roundsCount, ({ root }) => measure(root, flags.large ? 'large' : 'short'));
  printTable(builds);
  return 0;
});
