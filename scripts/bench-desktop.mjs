// `npm run bench -- desktop [--before DIR] [--seconds N] [--rounds N] [--failover | --launch | --motion | --page | --used N | --keys N]`:
// compares the cost of two builds of the desktop app, or with --page the startup of the app and the playground.
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { alternate, printTable } from './lib/compare-builds.mjs';
import { measureDesktop } from './lib/desktop-cost.mjs';
import { positiveInteger, readFlags } from './lib/flags.mjs';
import { measureKeys } from './lib/keys-cost.mjs';
import { LAUNCH, measureLaunch } from './lib/launch-cost.mjs';
import { measurePage } from './lib/page-cost.mjs';
import { projectRoot } from './lib/paths.mjs';
import { findProgram, runInForeground } from './lib/processes.mjs';
import { PlainError, runMain, step } from './lib/terminal.mjs';
import { measureUsedApp } from './lib/used-app-cost.mjs';

const USAGE =
  'Usage: npm run bench -- desktop [--before DIR] [--seconds N] [--rounds N] [--failover | --launch | --motion | --page | --used N | --keys N]';
const LAUNCH_ROUNDS = '9';
/** How long the first launch stays open. The app writes its code cache in this time. */
const FIRST_USE_MS = 4000;

/** @typedef {import('./lib/compare-builds.mjs').Build} Build */

const OPTIONS = /** @type {const} */ ({
  before: { type: 'string' },
  seconds: { type: 'string', default: '10' },
  rounds: { type: 'string' },
  failover: { type: 'boolean' },
  launch: { type: 'boolean' },
  motion: { type: 'boolean' },
  page: { type: 'boolean' },
  used: { type: 'string' },
  keys: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
});

/** Measures launches with a used profile: one that an earlier launch has left. @param {Build[]} builds @param {number} roundsCount */
async function measureLaunches(builds, roundsCount) {
  const profiles = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  const launch = (/** @type {Build} */ { name, root }, openMs = 0) =>
    measureLaunch(root, join(profiles, name), openMs);
  try {
    await step('first use', () => Promise.all(builds.map((build) => launch(build, FIRST_USE_MS))));
    await alternate(builds, roundsCount, launch);
  } finally {
    await rm(profiles, { recursive: true, force: true });
  }
  for (const { name, rounds } of builds)
    process.stdout.write(`${name}, ms: ${rounds.map((round) => round.get(LAUNCH)?.toFixed(0)).join(' ')}\n`);
}

runMain(async () => {
  const flags = readFlags(USAGE, OPTIONS);
  if (flags.help) return void process.stdout.write(`${USAGE}\n`);
  const seconds = positiveInteger('--seconds', flags.seconds);
  const roundsCount = positiveInteger('--rounds', flags.rounds ?? (flags.launch ? LAUNCH_ROUNDS : '1'));
  const writes = flags.used === undefined ? null : positiveInteger('--used', flags.used);
  const keys = flags.keys === undefined ? null : positiveInteger('--keys', flags.keys);
  if ([flags.failover, flags.launch, flags.motion, flags.page, writes, keys].filter(Boolean).length > 1)
    throw new PlainError(
      `Choose only one of --failover, --launch, --motion, --page, --used and --keys.\n${USAGE}`,
    );
  if (flags.page && flags.before !== undefined)
    throw new PlainError(`--page cannot be combined with --before.\n${USAGE}`);
  if (writes !== null && process.platform !== 'linux') throw new PlainError('--used needs Linux.');
  const subject = flags.page ? 'startup' : flags.motion ? 'motion' : 'cluster';
  const builds = [
    ...(flags.before === undefined ? [] : [{ name: 'before', root: resolve(flags.before) }]),
    { name: flags.page ? 'app' : 'this build', root: projectRoot },
    ...(flags.page ? [{ name: 'page', root: projectRoot }] : []),
  ].map((build) => ({ ...build, rounds: /** @type {Map<string, number>[]} */ ([]) }));
  for (const { root } of builds) {
    if (!existsSync(join(root, 'out', 'renderer')))
      throw new PlainError(`${root} is not a built checkout of Quorumlab. Run "npm run build" there.`);
  }
  if (process.platform === 'linux' && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY) {
    if (!(await findProgram(['xvfb-run'])))
      throw new PlainError('There is no display. Install xvfb, or set DISPLAY.');
    const again = [process.execPath, ...process.argv.slice(1)];
    return await runInForeground('xvfb-run', ['-a', '-s', '-screen 0 1600x1000x24', ...again], {});
  }
  if (flags.launch) await measureLaunches(builds, roundsCount);
  else if (keys !== null) await alternate(builds, roundsCount, ({ root }) => measureKeys(root, keys));
  else if (writes !== null)
    await alternate(builds, roundsCount, ({ root }) => measureUsedApp(root, seconds, writes));
  else
    await alternate(builds, roundsCount, async ({ name, root }) => {
      if (name === 'page') return measurePage(root);
      const metrics = await measureDesktop(root, seconds, flags.failover ? 'failover' : subject);
      if (flags.failover || subject !== 'cluster') return metrics;
      // A user's first kill follows a launch, so the failovers need a launch of their own.
      return new Map([...metrics, ...(await measureDesktop(root, seconds, 'failover'))]);
    });
  printTable(builds);
  return 0;
});
