// Accepts the loss of acknowledged entries on one stopped node, unless that could turn back its membership. [W18] [M11]
import { haveSameMembers, members } from '../../raft/quorum.ts';
import type { Configuration, NodeId } from '../../raft/types.ts';
import { joinPath } from '../files/file-system.ts';
import { type RepairOptions, repairLog } from '../log/log-repair.ts';
import { replaceLogs } from '../repair-cluster-logs.ts';
import type { SurvivingLog } from '../surviving-log.ts';

/** What a data directory records about its node outside the log. */
interface RecordedNode {
  nodeId: NodeId;
  founders: readonly NodeId[];
  members?: Configuration;
}

/**
 * The membership of a damaged log, compared with the one that the node recorded:
 * - `sole`: both name only this node.
 * - `kept`: both name the same members.
 * - `lost`: the lost entries changed the members.
 * - `unknown`: there is no record.
 */
export type SurvivingMembership = 'sole' | 'kept' | 'lost' | 'unknown';

export function survivingMembership(
  { configuration }: Pick<SurvivingLog, 'configuration'>,
  node: RecordedNode | null,
): SurvivingMembership {
  if (node?.members === undefined) return 'unknown';
  const surviving = configuration ?? { voters: node.founders, votersOutgoing: [], learners: [] };
  if (!haveSameMembers(surviving, node.members)) return 'lost';
  return String(members(surviving)) === String(node.nodeId) ? 'sole' : 'kept';
}

/** Lets the node vote without the entries that its log has lost. Returns false and changes nothing if it must not. */
export async function acceptLoss(
  options: Pick<RepairOptions, 'fs' | 'clock' | 'lock'>,
  log: SurvivingLog,
  node: RecordedNode | null,
): Promise<boolean> {
  const { fs, clock } = options;
  const { folder, snapshot, lostSnapshot, lastIndex, highestIndex } = log;
  const membership = survivingMembership(log, node);
  if (membership === 'lost' || node?.members === undefined) return false;
  if (membership === 'sole') {
    const merged = { ...log, fs };
    const lost = { from: lastIndex + 1, to: highestIndex };
    await replaceLogs([merged], { merged, lost, discarded: [] }, clock, node.members);
    return true;
  }
  // A new history would outvote a member that still has the entries, so the node only truncates its log.
  const point = { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 };
  await repairLog({ ...options, folder, snapshot: point, lostSnapshot, loseAcknowledged: true });
  // The next start would otherwise fetch what the damaged snapshots held before it votes. [W8]
  for (const { kind, file } of log.damage)
    if (kind === 'snapshotCorrupt')
      await fs.rename(joinPath(folder, file), joinPath(folder, `${file}.given-up`));
  await fs.syncFolder(folder);
  return true;
}
