// Chooses the subject of the Overview from the latest action. It reads only the view, so it also applies to recordings.
import { exitedForTiming, type ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, FeedItem } from '../../analysis/model/cluster-view.ts';
import { observedState } from '../../analysis/model/process-state.ts';
import type { Episode } from '../../analysis/timeline/episodes.ts';
import { currentElection, type ElectionContext } from '../election/current-election.ts';

export type Subject = 'election' | 'write' | 'logs' | 'clients';

export interface SubjectChoice {
  subject: Subject;
  /** The time of the action, election or lesson step that decided the subject. */
  at: number;
  /** Identifies that cause. It stays the same through all rounds of an election. */
  key: string;
}

/** The subject of a `fault` depends on whether it costs the leader or the quorum. */
interface Action {
  kind: Subject | 'fault';
  at: number;
}

/** A stop and a start within this time are one restart. */
const RESTART_MS_MAX = 500;
/** A node's report of a link fault can follow its reply, so the cost of the fault is known only after this time. */
export const LINK_REPORTS_MS = 50;
const LAUNCH: Action = { kind: 'election', at: 0 };
const LESSON_SUBJECTS: Partial<Record<string, Subject>> = {
  log: 'logs',
  write: 'write',
  clients: 'clients',
  election: 'election',
};

export function chooseSubject(
  { feed, writes = [], namedRequests, lesson, faultResult, at: now }: ClusterView,
  episodes: readonly Episode[],
  context: ElectionContext,
): SubjectChoice {
  const election = currentElection(episodes, context);
  const costsLeader = context.obstacle !== null || election?.isEarlier === false;
  const corruptions = faultResult?.faults.filter(({ kind }) => kind === 'corrupt') ?? [];
  const memberChanges = episodes.filter(({ kind }) => kind === 'members');
  const action = [
    ...faultActions(feed, now),
    ...processActions(feed),
    ...corruptions.map(({ at }): Action => ({ kind: 'logs', at })),
    ...memberChanges.map(({ from }): Action => ({ kind: 'logs', at: from })),
    ...writes.filter(({ isNamed }) => !isNamed).map(({ sentAt }): Action => ({ kind: 'write', at: sentAt })),
  ].reduce((latest, each) => (each.at >= latest.at ? each : latest), LAUNCH);

  const requested = LESSON_SUBJECTS[lesson?.show?.view ?? ''];
  const isAfterLesson =
    lesson?.ended && Math.max(action.at, namedRequests?.lastAt ?? 0) > (lesson.lines.at(-1)?.at ?? 0);
  if (lesson?.show && requested && !isAfterLesson) return choiceOf(requested, lesson.show.at);

  // The lanes show faults and elections themselves, so they stay until a write without a client's name.
  const unnamedAt = writes.findLast(({ isNamed }) => !isNamed)?.sentAt ?? 0;
  if (namedRequests !== undefined && namedRequests.lastAt > unnamedAt)
    return choiceOf('clients', namedRequests.lastAt);

  // A leader keeps its role when only disks block the commit.
  const keepsLeader =
    context.obstacle?.kind === 'disks' && context.leader !== null && election?.isEarlier !== false;
  const faultSubject = costsLeader && !keepsLeader ? 'election' : 'logs';
  const choice = choiceOf(action.kind === 'fault' ? faultSubject : action.kind, action.at);
  if (election === null) return choice;

  const { before } = election.episode;
  // An isolated node campaigns long before it deposes the leader, which it can do before all of its links have healed.
  const deposal = election.steps.find(({ kind }) => kind === 'deposed');
  const from = deposal ? deposal.at + LINK_REPORTS_MS : election.episode.from;
  const hadWaitingWrite = writes.some(
    ({ sentAt, outcome }) => sentAt <= from && from <= (outcome?.at ?? from),
  );
  // The nodes that start at the launch, or for a change of timing, belong to its election.
  const isPlanned =
    election.occasion !== null && action.kind !== 'write' && action.at <= (election.endedAt ?? action.at);
  const takesOver = isPlanned || (from >= action.at && !hadWaitingWrite);
  if (!takesOver && choice.subject !== 'election') return choice;
  const key = `${Math.round(action.at)} after term ${before?.term ?? 0}`;
  return { subject: 'election', at: Math.max(from, action.at), key };
}

/** Returns the time of the latest fault, or 0. Step mode has no incidents, so its faults are read from the event log. */
export function latestFaultAt({ step, lesson, faultResult, feed }: ClusterView): number {
  if (step === undefined) return lesson === null ? (faultResult?.faults.at(-1)?.at ?? 0) : 0;
  const actions = [...faultActions(feed, Infinity), ...processActions(feed)];
  return Math.max(0, ...actions.filter(({ kind }) => kind === 'fault').map(({ at }) => at));
}

/** The key is rounded, because a recording stores times less precisely. */
function choiceOf(subject: Subject, at: number): SubjectChoice {
  return { subject, at, key: `${Math.round(at)} ${subject}` };
}

/** Returns the starts and ends of disk and link faults. A link fault counts once its action has reached all nodes. */
function faultActions(feed: readonly FeedItem[], now: number): Action[] {
  const running = feed.flatMap((item) =>
    item.source === 'action' && item.action.outcome === 'running' ? item.action.id : [],
  );
  return feed.flatMap(({ source, at, faults = [] }): Action[] => {
    if (source !== 'node' || faults.length === 0) return [];
    const begun = faults.flatMap(({ parts }) => parts).filter(({ from, to }) => from === at && to === null);
    if (begun.length === 0) return [{ kind: 'logs', at }];
    const isIncomplete = begun.some(
      ({ kind, fault }) =>
        kind === 'link' && (running.includes(fault.actionId ?? 0) || now - at < LINK_REPORTS_MS),
    );
    return isIncomplete ? [] : [{ kind: 'fault', at }];
  });
}

/** Returns the failures and the returns of processes. */
function processActions(feed: readonly FeedItem[]): Action[] {
  const failures = new Map<NodeId, ProcessView>();
  // A leader transfers its leadership before it exits, so a stop counts from its beginning.
  const stopStarts = new Map<NodeId, number>();
  return feed.flatMap((item): Action[] => {
    if (item.source === 'node' && item.event.type === 'stopping') stopStarts.set(item.nodeId, item.at);
    if (item.source !== 'process') return [];
    const { at, nodeId, process } = item;
    if (exitedForTiming(process) && hasFailed(process)) return [{ kind: 'election', at }];
    if (hasFailed(process)) {
      failures.set(nodeId, process);
      return [{ kind: 'fault', at: stopStarts.get(nodeId) ?? at }];
    }
    const failure = failures.get(nodeId);
    failures.delete(nodeId);
    stopStarts.delete(nodeId);
    const isRestart = failure?.state === 'stopped' && at - failure.at < RESTART_MS_MAX;
    return failure && !isRestart ? [{ kind: 'logs', at }] : [];
  });
}

/** A new node is reported as stopped, without an exit, before its first start. */
function hasFailed(process: ProcessView): boolean {
  const state = observedState({ process });
  return state === 'stopped' ? process.exit !== null : state !== 'starting' && state !== 'running';
}
