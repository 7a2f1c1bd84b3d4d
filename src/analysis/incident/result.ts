// Chooses the one result that the window shows, and how serious it is. The reducer has decided its verdicts.
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { assess, isRealDiskFull, lossIn, stalledSince } from '../model/assessment.ts';
import { type ClusterView, type FeedItem, outagesOf, paceOf } from '../model/cluster-view.ts';
import {
  type FaultVerdict,
  outageMsMin,
  type WriteAvailability,
  type WriteLoss,
} from '../model/fault-result.ts';
import { isSuspended } from '../model/process-state.ts';
import { type IncidentStatus, incidentStatus } from './status.ts';

/** The time for which the reason of an aborted failover test is shown. */
export const ABORT_NOTICE_MS = 10_000;

/** `key` identifies the result for its dismissal. */
type IncidentCause = { kind: 'fault'; key: string; incident: IncidentStatus };

export type Cause =
  | IncidentCause
  /** An outage that no incident explains. */
  | { kind: 'stall'; since: number }
  /** Kill leader, before its kill. */
  | { kind: 'progress'; victim: NodeId; acknowledged: number }
  | { kind: 'pendingCut'; nodeIds: readonly NodeId[] }
  | { kind: 'failedDeletion'; line: string }
  /** `none`: there is no result, and the window describes the cluster's state. */
  | { kind: 'realDiskFull' | 'none' };

export interface Verdicts {
  /** `notTested`: no fault was triggered. */
  availability?: WriteAvailability | { kind: 'notTested' } | undefined;
  /** `unknown`: committed entries were lost, but none of the app's writes was found missing. */
  loss?: WriteLoss | { kind: 'unknown' | 'notTested' } | undefined;
  /** A fault has not been triggered, so a passing verdict is not conclusive. */
  isPartlyTested: boolean;
}

export interface Result {
  cause: Cause;
  verdict: Verdicts;
  /** `good`: the cluster has recovered from an incident. */
  tone: 'plain' | 'good' | 'warn' | 'bad' | 'loss';
  /** False if there is no result, or while it is being measured. */
  isDecided: boolean;
  /** Set for some seconds after a failover test has been aborted, or until an incident begins or ends. */
  abortReason: string | null;
}

/** `dismissedKey` is the key of an incident to omit. A loss is shown regardless. */
export function resultOf(
  view: ClusterView,
  dismissedKey: string | null,
  now: number,
  isPast: boolean,
): Result {
  const { phase, loss } = assess(view);
  const abort = isPast ? null : abortOf(view, now);
  const latest = causeOf(view, isPast);
  const isDismissed = latest.kind === 'fault' && latest.key === dismissedKey;
  // The figures of another fault would seem to belong to the aborted test.
  const isUnrelated = abort !== null && !isCausedBy(abort.killedAt, latest);
  const cause: Cause = loss === null && (isDismissed || isUnrelated) ? { kind: 'none' } : latest;
  const incident = cause.kind === 'fault' ? cause.incident : undefined;
  const stall = cause.kind === 'stall' && {
    availability: { kind: 'unavailable', since: cause.since } as const,
  };
  const verdict = verdictsOf(stall || (incident?.verdict ?? {}), incident, view);
  const isSettled = incident?.phase !== 'electing' && incident?.phase !== 'recovering';
  const isMeasured =
    !['pending', 'unavailable', undefined].includes(verdict.availability?.kind) &&
    verdict.loss?.kind !== 'pending';
  return {
    cause,
    verdict,
    tone: loss !== null ? 'loss' : phase === 'blocked' ? 'bad' : toneOf(incident, view),
    isDecided: loss !== null || phase === 'blocked' || (phase === 'working' && isSettled && isMeasured),
    abortReason: abort?.why ?? null,
  };
}

function causeOf(view: ClusterView, isPast: boolean): Cause {
  const line = view.nodes.find(({ process }) => process.failedCommand)?.process.failedCommand;
  if (line !== undefined) return { kind: 'failedDeletion', line };
  const faults = view.faultResult?.faults ?? [];
  if (faults.length > 0 && faults.every(({ isPending }) => isPending))
    return { kind: 'pendingCut', nodeIds: faults.map(({ nodeId }) => nodeId) };
  if (!isPast && isRealDiskFull(view)) return { kind: 'realDiskFull' };
  const { experiment, nodes } = view;
  if (experiment?.stage === 'writing') {
    const { victim, acknowledged } = experiment;
    // The kill is recorded before the next stage, which a slow replay makes visible.
    if (nodes.some(({ process }) => process.nodeId === victim && process.state !== 'crashed'))
      return { kind: 'progress', victim, acknowledged };
  }
  const since = stalledSince(view);
  return currentIncident(view) ?? (since === null ? { kind: 'none' } : { kind: 'stall', since });
}

/** Returns the latest incident, unless it is outdated. */
export function currentIncident(view: ClusterView): IncidentCause | null {
  const incident = incidentStatus(view);
  if (incident === undefined || isOutdated(incident, view)) return null;
  // A further fault shows a dismissed incident again.
  return { kind: 'fault', key: `${view.clusterId} ${incident.faults.at(-1)?.at}`, incident };
}

/** A later fault, exit, long outage or leadership transfer outdates a finished incident that has lost nothing. */
function isOutdated(incident: IncidentStatus, view: ClusterView): boolean {
  if (incident.endedAt === null || lossIn(incident) !== null) return false;
  const observedUntil = Math.max(incident.endedAt, incident.observations.at(-1)?.at ?? 0);
  const hasOutage = view.outages?.some(
    ({ from, to }) => from > observedUntil && (to ?? view.at) - from >= outageMsMin(paceOf(view)),
  );
  // A leader that has transferred its leadership in order to stop exits after that failover.
  const failover = incident.faults.find(({ kind }) => kind === 'failover');
  const exit = view.feed.find(
    ({ source, nodeId, at }) => source === 'process' && nodeId === failover?.nodeId && at >= failover.at,
  );
  return (
    hasOutage || view.feed.some((item) => item.at > observedUntil && item !== exit && isDisruption(item))
  );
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

function abortOf(
  { experiment, faultResult }: ClusterView,
  now: number,
): { why: string; killedAt?: number | undefined } | null {
  if (experiment?.stage !== 'stopped' || now - experiment.at >= ABORT_NOTICE_MS) return null;
  return (faultResult?.endedAt ?? faultResult?.startedAt ?? 0) > experiment.at ? null : experiment;
}

function isCausedBy(killedAt: number | undefined, cause: Cause): boolean {
  return cause.kind === 'fault' && cause.incident.faults.some(({ at }) => at >= (killedAt ?? Infinity));
}

function verdictsOf(
  measured: Partial<FaultVerdict>,
  incident: IncidentStatus | undefined,
  view: ClusterView,
): Verdicts {
  const { loss } = assess(view);
  const { availability, loss: check } = measured;
  const isUntested = incident?.faults.every(({ awaits }) => awaits);
  const verdicts: Verdicts = {
    ...measured,
    isPartlyTested: incident?.faults.some(({ awaits }) => awaits) === true,
  };
  if (isUntested && availability?.kind === 'noGap' && !availability.isSlow)
    verdicts.availability = { kind: 'notTested' };
  // An undismissed loss overrides the check, which covers only this app's writes during one incident.
  if (loss !== null)
    verdicts.loss = loss.writes ? { ...loss.writes, kind: 'checked', at: view.at } : { kind: 'unknown' };
  else if (check?.kind === 'checked' && isUntested) verdicts.loss = { kind: 'notTested' };
  return verdicts;
}

function toneOf(incident: IncidentStatus | undefined, view: ClusterView): Result['tone'] {
  if (assess(view).problems.some(({ kind }) => !['lag', 'rejoining', 'starting'].includes(kind)))
    return 'warn';
  if (incident === undefined) return 'plain';
  const hasOutage =
    incident.verdict.availability.kind === 'unavailable' || outagesOf(view).at(-1)?.to === null;
  if (hasOutage || incident.endedAt === null) return 'warn';
  return incident.faults.some(({ awaits }) => awaits) ? 'plain' : 'good';
}
