// `npm run bench -- sandbox [--before DIR] [--rounds N]`: compares opening a link and Undo with another checkout.
// With `--search`, it measures the counterexample search instead.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { build } from 'esbuild';
import { alternate, printTable } from './lib/compare-builds.mjs';
import { positiveInteger, readFlags } from './lib/flags.mjs';
import { projectRoot } from './lib/paths.mjs';
import { PlainError, runMain } from './lib/terminal.mjs';

const USAGE = 'Usage: npm run bench -- sandbox [--search] [--before DIR] [--rounds N]';
/** An election and 249 writes. */
const MOVES = Array.from({ length: 250 }, (_, n) => [
  n === 0 ? 'timeout n1' : `set k${n} v`,
  'settle',
]).flat();
const PAYLOAD = Buffer.from(JSON.stringify([5, ...MOVES])).toString('base64url');
/** Every release sends the same messages for a version 1 link. */
const LINK = `1.${crc32(PAYLOAD).toString(16).padStart(8, '0')}.${PAYLOAD}`;

const CASES = {
  link: { entry: 'src/backend/memory-backend.ts', script: 'sandbox-cost.mjs' },
  search: { entry: 'src/sandbox/search/search.ts', script: 'search-cost.mjs' },
};

const OPTIONS = /** @type {const} */ ({
  search: { type: 'boolean' },
  before: { type: 'string' },
  rounds: { type: 'string', default: '3' },
  help: { type: 'boolean', short: 'h' },
});

/** @param {typeof CASES.link} benchmark @param {string} root @param {string} outfile */
async function bundleCase({ entry }, root, outfile) {
  if (!existsSync(join(root, entry))) throw new PlainError(`${root} has no ${entry}. Use a later checkout.`);
  const contents = `export * from './${entry}'; export * from './engine/protocol/control/stepping.ts';`;
  await build({
    stdin: { contents, resolveDir: root },
    bundle: true,
    format: 'esm',
    target: 'es2023',
    outfile,
  });
}

/** @param {typeof CASES.link} benchmark @param {string} bundle @returns {Promise<Map<string, number>>} */
async function measure(benchmark, bundle) {
  const script = join(projectRoot, 'scripts', 'lib', benchmark.script);
  const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', script, bundle, LINK]);
  return new Map(Object.entries(JSON.parse(stdout)));
}

runMain(async () => {
  const flags = readFlags(USAGE, OPTIONS);
  if (flags.help) return void process.stdout.write(`${USAGE}\n`);
  const roundsCount = positiveInteger('--rounds', flags.rounds);
  const benchmark = flags.search ? CASES.search : CASES.link;
  const roots = { ...(flags.before !== undefined && { before: resolve(flags.before) }), now: projectRoot };
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  const builds = Object.entries(roots).map(([name, root]) => ({ name, root, rounds: [] }));
  const bundleOf = (/** @type {string} */ name) => join(directory, `${name}.mjs`);
  try {
    for (const { name, root } of builds) await bundleCase(benchmark, root, bundleOf(name));
    await alternate(builds, roundsCount, ({ name }) => measure(benchmark, bundleOf(name)));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
  printTable(builds);
  return 0;
});
