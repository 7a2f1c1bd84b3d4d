// snapshot inspect: checks the snapshots of a stopped node, and tells what they contain.
import type { Command } from 'commander';
import { joinPath, readInto } from '../../../engine/storage/files/file-system.ts';
import { hexView } from '../../../engine/storage/log/log-inspect.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import {
  fileOf,
  type InspectedSnapshot,
  inspectOneSnapshot,
  inspectSnapshots,
  type NodeFolder,
  withNodeFolder,
} from './node-folder.ts';

/** `badBytes`: the first bytes of the damage; null when there is none. */
interface ShownSnapshot extends InspectedSnapshot {
  badBytes: Uint8Array | null;
}

const BAD_BYTES_SHOWN = 128;

export function addSnapshot(program: Command): void {
  const snapshot = program
    .command('snapshot')
    .description("inspect a stopped node's snapshots")
    .addHelpText('after', '\nExample:\n  quorumlab snapshot inspect data/n1');
  snapshot
    .command('inspect')
    .argument('<path>', "a stopped node's data directory, or one snapshot file in it")
    .description('verify each block of a snapshot and print its metadata')
    .option('--json', 'print one line of JSON per snapshot')
    .addHelpText(
      'after',
      `
For a directory, all snapshots are listed, newest first. If the newest snapshot is damaged, a node starts from the
previous one or receives a new one from the leader.

Examples:
  quorumlab snapshot inspect data/n1
  quorumlab snapshot inspect data/n1/snapshot-000000000100-000000000003.snap
  quorumlab snapshot inspect data/n1 --json | jq .lastIncludedIndex

Exit codes:
  0  all snapshots are intact
  1  a snapshot is damaged; the output shows where
  2  no snapshot was found, or the directory is in use
  3  a disk read failed`,
    )
    .action(async (path: string, flags: { json?: true }) => {
      const file = await fileOf(path);
      const shown = await withNodeFolder(file?.folder ?? path, (held) => inspect(held, file?.name ?? null));
      for (const each of shown) {
        if (flags.json) printJson(asJson(each));
        else for (const line of asLines(each)) printLine(line);
      }
      if (shown.some(({ problem }) => problem !== null)) process.exitCode = CliExitCode.negative;
    });
}

async function inspect(folder: NodeFolder, name: string | null): Promise<ShownSnapshot[]> {
  const found = name === null ? await inspectSnapshots(folder) : [await inspectOneSnapshot(folder, name)];
  if (found.length === 0) throw new UsageError(`${folder.shown} contains no snapshot (snapshot-….snap)`);
  const shown: ShownSnapshot[] = [];
  for (const each of found) {
    const badBytes =
      each.problem === null
        ? null
        : await readInto(
            folder.fs,
            joinPath(folder.path, each.name),
            new Uint8Array(BAD_BYTES_SHOWN),
            each.problem.offsetBytes,
          );
    shown.push({ ...each, badBytes });
  }
  return shown;
}

function asJson({
  name,
  identity,
  sizeBytes,
  dataBlocks,
  dataBytes,
  problem,
  badBytes,
}: ShownSnapshot): object {
  return {
    file: name,
    sound: problem === null,
    lastIncludedIndex: identity?.lastIncludedIndex ?? null,
    lastIncludedTerm: identity?.lastIncludedTerm ?? null,
    configuration: identity?.configuration ?? null,
    sizeBytes,
    dataBlocks,
    dataBytes,
    problem: problem === null ? null : { ...problem, hex: Buffer.from(badBytes ?? []).toString('hex') },
  };
}

function asLines({
  name,
  identity,
  sizeBytes,
  dataBlocks,
  dataBytes,
  problem,
  badBytes,
}: ShownSnapshot): string[] {
  const lines = [`${name}: ${problem === null ? pc.green('intact') : pc.red('damaged')}`];
  if (identity !== null) {
    const { voters, votersOutgoing, learners } = identity.configuration;
    lines.push(
      `  covers      entries up to ${identity.lastIncludedIndex}, term ${identity.lastIncludedTerm}`,
    );
    lines.push(
      `  members     ${[membersOf('voters', voters), membersOf('outgoing', votersOutgoing), membersOf('learners', learners)].filter((text) => text !== '').join('; ')}`,
    );
  }
  const before = problem === null ? '' : ' before the damage';
  lines.push(
    `  data        ${dataBytes} bytes in ${dataBlocks} blocks${before}; file size ${sizeBytes} bytes`,
  );
  if (problem !== null) {
    lines.push(`  ${pc.red(problem.message)}`);
    for (const line of hexView(badBytes ?? new Uint8Array(0), problem.offsetBytes)) lines.push(`    ${line}`);
  }
  return lines;
}

function membersOf(title: string, ids: readonly number[]): string {
  return ids.length === 0 ? '' : `${title} ${ids.map((id) => `n${id}`).join(', ')}`;
}
