// wal repair: removes an interrupted write from the end of a log. Removes acknowledged entries only when the user names them.
import type { Command } from 'commander';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { LAST_RESORT } from '../../../engine/protocol/control/last-resort.ts';
import { joinPath } from '../../../engine/replica/storage/files/file-system.ts';
import { type Repair, repairLog } from '../../../engine/replica/storage/log/log-repair.ts';
import type { RecoveryVerdict } from '../../../engine/replica/storage/types.ts';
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
    .argument('<folder>', 'of a stopped node')
    .description('cut a torn tail; give up lost entries when nobody has them any more')
    .option(
      '--accept-loss-of <first..last>',
      'give up exactly these acknowledged entries, and let the node vote without them',
      parseIndexRange,
    )
    .option('--json', 'print what was done as one line of JSON')
    .addHelpText(
      'after',
      `
Most damage needs no repair: a damaged node that is started as it is refetches what it lost from the others, and
votes again once it has it. Only when no other node has those entries is giving them up the way on. Then this
refuses first, names the entries, and wants to hear them back. What it takes out of the log stays beside it as
….bad.

Examples:
  quorumlab wal repair data/n1
  quorumlab wal repair data/n1 --accept-loss-of 41..97

Exit codes:
  0  repaired, or there was nothing to repair
  1  refused, and nothing was touched: it would lose acknowledged entries, or the node's votes are lost
  2  no such folder, no log in it, or a process has it; nothing was done
  3  the disk does not let itself be read or written`,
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
    const message = `${name}: ${problem.message}. The next start goes by another one and the log`;
    return [{ kind: 'snapshotCorrupt', file: name, offsetBytes: problem.offsetBytes, lostBytes: 0, message }];
  });
  if (careful.outcome === 'sound' && damaged.length > 0) return { outcome: 'harmless', verdicts: damaged };
  if (careful.outcome !== 'refused' || accepted === undefined) return careful;
  if (accepted.from !== careful.lost.from || accepted.to !== careful.lost.to) return careful;
  const repaired = await repairLog({ ...of, loseAcknowledged: true });
  // The next start would go by the damaged snapshots as well, and fetch what they held before it votes. [W8]
  for (const name of damagedNames(names, snapshots))
    await fs.rename(joinPath(path, name), joinPath(path, `${name}.given-up`));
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

const NO_MORE_THAN_NEEDED = `Repair one node, start all, and repair another only if nobody is elected: repaired nodes that are a
majority can outvote the one that still has those entries, and then they are lost.`;

function asLines(folder: string, repair: Repair, accepted: HalfOpenRange | undefined): string[] {
  if (repair.outcome === 'sound') return [`${folder}: ${pc.green('sound')}, nothing to repair`];
  const said = repair.verdicts.map(({ message }) => `  ${message}`);
  if (repair.outcome === 'harmless') {
    return [
      `${folder}: ${pc.green('nothing to repair')}, though it is damaged`,
      ...said,
      'The node starts and votes as ever. The damaged part stays until the log is cut behind a later snapshot.',
    ];
  }
  if (repair.outcome === 'memoryLost') {
    return [
      `${folder}: ${pc.red('refused')}, nothing was touched`,
      ...said,
      'Start the node as it is: it votes again when it has heard every other node and caught up.',
      `That takes a majority that has its memory: without one, ${LAST_RESORT}.`,
      'If it is the only one, it says at its start how to go on with what is left.',
    ];
  }
  const { lost } = repair;
  if (repair.outcome === 'refused') {
    const range = indexRange(lost);
    const differs =
      accepted === undefined ? [] : [`You accepted ${indexRange(accepted)}; what is missing is ${range}.`];
    return [
      `${folder}: ${pc.red('refused')}, nothing was touched`,
      ...said,
      `Entries ${range} may have been acknowledged by this node and are missing.`,
      ...differs,
      'Start the node as it is: it does not vote before it has refetched them from the others. Only if no other',
      'node has them any more, or none can be elected without this one, give them up by name:',
      `  ${repairCommand(folder, lost)}`,
      pc.yellow(NO_MORE_THAN_NEEDED),
    ];
  }
  const lines = [`${folder}: ${pc.green('repaired')}`, ...said];
  if (lost.to > lost.from) {
    lines.push(
      pc.yellow(
        `Entries ${indexRange(lost)} are given up: the log ends at ${lost.from - 1}, and this node votes without them.`,
      ),
      pc.yellow(NO_MORE_THAN_NEEDED),
    );
  }
  return lines;
}
