// Runs `quorumlab recover`: reads the source, reports the plan, asks for confirmation and writes the new directory.
import { join } from 'node:path';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { type RecoveredNode, writeRecoveredNode } from '../../../engine/node/disk/recovered-node.ts';
import { replaySurvivor } from '../../../engine/node/disk/survivor.ts';
import { installHostCodecs } from '../../../engine/node/process/host-codecs.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import type { FileSystem } from '../../../engine/storage/files/file-system.ts';
import { openClusterFolder } from '../../cluster/local/cluster-folder.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { askLine } from '../common/ask-line.ts';
import { CliExitCode } from '../common/exit-code.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';
import { nextSteps } from './recover-next-steps.ts';
import { planLines, planRecovery, planReport, type RecoverFlags } from './recover-plan.ts';
import { openSource, type Source, sourceError } from './recover-source.ts';
import { checkTarget, createTarget } from './recover-target.ts';

export async function recover(sources: readonly string[], flags: RecoverFlags): Promise<void> {
  if (!flags.to && !flags.dryRun)
    throw new UsageError('the new data directory is missing. Pass --to NEW_DIR, or preview with --dry-run');
  installHostCodecs(null);
  const fs = createNodeFileSystem();
  const source = await openSource(fs, sources);
  try {
    await recoverFrom(fs, source, flags);
  } finally {
    await source.release();
  }
}

async function recoverFrom(fs: FileSystem, source: Source, flags: RecoverFlags): Promise<void> {
  const { to } = flags;
  const target = to ? await checkTarget(to, source) : null;
  const plan = planRecovery(source, flags);
  const keyspace = await replaySurvivor(fs, source.survivor, plan.keptIndex).catch((error: unknown) => {
    throw sourceError(source.shown, error);
  });
  const counts = {
    keys: keyspace.status().keys,
    keysWithTtl: keyspace.expiringCount,
    sessions: keyspace.sessionCount,
  };
  const report = { ...planReport(plan), ...counts, to: to ?? null };
  if (!flags.json) print(planLines(plan, counts));
  if (flags.dryRun || target === null) {
    if (flags.json) printJson({ ...report, written: false });
    else print(['', 'Dry run: nothing was written.']);
    return;
  }
  if (!flags.yes && !(await confirm(target.shown, flags))) {
    remark('Canceled: nothing was written.');
    process.exitCode = CliExitCode.negative;
    return;
  }
  await source.requireUnchanged();
  const { owner, currentTerm } = source.survivor;
  const { nodeId, revision } = plan;
  const node = {
    nodeId,
    keyspace,
    index: revision,
    term: currentTerm + 1,
    clockAheadMs: owner?.clockAheadMs ?? 0,
  };
  const write = source.isCluster ? writeRecoveredCluster : writeRecoveredNode;
  const clusterId = await createTarget(fs, target, (folder) => write(fs, folder, node));
  const steps = nextSteps(plan, { to: target.shown, clusterId });
  if (flags.json) {
    printJson({ ...report, written: true, clusterId, commands: steps.flatMap(({ commands }) => commands) });
    return;
  }
  print(['', `Created ${target.shown} with the cluster ID ${clusterId}.`]);
  for (const { text, commands } of steps) print(['', ...text, ...commands.map((command) => `  ${command}`)]);
}

/** Writes the layout of a local cluster. Opening the directory creates cluster.json from the node's identity. */
async function writeRecoveredCluster(fs: FileSystem, root: string, node: RecoveredNode): Promise<string> {
  const folder = join(root, `n${node.nodeId}`);
  await fs.mkdir(folder);
  const clusterId = await writeRecoveredNode(fs, folder, node);
  await (await openClusterFolder({ path: root, wayOut: '--to NEW_DIR' })).close();
  return clusterId;
}

async function confirm(target: string, { json }: RecoverFlags): Promise<boolean> {
  if (json || !process.stdin.isTTY) {
    throw new UsageError(
      `confirmation is required, but cannot be requested ${json ? 'with --json' : 'without a terminal'}. Pass --yes, or preview with --dry-run. Nothing was written`,
    );
  }
  return (
    (await askLine(`\nCreate a new cluster in ${printable(target)}? Type "yes" to continue: `)) === 'yes'
  );
}

function print(lines: readonly string[]): void {
  for (const line of lines) printLine(printable(line));
}
