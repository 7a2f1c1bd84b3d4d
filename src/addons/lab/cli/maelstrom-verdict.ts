// Checks the recording of a run of Maelstrom nodes and decides the verdict.
import { createReadStream } from 'node:fs';
import { counted } from '../../../analysis/model/counted.ts';
import { TapeParser } from '../../../analysis/recording/reader.ts';
import { TapeError } from '../../../analysis/recording/recording-error.ts';
import { readLines } from '../../../backend/read-lines.ts';
import { diagnose } from '../../../checkers/diagnosis/diagnose.ts';
import type { Diagnosis } from '../../../checkers/diagnosis/diagnosis.ts';
import { judgeTape, type TapeVerdict } from '../../../checkers/recording/check-recording.ts';
import { type Finding, type Hint, RULE_TEXTS, type Rule } from '../../../checkers/recording/rules.ts';
import { readRecords } from '../../../cli/recordings/read-records.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import type { Notice } from '../maelstrom/types.ts';

/** After such a notice, the run or its recording is incomplete. */
const PROBLEM_KINDS: readonly Notice['kind'][] = ['stopped', 'unpairedReply', 'recordingEnded'];
/** Such a notice explains why no write succeeded. */
const CLIENT_PROBLEM_KINDS: readonly Notice['kind'][] = ['unpairedClientReply', 'missingN0'];

interface Checked extends TapeVerdict {
  /** The time of the first restart. */
  wipedAt: number | undefined;
  diagnosis: Diagnosis | null;
}

type Titled<Found> = Found & { title: string; section: string | null };

export interface MaelstromReport {
  /** `failed`: a node stopped by itself after the start. */
  verdict: 'ok' | 'violation' | 'failed' | 'undecided';
  isInterrupted: boolean;
  nodes: number;
  /** The number of Raft's calls. */
  calls: number;
  operations: { ok: number; fail: number; info: number };
  /** The earliest first. */
  findings: Titled<Finding>[];
  hints: Titled<Hint>[];
  /** Why the clients made no progress. With it, the verdict is not `ok`. */
  diagnosis: Diagnosis | null;
  notSeen: readonly Rule[];
  readAs: string | null;
  /** Sentences that do not affect the verdict. */
  notices: string[];
  /** Sentences about whatever prevented a complete check. With any of them, the verdict is not `ok`. */
  problems: string[];
  recording: string;
  /** The directory of the nodes' logs. */
  logs: string;
}

/** The cluster must be closed. */
export async function checkRun(cluster: MaelstromCluster, isInterrupted: boolean): Promise<MaelstromReport> {
  const { interpretation, counts, hasStarted } = cluster;
  const checked = await checkRecording(cluster.recordingPath);
  const {
    findings = [],
    hints = [],
    notSeen = [],
    wipedAt,
    diagnosis: stall = null,
  } = typeof checked === 'string' ? {} : checked;
  const hasStopped = cluster.notices.some(({ kind }) => kind === 'stopped');
  const problemKinds = [
    ...PROBLEM_KINDS,
    ...(counts.writes === 0 && !hasStopped ? CLIENT_PROBLEM_KINDS : []),
  ];
  const messages = (isProblem: boolean) =>
    cluster.notices
      .filter(({ kind }) => problemKinds.includes(kind) === isProblem)
      .map(({ message }) => message);
  const problems = [...messages(true), ...interpretation.problems];
  if (typeof checked === 'string') problems.push(checked);
  else if (problems.length === 0) problems.push(...(checked.problems ?? []));
  // Otherwise, the chain could blame a step that was only misread, or that a stopped node could not take.
  const isUnderstood = problems.length === 0;
  if (typeof checked !== 'string' && hasStarted && !hasStopped && !isInterrupted)
    problems.push(...gapsOf(cluster, checked, isUnderstood));
  const notices = [...interpretation.notices, ...messages(false)];
  if (wipedAt !== undefined && findings.some(({ at = wipedAt }) => at >= wipedAt))
    notices.push(
      `A node lost its disk in a restart at ${(wipedAt / 1000).toFixed(3)} s. Raft does not tolerate that, so a later violation may not be a bug.`,
    );
  const diagnosis = isUnderstood ? stall : null;
  let verdict: MaelstromReport['verdict'] = 'ok';
  if (findings.length > 0) verdict = 'violation';
  else if (hasStarted && hasStopped) verdict = 'failed';
  else if (!hasStarted || isInterrupted || problems.length > 0 || stall !== null) verdict = 'undecided';
  return {
    verdict,
    isInterrupted,
    nodes: cluster.nodeIds.length,
    calls: interpretation.raftCalls,
    operations: { ok: counts.ok, fail: counts.fail, info: counts.info },
    findings: findings.map((finding) => ({ ...finding, ...RULE_TEXTS[finding.rule] })),
    hints: hints.map((hint) => ({ ...hint, ...RULE_TEXTS[hint.rule] })),
    diagnosis,
    notSeen,
    readAs: interpretation.raftCalls > 0 ? interpretation.summary : null,
    notices,
    problems,
    recording: cluster.recordingPath,
    logs: cluster.directory,
  };
}

/** Reads the file, so that the findings equal those of `recording check`. Returns the cause if that fails. */
async function checkRecording(path: string): Promise<Checked | string> {
  try {
    const rows = readLines(createReadStream(path), 'recording');
    const tape = await readRecords(rows, new TapeParser());
    const wipedAt = tape.lines.find(({ line }) => line.life === 'wiped')?.line.t;
    const verdict = judgeTape(tape);
    const diagnosis = diagnose(tape.header, tape.lines, verdict.findings);
    return { ...verdict, diagnosis, wipedAt };
  } catch (error) {
    if (!(error instanceof TapeError) && (error as NodeJS.ErrnoException).code === undefined) throw error;
    return `The recording ${path} cannot be checked: ${(error as Error).message}`;
  }
}

/** Explains why a run that reached its end proves too little. */
function gapsOf(
  cluster: MaelstromCluster,
  { verdict, reason, notSeen, diagnosis }: Checked,
  isUnderstood: boolean,
): string[] {
  const { counts, interpretation, nodeIds, silentNodes, directory } = cluster;
  const gaps: string[] = [];
  if (silentNodes.length > 0)
    gaps.push(
      `${silentNodes.map(cluster.nameOf).join(', ')} had stopped responding by the end of the run. Look for a deadlock near the end of the logs in ${directory}.`,
    );
  if (nodeIds.length > 1 && interpretation.raftCalls === 0 && interpretation.problems.length === 0)
    gaps.push(
      'No Raft message was recognized, so the rules of Raft were not checked. The nodes must exchange request_vote and append_entries messages with a term. If they had no time for an election, run them longer.',
    );
  else if (
    nodeIds.length > 1 &&
    counts.writes > 0 &&
    isUnderstood &&
    notSeen.includes('commitWithoutMajority')
  )
    gaps.push(
      'No acknowledged AppendEntries with a previous index and a commit index was recorded, so replication was not checked.',
    );
  const total = counts.ok + counts.fail + counts.info;
  if (total === 0)
    gaps.push('No client operation was sent, so linearizability was not checked. Run with load.');
  else if (counts.writes === 0 && !isUnderstood)
    gaps.push(
      `No write succeeded in ${counted(total, 'client operation')}, so linearizability was not checked.`,
    );
  else if (counts.writes === 0)
    gaps.push(
      `No write succeeded in ${counted(total, 'client operation')}, so linearizability was not checked.${counts.lastError === null ? '' : ` The last failure was: ${counts.lastError}`}${diagnosis?.broken ? '' : '\nCheck in the logs that a leader is elected and replies to clients, or try a longer run with --faults none.'}`,
    );
  if (gaps.length === 0 && isUnderstood && verdict === 'undecided')
    gaps.push(`The check is undecided: ${reason}. Try a lower --rate or a shorter run.`);
  return gaps;
}
