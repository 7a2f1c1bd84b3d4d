// The title and the labels of a write's drawing.

import type { TypedWrite } from '../../../analysis/model/typed-write.ts';
import type { WriteLabels } from '../../../drawings/diagram/write-diagram.ts';
import { isSyncSkipped, type WriteProgress } from '../../../drawings/write/write-progress.ts';
import { isSlowFsync, majorityOf, type Stage } from '../../../drawings/write/write-stages.ts';
import { killPointClause } from '../../../shared/action-text.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count, listed, milliseconds } from '../../model/text/format.ts';
import { inlineText } from '../../model/text/keys.ts';
import { obstacleText } from './election-text.ts';

const ERRORS: Readonly<Record<string, string>> = {
  NOT_LEADER: 'not the leader',
  UNAVAILABLE: 'unavailable',
  NO_SPACE: 'the disk is full',
  TIMEOUT: 'timed out',
};
const OUTCOMES = { acknowledged: 'OK', failed: 'Failed', unknown: 'No reply' };
const OTHER_FATES = {
  replaced: 'never committed',
  committed: 'also committed, but the write applies once',
  lost: 'was committed and then lost',
  pending: 'is not known to be committed',
};

function commandText({ command, key, keyCount, value }: TypedWrite): string {
  if (keyCount > 1) return `${command} of ${count(keyCount)} keys`;
  return [command, key, (command === 'set' && value) || ''].filter(Boolean).map(inlineText).join(' ');
}

export function writeTitle({ state, write, entry, commit, lanes }: WriteProgress): string {
  if (entry === null) return write === null ? '' : titleWithoutEntry(write);
  const index = count(entry.index);
  const subject = (verb: string): string =>
    write === null ? `Entry ${index}` : `${commandText(write)} ${verb} entry ${index}. It`;
  if (state === 'lost') {
    const evidence =
      entry.fate === 'replaced' ? 'another entry took its index' : 'a later leader does not have it';
    return `${subject('became')} was committed and then lost: ${evidence}.`;
  }
  if (commit !== null) {
    const evidence = hasFalseMajority({ commit, lanes }) ? 'reported it as durable' : 'it on disk';
    return `${subject('became')} committed once ${listed(commit.disks.map(nodeName))} had ${evidence}.`;
  }
  if (state === 'committed') return `${subject('became')} is committed, but some times are missing.`;
  if (state === 'replaced') return `${subject('was')} never committed: another entry took its index.`;
  if (state === 'unknown') return `${subject('is')} may still commit, so the outcome is unknown.`;
  if (entry.voters.length === 0) return `${subject('is')} is not known to be committed.`;
  const disks = lanes.filter(({ nodeId, isStored }) => isStored && entry.voters.includes(nodeId));
  const stored = `${subject('is')} is ${disks.some((lane) => lane.isSyncSkipped) ? 'reported as durable ' : ''}on`;
  const needed = majorityOf(entry.voters);
  return disks.length < needed
    ? `${stored} ${disks.length} of the ${needed} disks that it needs.`
    : `${stored} ${disks.length} disks, but no leader has counted a majority yet.`;
}

/** Returns whether the commit counted a node whose fsync was skipped. */
function hasFalseMajority(progress: Pick<WriteProgress, 'commit' | 'lanes'>): boolean {
  return progress.commit?.disks.some((nodeId) => isSyncSkipped(progress, nodeId)) ?? false;
}

function titleWithoutEntry(write: TypedWrite): string {
  const { outcome, sessionWait, isUntraced } = write;
  const command = commandText(write);
  if (outcome?.type === 'acknowledged') return `${command} is committed, but its times are missing.`;
  if (outcome?.type === 'unknown') {
    if (outcome.unanswered === undefined) return `The outcome of ${command} is unknown.`;
    const subject = write.attempts.length > 0 ? `A retry of ${command}` : command;
    return `${subject} received no reply, so the outcome is unknown.`;
  }
  if (outcome !== null && isUntraced) return `${command} failed: ${ERRORS[outcome.code] ?? outcome.code}.`;
  if (outcome !== null && sessionWait?.endedAt === null)
    return `No node accepted ${command}: no session could be opened.`;
  if (outcome !== null) return `No node accepted ${command}: ${ERRORS[outcome.code] ?? outcome.code}.`;
  if (sessionWait?.endedAt === null)
    return `${command} is waiting for a session, whose entry must commit first.`;
  return isUntraced ? `${command} is waiting for a reply.` : `No node has accepted ${command} yet.`;
}

/** Returns the sentences that follow the title. */
export function writeNotes({
  state,
  write,
  entry,
  other,
  lanes,
  obstacle,
  isGrowing,
}: WriteProgress): string {
  const notes = killPointNotes(write);
  const skipped = lanes.filter((lane) => lane.isSyncSkipped).map(({ nodeId }) => nodeName(nodeId));
  if (skipped.length > 0) notes.push(`No fsync had written it on ${listed(skipped)}.`);
  if (other !== null)
    notes.push(
      `Retried: entry ${count(other.index)}${other.index === entry?.index ? ` of term ${count(other.term)}` : ''} ${OTHER_FATES[other.isLost ? 'lost' : (other.fate ?? 'pending')]}.`,
    );
  if (write?.outcome?.type === 'unknown' && entry?.fate)
    notes.push(
      write.outcome.code === 'TIMEOUT'
        ? 'The client stopped waiting before it learned this.'
        : 'The client received no reply.',
    );
  if (state === 'replaced' && isGrowing) notes.push('The client is still trying.');
  if (write?.outcome?.type === 'acknowledged' && write.outcome.isUnchanged) notes.push('It changed nothing.');
  if (obstacle?.kind === 'noLeader') notes.push('There is no leader.');
  else if (obstacle?.kind === 'isolated') notes.push(`${nodeName(obstacle.nodeId)} cannot reach a majority.`);
  else if (obstacle) notes.push(`No quorum: ${obstacleText(obstacle)}.`);
  return notes.join(' ');
}

function killPointNotes(write: TypedWrite | null): string[] {
  return (write?.attempts ?? []).flatMap((attempt) => {
    if (attempt.type !== 'accepted' || attempt.killPoint === undefined) return [];
    const leader = attempt.nodeId === null ? 'The leader' : nodeName(attempt.nodeId);
    return `${leader} ${killPointClause({ point: attempt.killPoint, index: attempt.index })}.`;
  });
}

export function writeLabels(progress: WriteProgress, waitedSeconds: number): WriteLabels {
  const { write, entry, commit, stages, isGrowing } = progress;
  const now = waitedSeconds > 0 ? `now: waiting for ${waitedSeconds} s` : 'now';
  const outcome = write?.outcome;
  const result = outcome && ('isUnchanged' in outcome ? 'Reply' : OUTCOMES[outcome.type]);
  return {
    client: outcome ? `${result} after ${milliseconds(outcome.at - write.sentAt)}` : now,
    commit: `Committed: ${commit?.disks.length} of ${entry?.voters.length} ${hasFalseMajority(progress) ? 'reports' : 'disks'}`,
    stage: (stage) => stageTexts(stage, progress),
    role: ({ role, pastTerm }) =>
      pastTerm === undefined ? (role ?? '') : `leader in term ${count(pastTerm)}`,
    lane: ({ nodeId, fault, isStored }) => {
      if (fault === 'partitioned') return `partitioned from ${nodeName(entry?.leaderId ?? 0)}`;
      if (fault !== null) return fault;
      if (entry === null || stages.some(({ kind, from }) => kind === 'fsync' && from === nodeId)) return '';
      if (isStored) return isSyncSkipped(progress, nodeId) ? 'not written' : 'stored, time unknown';
      return isGrowing ? '' : 'no fsync reported';
    },
  };
}

function stageTexts(stage: Stage, progress: WriteProgress): string[] {
  const { write, commit, other, stages } = progress;
  const { kind, from, endAt, durationMs } = stage;
  if (kind === 'fsync' && isSyncSkipped(progress, from)) return ['fsync did not write', 'not written', 'lie'];
  if (kind === 'ack' && isSyncSkipped(progress, from)) return ['claims stored'];
  const time = durationMs === null ? '…' : milliseconds(durationMs);
  const code = write?.attempts.findLast((each) => each.type === 'rejected')?.code ?? '';
  const texts: Record<Stage['kind'], string[]> = {
    session: [`opening a session ${time}`, 'new session', 'session'],
    request: [other === null ? 'request' : 'retry'],
    rejection: [ERRORS[code] ?? code],
    forward: ['forwarded'],
    send: ['AppendEntries'],
    fsync: [`${isSlowFsync(stage, stages) ? 'slow ' : ''}fsync ${time}`, time, 'fsync'],
    ack: [commit !== null && endAt !== null && endAt > commit.at ? 'stored later' : 'stored'],
    commit: ['commit index'],
    apply: ['apply'],
    reply: ['reply'],
  };
  return texts[kind];
}
