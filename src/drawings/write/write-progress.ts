// A write as far as it is known: its state, its stages and what holds it up. It holds typed values only.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { isUnresponsive } from '../../analysis/model/process-state.ts';
import { type Obstacle, quorumState, reaches } from '../../analysis/model/quorum.ts';
import type { AcceptedAttempt, TypedWrite } from '../../analysis/model/typed-write.ts';
import { historyOf } from './entry-life.ts';
import { type TimedEntry, type WriteStages, writeStages } from './write-stages.ts';

type View = Pick<ClusterView, 'nodes'>;

export interface WriteLane {
  nodeId: NodeId;
  /** The node's role for this entry. Null without an entry or its leader, or if the node does not follow that leader. */
  role: 'leader' | 'follower' | 'learner' | null;
  /** The entry's term, if this node was its leader and no longer is. */
  pastTerm?: number;
  /** Whether the node reported the entry as durable. */
  isStored: boolean;
  /** The report was false, because the node's fsync was skipped. */
  isSyncSkipped?: true;
  /** The node's present fault, if its part is unfinished. `partitioned` is relative to the entry's leader. */
  fault: 'down' | 'paused' | 'unresponsive' | 'partitioned' | null;
}

export interface WriteProgress extends WriteStages {
  /** `unsent`: no node has accepted it yet. `rejected`: none did. `unknown`: the client has stopped waiting. `lost`: a leader lacks it after its commit. */
  state: 'unsent' | 'rejected' | 'waiting' | 'unknown' | 'committed' | 'replaced' | 'lost';
  /** Null for an entry whose client is unknown. */
  write: TypedWrite | null;
  entry: TimedEntry | null;
  /** The entry of the latest other attempt. */
  other: Pick<AcceptedAttempt, 'index' | 'term' | 'fate' | 'isLost'> | null;
  lanes: readonly WriteLane[];
  /** The reason why the write cannot commit at present. */
  obstacle: Obstacle | { kind: 'noLeader' } | { kind: 'isolated'; nodeId: NodeId } | null;
  /** Whether a result is still awaited. */
  isGrowing: boolean;
}

/** Returns the attempt that committed, or else the latest that still can, or else the latest. */
export function decisiveAttempt({ attempts }: TypedWrite): AcceptedAttempt | undefined {
  const accepted = attempts.filter((each) => each.type === 'accepted');
  return (
    accepted.findLast(({ fate, isLost }) => fate === 'committed' && !isLost) ??
    accepted.findLast(({ isLost }) => isLost) ??
    accepted.findLast(({ fate }) => fate === undefined) ??
    accepted.at(-1)
  );
}

export function typedProgress(view: View, write: TypedWrite): WriteProgress {
  const shown = decisiveAttempt(write);
  const other =
    write.attempts.filter((each) => each.type === 'accepted').findLast((each) => each !== shown) ?? null;
  return { ...entryProgress(view, shown ? timedEntry(shown, write) : null, write), other };
}

export function isSyncSkipped({ lanes }: Pick<WriteProgress, 'lanes'>, nodeId: NodeId): boolean {
  return lanes.some((lane) => lane.nodeId === nodeId && lane.isSyncSkipped);
}

export function hasEntry({ attempts }: TypedWrite, index: number, term: number): boolean {
  // Another write can have taken both the index and the term.
  return attempts.some(
    (each) => each.type === 'accepted' && each.index === index && each.term === term && !each.isLost,
  );
}

function timedEntry(attempt: AcceptedAttempt, write: TypedWrite): TimedEntry {
  const { index, term, nodeId: leaderId, voters, fate, lives } = attempt;
  // The messages and the commit of a later leader must not be attributed to this one.
  const own = lives.map(({ nodeId, life }) => ({
    nodeId,
    life: nodeId === leaderId ? life : { ...life, committed: undefined, followers: [] },
  }));
  return {
    index,
    term,
    leaderId,
    voters,
    fate,
    history: historyOf(own),
    forwarder: forwarderOf(attempt, write),
  };
}

function forwarderOf(attempt: AcceptedAttempt, { attempts, outcome }: TypedWrite): TimedEntry['forwarder'] {
  // An attempt that is known only from the reply, or from an older recording, names no forwarder.
  const isAnswered =
    outcome?.type === 'acknowledged' && attempt === attempts.findLast(({ type }) => type === 'accepted');
  const nodeId = attempt.forwarder?.nodeId ?? (isAnswered ? outcome.nodeId : null);
  if (nodeId === null || nodeId === attempt.nodeId) return undefined;
  const learnedAt = attempt.lives.find((each) => each.nodeId === nodeId)?.life.committed;
  return { nodeId, learnedAt, hasLaterLeader: (attempt.forwarder?.commitTerm ?? 0) > attempt.term };
}

export function entryProgress(view: View, entry: TimedEntry | null, write: TypedWrite | null): WriteProgress {
  const state = stateOf(entry, write);
  const isGrowing = write === null ? state === 'waiting' : write.outcome === null;
  const showsFaults = !['committed', 'replaced', 'lost'].includes(state);
  const present = view.nodes.map(({ process }) => process.nodeId);
  const nodeIds = new Set([
    ...present,
    ...(entry?.history.rows ?? write?.attempts ?? []).flatMap(({ nodeId }) => nodeId ?? []),
  ]);
  const lanes = [...nodeIds]
    .map((nodeId) => laneOf(view, nodeId, entry, showsFaults))
    .sort((a, b) => a.nodeId - b.nodeId);
  const obstacle = showsFaults ? obstacleOf(view, entry?.leaderId ?? null) : null;
  return { ...writeStages(entry, write), state, write, entry, other: null, lanes, obstacle, isGrowing };
}

function stateOf(entry: TimedEntry | null, write: TypedWrite | null): WriteProgress['state'] {
  const outcome = write?.outcome?.type;
  if (write !== null && decisiveAttempt(write)?.isLost) return 'lost';
  if (outcome === 'acknowledged') return 'committed';
  if (entry !== null) return entry.fate ?? (outcome === undefined ? 'waiting' : 'unknown');
  if (outcome === undefined) return 'unsent';
  return outcome === 'failed' ? 'rejected' : 'unknown';
}

function laneOf({ nodes }: View, nodeId: NodeId, entry: TimedEntry | null, showsFaults: boolean): WriteLane {
  const [node, leader] = [nodeId, entry?.leaderId].map((id) =>
    nodes.find(({ process }) => process.nodeId === id),
  );
  const row = entry?.history.rows.find((each) => each.nodeId === nodeId);
  const isStored = row?.synced !== undefined || row?.acknowledged !== undefined;
  const lane: WriteLane = { nodeId, role: null, isStored, fault: null };
  if (isStored && row?.isSyncSkipped) lane.isSyncSkipped = true;
  const follows = isStored || row?.received !== undefined || node?.status?.raft.leaderId === entry?.leaderId;
  if (entry?.leaderId === nodeId) lane.role = 'leader';
  else if (entry?.leaderId && entry.voters.includes(nodeId)) lane.role = follows ? 'follower' : null;
  else if (entry?.leaderId && entry.voters.length > 0 && row) lane.role = 'learner';
  if (entry?.leaderId === nodeId) {
    const hasLaterTerm = nodes.some(({ status }) => status !== null && status.raft.currentTerm > entry.term);
    if (hasLaterTerm || node?.status?.raft.role !== 'leader') lane.pastTerm = entry.term;
  }
  if (node === undefined || (!showsFaults && (isStored || entry === null))) return lane;
  if (node.process.state === 'paused') lane.fault = 'paused';
  else if (isUnresponsive(node)) lane.fault = 'unresponsive';
  else if (node.status === null) lane.fault = 'down';
  else if (leader && !reaches(leader, node)) lane.fault = 'partitioned';
  return lane;
}

function obstacleOf(view: View, leaderId: NodeId | null): WriteProgress['obstacle'] {
  const { obstacle, withoutMajority } = quorumState(view);
  if (obstacle !== null) return obstacle;
  if (leaderId !== null && withoutMajority.includes(leaderId)) return { kind: 'isolated', nodeId: leaderId };
  return leaderOf(view) === null ? { kind: 'noLeader' } : null;
}
