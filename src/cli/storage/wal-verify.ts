// wal verify: tells what the node would find in its folder at its next start. Changes nothing.
import type { Command } from 'commander';
import { readSurvivor } from '../../../engine/node/disk/survivor.ts';
import { shellWord } from '../../../engine/protocol/bytes/shell-word.ts';
import { isOnlyVoter } from '../../../engine/raft/quorum.ts';
import {
  type InspectedRecord,
  inspectLog,
  type LogVerification,
  verifyLog,
} from '../../../engine/storage/log/log-inspect.ts';
import { survivingMembership } from '../../../engine/storage/repair/accept-loss.ts';
import type { RecoveryVerdict } from '../../../engine/storage/types.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import {
  damagedNames,
  type InspectedSnapshot,
  inspectSnapshots,
  lostSnapshotPoint,
  type NodeFolder,
  requireLog,
  snapshotPoint,
  withNodeFolder,
} from './node-folder.ts';
import { badMembers, recordLines } from './record-text.ts';
import { indexRange, repairCommand } from './wal-range.ts';

type BadRecord = Extract<InspectedRecord, { kind: 'bad' }>;

/** What recovery would report, and the damaged record that it is about. */
interface Finding {
  verdict: RecoveryVerdict;
  bad: BadRecord | null;
}

interface Verification {
  log: LogVerification;
  findings: Finding[];
  snapshots: InspectedSnapshot[];
  /** `tornTail`: the only damage is an interrupted last write. [W7] */
  verdict: 'sound' | 'tornTail' | 'damaged';
  /** Entries that are missing although they may have been acknowledged. `to` is the first index after them. */
  missing: { from: number; to: number } | null;
  /** The command that restores the service if the node has lost data and is the only voter. */
  remedy: 'wal repair' | 'recover' | null;
}

export function addWalVerify(wal: Command): void {
  wal
    .command('verify')
    .argument('<dir>', 'data directory of a stopped node')
    .description('verify every log record and snapshot without changing them')
    .option('--json', 'print the verdict as one line of JSON')
    .addHelpText(
      'after',
      `
This command runs the checks that a node runs at startup. A torn tail is a last write that lacks its end or some
sectors, as after a crash. The node truncates it at its next start. Any other invalid record is damage, even a flipped
bit in the last write: unless a snapshot covers it, the node keeps the entries before it, and does not vote until it has
fetched the rest from the leader. A cluster of one needs "quorumlab wal repair" instead.

Examples:
  quorumlab wal verify data/n1
  quorumlab wal verify data/n1 --json | jq .verdict

Exit codes:
  0  the data is intact, except possibly for a torn tail
  1  the data is damaged, or acknowledged entries are missing
  2  the directory does not exist, contains no log, or is in use
  3  a disk read failed`,
    )
    .action(async (folder: string, flags: { json?: true }) => {
      const verification = await withNodeFolder(folder, verify);
      if (flags.json) printJson(asJson(folder, verification));
      else for (const line of asLines(folder, verification)) printLine(line);
      if (verification.verdict === 'damaged') process.exitCode = CliExitCode.negative;
    });
}

async function verify(folder: NodeFolder): Promise<Verification> {
  requireLog(folder);
  const snapshots = await inspectSnapshots(folder);
  const lost = lostSnapshotPoint(damagedNames(folder.names, snapshots));
  const log = await verifyLog(folder.fs, folder.path, snapshotPoint(snapshots), lost);
  const findings = await findBytes(folder, log.verdicts);
  const isMissing = log.lastDurableIndexKnown > log.lastIndex;
  const isDamaged =
    isMissing ||
    log.verdicts.some(({ kind }) => kind !== 'tornTail') ||
    snapshots.some(({ problem }) => problem !== null);
  const verdict = isDamaged ? 'damaged' : log.verdicts.length > 0 ? 'tornTail' : 'sound';
  const missing = isMissing ? { from: log.lastIndex + 1, to: log.lastDurableIndexKnown + 1 } : null;
  const hasLostMemory = log.verdicts.some(({ kind }) => kind === 'memoryLost');
  const remedy = isMissing || hasLostMemory ? await findRemedy(folder, hasLostMemory) : null;
  return { log, findings, snapshots, verdict, missing, remedy };
}

/** Uses the recorded members, because a damaged log can name members that have been removed since. [M11] */
async function findRemedy(folder: NodeFolder, hasLostMemory: boolean): Promise<Verification['remedy']> {
  const survivor = await readSurvivor(folder.fs, folder.path);
  const { owner } = survivor;
  if (owner?.members === undefined || !isOnlyVoter(owner.members, owner.nodeId)) return null;
  return hasLostMemory || survivingMembership(survivor, owner) === 'lost' ? 'recover' : 'wal repair';
}

/** Finds the damaged record for each verdict: the first one in the same file at or after its offset. */
async function findBytes(folder: NodeFolder, verdicts: readonly RecoveryVerdict[]): Promise<Finding[]> {
  const findings = verdicts.map((verdict): Finding => ({ verdict, bad: null }));
  if (findings.length === 0) return findings;
  for await (const record of inspectLog(folder.fs, folder.path)) {
    if (record.kind !== 'bad') continue;
    const finding = findings.find(
      ({ verdict, bad }) =>
        bad === null && verdict.file === record.file && record.offsetBytes >= verdict.offsetBytes,
    );
    // Copied, because `bytes` is a view that would keep the whole segment in memory.
    if (finding !== undefined) finding.bad = { ...record, bytes: record.bytes.slice() };
  }
  return findings;
}

function asJson(folder: string, { log, findings, snapshots, verdict, missing }: Verification): object {
  return {
    folder,
    verdict,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    missing: missing === null ? null : indexRange(missing),
    ...log.hardState,
    segments: log.segments,
    findings: findings.map(({ verdict: { kind, file, offsetBytes, lostBytes, message }, bad }) => ({
      kind,
      file,
      offsetBytes,
      lostBytes,
      message,
      bad:
        bad === null
          ? null
          : { offsetBytes: bad.offsetBytes, lengthBytes: bad.lengthBytes, ...badMembers(bad) },
    })),
    snapshots: snapshots.map(({ name, identity, sizeBytes, problem }) => ({
      name,
      lastIncludedIndex: identity?.lastIncludedIndex ?? null,
      sizeBytes,
      problem,
    })),
  };
}

function asLines(folder: string, verification: Verification): string[] {
  const { log, findings, snapshots, verdict } = verification;
  const { currentTerm, votedFor, commitIndex } = log.hardState;
  const count = log.lastIndex - log.firstIndex + 1;
  const entries = count <= 0 ? 'no entries' : `entries ${log.firstIndex} to ${log.lastIndex}`;
  const lines = [
    `${folder}: ${headline(verdict)}`,
    `  log       ${entries} in ${log.segments} ${log.segments === 1 ? 'segment' : 'segments'}`,
    `  state     term ${currentTerm}, ${votedFor === 0 ? 'no vote' : `voted for n${votedFor}`}, commit index at least ${commitIndex}`,
    ...snapshots.map(
      ({ name, problem }) => `  snapshot  ${name}${problem === null ? '' : pc.red(`: ${problem.message}`)}`,
    ),
  ];
  for (const finding of findings) {
    lines.push('', `At startup, the node would report: ${finding.verdict.message}`);
    if (finding.bad !== null) lines.push(...recordLines(finding.bad));
  }
  if (verdict === 'tornTail')
    lines.push(
      '',
      `The node truncates the torn tail at its next start. To truncate it now, run: ${repairCommand(folder)}`,
    );
  return [...lines, ...adviceOnLoss(folder, verification)];
}

function adviceOnLoss(folder: string, { missing, remedy }: Verification): string[] {
  const loss =
    missing === null
      ? []
      : [`Entries ${indexRange(missing)} may have been acknowledged by this node and are missing.`];
  if (remedy === 'recover') {
    return [
      '',
      ...loss,
      'This node is the only voter, so it cannot catch up. To create a new cluster from the remaining data, run:',
      `  quorumlab recover ${shellWord(folder, process.platform === 'win32')} --to NEW_DIR`,
    ];
  }
  if (missing === null) return [];
  const advice =
    remedy === 'wal repair'
      ? [
          'This node is the only voter, so it cannot fetch them. To continue without them, copy the directory and run:',
          `  ${repairCommand(folder, missing)}`,
        ]
      : ['Start the node without a repair: it fetches them from the leader before it votes.'];
  return ['', ...loss, ...advice];
}

function headline(verdict: Verification['verdict']): string {
  if (verdict === 'damaged') return pc.red('damaged');
  return verdict === 'sound' ? pc.green('intact') : `${pc.green('intact')}, with a torn tail`;
}
