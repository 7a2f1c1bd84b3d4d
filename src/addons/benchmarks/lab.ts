// Measures `quorumlab lab` on the Go Raft of the test suite: the overhead of recording and the time for checking.
import { execFile } from 'node:child_process';
import { cp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { median } from '../../analysis/model/median.ts';
import { startProcessGroup } from '../../cluster/local/process-group.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';

const FIXTURE = 'test/integration/cluster/lab-go-fixture';
const GO_TEST = ['go', 'test', '-count=1', '-v', '-vet=off', '-run'];
/** A round is two calls and a pause. The first load is like a test of the course, and the second like a busy one. */
const LOADS: readonly Load[] = [
  // The fixture's tester has a fixed pause.
  { calls: 120, pauseMs: 50, hasTester: true },
  { calls: 400, pauseMs: 10 },
  { calls: 10_000, pauseMs: 0 },
];
/** The first size measures the startup time. */
const CHECKED_CALLS = [4, 10_000, 100_000];

interface Load {
  calls: number;
  pauseMs: number;
  /** A tester submits commands and waits for their applies, which are also recorded. */
  hasTester?: boolean;
}

interface Timing {
  testMs: number;
  cpuMs: number;
  afterTestMs: number;
}

export interface LabResult {
  go: string;
  /** The wall time and CPU time of the Go test function, without and with the recorder. */
  recording: (Load & {
    plainMs: number;
    recordedMs: number;
    ratio: number;
    plainCpuMs: number;
    recordedCpuMs: number;
    cpuRatio: number;
  })[];
  /** `reportMs` runs from the end of the test to the exit of `lab`, and `checkMs` is the duration of `recording check`. */
  checking: { calls: number; recordingBytes: number; reportMs: number; checkMs: number }[];
}

interface Workspace {
  /** The command that runs Quorumlab. */
  cli: readonly string[];
  /** The Raft package in a temporary copy of the fixture. */
  directory: string;
  rounds: number;
  onStep: (text: string) => void;
}

/** Rejects with the cause if Go or the checkout is missing. `entry` is the node program of the build. */
export async function measureLab(options: {
  entry: string;
  rounds: number;
  onStep: (text: string) => void;
}): Promise<LabResult> {
  const { entry, rounds, onStep } = options;
  const fixture = join(dirname(entry), '..', '..', FIXTURE);
  await stat(fixture).catch(() => {
    throw new Error(`${FIXTURE} was not found. Run this benchmark in a checkout of Quorumlab.`);
  });
  const { stdout: go } = await promisify(execFile)('go', ['version']).catch(() => {
    throw new Error('Go was not found. Install it and check that `go version` works.');
  });
  return withTemporaryDirectory('bench', async (root) => {
    await cp(fixture, root, { recursive: true });
    const cli = [process.execPath, join(dirname(entry), 'cli.js')];
    const workspace = { cli, directory: join(root, 'raft'), rounds, onStep };
    const result: LabResult = { go: go.trim(), recording: [], checking: [] };
    for (const load of LOADS) result.recording.push(await measureRecording(workspace, load));
    for (const calls of CHECKED_CALLS) result.checking.push(await measureChecking(workspace, calls));
    return result;
  });
}

async function measureRecording(workspace: Workspace, load: Load): Promise<LabResult['recording'][number]> {
  const plain: Timing[] = [];
  const recorded: Timing[] = [];
  for (let round = 1; round <= workspace.rounds; round++) {
    workspace.onStep(`recording ${load.calls} calls, round ${round} of ${workspace.rounds}`);
    plain.push(await runLoad(workspace, [], load));
    recorded.push(await runLoad(workspace, [...workspace.cli, 'lab', '--'], load));
  }
  const medians = (time: keyof Timing): [plain: number, recorded: number] => [
    median(plain.map((timing) => timing[time])),
    median(recorded.map((timing) => timing[time])),
  ];
  const [plainMs, recordedMs] = medians('testMs');
  const [plainCpuMs, recordedCpuMs] = medians('cpuMs');
  const [ratio, cpuRatio] = [recordedMs / plainMs, recordedCpuMs / plainCpuMs];
  return { ...load, plainMs, recordedMs, ratio, plainCpuMs, recordedCpuMs, cpuRatio };
}

async function measureChecking(workspace: Workspace, calls: number): Promise<LabResult['checking'][number]> {
  const { cli, directory, rounds, onStep } = workspace;
  const recordings = join(directory, 'lab-recordings');
  const reports: number[] = [];
  const checks: number[] = [];
  let recordingBytes = 0;
  for (let round = 1; round <= rounds; round++) {
    onStep(`checking ${calls} calls, round ${round} of ${rounds}`);
    await rm(recordings, { recursive: true, force: true });
    const lab = [...cli, 'lab', '--keep', 'all', '--'];
    reports.push((await runLoad(workspace, lab, { calls, pauseMs: 0 })).afterTestMs);
    const name = (await readdir(recordings, { recursive: true })).find((file) =>
      file.includes('.tape.jsonl'),
    );
    if (name === undefined) throw new Error('`quorumlab lab --keep all` kept no recording.');
    const file = join(recordings, name);
    recordingBytes = (await stat(file)).size;
    const startedAt = performance.now();
    await run([...cli, 'recording', 'check', file], directory, {});
    checks.push(performance.now() - startedAt);
  }
  return { calls, recordingBytes, reportMs: median(reports), checkMs: median(checks) };
}

/** Runs a Go test that times itself so that the compilation does not count. */
async function runLoad(
  { directory }: Workspace,
  prefix: readonly string[],
  { calls, pauseMs, hasTester }: Load,
): Promise<Timing> {
  const report = join(directory, '..', 'report.json');
  const env = { RAFTLAB_REPORT: report, RAFTLAB_CALLS: String(calls), RAFTLAB_PAUSE: `${pauseMs}ms` };
  await run([...prefix, ...GO_TEST, hasTester ? 'TestAgreements' : 'TestLoad'], directory, env);
  const exitedAtMs = Date.now();
  const { testMs, cpuMs, endedAtMs } = JSON.parse(await readFile(report, 'utf8')) as {
    testMs: number;
    cpuMs: number;
    endedAtMs: number;
  };
  return { testMs, cpuMs, afterTestMs: exitedAtMs - endedAtMs };
}

async function run(command: readonly string[], cwd: string, env: NodeJS.ProcessEnv): Promise<void> {
  const child = startProcessGroup(command, { cwd, env: { ...process.env, ...env } });
  child.stdin.end();
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (chunk: string) => {
      output = (output + chunk).slice(-2000);
    });
  }
  const { code } = await child.exited;
  if (code !== 0) throw new Error(`\`${command.join(' ')}\` exited with code ${code}:\n${output}`);
}
