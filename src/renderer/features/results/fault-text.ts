// Turns the result of injected faults into the text of the result strip.

import {
  diskFaultName,
  diskOperationName,
  linkEffectWords,
} from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { IncidentStatus } from '../../../analysis/incident/status.ts';
import { assess } from '../../../analysis/model/assessment.ts';
import { snapshotNeeds } from '../../../analysis/model/catch-up.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { describeOutlook } from '../../../analysis/model/covered-damage.ts';
import { exitCause } from '../../../analysis/model/exit-cause.ts';
import type { FaultObservation, FaultTrigger, InjectedFault } from '../../../analysis/model/fault-result.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import { quorumState } from '../../../analysis/model/quorum.ts';
import { alarmSentence } from '../../model/text/alarms.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { forecastSentence } from '../../model/text/catch-up.ts';
import { describeDamage } from '../../model/text/damage.ts';
import { count, listed, milliseconds } from '../../model/text/format.ts';
import { killPointClause } from '../../model/text/kill-points.ts';

type Kind = FaultObservation['kind'];
type Observed<K extends Kind> = FaultObservation & { kind: K };

export const entries = (amount: number, adjective = ''): string =>
  `${count(amount)} ${adjective}${amount === 1 ? 'entry' : 'entries'}`;

export const entryRange = ({ from, to }: Observed<'repaired'>): string =>
  from >= to ? `entry ${count(to)}` : `entries ${count(from)}–${count(to)}`;

/** Returns the nodes with the verb that agrees with them, such as `n1 and n2 are`. */
export function subject(nodeIds: readonly NodeId[], singular: string, plural = singular): string {
  const names = [...new Set(nodeIds)].toSorted((a, b) => a - b).map(nodeName);
  return `${listed(names)} ${names.length === 1 ? singular : plural}`;
}

/** Describes the faults in their order. Consecutive equal faults on several nodes share a sentence. */
export function faultSentences(faults: readonly InjectedFault[], view: ClusterView): string[] {
  const groups: { fault: InjectedFault; nodeIds: NodeId[] }[] = [];
  for (const fault of faults.map((each) => withoutFormerMembers(each, view))) {
    const last = groups.at(-1);
    if (last && faultClause(last.fault, last.nodeIds) === faultClause(fault, last.nodeIds))
      last.nodeIds.push(fault.nodeId);
    else groups.push({ fault, nodeIds: [fault.nodeId] });
  }
  return groups.map(({ fault, nodeIds }) => {
    const isPresentTense = fault.kind === 'disk' && fault.endedAt === null;
    const hasRole =
      fault.wasLeader && (!isPresentTense || assess(view).leader?.process.nodeId === fault.nodeId);
    const namesRole =
      faults.length === 1 && hasRole && !['corrupt', 'partition', 'link', 'failover'].includes(fault.kind);
    return `${namesRole ? 'Leader ' : ''}${faultClause(fault, nodeIds)}.`;
  });
}

function withoutFormerMembers(fault: InjectedFault, { nodes }: ClusterView): InjectedFault {
  if (fault.kind !== 'partition' || fault.endedAt !== null) return fault;
  const isMember = (id: NodeId): boolean => nodes.some(({ process }) => process.nodeId === id);
  const groups = fault.groups.map((side) => side.filter(isMember)).filter((side) => side.length > 0);
  return groups.length > 1 ? { ...fault, groups } : fault;
}

/** Names the smaller of two sides, or else all sides. */
function partitionClause(sides: readonly (readonly NodeId[])[], isOver: boolean): string {
  const apart = sides.toSorted((a, b) => a.length - b.length).slice(0, -1);
  if (apart.length !== 1) {
    const names = sides.map((side) => side.map(nodeName).join(', '));
    return `The network ${isOver ? 'was' : 'is'} partitioned into ${names.join(' | ')}`;
  }
  return `${isOver ? subject(apart.flat(), 'was', 'were') : subject(apart.flat(), 'is', 'are')} partitioned`;
}

function cutsClause(cuts: NonNullable<InjectedFault['remainingCuts']>): string {
  const names = cuts.map((ends) => ends.map(nodeName).join('–'));
  if (names.length === 1) return `Link ${names[0]} is still cut`;
  return `Links ${listed(names)} are still cut`;
}

/** A node name such as n1 keeps its case. */
export function capitalized(text: string): string {
  return /^[a-z]{2}/.test(text) ? `${text.charAt(0).toUpperCase()}${text.slice(1)}` : text;
}

function faultClause(fault: InjectedFault, nodeIds: readonly NodeId[]): string {
  const isOver = fault.endedAt !== null;
  const were = subject(nodeIds, 'was', 'were');
  const is = isOver ? 'was' : 'is';
  const { observed, killPoint } = fault;
  if (killPoint) return subject(nodeIds, killPointClause(killPoint));
  if (observed === 'silence') return subject(nodeIds, 'became unresponsive');
  if (observed && exitCause(observed) === 'powerCut') return subject(nodeIds, 'lost power');
  if (observed)
    return subject(
      nodeIds,
      `exited ${observed.signal ? `on ${observed.signal}` : `with code ${observed.code}`}`,
    );
  switch (fault.kind) {
    case 'kill':
      return `${were} killed`;
    case 'stop':
      return `${were} stopped`;
    case 'pause':
      return `${were} paused`;
    case 'failover':
      return `Writes stopped under leader ${nodeName(fault.nodeId)}`;
    case 'wipe':
      return fault.hadDiverged
        ? subject(nodeIds, 'had diverged and was emptied', 'had diverged and were emptied')
        : `${were} wiped`;
    case 'powerCut':
      return subject(nodeIds, 'lost power');
    case 'disk': {
      const name = diskFaultName(fault.fault).replace('disk full', 'full disk');
      return `${isOver ? subject(nodeIds, 'had') : subject(nodeIds, 'has', 'have')} a ${name}`;
    }
    case 'corrupt':
      return `Entry ${count(fault.index)} ${is} corrupt on ${nodeName(fault.nodeId)}'s disk`;
    case 'partition':
      return fault.remainingCuts ? cutsClause(fault.remainingCuts) : partitionClause(fault.groups, isOver);
    case 'link': {
      const { effect } = fault.fault;
      return `Link ${locationOf(fault)} ${is} ${effect.kind === 'loss' ? 'lossy' : linkEffectWords(effect)}`;
    }
  }
}

/** Names the link or the node of a fault. */
function locationOf(fault: InjectedFault): string {
  if (fault.kind !== 'link') return nodeName(fault.nodeId);
  const arrow = { both: '–', outbound: '→', inbound: '←' }[fault.fault.direction];
  return `${nodeName(fault.nodeId)}${arrow}${nodeName(fault.fault.peer)}`;
}

/** Describes a fault that awaits its trigger. It names all locations that do so, unless the incident has no others. */
export function untriggeredClause(
  awaits: FaultTrigger,
  all: readonly InjectedFault[],
  isOver = false,
): string {
  const waiting = all.filter(
    (each) => each.awaits === awaits && (awaits === 'restart' || isOver === (each.endedAt !== null)),
  );
  const locations = [...new Set(waiting.map(locationOf))].sort();
  const isAll = all.every((each) => locations.includes(locationOf(each)));
  return `${UNTRIGGERED[awaits]}${isAll ? '' : ` on ${listed(locations)}`}`;
}

/** Returns the faults and what the nodes did, oldest first, followed by what is true now. */
export function faultStory(result: IncidentStatus, view: ClusterView): string[] {
  const { faults } = result;
  const observations = result.observations.filter(
    (observation, position, all) => !isDisproved(observation, all.slice(position + 1)),
  );
  const past = observations.flatMap((observation, position) => {
    const later = observations.slice(position + 1);
    if (later.some((other) => topicOf(other) === topicOf(observation))) return [];
    // The sentence of an observed exit already names its signal or code.
    const isNamed = faults.some(
      ({ kind, nodeId, observed }) => observed && kind === 'kill' && nodeId === observation.nodeId,
    );
    if (isNamed && observation.kind === 'exited' && observation.cause === 'other') return [];
    const text = sentenceOf(observation, observations.slice(0, position), later, view);
    return text === null ? [] : { at: observation.at, name: nodeName(observation.nodeId), text };
  });
  const story: string[] = [];
  let untold = faults.filter(({ kind }) => kind !== 'failover');
  let later = past;
  while (untold.length > 0 || later.length > 0) {
    const begun = untold.filter(({ at }) => at <= (later[0]?.at ?? at));
    untold = untold.filter((fault) => !begun.includes(fault));
    const nextAt = Math.min(...untold.map(({ at }) => at));
    story.push(...faultSentences(begun, view), ...merged(later.filter(({ at }) => at < nextAt)));
    later = later.filter(({ at }) => at >= nextAt);
  }
  return [
    ...story,
    ...leadership(result, view),
    ...damageNow(view),
    ...snapshotNeeds(view).map(forecastSentence),
    ...diskEffects(result, view),
  ];
}

/** Merges consecutive sentences that differ only in their subject: `n1 and n2 restarted.` */
function merged(sentences: readonly { name: string; text: string }[]): string[] {
  const groups: { names: string[]; rest: string }[] = [];
  for (const { name, text } of sentences) {
    const names = text.startsWith(`${name} `) ? [name] : [];
    const rest = names.length > 0 ? text.slice(name.length) : text;
    const last = groups.at(-1);
    if (last?.rest === rest) last.names.push(...names);
    else groups.push({ names, rest });
  }
  return groups.map(({ names, rest }) => `${listed(names.toSorted())}${rest}`);
}

/** A node that turns out to have diverged reached the leader's commit index in another history. */
function isDisproved({ kind, nodeId }: FaultObservation, later: readonly FaultObservation[]): boolean {
  return (
    kind === 'caughtUp' &&
    later.some((each) => each.kind === 'alarmRaised' && each.alarm === 'diverged' && each.nodeId === nodeId)
  );
}

/** Only the newest observation of a topic is reported. */
function topicOf(observation: FaultObservation): string {
  const { kind, nodeId } = observation;
  if (kind === 'leaderElected') return kind;
  return `${kind} ${nodeId} ${'alarm' in observation ? observation.alarm : ''}`;
}

function find<K extends Kind>(
  among: readonly FaultObservation[],
  kind: K,
  nodeId: NodeId,
): Observed<K> | undefined {
  return among.findLast((each): each is Observed<K> => each.kind === kind && each.nodeId === nodeId);
}

/** Returns null if the headline or a later sentence covers the observation. */
function sentenceOf(
  observation: FaultObservation,
  earlier: readonly FaultObservation[],
  later: readonly FaultObservation[],
  view: ClusterView,
): string | null {
  const { nodeId } = observation;
  const name = nodeName(nodeId);
  switch (observation.kind) {
    case 'exited':
      return exitSentence(observation, find([...earlier, ...later], 'diskError', nodeId));
    case 'diskError': {
      const isCovered =
        observation.code === 'ENOSPC' ||
        find([...earlier, ...later], 'exited', nodeId)?.cause === 'diskError';
      return isCovered
        ? null
        : `${name}'s ${diskOperationName(observation.operation)} failed with ${observation.code}.`;
    }
    case 'alarmRaised':
      if (observation.alarm === 'noSpace') return `${name} could not append entries and raised an alarm.`;
      if (observation.alarm === 'diskHung') return `${name} reported a stalled disk.`;
      if (observation.alarm !== 'diverged') return null;
      return find(later, 'caughtUp', nodeId)
        ? `${name}'s log had diverged.`
        : `${alarmSentence('diverged', name)}.`;
    case 'snapshotFailed':
      return `${name} aborted a snapshot after an error.`;
    case 'alarmCleared':
      return null;
    case 'leadershipTransfer':
      return find(later, 'leaderElected', observation.to)
        ? null
        : `${name} began to transfer leadership to ${nodeName(observation.to)}.`;
    case 'steppedDown':
      return find(earlier, 'leadershipTransfer', nodeId) ? null : `${name} stepped down.`;
    case 'leaderElected': {
      const previous = earlier.findLast(
        ({ kind }) => kind === 'leadershipTransfer' || kind === 'leaderElected',
      );
      return previous?.kind === 'leadershipTransfer' && previous.to === nodeId
        ? `${nodeName(previous.nodeId)} transferred leadership to ${name}.`
        : `${name} was elected in term ${count(observation.term)}.`;
    }
    case 'lagging': {
      if (find(later, 'caughtUp', nodeId)) return null;
      // The node's card shows this count.
      const lag = assess(view).lag.get(nodeId);
      return lag ? `${name} is ${entries(lag)} behind.` : `${name} fell behind.`;
    }
    case 'restarted':
    case 'resumed':
      return find(later, 'caughtUp', nodeId) || find(later, 'damageDetected', nodeId)
        ? null
        : `${name} ${observation.kind}.`;
    case 'discarded': {
      const isWaiting =
        observation.entries === null &&
        view.nodes.some((node) => node.process.nodeId === nodeId && (isDown(node) || node.status === null));
      return discardSentence(observation, isWaiting ? ', which are counted at restart' : '');
    }
    case 'truncated':
      return `${name} removed ${entries(observation.entries)} that conflicted with the leader's log.`;
    case 'damageDetected':
      return `At restart, ${name} detected the damage${observation.index === null ? '' : ` at entry ${count(observation.index)}`}.`;
    case 'repaired':
      return repairSentence(observation);
    case 'caughtUp': {
      if (find([...earlier, ...later], 'repaired', nodeId)) return null;
      const start = earlier.findLast(
        (each) => each.nodeId === nodeId && (each.kind === 'restarted' || each.kind === 'resumed'),
      );
      const lag = find(earlier, 'lagging', nodeId);
      const caughtUp = `caught up${observation.bySnapshot ? ' from a snapshot' : ''}`;
      if (start !== undefined) return `${name} ${start.kind} and ${caughtUp}.`;
      return `${name} ${lag === undefined ? '' : `fell up to ${entries(lag.entries)} behind and `}${caughtUp}.`;
    }
  }
}

function exitSentence(
  { nodeId, cause, code }: Observed<'exited'>,
  error: Observed<'diskError'> | undefined,
): string | null {
  const name = nodeName(nodeId);
  if (cause === 'diskError') {
    const failure =
      error === undefined
        ? 'a disk error'
        : `${diskOperationName(error.operation)} failed with ${error.code}`;
    return `${name} exited after ${failure}, because a retry is unsafe.`;
  }
  if (cause === 'dataLost') return `${name} exited because its data directory or log disappeared.`;
  if (cause === 'assertion') return `${name} exited because an assertion failed.`;
  if (cause === 'unusableData')
    return `${name} could not start because of an unusable data directory or port.`;
  return cause === 'other' ? `${name} exited${code === null ? '' : ` with code ${code}`}.` : null;
}

export function discardSentence(discarded: Observed<'discarded'>, ending = ''): string {
  const name = nodeName(discarded.nodeId);
  // A torn power cut can keep every entry.
  if (discarded.entries === null) return `${name} may have discarded unsynced entries${ending}.`;
  const amount = discarded.entries === 0 ? 'no entries' : entries(discarded.entries, 'unsynced ');
  return `${name} discarded ${amount}${ending}.`;
}

function repairSentence(repair: Observed<'repaired'>): string {
  const { nodeId, leader, bySnapshot } = repair;
  const source = leader === null ? '' : ` from leader ${nodeName(leader)}`;
  return `${nodeName(nodeId)} restored ${entryRange(repair)}${bySnapshot ? ' with a snapshot' : ''}${source}.`;
}

function leadership({ elections, phase }: IncidentStatus, view: ClusterView): string[] {
  if (phase === 'ended') return elections.length > 0 ? [] : ['The leader did not change.'];
  const { leader } = assess(view);
  if (leader === null) return leadershipNow(view);
  return elections.length > 0 || phase === 'electing'
    ? staleLeaders(view)
    : [`${nodeName(leader.process.nodeId)} is still the leader.`];
}

export function leadershipNow(view: ClusterView): string[] {
  const status = assess(view).leader?.status;
  if (!status) return ['The cluster has no leader.'];
  const limit = quorumState(view).withoutMajority.includes(status.nodeId) ? ', but has no quorum' : '';
  const term = count(status.raft.currentTerm);
  return [`${nodeName(status.nodeId)} is the leader of term ${term}${limit}.`, ...staleLeaders(view)];
}

function staleLeaders(view: ClusterView): string[] {
  return view.nodes
    .filter(
      (node) => node !== assess(view).leader && isResponsive(node) && node.status?.raft.role === 'leader',
    )
    .map(({ process }) => `${nodeName(process.nodeId)} is a stale leader and cannot commit.`);
}

export function damageNow(view: ClusterView): string[] {
  return assess(view).problems.flatMap((problem) =>
    problem.kind === 'damage' ? describeDamage(problem.damage, nodeName(problem.nodeId)).detail : [],
  );
}

export const UNTRIGGERED: Record<FaultTrigger, string> = {
  write: 'No write has hit the fault',
  snapshot: 'No snapshot has hit the fault',
  restart: 'No restart has read the damage',
  powerCut: 'No power cut has exposed the fault',
  message: 'No message has hit the fault',
  call: 'No effect has been observed',
};

function diskEffects({ faults }: IncidentStatus, view: ClusterView): string[] {
  const ofDisks = faults.flatMap((fault) => {
    const name = nodeName(fault.nodeId);
    const damage = fault.kind === 'corrupt' ? `entry ${count(fault.index)}` : 'the damage';
    if (fault.oldFiles) return `The old files of ${name} are in ${fault.oldFiles}.`;
    if (fault.outlook) return `${describeOutlook(fault.outlook, name, damage)}.`;
    if (fault.awaits && fault.awaits !== 'restart')
      return `${untriggeredClause(fault.awaits, faults, fault.endedAt !== null)}${fault.endedAt === null ? ' yet' : ''}.`;
    if (fault.kind !== 'disk' || fault.fault.effect.kind !== 'delay') return [];
    if (fault.endedAt !== null) return `${name}'s disk is no longer delayed.`;
    if (view.nodes.some(({ process }) => process.isSimulated)) return [];
    const p50Ms = view.samples.at(-1)?.sync.find(({ nodeId }) => nodeId === fault.nodeId)?.p50Ms ?? 0;
    // A lower median was measured before the fault.
    return p50Ms < fault.fault.effect.delayMs ? [] : `${name}'s median fsync takes ${milliseconds(p50Ms)}.`;
  });
  return [...new Set(ofDisks)];
}
