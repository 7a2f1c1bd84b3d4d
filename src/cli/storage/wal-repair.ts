// wal repair: removes an interrupted write from the end of a log. Removes acknowledged entries only when the user names them.
import type { Command } from 'commander';
import { readSurvivor } from '../../../engine/node/disk/survivor.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { LAST_RESORT } from '../../../engine/protocol/control/last-resort.ts';
import { type Repair as LogRepair, repairLog } from '../../../engine/storage/log/log-repair.ts';
import {
  acceptLoss,
  type SurvivingMembership,
  survivingMembership,
} from '../../../engine/storage/repair/accept-loss.ts';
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

type Repair =
  | (LogRepair & { membership?: SurvivingMembership })
  /** Nothing was changed, because the missing entries may have changed the members. [M11] */
  | {
      outcome: 'membershipLost';
      verdicts: RecoveryVerdict[];
      lost: HalfOpenRange;
      membership: SurvivingMembership;
    };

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
tail; if acknowledged entries are missing, it prints their range and changes nothing. It never accepts the loss of a
membership change; use "quorumlab recover" in that case.
Copy the data directory before you accept a loss. Do not put that copy back after the node has run again.
New revisions start above the lost ones. Restart the clients after a loss, because they may have seen the lost writes.

Examples:
  quorumlab wal repair data/n1
  quorumlab wal repair data/n1 --accept-loss-of 41..97

Exit codes:
  0  the log was repaired or needed no repair
  1  nothing was changed, because acknowledged entries would be lost, or the node's votes or members are lost
  2  the directory does not exist, contains no log, or is in use
  3  a disk read or write failed`,
    )
    .action(async (folder: string, flags: RepairFlags) => {
      const repair = await withNodeFolder(folder, (held) => carryOut(held, flags.acceptLossOf));
      if (flags.json) printJson(asJson(folder, repair));
      else for (const line of asLines(folder, repair, flags.acceptLossOf)) printLine(line);
      if (['refused', 'memoryLost', 'membershipLost'].includes(repair.outcome))
        process.exitCode = CliExitCode.negative;
    });
}

/** Finds the acknowledged entries that are missing, and discards them if they are exactly the accepted ones. */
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
  if (careful.outcome !== 'refused') return careful;
  const survivor = await readSurvivor(fs, path);
  const membership = survivingMembership(survivor, survivor.owner);
  const isAccepted = accepted?.from === careful.lost.from && accepted.to === careful.lost.to;
  if (isAccepted && (await acceptLoss(of, survivor, survivor.owner)))
    return { ...careful, outcome: 'repaired', membership };
  const mayAccept = membership === 'sole' || membership === 'kept';
  return { ...careful, outcome: mayAccept ? 'refused' : 'membershipLost', membership };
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
  const { lost, membership } = repair;
  const missing = `Entries ${indexRange(lost)} may have been acknowledged by this node and are missing.`;
  const unchanged = [`${folder}: ${pc.red('not repaired')}, nothing was changed`, ...said, missing];
  if (repair.outcome === 'membershipLost') {
    return [
      ...unchanged,
      membership === 'lost'
        ? 'They changed the membership. Without them, this node would count majorities among the wrong members.'
        : 'They may have changed the membership, and node.json does not record the members.',
      'Start the node without a repair: it fetches the entries from the leader before it votes. If no leader can be elected,',
      'stop all nodes and merge their directories with "quorumlab recover".',
    ];
  }
  const warning = membership === 'sole' ? [] : [pc.yellow(NO_MORE_THAN_NEEDED)];
  if (repair.outcome === 'refused') {
    const range = indexRange(lost);
    const differs =
      accepted === undefined
        ? []
        : [`You accepted the loss of ${indexRange(accepted)}, but the missing entries are ${range}.`];
    const advice =
      membership === 'sole'
        ? [
            'This node is the only member, so it cannot fetch them. To continue without them, copy the directory and run:',
          ]
        : [
            'Start the node without a repair: it fetches these entries from the leader before it votes. Accept the loss only if',
            'no other node has them, or if no leader can be elected without this node:',
          ];
    return [...unchanged, ...differs, ...advice, `  ${repairCommand(folder, lost)}`, ...warning];
  }
  const lines = [`${folder}: ${pc.green('repaired')}`, ...said];
  if (lost.to > lost.from) {
    lines.push(
      pc.yellow(
        `Entries ${indexRange(lost)} were discarded. This node will vote without them, and new revisions start above ${lost.to - 1}.`,
      ),
      ...warning,
    );
  }
  return lines;
}
