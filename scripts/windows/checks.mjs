// Uses the built command line, the test cluster and every lesson on the Node.js that runs this script. It needs no shell
// and no Unix signals, so it runs on Windows and under Wine (scripts/try-windows.mjs).
//
//   node scripts/windows/checks.mjs [NAME ...] [--seed N] [--chaos-bundle FILE]
//
// A NAME selects the checks whose names start with it. FILE replaces scripts/chaos.ts where tsx cannot run.
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { release, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { inProject } from '../lib/paths.mjs';
import { elapsed, PlainError, runMain, say } from '../lib/terminal.mjs';
import { CLI_CHECKS } from './cli-checks.mjs';
import { FAULT_CHECKS } from './fault-checks.mjs';
import { killStarted, quorumlab, startNodeJs } from './support.mjs';

/** @param {string} seed @param {string | undefined} bundle */
async function chaos(seed, bundle) {
  const script = bundle
    ? [bundle]
    : ['--import', import.meta.resolve('tsx'), inProject('scripts', 'chaos.ts')];
  const { output, exited } = startNodeJs([...script, '--minutes', 0.3, '--seed', seed], {
    QUORUMLAB_OUT: inProject('out', 'main'),
  });
  assert.equal(await exited, 0, output.all);
}

/** @param {string} seed @returns {Promise<[string, () => Promise<unknown>][]>} */
async function lessonChecks(seed) {
  const lines = (await quorumlab(['lesson', '--json'])).trim().split('\n');
  return lines
    .map((line) => JSON.parse(line).name)
    .map((name) => [`lesson/${name}`, () => quorumlab(['lesson', name, '--seed', seed])]);
}

/** Runs a check in a new directory, and returns whether it passed. @param {string} name @param {() => Promise<unknown>} check */
async function passes(name, check) {
  const startedAtMs = Date.now();
  // The names of home directories often contain spaces and non-ASCII letters.
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab Zoë '));
  process.chdir(directory);
  try {
    await check().finally(killStarted);
    process.chdir(tmpdir());
    await rm(directory, { recursive: true, force: true, maxRetries: 10 });
    say(`passed  ${name} (${elapsed(startedAtMs)})`);
    return true;
  } catch (error) {
    say(`FAILED  ${name} (${elapsed(startedAtMs)})\n${error instanceof Error ? error.stack : error}`);
    return false;
  }
}

runMain(async () => {
  const { values, positionals } = parseArgs({
    options: { seed: { type: 'string', default: '1' }, 'chaos-bundle': { type: 'string' } },
    allowPositionals: true,
  });
  say(`Node.js ${process.version} on ${process.platform} ${release()} ${process.arch}`);
  const all = [
    ...Object.entries({
      ...CLI_CHECKS,
      ...FAULT_CHECKS,
      chaos: () => chaos(values.seed, values['chaos-bundle']),
    }),
    ...(await lessonChecks(values.seed)),
  ];
  const unknown = positionals.find((start) => !all.some(([name]) => name.startsWith(start)));
  if (unknown !== undefined)
    throw new PlainError(
      `Unknown check "${unknown}". The checks are: ${all.map(([name]) => name).join(', ')}.`,
    );
  const selected = all.filter(
    ([name]) => positionals.length === 0 || positionals.some((start) => name.startsWith(start)),
  );
  let failures = 0;
  for (const [name, check] of selected) if (!(await passes(name, check))) failures++;
  say(`${selected.length - failures} passed, ${failures} failed`);
  return failures === 0 ? 0 : 1;
});
