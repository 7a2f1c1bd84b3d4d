// Derives the stages of one write from the times that the nodes and the client measured.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { TypedWrite } from '../../analysis/model/typed-write.ts';
import type { EntryHistory, LifeRow } from './entry-life.ts';

/** The ID of the client's lane. */
export const CLIENT: NodeId = -1;

/** A message between two lanes, or work on one lane. Times are in causal order, so they can differ from the measured ones. */
export interface Stage {
  kind:
    | 'session'
    | 'request'
    | 'rejection'
    | 'forward'
    | 'send'
    | 'fsync'
    | 'ack'
    | 'commit'
    | 'apply'
    | 'reply';
  from: NodeId;
  to: NodeId;
  startAt: number;
  /** Null if no end has been reported. */
  endAt: number | null;
  /** The measured duration, if both ends are known. */
  durationMs: number | null;
}

export interface TimedEntry {
  index: number;
  term: number;
  history: EntryHistory;
  /** The leader that appended the entry. Null if it is unknown. */
  leaderId: NodeId | null;
  /** Empty if the voters at that time are unknown. */
  voters: readonly NodeId[];
  fate: 'committed' | 'replaced' | undefined;
  /** The follower that forwarded the request. `learnedAt`: when it learned of the commit, perhaps from a later leader. */
  forwarder?: { nodeId: NodeId; learnedAt: LifeRow['sent']; hasLaterLeader: boolean } | undefined;
}

export interface WriteStages {
  stages: readonly Stage[];
  /** Null unless the stages contain the fsyncs of a majority. `disks` is the first majority that the leader counted. */
  commit: { at: number; disks: readonly NodeId[] } | null;
}

/** The least time between a cause and its effect. */
const STEP_MS = 0.001;
/** An fsync is slow if it takes both this long and this multiple of another node's. */
const SLOW = { msMin: 100, factor: 10 };

/** Returns no stage without a measured start. The clocks of processes differ, so the stage is moved after `causeAt`. */
function stage(
  kind: Stage['kind'],
  [from, to = from]: [NodeId, NodeId?],
  start: LifeRow['sent'],
  end: LifeRow['sent'],
  causeAt = 0,
): Stage[] {
  if (typeof start !== 'number' || end === null) return [];
  const startAt = Math.max(start, causeAt);
  if (end === undefined) return [{ kind, from, to, startAt, endAt: null, durationMs: null }];
  const endAt = Math.max(end, startAt + STEP_MS);
  return [{ kind, from, to, startAt, endAt, durationMs: end < start ? null : end - start }];
}

function lastAt(stages: readonly Stage[]): number {
  return Math.max(0, ...stages.map(({ startAt, endAt }) => endAt ?? startAt));
}

export function writeStages(entry: TimedEntry | null, write: TypedWrite | null): WriteStages {
  const session = write?.sessionWait
    ? stage('session', [CLIENT], write.sentAt, write.sessionWait.endedAt ?? undefined)
    : [];
  if (entry === null) return { stages: [...session, ...lastAttempt(write, lastAt(session))], commit: null };
  const { leaderId, history } = entry;
  const leader = history.rows.find(({ nodeId }) => nodeId === leaderId);
  const appendedAt = leader?.received ?? 0;
  const request = write && leader?.received ? requests(entry, leader, write.sentAt, lastAt(session)) : [];
  // If the client's clock is ahead, its stages move back. Moving those of the nodes would reorder the leader's events.
  const leadMs = request.length === 0 ? 0 : lastAt(request) - appendedAt;
  const sending = [...session, ...request].map((each) => ({
    ...each,
    startAt: each.startAt - leadMs,
    endAt: each.endAt && each.endAt - leadMs,
  }));
  const copies = history.rows.flatMap((row) => replication(row, leaderId, appendedAt));
  const commit = commitOf(entry, copies);
  return {
    stages: [...sending, ...copies, ...(commit ? completion(entry, write, copies, commit.at) : [])],
    commit,
  };
}

/** Returns the path from the client to the leader. The time of arrival at a forwarding follower is not measured. */
function requests({ forwarder }: TimedEntry, leader: LifeRow, sentAt: number, causeAt: number): Stage[] {
  if (!forwarder) return stage('request', [CLIENT, leader.nodeId], sentAt, leader.received, causeAt);
  const request = stage('request', [CLIENT, forwarder.nodeId], sentAt, sentAt, causeAt);
  const forward = stage(
    'forward',
    [forwarder.nodeId, leader.nodeId],
    sentAt,
    leader.received,
    lastAt(request),
  );
  return [...request, ...forward].map((each) => ({ ...each, durationMs: null }));
}

/** Returns the stages after the commit, on the node that received the request. */
function completion(entry: TimedEntry, write: TypedWrite | null, copies: Stage[], commitAt: number): Stage[] {
  const { leaderId, history, forwarder } = entry;
  const server = history.rows.find(({ nodeId }) => nodeId === (forwarder?.nodeId ?? leaderId));
  if (leaderId === null || !server?.applied) return [];
  const { nodeId, applied } = server;
  const learnedAt = forwarder ? forwarder.learnedAt : history.committed;
  const receivedAt = copies.find(({ kind, from }) => kind === 'fsync' && from === nodeId)?.startAt ?? 0;
  const notice =
    forwarder && !forwarder.hasLaterLeader && learnedAt
      ? stage('commit', [leaderId, nodeId], commitAt, Math.max(learnedAt, receivedAt))
      : [];
  const apply = stage(
    'apply',
    [nodeId],
    learnedAt,
    applied,
    Math.max(commitAt + STEP_MS, receivedAt, lastAt(notice)),
  );
  const outcome = write?.outcome;
  const repliedAt =
    outcome?.type === 'acknowledged' && (outcome.nodeId ?? nodeId) === nodeId ? outcome.at : null;
  const reply = stage('reply', [nodeId, CLIENT], applied, repliedAt, Math.max(commitAt, lastAt(apply)));
  return [...notice, ...apply, ...reply];
}

/** Returns the last request of a write without an entry, and its rejection if that was the last reply to the write. */
function lastAttempt(write: TypedWrite | null, causeAt: number): Stage[] {
  if (write?.outcome?.type !== 'unknown') return rejections(write, causeAt);
  const { unanswered } = write.outcome;
  return unanswered
    ? stage('request', [CLIENT, unanswered.nodeId], unanswered.sentAt, undefined, causeAt)
    : [];
}

/** Returns the latest rejected request and its reply, for which only one time is known. */
function rejections(write: TypedWrite | null, causeAt: number): Stage[] {
  const attempt = write?.attempts.findLast((each) => each.type === 'rejected');
  if (!write || !attempt) return [];
  const { nodeId, at } = attempt;
  const request = stage('request', [CLIENT, nodeId], write.sentAt, at, causeAt);
  const both = [...request, ...stage('rejection', [nodeId, CLIENT], at, at, lastAt(request))];
  return both.map((each) => ({ ...each, durationMs: null }));
}

function replication(row: LifeRow, leaderId: NodeId | null, appendedAt: number): Stage[] {
  const { nodeId, sent, received, synced, acknowledged, fsyncMs = null } = row;
  const isFollower = leaderId !== null && nodeId !== leaderId;
  // An acknowledgement proves the earlier steps, even if the follower has not reported their times.
  const endOf = (at: LifeRow['sent']): LifeRow['sent'] => (acknowledged === undefined ? at : (at ?? null));
  const send = isFollower ? stage('send', [leaderId, nodeId], sent, endOf(received), appendedAt) : [];
  const fsync = stage('fsync', [nodeId], received, endOf(synced), Math.max(appendedAt, lastAt(send)));
  const ack = isFollower ? stage('ack', [nodeId, leaderId], synced, acknowledged, lastAt(fsync)) : [];
  return [...send, ...fsync.map((each) => ({ ...each, durationMs: synced ? fsyncMs : null })), ...ack];
}

/** Counts by the times that the leader measured: its own fsync and the arrival of each acknowledgement. */
function commitOf(entry: TimedEntry, stages: readonly Stage[]): WriteStages['commit'] {
  const { history, leaderId, voters, fate } = entry;
  const { committed, rows } = history;
  if (fate !== 'committed' || leaderId === null || typeof committed !== 'number') return null;
  const countedAt = (row: LifeRow): number =>
    (row.nodeId === leaderId ? row.synced : row.acknowledged) ?? Infinity;
  const disks = rows
    .filter((row) => voters.includes(row.nodeId) && countedAt(row) <= committed)
    .sort((a, b) => countedAt(a) - countedAt(b) || (a.synced ?? committed) - (b.synced ?? committed))
    .slice(0, majorityOf(voters))
    .map(({ nodeId }) => nodeId);
  const causes = stages.filter(({ kind, from }) => kind !== 'send' && disks.includes(from));
  if (causes.filter(({ kind }) => kind === 'fsync').length < majorityOf(voters)) return null;
  return { at: Math.max(committed, lastAt(causes) + STEP_MS), disks: disks.sort((a, b) => a - b) };
}

export function majorityOf(voters: readonly NodeId[]): number {
  return Math.floor(voters.length / 2) + 1;
}

export function isSlowFsync({ kind, durationMs }: Stage, stages: readonly Stage[]): boolean {
  if (kind !== 'fsync' || durationMs === null || durationMs < SLOW.msMin) return false;
  return stages.some(
    (each) => each.kind === kind && (each.durationMs ?? Infinity) * SLOW.factor <= durationMs,
  );
}
