// Derives the stages of one write from the times that the nodes and the client measured.
import type { EntryMoment } from '../../../../engine/protocol/control/entry-view.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { EntryHistory, LifeRow } from './entry-life.ts';

/** A write as its client measured it. Times are Unix milliseconds. */
export interface ClientSpan {
  /** The node that replied. */
  nodeId: NodeId;
  sentAt: number;
  /** Undefined if the reply is later than the time that is shown. */
  repliedAt: number | undefined;
}

export interface Stage {
  kind: 'request' | 'send' | 'fsync' | 'ack' | 'apply' | 'reply';
  nodeId: NodeId;
  /** Both ends were measured. They are relative to the start of the waterfall. */
  startMs: number;
  endMs: number;
}

/** `pending`: neither the node nor the leader reports an fsync. `untimed`: the node's times are unknown. */
export interface Gap {
  kind: 'pending' | 'untimed';
  nodeId: NodeId;
}

export interface WriteStages {
  stages: readonly Stage[];
  gaps: readonly Gap[];
  /** The length of the time axis. The stages of a lagging follower can end after it. */
  axisMs: number;
  commitMs: number | null;
  /** The node that completed the majority. Several if their times are equal, and none if it is unknown. */
  decisive: readonly NodeId[];
  /** The client's times contradict those of the nodes, so its stages are omitted. */
  hasClientConflict: boolean;
}

export interface WriteFacts {
  history: EntryHistory;
  firstAt: number;
  /** The leader that appended the entry at `firstAt`. Null if its times are unknown. */
  leaderId: NodeId | null;
  nodeIds: readonly NodeId[];
  /** The voters when the entry was committed. Null if they are unknown. */
  voters: readonly NodeId[] | null;
  client?: ClientSpan | undefined;
}

type Moment = EntryMoment | undefined;

/** The axis is at most this multiple of the write's duration. */
const AXIS_FACTOR_MAX = 2;

export function writeStages(facts: WriteFacts): WriteStages {
  const { history, firstAt, leaderId, nodeIds } = facts;
  const rowOf = (nodeId: NodeId): LifeRow => history.rows.find((row) => row.nodeId === nodeId) ?? { nodeId };
  const claimed = leaderId === null ? undefined : facts.client;
  const server = rowOf(claimed?.nodeId ?? leaderId ?? 0);
  const hasClientConflict =
    claimed !== undefined &&
    (claimed.sentAt > firstAt || (server.applied ?? firstAt) > (claimed.repliedAt ?? Infinity));
  const client = hasClientConflict ? undefined : claimed;
  const origin = client?.sentAt ?? firstAt;
  const committed = leaderId === null ? null : (history.committed ?? null);
  const stage = (kind: Stage['kind'], nodeId: NodeId, start: Moment, end: Moment): Stage[] =>
    typeof start === 'number' && typeof end === 'number' && start <= end
      ? [{ kind, nodeId, startMs: start - origin, endMs: end - origin }]
      : [];
  const rows = nodeIds.toSorted((a, b) => Number(b === leaderId) - Number(a === leaderId)).map(rowOf);
  const completion = [
    ...stage('apply', server.nodeId, committed, server.applied),
    ...stage('reply', server.nodeId, server.applied, client?.repliedAt),
  ];
  const stages = [
    ...stage('request', server.nodeId, client?.sentAt, firstAt),
    ...rows.flatMap(({ nodeId, sent, received, synced, acknowledged }) => [
      ...stage('send', nodeId, sent, received),
      ...stage('fsync', nodeId, received, synced),
      // Without the leader's times, an acknowledgement is one that a later leader received.
      ...(leaderId === null || nodeId === leaderId ? [] : stage('ack', nodeId, synced, acknowledged)),
    ]),
    ...completion,
  ];
  const commitMs = committed === null ? null : committed - origin;
  const lastMs = Math.max(commitMs ?? 0, ...stages.map(({ endMs }) => endMs));
  return {
    stages,
    gaps: rows.flatMap((row) => gapOf(row, leaderId !== null)),
    axisMs: Math.min(lastMs, AXIS_FACTOR_MAX * (completion.at(-1)?.endMs || lastMs)),
    commitMs,
    decisive: committed === null ? [] : decisiveNodes(facts.voters?.map(rowOf) ?? [], leaderId, committed),
    hasClientConflict,
  };
}

function gapOf({ nodeId, received, synced, acknowledged }: LifeRow, hasLeader: boolean): Gap[] {
  if (typeof received === 'number' && typeof synced === 'number') return [];
  return [
    { kind: hasLeader && synced === undefined && acknowledged === undefined ? 'pending' : 'untimed', nodeId },
  ];
}

/** Compares only times that the leader measured: its own fsync and the arrival of each acknowledgement. */
function decisiveNodes(voters: readonly LifeRow[], leaderId: NodeId | null, committed: number): NodeId[] {
  const countedAt = (row: LifeRow): Moment => (row.nodeId === leaderId ? row.synced : row.acknowledged);
  const times = voters.flatMap((row) => countedAt(row) ?? []).filter((at) => at <= committed);
  const majorityAt = times.sort((a, b) => a - b)[Math.floor(voters.length / 2)];
  if (majorityAt === undefined) return [];
  return voters.filter((row) => countedAt(row) === majorityAt).map(({ nodeId }) => nodeId);
}
