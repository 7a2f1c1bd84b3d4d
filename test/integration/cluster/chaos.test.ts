// `npm test -- slow` makes one short chaos run. `npm run explore` adds the runs whose length depends on the machine.
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { startLocalCluster } from '../../../src/cluster/local/start-local-cluster.ts';
import { TapeIndex } from '../../../src/playback/recording-index.ts';
import { describeFault } from '../../harness/chaos/fault-kinds.ts';
import { reportLines } from '../../harness/chaos/report.ts';
import { type ChaosOptions, runChaos, TAPE_NAME } from '../../harness/chaos/run-chaos.ts';
import { STORAGE_CONDITIONS } from '../../harness/simulator/storage-coverage.ts';
import { mutationNamed } from '../../harness/tests/simulator/mutations/all-mutations.ts';
import { writePatchedNode } from '../../harness/tests/simulator/patched-engine.ts';
import { VOLUME } from '../../support/randomised.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { program } from './harness.ts';
import { seededChoice } from './seed.ts';

const TIMEOUT_MS = 240_000;

/** Runs in a temporary folder; `look` sees the folder before it is gone. */
async function run<Looked>(
  options: Pick<ChaosOptions, 'seed' | 'durationMs' | 'programs'> & Partial<ChaosOptions>,
  look: (folder: string) => Promise<Looked>,
) {
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-chaos-'));
  try {
    const report = await runChaos({ nodes: 3, clients: 8, folder, ...options });
    return { report, looked: await look(folder) };
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

test.each(['none', 'kill,pause'])('the replay command repeats every option, with the faults %s', (faults) => {
  const options = `--seed 7 --minutes 0.1 --nodes 5 --clients 1 --faults ${faults}`;
  // Without programs, the run ends after it has printed the command.
  const directory = temporaryDirectory();
  const args = ['--import', 'tsx', 'scripts/chaos.ts', ...options.split(' '), '--out', directory];
  const env = { ...process.env, NO_COLOR: '1', QUORUMLAB_OUT: directory };
  const { stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
  expect(stderr).toContain('5 nodes, 1 client, ');
  expect(stderr).toContain(`replay: npm run chaos -- ${options}\n`);
});

test('a short chaos run keeps every promise, and the checker says so of its file too', {
  timeout: TIMEOUT_MS,
}, async () => {
  // With the default seed, the leader is killed, links slow down, and then all nodes are killed.
  const seed = seededChoice().seed + 11;
  const programs = dirname(await program('engine-node.js'));
  // With another seed, faults can be three seconds apart.
  const durationMs = VOLUME > 1 ? 11_000 : 3_500;
  const options = { seed, durationMs, clients: 4, hasLargeValues: true, programs };
  const { report, looked } = await run(options, async (folder) => {
    const launcher = createChildProcessLauncher({ entryPath: join(programs, 'engine-node.js') });
    const again = await startLocalCluster({ nodes: 3, path: folder, launcher });
    const lastIndex = again.leader?.raft.lastIndex;
    await again.close();
    return { tape: await readFile(join(folder, TAPE_NAME), 'utf8'), lastIndex };
  });
  const lines = reportLines(report).join('\n');
  console.info(lines);
  expect(report.verdict, lines).toBe('ok');
  expect(report.lost).toBe(0);
  // A run without trouble or without load would prove nothing.
  expect(report.marks.length).toBeGreaterThan(1);
  expect(report.acknowledgedWrites).toBeGreaterThan(0);
  expect(looked.lastIndex, 'of the same cluster, started again').toBeGreaterThan(report.finalIndex);
  const index = new TapeIndex();
  for (const row of looked.tape.trimEnd().split('\n')) index.add(row);
  expect(index.isOrdered, 'the window reads the tape piece by piece, however long it is').toBe(true);
  expect(index.end()?.samples.length, 'for its charts').toBeGreaterThan(0);
  expect(judgeTape(readTape(looked.tape))).toMatchObject({
    verdict: 'ok',
    notSeen: ['statesDiffer'],
    findings: [],
  });
});

async function reachesStorageConditions(): Promise<void> {
  const covered = new AbortController();
  const { report } = await run(
    {
      seed: seededChoice().seed,
      // The run ends as soon as it has reached every condition.
      durationMs: 120_000,
      programs: dirname(await program('engine-node.js')),
      clients: 2,
      kinds: ['fullDiskSnapshot', 'fullDiskElection'],
      hasLargeValues: true,
      signal: covered.signal,
      onProgress: ({ coverage }) => {
        if (STORAGE_CONDITIONS.every((condition) => coverage[condition] > 0)) covered.abort();
      },
    },
    () => Promise.resolve(),
  );
  const lines = reportLines(report).join('\n');
  console.info(lines);
  expect(report.verdict, lines).toBe('ok');
  for (const condition of STORAGE_CONDITIONS)
    expect(report.coverage[condition], condition).toBeGreaterThan(0);
}

/** Returns a directory with the built command line and a node that treats entries as stored before their fsync. */
async function writeMutatedPrograms(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-mutated-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const edits = [
    ...mutationNamed('acknowledges entries before the fsync').edits,
    ...mutationNamed("counts the leader's own entries before the fsync").edits,
  ];
  await writePatchedNode({ name: 'commits before the fsync', edits }, join(directory, 'engine-node.js'));
  await writeFile(join(directory, 'package.json'), '{ "type": "module" }\n');
  await symlink(await program('cli.js'), join(directory, 'cli.js'));
  return directory;
}

async function findsUnsyncedWrites(): Promise<void> {
  const { seed } = seededChoice();
  const programs = await writeMutatedPrograms();
  const kinds = ['powerCutAll'] as const;
  const attempt = async (more: number) => {
    const options = { seed: seed + more, durationMs: 15_000, clients: 16, programs, kinds };
    const { report } = await run(options, () => Promise.resolve());
    console.info(reportLines(report)[0]?.slice(0, 200), `after ${Math.round(report.faultsMs)} ms`);
    return report;
  };
  // On a busy machine, a write is seldom in flight at the moment of a power cut.
  let report = await attempt(0);
  for (let more = 1; more < 4 && report.verdict === 'ok'; more++) report = await attempt(more);
  expect(report.verdict).toBe('violation');
  expect(report.reasons.join('\n'), 'the linearizability or lost-writes check').toMatch(
    /^(not linearizable|an acknowledged write is missing): /m,
  );
  expect(report.marks.some(({ kind }) => describeFault(kind).cost === 'cluster')).toBe(true);
}

// In `npm test -- slow`, the simulator reaches the same conditions and detects the same mutations, with fixed seeds.
if (VOLUME > 1) {
  const options = { timeout: TIMEOUT_MS };
  test('every storage condition is found in a chaos run that passes', options, reachesStorageConditions);
  test(
    '[L8] a node that commits before the fsync loses writes in power cuts, and is found',
    options,
    findsUnsyncedWrites,
  );
}
