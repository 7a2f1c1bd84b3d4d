// wal repair: removes an interrupted write from the end of a log. Removes acknowledged entries only when the user names them.
import type { Command } from 'commander';
import { readSurvivor, soleMemberConfiguration } from '../../../engine/node/disk/survivor.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { LAST_RESORT } from '../../../engine/protocol/control/last-resort.ts';
import { joinPath } from '../../../engine/storage/files/file-system.ts';
import { type Repair, repairLog } from '../../../engine/storage/log/log-repair.ts';
import { repairClusterLogs } from '../../../engine/storage/repair-cluster-logs.ts';
import type { RecoveryVerdict } from '../../../engine/storage/types.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import {
  damagedNames,
  inspectSnapshots,
  lostSnapshotPoint,
  type NodeFolder,
  requireLog,
  snapshotPoint,
  withNodeFolder,
} from './node-folder.ts';
import { type HalfOpenRange, indexRange, parseIndexRange, repairCommand } from './wal-range.ts';

interface RepairFlags {
  acceptLossOf?: HalfOpenRange;
  json?: true;
}

export function addWalRepair(wal: Command): void {
  wal
    .command('repair')
    .argument('<dir>', 'data directory of a stopped node')
    .description('truncate a torn tail, or accept the loss of entries that no node has')
    .option(
      '--accept-loss-of <first..last>',
      'accept the loss of exactly these acknowledged entries, so that the node can vote',
      parseIndexRange,
    )
    .option('--json', 'print the result as one line of JSON')
    .addHelpText(
      'after',
      `
Most damage needs no repair: when you start a damaged node, it fetches the lost entries from the leader and then votes
again. Accept a loss only if no other node has the entries. Without --accept-loss-of, this command only truncates a torn
tail; if acknowledged entries are missing, it prints their range and changes nothing.
Copy the data directory before you accept a loss. Do not put that copy back after the node has run again.
New revisions start above the lost ones. Restart the clients after a loss, because they may have seen the lost writes.

Examples:
  quorumlab wal repair data/n1
  quorumlab wal repair data/n1 --accept-loss-of 41..97

Exit codes:
  0  the log was repaired or needed no repair
  1  nothing was changed, because acknowledged entries would be lost or the node's vote history is lost
  2  the directory does not exist, contains no log, or is in use
  3  a disk read or write failed`,
    )
    .action(async (folder: string, flags: RepairFlags) => {
      const repair = await withNodeFolder(folder, (held) => carryOut(held, flags.acceptLossOf));
      if (flags.json) printJson(asJson(folder, repair));
      else for (const line of asLines(folder, repair, flags.acceptLossOf)) printLine(line);
      if (['refused', 'memoryLost'].includes(repair.outcome)) process.exitCode = CliExitCode.negative;
    });
}

/** The first call tells which acknowledged entries would be lost. The second removes them, if they are those accepted. */
async function carryOut(folder: NodeFolder, accepted: HalfOpenRange | undefined): Promise<Repair> {
  requireLog(folder);
  const { fs, path, lock, names } = folder;
  const snapshots = await inspectSnapshots(folder);
  const snapshot = snapshotPoint(snapshots);
  const lostSnapshot = lostSnapshotPoint(damagedNames(names, snapshots));
  const of = { fs, folder: path, clock: PROCESS_CLOCK, lock, snapshot, lostSnapshot };
  const careful = await repairLog({ ...of, loseAcknowledged: false });
  const damaged = snapshots.flatMap(({ name, problem }): RecoveryVerdict[] => {
    if (problem === null) return [];
    const message = `${name}: ${problem.message}. The node will start from another snapshot and the log`;
    return [{ kind: 'snapshotCorrupt', file: name, offsetBytes: problem.offsetBytes, lostBytes: 0, message }];
  });
  if (careful.outcome === 'sound' && damaged.length > 0) return { outcome: 'harmless', verdicts: damaged };
  if (careful.outcome !== 'refused' || accepted === undefined) return careful;
  if (accepted.from !== careful.lost.from || accepted.to !== careful.lost.to) return careful;
  const alone = soleMemberConfiguration(await readSurvivor(fs, path));
  if (alone !== null) {
    await repairClusterLogs([{ fs, folder: path }], PROCESS_CLOCK, alone);
    return { ...careful, outcome: 'repaired' };
  }
  // A new history would outvote a member that still has the entries, so the node only truncates its log.
  const repaired = await repairLog({ ...of, loseAcknowledged: true });
  // The next start would go by the damaged snapshots as well, and fetch what they held before it votes. [W8]
  for (const name of damagedNames(names, snapshots))
    await fs.rename(joinPath(path, name), joinPath(path, `${name}.given-up`));
  await fs.syncFolder(path);
  return repaired;
}

function asJson(folder: string, repair: Repair): object {
  if (repair.outcome === 'sound') return { folder, outcome: 'sound', lost: null, findings: [] };
  const { outcome, verdicts } = repair;
  const lost = 'lost' in repair ? repair.lost : { from: 0, to: 0 };
  const isLoss = lost.to > lost.from;
  return {
    folder,
    outcome,
    lost: isLoss ? indexRange(lost) : null,
    ...(outcome === 'refused' ? { flag: `--accept-loss-of ${indexRange(lost)}` } : {}),
    findings: verdicts.map(({ kind, file, offsetBytes, lostBytes, message }) => ({
      kind,
      file,
      offsetBytes,
      lostBytes,
      message,
    })),
  };
}

const NO_MORE_THAN_NEEDED = `Repair one node, then start all nodes. Repair another only if no leader is elected. A majority of repaired
nodes can outvote a node that still has the entries, which loses them permanently.`;

function asLines(folder: string, repair: Repair, accepted: HalfOpenRange | undefined): string[] {
  if (repair.outcome === 'sound') return [`${folder}: ${pc.green('intact')}, nothing to repair`];
  const said = repair.verdicts.map(({ message }) => `  ${message}`);
  if (repair.outcome === 'harmless') {
    return [
      `${folder}: ${pc.green('nothing to repair')}, the damage is harmless`,
      ...said,
      'The node can start and vote normally. The damaged part remains until the log is compacted after a later snapshot.',
    ];
  }
  if (repair.outcome === 'memoryLost') {
    return [
      `${folder}: ${pc.red('not repaired')}, nothing was changed`,
      ...said,
      'Start the node without a repair. It votes again after it has contacted every other node and caught up.',
      `This requires a majority with intact data. If there is none, ${LAST_RESORT}.`,
      'In a single-node cluster, run "quorumlab recover" instead.',
    ];
  }
  const { lost } = repair;
  if (repair.outcome === 'refused') {
    const range = indexRange(lost);
    const differs =
      accepted === undefined
        ? []
        : [`You accepted the loss of ${indexRange(accepted)}, but the missing entries are ${range}.`];
    return [
      `${folder}: ${pc.red('not repaired')}, nothing was changed`,
      ...said,
      `Entries ${range} may have been acknowledged by this node and are missing.`,
      ...differs,
      'Start the node without a repair: it fetches these entries from the leader before it votes. Accept the loss only if',
      'no other node has them, or if no leader can be elected without this node:',
      `  ${repairCommand(folder, lost)}`,
      pc.yellow(NO_MORE_THAN_NEEDED),
    ];
  }
  const lines = [`${folder}: ${pc.green('repaired')}`, ...said];
  if (lost.to > lost.from) {
    lines.push(
      pc.yellow(
        `Entries ${indexRange(lost)} were discarded. This node will vote without them, and new revisions start above ${lost.to - 1}.`,
      ),
      pc.yellow(NO_MORE_THAN_NEEDED),
    );
  }
  return lines;
}
