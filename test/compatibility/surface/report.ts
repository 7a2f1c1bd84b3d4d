// Builds the report of the public surface from the current build, and reads the committed report.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { program } from '../../integration/cluster/harness.ts';
import { ReleaseCluster } from '../release-cluster.ts';
import { entryFiles, findInBuild } from './build-files.ts';
import { cliEntries, configEntries, redisCommandEntries } from './definitions.ts';
import { exportEntries } from './exports.ts';
import { jsonOutputEntries } from './json-output.ts';
import { traceRequests } from './requests.ts';
import { nodeRouteEntries, redisSettingEntries, replyEntries, testbedRouteEntries } from './servers.ts';

export const REPORT_PATH = fileURLToPath(new URL('../public-surface.txt', import.meta.url));
export const UPDATE_COMMAND = 'npx tsx test/compatibility/update-surface.ts';

export function committedSurface(): string[] {
  return readFileSync(REPORT_PATH, 'utf8')
    .split(/\r?\n/)
    .filter((line) => line !== '' && !line.startsWith('#'));
}

export async function currentSurface(): Promise<string[]> {
  const cli = await program('cli.js');
  const outMain = dirname(cli);
  const commands = cliEntries();
  const jsonCommands = commands.flatMap((entry) => /^cli quorumlab (.+) --json$/.exec(entry)?.[1] ?? []);
  const requests = traceRequests(findInBuild(outMain, /\b[a-z]+(_[a-z]+)*\b/g).sort());
  const entries = [
    ...(await exportEntries(resolve(outMain, '../..'))),
    ...entryFiles(outMain).map((name) => `file out/main/${name}`),
    ...findInBuild(outMain, /\bQUORUMLAB_[A-Z_]+\b/g).map((name) => `environment ${name}`),
    ...commands,
    ...configEntries(),
    ...redisCommandEntries(),
    ...requests.flatMap(({ command, fields }) => [
      `request ${command}`,
      ...fields.map((field) => `request ${command} ${field}`),
    ]),
    ...(await testbedRouteEntries(outMain)),
  ];

  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-surface-'));
  const cluster = await ReleaseCluster.create(await program('engine-node.js'), directory);
  try {
    await cluster.start();
    await cluster.converge();
    const leader = await cluster.leader();
    entries.push(
      ...(await replyEntries(leader, requests)),
      ...(await redisSettingEntries(leader)),
      ...(await nodeRouteEntries(leader, outMain)),
      ...(await jsonOutputEntries(cli, jsonCommands, cluster, directory)),
    );
  } finally {
    await cluster.stop('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  }
  return [...new Set(entries)].sort();
}
