// `npm run explore`: the randomised tests at full volume, on seeds that nobody has tried. `npm test -- all` runs the same
// tests shortly, and always on the same seeds. What this finds becomes a fixed case there.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { IN_NAMESPACES, missingForDisks } from './disks/namespace.mjs';
import { positiveInteger } from './lib/flags.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { run } from './lib/processes.mjs';
import { dim, elapsed, green, PlainError, red, runMain, say } from './lib/terminal.mjs';
import { missingForWine } from './lib/wine.mjs';

/**
 * @typedef {object} Part
 * @property {string} name
 * @property {string} what
 * @property {(seed: number) => { args: string[], env?: NodeJS.ProcessEnv }[]} commands for Node.js, one after the other
 * @property {string[]} [launcher] the command prefix that starts Node.js
 * @property {string[]} [needs] programs without which it is skipped
 * @property {() => string | undefined} [skipReason] what else is missing, and how to get it
 * @property {number} [busyLoops] so many threads keep a processor busy meanwhile
 */

const VITEST = inProject('node_modules', 'vitest', 'vitest.mjs');
const PLAYWRIGHT = inProject('node_modules', '@playwright', 'test', 'cli.js');

/**
 * A part that is made of test files.
 * @param {string} name
 * @param {{ what: string, files: string[], volume: number, only?: string }} tests `volume` times the rounds of
 *   `npm test`; `only`: words in the titles of the tests
 * @returns {Part}
 */
function tests(name, { what, files, volume, only }) {
  const args = [
    VITEST,
    'run',
    ...files,
    '--testTimeout=3600000',
    ...(only ? ['--testNamePattern', only] : []),
  ];
  return {
    name,
    what,
    commands: (seed) => [{ args, env: { QUORUMLAB_SEED: String(seed), QUORUMLAB_VOLUME: String(volume) } }],
  };
}

/** @param {number} seed @param {string[]} more */
function lessons(seed, ...more) {
  return { args: [inProject('out', 'main', 'cli.js'), 'lesson', '--all', '--seed', String(seed), ...more] };
}

const documentedLessons = tests('lessons', {
  what: 'every built-in and documented lesson, each on its own cluster',
  files: ['test/integration/cluster/lesson-command.test.ts'],
  only: 'of the documentation is as expected',
  volume: 2,
});

const etcdTests = tests('etcd', {
  what: 'managed and external etcd clusters, with certificates, and the lessons that support etcd',
  files: ['test/integration/etcd/'],
  volume: 1,
});

/** The files of the unit suite that run nodes in real time or start other processes. */
const IN_REAL_TIME = [
  'test/src/backend/',
  'test/engine/node/',
  'test/engine/storage/full-disk.test.ts',
  'test/src/cli/completion.test.ts',
];

/** @type {Part[]} */
const PARTS = [
  {
    name: 'simulator',
    what: 'clusters with simulated disks, links and clocks, under all fault kinds',
    commands: (seed) => [
      {
        args: ['--import', 'tsx', inProject('scripts', 'sim.ts'), '--seeds', '1500', '--from', String(seed)],
      },
    ],
  },
  {
    name: 'simulator-paper',
    what: 'the simulator with the replication of Figure 2, as in a sandbox',
    commands: (seed) => [
      {
        args: [
          '--import',
          'tsx',
          inProject('scripts', 'sim.ts'),
          '--theme=paper',
          '--seeds=300',
          `--from=${seed}`,
        ],
      },
    ],
  },
  tests('raft', {
    what: 'the Raft core in isolation, with lossy links and disks',
    files: ['test/engine/raft/safety.test.ts'],
    volume: 100,
  }),
  tests('planted-bugs', {
    what: 'mutation tests: the number of new seeds with which the expected checker detects each bug',
    files: ['test/harness/tests/simulator/planted-bugs.slow.test.ts'],
    volume: 100,
  }),
  tests('sandbox', {
    what: 'determinism, undo and safety of the sandbox on random moves',
    files: [
      'test/src/backend/steps/sandbox-properties.slow.test.ts',
      'test/src/backend/steps/sandbox-figure-2.slow.test.ts',
    ],
    volume: 10,
  }),
  tests('search', {
    what: 'the counterexample search on wrong, safe and generated rules, with each schedule replayed in a sandbox',
    files: ['test/src/sandbox/search.slow.test.ts', 'test/src/backend/what-if/verdicts.slow.test.ts'],
    volume: 10,
  }),
  tests('window', {
    what: "the window's actions and verdicts under random faults, compared with a separate client and the disks",
    files: ['test/src/window/truth.slow.test.ts'],
    volume: 85,
  }),
  tests('election', {
    what: 'the drawings of elections, writes and logs under random faults, compared with the recorded events',
    files: [
      'test/src/drawings/election/drawing.slow.test.ts',
      'test/src/drawings/write/drawing.slow.test.ts',
      'test/src/drawings/logs/drawing.slow.test.ts',
    ],
    volume: 30,
  }),
  tests('recordings', {
    what: 'simulated runs, which must be deterministic and write recordings that pass the checker',
    files: [
      'test/harness/tests/simulator/judged-tapes.slow.test.ts',
      'test/harness/tests/simulator/simulation.test.ts',
    ],
    volume: 20,
  }),
  tests('why', {
    what: 'the explanations of the Why? panel, checked against the events of simulated runs',
    files: ['test/src/renderer/model/why/why-claims.slow.test.ts'],
    volume: 150,
  }),
  tests('crash-points', {
    what: 'recovery of the log and snapshots from a crash after every file operation',
    files: ['test/engine/storage/crash-points.test.ts', 'test/engine/storage/snapshot-crash-points.test.ts'],
    volume: 48,
  }),
  tests('lifetimes', {
    what: 'one log through many stops, kills and power cuts, with and without damage to its files',
    files: ['test/engine/storage/lifetimes.test.ts'],
    volume: 80,
  }),
  tests('properties', {
    what: 'property tests of the codecs, parsers, keyspace and client',
    files: [
      'test/engine/protocol/',
      'test/engine/server/',
      'test/engine/kv/',
      'test/engine/storage/format.test.ts',
      'test/engine/node/peers/',
      'test/engine/client/',
      'test/src/analysis/recording/',
      'test/src/analysis/reducer/',
      'test/src/playback/',
      'test/src/analysis/model/',
      'test/src/analysis/timeline/',
      'test/src/shared/console/',
    ],
    volume: 40,
  }),
  tests('fuzz', {
    what: 'damaged recordings, histories, backups and other input files, none of which may crash a reader',
    files: ['test/src/cli/fuzz-inputs.slow.test.ts', 'test/src/shared/text/'],
    volume: 50,
  }),
  tests('checker', {
    what: 'the linearizability checker, compared with a brute-force search',
    files: [
      'test/src/checkers/linearizability/brute-force-comparison.test.ts',
      'test/src/checkers/linearizability/minimize.test.ts',
    ],
    volume: 10,
  }),
  tests('flips', {
    what: "bits flipped in a real node's log",
    files: ['test/integration/cluster/bit-flips.test.ts'],
    volume: 24,
  }),
  tests('power-cuts', {
    what: 'SIGKILLs and power cuts of real nodes under load',
    files: ['test/integration/cluster/power-cut.test.ts'],
    volume: 21,
  }),
  {
    name: 'disks',
    what: 'power cuts and device errors of real nodes on ext4 images; needs root on Linux',
    launcher: IN_NAMESPACES,
    commands: (seed) => [{ args: ['--import', 'tsx', inProject('scripts', 'try-disks.ts'), String(seed)] }],
    skipReason: missingForDisks,
  },
  tests('broken-build', {
    what: 'chaos runs that must reach every storage condition, and detect nodes that commit before the fsync',
    files: ['test/integration/cluster/chaos.test.ts'],
    only: 'is found',
    volume: 2,
  }),
  tests('kills', {
    what: 'leaders killed under load and in the middle of bulk writes',
    files: ['test/integration/cluster/durability.quick.test.ts'],
    volume: 13,
  }),
  tests('cluster', {
    what: 'the slow tests of the cluster suite: npm, npx, memory use, and crashes on the data of each release',
    files: ['test/integration/cluster/', 'test/integration/redis-clients/'],
    volume: 2,
  }),
  tests('redis', {
    what: 'differential tests against redis-server, and linearizability of Redis clients',
    files: [
      'test/integration/redis-clients/differential.test.ts',
      'test/integration/redis-clients/linearizability.test.ts',
    ],
    volume: 10,
  }),
  {
    ...documentedLessons,
    commands: (seed) => [lessons(seed), ...documentedLessons.commands(seed)],
  },
  {
    name: 'present',
    what: 'every step of every built-in lesson in Present at 1280 × 720, checked for text that is cut off or covered',
    commands: () => [
      {
        args: [PLAYWRIGHT, 'test', '--project=browser', '--workers=2', 'presented-lessons'],
        env: { QUORUMLAB_VOLUME: '2' },
      },
    ],
    needs: [process.env.QUORUMLAB_CHROMIUM ?? '/usr/bin/chromium'],
  },
  {
    ...etcdTests,
    commands: (seed) => [...etcdTests.commands(seed), lessons(seed, '--engine', 'etcd')],
    needs: ['etcd', 'etcdctl'],
  },
  {
    name: 'install',
    what: 'the committed HEAD, installed from a tarball and a git URL, then tested with a panel and a failover',
    commands: () => [{ args: [inProject('scripts', 'try-install.mjs')] }],
  },
  {
    name: 'runners',
    what: 'the tarball in Jest, Vitest, node:test and Playwright Test, and checked by tsc, publint and attw',
    commands: () => [{ args: [inProject('scripts', 'try-runners.mjs')] }],
  },
  {
    name: 'windows',
    what: 'the command line, the test cluster, a chaos test and every lesson on Windows Node.js under Wine',
    commands: (seed) => [{ args: [inProject('scripts', 'try-windows.mjs'), '--seed', String(seed)] }],
    skipReason: missingForWine,
  },
  {
    name: 'busy',
    what: 'the tests that run nodes or processes, while two busy loops compete for the CPUs; Playwright in a random order',
    commands: (seed) => [
      { args: [VITEST, 'run', ...IN_REAL_TIME] },
      { args: [inProject('scripts', 'test.mjs'), 'cluster', '--strict'] },
      { args: [inProject('scripts', 'test.mjs'), 'e2e', '--strict'], env: { QUORUMLAB_SEED: String(seed) } },
    ],
    busyLoops: 2,
  },
  {
    name: 'chaos',
    what: 'a three-minute chaos test of a real cluster',
    commands: (seed) => [
      {
        args: ['--import', 'tsx', inProject('scripts', 'chaos.ts'), '--minutes', '3', '--seed', String(seed)],
      },
    ],
  },
];

const USAGE = `Usage: npm run explore -- [PART ...] [options]

Run the randomized tests at full volume with new seeds. By default, every part runs once.

Options:
  --rounds N     run each part N times
  --minutes M    repeat the parts for M minutes
  --seed N       run each part once with this seed
  --skip PART    omit this part; can be repeated
  --list         print the selected parts without running them

Parts:
${PARTS.map(({ name, what }) => `  ${name.padEnd(14)} ${what}`).join('\n')}

Exit codes:
  0  all parts passed
  1  a part failed`;

function readArguments() {
  try {
    const text = /** @type {const} */ ({ type: 'string' });
    const options = {
      rounds: text,
      minutes: text,
      seed: text,
      skip: /** @type {const} */ ({ type: 'string', multiple: true }),
      list: /** @type {const} */ ({ type: 'boolean' }),
      help: /** @type {const} */ ({ type: 'boolean' }),
    };
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    const skipped = values.skip ?? [];
    const unknown = [...positionals, ...skipped].find((name) => !PARTS.some((part) => part.name === name));
    if (unknown !== undefined) throw new Error(`Unknown part "${unknown}".`);
    return {
      help: values.help ?? false,
      list: values.list ?? false,
      parts: PARTS.filter(
        ({ name }) => (positionals.length === 0 || positionals.includes(name)) && !skipped.includes(name),
      ),
      rounds: values.rounds === undefined ? undefined : positiveInteger('--rounds', values.rounds),
      minutes: values.minutes === undefined ? undefined : positiveInteger('--minutes', values.minutes),
      seed: values.seed === undefined ? undefined : positiveInteger('--seed', values.seed),
    };
  } catch (error) {
    throw new PlainError(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
  }
}

/**
 * Returns the command that repeats the failure. The simulator prints one for its first failing seed. Other seeds in the
 * output may be derived from the part's seed, so they would start another run.
 * @param {Part} part @param {number} seed @param {string} output
 */
function replayCommand({ name }, seed, output) {
  return /^replay: +(npm run sim .*)$/m.exec(output)?.[1] ?? `npm run explore -- ${name} --seed ${seed}`;
}

/** One part, once. Says what was found and how to see it again. @param {Part} part @param {number} seed */
async function explore(part, seed) {
  const startedAtMs = Date.now();
  let code = 0;
  let output = '';
  const loops = Array.from({ length: part.busyLoops ?? 0 }, () => new Worker('for (;;);', { eval: true }));
  for (const { args, env } of part.commands(seed)) {
    const [program = '', ...rest] = [...(part.launcher ?? []), process.execPath, ...args];
    const done = await run(program, rest, {
      cwd: projectRoot,
      env: { ...process.env, ...env, NO_COLOR: '1' },
      timeLimitMs: 3_600_000,
    });
    code = done.code;
    output += done.output;
    if (code !== 0) break;
  }
  await Promise.all(loops.map((loop) => loop.terminate()));
  const took = dim(`(seed ${seed}, ${elapsed(startedAtMs)})`);
  const folder = inProject('test-results', 'explore');
  mkdirSync(folder, { recursive: true });
  const file = `${folder}/${part.name}-${seed}.txt`;
  writeFileSync(file, output);
  if (code === 0) {
    say(`${green('✓')} ${part.name} ${took}`);
    return null;
  }
  const find = `replay: ${replayCommand(part, seed, output)}   output: ${relative(projectRoot, file)}`;
  say(`${red(`✗ ${part.name}`)} ${took}\n  ${find}`);
  return find;
}

/** Returns why a part cannot run, or undefined if it can. @param {Part} part */
function missing({ needs = [], skipReason }) {
  const absent = needs.find((program) => spawnSync(program, ['--help']).error !== undefined);
  return absent === undefined ? skipReason?.() : `${absent} is not installed`;
}

runMain(async () => {
  const given = readArguments();
  if (given.help) {
    process.stdout.write(`${USAGE}\n`);
    return 0;
  }
  if (given.list) {
    for (const { name } of given.parts) process.stdout.write(`${name}\n`);
    return 0;
  }
  await prepare();
  const startedAtMs = Date.now();
  const isOver = () => given.minutes !== undefined && Date.now() - startedAtMs >= given.minutes * 60_000;
  const rounds = given.rounds ?? (given.minutes === undefined ? 1 : Number.POSITIVE_INFINITY);
  const results = given.parts.map((part) => ({
    part,
    missing: missing(part),
    rounds: 0,
    ms: 0,
    finds: /** @type {string[]} */ ([]),
  }));
  const able = results.filter((result) => result.missing === undefined);
  for (let round = 0; able.length > 0 && round < (given.seed === undefined ? rounds : 1); round++) {
    for (const result of able) {
      if (isOver()) break;
      const partStartedAtMs = Date.now();
      const find = await explore(result.part, given.seed ?? randomInt(1, 2 ** 31));
      result.rounds++;
      result.ms += Date.now() - partStartedAtMs;
      if (find !== null) result.finds.push(find);
    }
    if (isOver()) break;
  }
  for (const { part, missing, rounds: done, ms, finds } of results) {
    if (missing !== undefined) {
      process.stdout.write(`${part.name.padEnd(14)}SKIPPED: ${missing}\n`);
      continue;
    }
    const verdict = finds.length === 0 ? 'passed' : `${finds.length} FAILED`;
    const line = `${part.name.padEnd(14)}${done} rounds, ${Math.round(ms / 1000)} s: ${verdict}`;
    process.stdout.write([line, ...finds.map((find) => `  ${find}`), ''].join('\n'));
  }
  return results.some(({ finds }) => finds.length > 0) ? 1 : 0;
});
