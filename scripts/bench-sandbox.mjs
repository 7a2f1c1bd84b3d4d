// `npm run bench -- sandbox [--before DIR] [--rounds N]`: compares opening a link and Undo with another checkout.
// With `--search`, it measures the counterexample search instead.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { build } from 'esbuild';
import { median } from './lib/desktop-cost.mjs';
import { projectRoot } from './lib/paths.mjs';
import { PlainError, runMain, step } from './lib/terminal.mjs';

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

function readFlags() {
  try {
    return parseArgs({
      options: {
        search: { type: 'boolean' },
        before: { type: 'string' },
        rounds: { type: 'string', default: '3' },
        help: { type: 'boolean', short: 'h' },
      },
    }).values;
  } catch (error) {
    throw new PlainError(`${error instanceof Error ? error.message : error}\n${USAGE}`);
  }
}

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

/** @param {typeof CASES.link} benchmark @param {string} bundle @returns {Promise<Record<string, number>>} */
async function measure(benchmark, bundle) {
  const script = join(projectRoot, 'scripts', 'lib', benchmark.script);
  const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', script, bundle, LINK]);
  return JSON.parse(stdout);
}

/** @param {string} name @param {string[]} cells */
function printRow(name, cells) {
  process.stdout.write(`${name.padEnd(34)}${cells.map((cell) => cell.padStart(10)).join('')}\n`);
}

runMain(async () => {
  const flags = readFlags();
  if (flags.help) return void process.stdout.write(`${USAGE}\n`);
  if (!/^[1-9]\d*$/.test(flags.rounds))
    throw new PlainError(`--rounds: "${flags.rounds}" is not a positive integer.\n${USAGE}`);
  const benchmark = flags.search ? CASES.search : CASES.link;
  const roots = { ...(flags.before !== undefined && { before: resolve(flags.before) }), now: projectRoot };
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  const subjects = Object.entries(roots).map(([name, root]) => ({
    root,
    bundle: join(directory, `${name}.mjs`),
    rounds: /** @type {Record<string, number>[]} */ ([]),
  }));
  try {
    for (const { root, bundle } of subjects) await bundleCase(benchmark, root, bundle);
    for (let round = 1; round <= Number(flags.rounds); round++)
      await step(`measuring round ${round} of ${flags.rounds}`, async () => {
        for (const { bundle, rounds } of subjects) rounds.push(await measure(benchmark, bundle));
      });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
  printRow('', Object.keys(roots));
  for (const name of Object.keys(subjects[0]?.rounds[0] ?? {}))
    printRow(
      name,
      subjects.map(({ rounds }) => median(rounds.map((round) => round[name] ?? Number.NaN)).toFixed(1)),
    );
  return 0;
});
