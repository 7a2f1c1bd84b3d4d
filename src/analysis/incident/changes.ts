// Finds the latest change of the cluster that has a result. Lessons, attached clusters and third-party recordings have no
// incidents, so their partitions and failovers are read from the view.
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { assess, lossIn, stalledSince } from '../model/assessment.ts';
import {
  type ClusterView,
  type FailoverGap,
  type FeedItem,
  outagesOf,
  paceOf,
} from '../model/cluster-view.ts';
import { type FaultVerdict, outageMsMin, type WriteAvailability } from '../model/fault-result.ts';
import { partitionSides, type Sides } from '../model/partition.ts';
import { isSuspended } from '../model/process-state.ts';
import { type IncidentStatus, incidentStatus } from './status.ts';

/** `key` identifies a result for its dismissal. */
type Lasting = { key: string; startedAt: number | null; verdict: Partial<FaultVerdict> };

export type Change =
  | (Lasting & { kind: 'fault'; incident: IncidentStatus })
  | (Lasting & { kind: 'partition'; sides: Sides })
  | (Lasting & { kind: 'failover'; gap: FailoverGap })
  /** An outage that neither an incident nor a failover explains. */
  | { kind: 'stall'; verdict: Partial<FaultVerdict> }
  /** Kill leader, until its kill has opened an incident. */
  | { kind: 'progress'; victim: NodeId; isKilled: boolean; acknowledged: number };

export function latestChange(view: ClusterView): Change | null {
  const { experiment, nodes } = view;
  const incident = incidentOf(view);
  if (experiment === null || experiment.stage === 'done' || experiment.stage === 'stopped')
    return incident ?? partitionOf(view) ?? stallOf(view) ?? failoverOf(view);
  const { stage, victim, acknowledged } = experiment;
  // The incident can end before the test does. The kill has outdated any earlier one.
  if (stage !== 'writing' && incident !== null) return incident;
  // The exit is recorded before the next stage, which a slow replay makes visible.
  const hasExited = nodes.some(({ process }) => process.nodeId === victim && process.state === 'crashed');
  return { kind: 'progress', victim, acknowledged, isKilled: stage !== 'writing' || hasExited };
}

function incidentOf(view: ClusterView): Change | null {
  const incident = incidentStatus(view);
  if (incident === undefined) return null;
  const { startedAt, endedAt, observations, faults, verdict } = incident;
  const observedUntil = endedAt === null ? null : Math.max(endedAt, observations.at(-1)?.at ?? 0);
  if (lossIn(incident) === null && isOutdated(view, observedUntil)) return null;
  // A further fault shows a dismissed incident again.
  return { kind: 'fault', key: `${view.clusterId} ${faults.at(-1)?.at}`, startedAt, verdict, incident };
}

function partitionOf(view: ClusterView): Change | null {
  const sides = partitionSides(view);
  if (sides.length === 0) return null;
  const startedAt = view.feed.findLast(isDisruption)?.at ?? null;
  return { kind: 'partition', key: `partition ${startedAt}`, startedAt, verdict: {}, sides };
}

function stallOf(view: ClusterView): Change | null {
  const since = stalledSince(view);
  if (since === null || view.failovers.at(-1)?.gapMs === null) return null;
  return { kind: 'stall', verdict: { availability: { kind: 'unavailable', since } } };
}

function failoverOf(view: ClusterView): Change | null {
  const { failovers, experiment, clusterId, at } = view;
  const gap = failovers.at(-1);
  if (gap === undefined || assess(view).obstacle !== null) return null;
  const { id, fromLeader, fromTerm, gapMs, lastAcknowledgedAt: since } = gap;
  // The exit of the old leader may be reported after the first write under its successor.
  const exit = view.feed.find(
    (item) => item.source === 'process' && item.nodeId === fromLeader && item.at >= since,
  );
  if (isOutdated(view, gap.firstAcknowledgedAt, exit)) return null;
  // An incident that has been closed, as by a lesson, has reported this failover or came after it.
  const closed = view.results?.at(-1);
  const isReported =
    closed?.failoverIds.includes(id) || closed?.faults.some((fault) => (fault.endedAt ?? fault.at) >= since);
  if (gapMs !== null && isReported) return null;
  const test = experiment?.stage === 'done' && experiment.failoverId === id ? experiment : null;
  const availability = availabilityOf(view, gap, test !== null);
  // In a replay, the gap begins at the last write, before the leader is lost.
  if ('isIdle' in availability && assess(view).leader?.status?.raft.currentTerm === fromTerm) return null;
  const verdict: Partial<FaultVerdict> = { availability };
  if (test) verdict.loss = { kind: 'checked', lost: test.lost, acknowledged: test.acknowledged, at };
  return { kind: 'failover', key: `${clusterId} ${fromTerm} ${id}`, startedAt: since, verdict, gap };
}

/** `isTest`: the failover test, which has its own writer, caused the gap. */
function availabilityOf(
  view: ClusterView,
  { gapMs, lastAcknowledgedAt: since }: FailoverGap,
  isTest: boolean,
): WriteAvailability {
  const isIdle = !isTest && !outagesOf(view).some(({ to }) => to === null || to > since);
  if (gapMs === null) return { kind: 'unavailable', since, ...(isIdle && { isIdle }) };
  return isIdle ? { kind: 'noWrites', leaderlessMs: gapMs } : { kind: 'gap', totalMs: gapMs, count: 1 };
}

/** A later fault, exit, long outage or leadership transfer outdates a finished result. An election alone does not. */
function isOutdated(view: ClusterView, endedAt: number | null, cause?: FeedItem): boolean {
  if (endedAt === null) return false;
  const hasOutage = view.outages?.some(
    ({ from, to }) => from > endedAt && (to ?? view.at) - from >= outageMsMin(paceOf(view)),
  );
  return hasOutage || view.feed.some((item) => item.at > endedAt && item !== cause && isDisruption(item));
}

/** A node that was just added is reported as stopped before its first start. */
function isShutDown({ state, exit }: ProcessView): boolean {
  return state === 'stopped' && exit !== null;
}

function isDisruption(item: FeedItem): boolean {
  if (item.source === 'process')
    return isSuspended(item) || item.process.state === 'crashed' || isShutDown(item.process);
  if (item.source !== 'node') return false;
  const { event } = item;
  if (event.type === 'faultsChanged') return event.faults.disk.length + event.faults.links.length > 0;
  return event.type === 'transferStarted';
}
