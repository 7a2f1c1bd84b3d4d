// Determines how each node's log differs from the committed log, and why.

import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { IndexRange } from '../../../engine/protocol/control/node-status.ts';
import { SAFETY_SWITCHES } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { entriesBehind } from '../../analysis/model/lag.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { majorityOf, membershipOf, membersOf } from '../../analysis/model/membership.ts';
import { isDown, observedState } from '../../analysis/model/process-state.ts';
import { quorumState, reaches } from '../../analysis/model/quorum.ts';
import { profilesIn } from '../../analysis/model/reported.ts';
import { type AcceptedAttempt, mayHold, type TypedWrite } from '../../analysis/model/typed-write.ts';
import { type Logs, logsOf, type NodeLog, termAt } from './node-logs.ts';

/** An entry that a typed write created. A retried write can have several. */
export interface NamedEntry extends Pick<TypedWrite, 'id' | 'command' | 'key' | 'keyCount'> {
  value: string | undefined;
  index: number;
  term: number;
  isCommitted: boolean;
  /** The index at which another attempt of the same write was committed. */
  retryIndex: number | undefined;
  /** The nodes whose logs hold it now. */
  nodeIds: readonly NodeId[];
  /** The nodes that have held the entry at any time. */
  holders: readonly NodeId[];
}

/** Entries that a node removed because they conflicted with the leader's log. */
export interface Replacement extends IndexRange {
  writes: readonly NamedEntry[];
}

export type LagCause =
  | 'down'
  | 'unreachable'
  | 'paused'
  | 'unresponsive'
  | 'partitioned'
  | 'diverged'
  | 'cutLink'
  | 'slowDisk'
  | 'blockedDisk'
  | 'slowLink'
  | 'lossyLink';

export interface LogDifference {
  log: NodeLog;
  /** What hinders replication to this node, if that is known. */
  cause: LagCause | null;
  /** The committed entries after the end of this log. Null if there are none, or if they are merely in flight. */
  gap: IndexRange | null;
  /** Whether the node's card shows a Lag, which is then the only count of the entries that it lacks. */
  hasLag: boolean;
  /** Whether a power cut after a lying fsync may have shortened the log since the node last reported it. */
  isOutdated: boolean;
  /** The entries that are neither known to be committed nor in flight. */
  stalled: IndexRange | null;
  /** The entries that will be replaced, because another entry is committed at the first one's index. */
  doomed: IndexRange | null;
  replaced: Replacement | null;
  /** The node from which it received a snapshot. */
  snapshotSender: NodeId | null;
  isReceivingSnapshot: boolean;
  /** Whether a disk fault or step mode holds back its fsyncs. Otherwise, unsynced entries come and go with the machine's load. */
  isSyncHeld: boolean;
  /** The typed writes that this log holds. */
  writes: readonly NamedEntry[];
}

export interface LogComparison extends Logs {
  /** One for each known log. */
  differences: readonly LogDifference[];
}

const NAMED_WRITES_MAX = 3;

/** `isDismissed`: the user has closed the latest result, so its repairs are omitted. */
export function compareLogs(view: ClusterView, isDismissed = false): LogComparison {
  const logs = logsOf(view);
  const leader = leaderOf(view);
  const { obstacle, withoutMajority } = quorumState(view);
  const isReplicating =
    leader !== null && obstacle === null && !withoutMajority.includes(leader.process.nodeId) && !view.step;
  const lagMsMax = durationsOf(view.nodes[0]?.process).writeMs;
  const showsLag = view.step === undefined && !profilesIn(view).some(({ isPartial }) => isPartial);
  const named = namedEntries(view, logs);
  const since = isDismissed ? Number.POSITIVE_INFINITY : resultStart(view);
  const events = view.feed.filter(({ at }) => at >= since);
  const differences = view.nodes.flatMap((node): LogDifference | [] => {
    const log = logs.nodes.find(({ nodeId }) => nodeId === node.process.nodeId);
    if (log === undefined) return [];
    const cause = causeOf(view, node, leader, logs.voters);
    const progress = leader?.status?.raft.progress.find(({ id }) => id === log.nodeId);
    const isPrompt = node === leader || (progress?.state === 'replicate' && progress.lagMs < lagMsMax);
    const keepsUp = isReplicating && cause === null && isPrompt && !node.status?.raft.refetching;
    const canCommit = isReplicating && termAt(log, log.lastIndex) === leader.status?.raft.currentTerm;
    const doomed = rangeOf(log.replacedFrom, log.lastIndex);
    const diskFaults = (node.status ?? node.lastWords)?.faults.disk ?? [];
    return {
      log,
      cause,
      gap: keepsUp ? null : rangeOf(log.lastIndex + 1, logs.commitIndex),
      hasLag: showsLag && progress !== undefined && entriesBehind(view, progress) !== null,
      isOutdated: node.status === null && node.process.damage?.isLost === true,
      stalled: canCommit ? null : rangeOf(log.committedUpTo + 1, log.lastIndex),
      doomed: doomed !== null && followsLeaders(view, node) ? doomed : null,
      isReceivingSnapshot: node.status?.snapshots?.isReceiving === true,
      isSyncHeld: view.step !== undefined || cause === 'blockedDisk' || diskFaults.length > 0,
      writes: named.filter(({ nodeIds }) => nodeIds.includes(log.nodeId)),
      ...repairsOf(events, log, named),
    };
  });
  return { ...logs, differences };
}

export function rangeOf(first: number, last: number): IndexRange | null {
  return first <= last ? { first, last } : null;
}

export function contains(range: IndexRange | null, index: number): boolean {
  return range !== null && range.first <= index && index <= range.last;
}

function namedEntries({ writes = [] }: ClusterView, { nodes }: Logs): NamedEntry[] {
  const logsWith = (attempt: AcceptedAttempt): NodeLog[] =>
    nodes.filter((log) => termAt(log, attempt.index) === attempt.term && mayHold(attempt, log.nodeId));
  // The logs can show a commit that the write's own record lacks, as after a timeout.
  const isCommitted = (attempt: AcceptedAttempt): boolean =>
    (attempt.fate === 'committed' && !attempt.isLost) ||
    logsWith(attempt).some((log) => attempt.index <= log.committedUpTo);
  return writes.slice(-NAMED_WRITES_MAX).flatMap((write) => {
    const { id, command, key, keyCount, attempts, outcome } = write;
    // The key did not receive the value if the write's condition failed.
    const value = outcome?.type === 'acknowledged' && outcome.isUnchanged ? undefined : write.value;
    const accepted = attempts.filter((attempt) => attempt.type === 'accepted');
    return accepted.map((attempt) => {
      const { index, term, lives } = attempt;
      const retryIndex = accepted.find((other) => other !== attempt && isCommitted(other))?.index;
      const holders = [attempt, ...lives].flatMap(({ nodeId }) => nodeId ?? []);
      return {
        id,
        command,
        key,
        keyCount,
        value,
        index,
        term,
        isCommitted: isCommitted(attempt),
        retryIndex,
        nodeIds: logsWith(attempt).map(({ nodeId }) => nodeId),
        holders,
      };
    });
  });
}

/** Returns whether the node will adopt a leader's log. Edited rules, third-party nodes and diverged nodes may not. [L12] */
function followsLeaders(view: ClusterView, { process, status }: NodeView): boolean {
  const { step } = view;
  if (step?.edits !== undefined || SAFETY_SWITCHES.some((rule) => step?.rules?.[rule] === false))
    return false;
  if (profilesIn(view).some(({ isPartial }) => isPartial)) return false;
  return membershipOf(membersOf(view), process.nodeId) !== 'outside' && !status?.alarms.includes('diverged');
}

function causeOf(
  view: ClusterView,
  node: NodeView,
  leader: NodeView | null,
  voters: readonly NodeId[],
): LagCause | null {
  const { nodeId } = node.process;
  const state = observedState(node);
  if (state === 'paused' || state === 'unresponsive' || state === 'unreachable') return state;
  if (isDown(node)) return 'down';
  const cut = view.nodes.filter((other) => voters.includes(other.process.nodeId) && !reaches(node, other));
  if (cut.length > 0 && voters.length - cut.length < majorityOf(voters.length)) return 'partitioned';
  if (leader !== null && !reaches(node, leader)) return 'cutLink';
  const alarms = node.status?.alarms ?? [];
  if (alarms.includes('diverged')) return 'diverged';
  if (alarms.includes('noSpace') || alarms.includes('diskHung')) return 'blockedDisk';
  const effects = leader?.links.filter(({ peer }) => peer === nodeId).map(({ effect }) => effect.kind) ?? [];
  if (effects.includes('delay')) return 'slowLink';
  if (effects.includes('loss')) return 'lossyLink';
  return node.disk.some(({ effect }) => effect.kind === 'delay') ? 'slowDisk' : null;
}

/** Returns the start of the result that is shown. Where no incidents are recorded, as in a sandbox, the last action counts. */
function resultStart({ faultResult, results, lesson, feed }: ClusterView): number {
  if (faultResult !== undefined) return faultResult.startedAt;
  if (results !== undefined && lesson === null) return Number.POSITIVE_INFINITY;
  return feed.findLast(({ source }) => source === 'action' || source === 'userAction')?.at ?? 0;
}

/** Returns the last truncation and the last received snapshot among the events, if the reported log reflects them. */
function repairsOf(
  events: ClusterView['feed'],
  log: NodeLog,
  named: readonly NamedEntry[],
): Pick<LogDifference, 'replaced' | 'snapshotSender'> {
  let replaced: Replacement | null = null;
  let snapshotSender: NodeId | null = null;
  for (const item of events) {
    if (item.source !== 'node' || item.nodeId !== log.nodeId) continue;
    const { event } = item;
    if (event.type === 'snapshotInstalled' && event.index < log.firstIndex) snapshotSender = event.from;
    if (event.type !== 'logTruncated' || event.fromIndex > Math.min(log.committedUpTo, log.lastIndex))
      continue;
    const range = { first: event.fromIndex, last: event.toIndex };
    const writes = named.filter(
      ({ index, term, holders, isCommitted }) =>
        !isCommitted &&
        contains(range, index) &&
        holders.includes(log.nodeId) &&
        term < event.term &&
        termAt(log, index) !== term,
    );
    replaced = { ...range, writes };
  }
  return { replaced, snapshotSender };
}
