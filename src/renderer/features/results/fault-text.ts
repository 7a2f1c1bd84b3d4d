// Describes the faults of an incident for the result's line, and for the notes on its verdicts.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { IncidentStatus } from '../../../analysis/incident/status.ts';
import { separatedBy } from '../../../analysis/model/action.ts';
import { assess } from '../../../analysis/model/assessment.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { describeOutlook } from '../../../analysis/model/covered-damage.ts';
import type { FaultObservation, FaultTrigger, InjectedFault } from '../../../analysis/model/fault-result.ts';
import { faultClause, linkName } from '../../../shared/action-text.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { count, listed } from '../../model/text/format.ts';

type Kind = FaultObservation['kind'];
type Observed<K extends Kind> = FaultObservation & { kind: K };

export const entries = (amount: number, adjective = ''): string =>
  `${count(amount)} ${adjective}${amount === 1 ? 'entry' : 'entries'}`;

export const entryRange = ({ from, to }: Observed<'repaired'>): string =>
  from >= to ? `entry ${count(to)}` : `entries ${count(from)}–${count(to)}`;

/** Returns the nodes at which the fault was aimed. */
export function targetsOf(fault: InjectedFault): NodeId[] {
  if (fault.kind === 'partition') return separatedBy(fault.groups);
  return [fault.nodeId, ...(fault.kind === 'link' ? fault.links.map((link) => link.fault.peer) : [])];
}

/** More slow links than this, as between regions, are counted instead of named. */
const NAMED_SLOW_LINKS_MAX = 3;

export function faultSentences(faults: readonly InjectedFault[], view: ClusterView): string[] {
  const slowLinks = new Set(faults.flatMap(slowedLinksOf));
  if (slowLinks.size <= NAMED_SLOW_LINKS_MAX) return describeEach(faults, view);
  const others = faults.filter((fault) => slowedLinksOf(fault).length === 0);
  return [`${slowLinks.size} links are slowed.`, ...describeEach(others, view)];
}

/** Returns the names of the links of an active fault that only delays messages. */
function slowedLinksOf(fault: InjectedFault): string[] {
  if (fault.kind !== 'link' || fault.endedAt !== null) return [];
  const isDelay = fault.links.every((link) => link.fault.effect.kind === 'delay');
  return isDelay ? fault.links.map((link) => linkName(link)) : [];
}

/** Describes the faults in their order. Consecutive equal faults on several nodes share a sentence. */
function describeEach(faults: readonly InjectedFault[], view: ClusterView): string[] {
  const groups: { fault: InjectedFault; nodeIds: NodeId[] }[] = [];
  for (const fault of faults.map((each) => withoutFormerMembers(each, view))) {
    const last = groups.at(-1);
    if (last && clauseOf(last.fault, last.nodeIds) === clauseOf(fault, last.nodeIds))
      last.nodeIds.push(fault.nodeId);
    else groups.push({ fault, nodeIds: [fault.nodeId] });
  }
  return groups.map(({ fault, nodeIds }) => {
    const isPresentTense = fault.kind === 'disk' && fault.endedAt === null;
    const hasRole =
      fault.wasLeader && (!isPresentTense || assess(view).leader?.process.nodeId === fault.nodeId);
    const clause = clauseOf(fault, nodeIds);
    const isSubject = fault.kind !== 'partition' && clause.startsWith(`${nodeName(fault.nodeId)} `);
    return `${faults.length === 1 && hasRole && isSubject ? 'Leader ' : ''}${clause}.`;
  });
}

function withoutFormerMembers(fault: InjectedFault, { nodes }: ClusterView): InjectedFault {
  if (fault.kind !== 'partition' || fault.endedAt !== null) return fault;
  const isMember = (id: NodeId): boolean => nodes.some(({ process }) => process.nodeId === id);
  const groups = fault.groups.map((side) => side.filter(isMember)).filter((side) => side.length > 0);
  return groups.length > 1 ? { ...fault, groups } : fault;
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

function clauseOf(fault: InjectedFault, nodeIds: readonly NodeId[]): string {
  if (fault.remainingCuts) return cutsClause(fault.remainingCuts);
  const targets = fault.kind === 'partition' ? targetsOf(fault) : nodeIds;
  return faultClause({ ...fault, nodeIds: targets }, fault.endedAt !== null);
}

/** Names the links or the node of a fault. */
function locationOf(fault: InjectedFault): string {
  return fault.kind === 'link' ? listed(fault.links.map((link) => linkName(link))) : nodeName(fault.nodeId);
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

export function discardSentence(discarded: Observed<'discarded'>, ending = ''): string {
  const name = nodeName(discarded.nodeId);
  // A torn power cut can keep every entry.
  if (discarded.entries === null) return `${name} may have discarded unsynced entries${ending}.`;
  const amount = discarded.entries === 0 ? 'no entries' : entries(discarded.entries, 'unsynced ');
  return `${name} discarded ${amount}${ending}.`;
}

export const UNTRIGGERED: Record<FaultTrigger, string> = {
  write: 'No write has hit the fault',
  snapshot: 'No snapshot has hit the fault',
  restart: 'No restart has read the damage',
  powerCut: 'No power cut has exposed the fault',
  message: 'No message has hit the fault',
  call: 'No effect has been observed',
};

/** Returns what limits the verdicts: the entries that power cuts discarded, and the faults that were not tested. */
export function verdictNotes({ faults, observations }: IncidentStatus, { nodes }: ClusterView): string[] {
  const discards = observations.flatMap((each) => {
    if (each.kind !== 'discarded') return [];
    const isWaiting =
      each.entries === null &&
      nodes.some((node) => node.process.nodeId === each.nodeId && (isDown(node) || node.status === null));
    return discardSentence(each, isWaiting ? ', which are counted at restart' : '');
  });
  const untested = faults.flatMap((fault) => {
    const { awaits, outlook, endedAt } = fault;
    const damage = fault.kind === 'corrupt' && fault.index ? `entry ${count(fault.index)}` : 'the damage';
    if (outlook) return `${describeOutlook(outlook, nodeName(fault.nodeId), damage)}.`;
    if (!awaits || awaits === 'restart') return [];
    return `${untriggeredClause(awaits, faults, endedAt !== null)}${endedAt === null ? ' yet' : ''}.`;
  });
  return [...new Set([...discards, ...untested])];
}
