// Restores backups and runs lessons with the CLI of any release, for both the generator and the tests.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Json } from './node-process.ts';
import { type Contents, type NodeEntry, ReleaseCluster, readContents } from './release-cluster.ts';

/** The path of a release's cli.js, or a function that runs a command in this process. */
export type Cli =
  | string
  | ((args: string[]) => Promise<{ code: number | null; stdout: string; stderr: string }>);

/** Returns standard output. Rejects unless the exit code is 0. */
export async function runCli(cli: Cli, ...args: string[]): Promise<string> {
  if (typeof cli === 'string')
    return (await promisify(execFile)(process.execPath, [cli, ...args], { maxBuffer: 2 ** 26 })).stdout;
  const { code, stdout, stderr } = await cli(args);
  if (code === 0) return stdout;
  throw Object.assign(new Error(`quorumlab ${args.join(' ')} exited with ${code}:\n${stderr}`), {
    code,
    stdout,
  });
}

/** Returns the standard output of a run that ended with exit code 1, and throws any other error. */
export function outputOfViolation(error: { code?: unknown; stdout: string }): string {
  if (error.code !== 1) throw error;
  return error.stdout;
}

export function parseJsonLines(text: string): Json[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
}

/** Restores a backup into a new cluster. The result omits revisions, which a restore assigns again. */
export async function restoreBackup(
  cli: Cli,
  entry: NodeEntry,
  file: string,
  directory: string,
): Promise<Contents> {
  const cluster = await ReleaseCluster.create(entry, directory);
  try {
    await cluster.start();
    await runCli(cli, 'restore', file, '--endpoints', cluster.endpoints, '--deadline', '60000');
    const contents = Object.entries(await readContents(await cluster.leader()));
    return Object.fromEntries(contents.map(([key, { revision: _revision, ...rest }]) => [key, rest]));
  } finally {
    await cluster.stop('SIGKILL');
  }
}

/** Runs a lesson and returns the events that every successful run has in common. */
export async function runLesson(cli: Cli, file: string, ...flags: string[]): Promise<Json[]> {
  const events = parseJsonLines(await runCli(cli, 'lesson', file, '--json', '--seed', '1', ...flags));
  return events
    .filter(({ step }) => step !== undefined)
    .map(({ event, step, outcome }) => ({
      event,
      step,
      ...(outcome ? { held: (outcome as Json).held } : {}),
    }));
}

/** Returns the report, also for a recording with a violation (exit code 1). */
export async function checkRecording(cli: Cli, file: string): Promise<Json> {
  return JSON.parse(await runCli(cli, 'recording', 'check', file, '--json').catch(outputOfViolation));
}
