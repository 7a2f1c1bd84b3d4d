// The result's one line: the faults, followed by their effect while they last and by the recovery afterwards.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { IncidentStatus } from '../../../analysis/incident/status.ts';
import { assess, stalledSince } from '../../../analysis/model/assessment.ts';
import { forecastCatchUp } from '../../../analysis/model/catch-up.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { lastDiscard, pendingFault } from '../../../analysis/model/fault-result.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import { quorumState } from '../../../analysis/model/quorum.ts';
import { electionFacts } from '../../../analysis/timeline/election-facts.ts';
import { episodeOfWin } from '../../../analysis/timeline/episodes.ts';
import { deposalOf } from '../../../drawings/election/election-steps.ts';
import { faultClause, subject } from '../../../shared/action-text.ts';
import { describeProblems } from '../../model/cluster/health.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { describeDamage } from '../../model/text/damage.ts';
import { deposalText } from '../../model/text/episodes.ts';
import {
  capitalized,
  discardSentence,
  entries,
  entryRange,
  faultSentences,
  targetsOf,
  UNTRIGGERED,
  untriggeredClause,
} from './fault-text.ts';

export function resultLine(result: IncidentStatus, view: ClusterView): string {
  const causes = result.phase === 'ended' ? [] : causesOf(result, view);
  const outcome =
    unavailability(result, view) ??
    (causes.length > 0 ? effectOf(result, view, causes.length === 1) : recoveryOf(result, view));
  const opening = causes.length > 0 ? causes : [...endedFaults(result, view), ...endingOf(result, view)];
  return [...opening, outcome, electionCount(result)].filter((sentence) => sentence !== '').join(' ');
}

/** Returns an empty string for fewer than two won elections, which the other sentences describe. */
function electionCount({ elections, droppedElections = 0 }: IncidentStatus): string {
  const total = elections.length + droppedElections;
  return total < 2 ? '' : `There were ${counted(total, 'election')}.`;
}

/** Describes the active faults, and the exits and damage that have outlasted their fault. */
function causesOf({ activeFaults: active, observations }: IncidentStatus, view: ClusterView): string[] {
  const remains = view.nodes.flatMap((node) => {
    const { nodeId, damage } = node.process;
    if (active.some((fault) => fault.nodeId === nodeId && fault.kind !== 'partition')) return [];
    const exit = observations
      .filter((each) => each.kind === 'exited')
      .findLast((each) => each.nodeId === nodeId);
    if (exit && isDown(node))
      return `${nodeName(nodeId)} exited${exit.cause === 'diskError' ? ' after a disk error' : ''}.`;
    return damage ? `${describeDamage(damage, nodeName(nodeId)).summary}.` : [];
  });
  return [...faultSentences(active, view), ...remains];
}

function unavailability({ phase }: IncidentStatus, view: ClusterView): string | null {
  if (assess(view).phase === 'blocked') return 'Writes are unavailable.';
  if (phase !== 'electing') return stalledSince(view) === null ? null : 'Writes are unavailable.';
  const { withoutMajority } = quorumState(view);
  const candidates = view.nodes
    .filter(
      (node) => isResponsive(node) && ['preCandidate', 'candidate'].includes(node.status?.raft.role ?? ''),
    )
    .map(({ process }) => process.nodeId)
    .filter((nodeId) => !withoutMajority.includes(nodeId));
  return candidates.length === 0
    ? 'There is no new leader yet.'
    : `${subject(candidates, 'is', 'are')} asking for votes.`;
}

function effectOf(result: IncidentStatus, view: ClusterView, hasOneCause: boolean): string {
  const { leader } = assess(view);
  const fault = result.activeFaults.at(-1);
  const damage = view.nodes.find(({ process }) => process.nodeId === fault?.nodeId)?.process.damage;
  if (fault?.kind === 'corrupt' && damage?.index !== undefined && hasOneCause)
    return `${nodeName(fault.nodeId)} ${damage.isDetected ? 'is restoring its log' : 'has not read it yet'}.`;
  const pending = pendingFault(result);
  if (pending?.awaits && pending === result.faults.at(-1))
    return `${untriggeredClause(pending.awaits, result.faults)} yet.`;
  if (result.needsWrites) return `${UNTRIGGERED.write} yet.`;
  if (leader === null) return 'There is no leader.';
  const name = nodeName(leader.process.nodeId);
  if (fault?.kind === 'partition' && !fault.remainingCuts) return `${name} leads the majority.`;
  const discard = fault === result.faults.at(-1) && lastDiscard(result);
  const election = result.elections.at(-1);
  if (election?.winner === leader.process.nodeId && election.at >= (fault?.at ?? 0)) {
    const former = formerLeader(result);
    if (former === undefined) return deposalSentence(result, view) ?? `${name} was elected.`;
    // Without a name, the node of the preceding sentence would seem to be the former leader.
    const isImplied = hasOneCause && (fault?.nodeId ?? former) === former;
    if (discard && isImplied) return `${name} took over. ${discardSentence(discard)}`;
    return `${name} took over${isImplied ? '' : ` from ${nodeName(former)}`}.`;
  }
  if (discard) return discardSentence(discard);
  if (fault?.kind === 'disk' && nodesWith(result, 'snapshotFailed').includes(fault.nodeId))
    return `${nodeName(fault.nodeId)} aborted a snapshot and kept its log.`;
  if (fault && forecastCatchUp(view, fault.nodeId)?.source === 'snapshot')
    return `${nodeName(fault.nodeId)} will need a snapshot.`;
  const behind = nodesBehind(result);
  if (behind.length > 0) return `${subject(behind, 'fell behind')}.`;
  return `${name} is ${election ? '' : 'still '}the leader.`;
}

/** Returns the nodes with an active fault that have begun to lag since the latest one. */
function nodesBehind({ activeFaults, observations }: IncidentStatus): NodeId[] {
  const since = activeFaults.at(-1)?.at ?? Infinity;
  return observations
    .filter(({ kind, at }) => kind === 'lagging' && at >= since)
    .filter(({ nodeId }) => activeFaults.some((fault) => fault.nodeId === nodeId))
    .map(({ nodeId }) => nodeId);
}

/** Names each fault once, however often it was repeated. A failover has no known fault to name. */
function endedFaults({ faults }: IncidentStatus, view: ClusterView): string[] {
  const known = faults.filter(({ kind }) => kind !== 'failover');
  return [...new Set(faultSentences(known, view))];
}

/** Returns the change of leader, and how the faults have ended unless the sentences around them show that. */
function endingOf(result: IncidentStatus, view: ClusterView): string[] {
  const { faults, phase } = result;
  const kind = faults[0]?.kind;
  const change = phase === 'electing' && kind !== 'failover' ? '' : leaderChange(result);
  // A deposal is the last sentence, and names the winner itself.
  const changes = recoveryOf(result, view) === deposalSentence(result, view) ? [] : [change];
  const left = nodesWith(result, 'left').filter((id) =>
    faults.some((fault) => targetsOf(fault).includes(id)),
  );
  if (left.length > 0) return [...changes, `${faultClause({ kind: 'removeMember', nodeIds: left }, true)}.`];
  if (phase === 'ended' && nodesWith(result, 'repaired').length > 0) return changes;
  if (faults.some((fault) => fault.kind !== kind)) return [...changes, 'All faults have ended.'];
  if (kind === 'partition' || kind === 'link') return [...changes, 'The network has healed.'];
  if (kind === 'disk' || kind === 'corrupt') return changes;
  if (kind === 'failover') return [change || 'Writes have resumed.'];
  if (phase === 'electing') return [`${subject(faults.flatMap(targetsOf), 'is', 'are')} back.`];
  return [change || 'The leader did not change.'];
}

/** Returns an empty string if no election was won. */
function leaderChange(result: IncidentStatus): string {
  const winner = result.elections.at(-1)?.winner;
  if (winner === undefined) return '';
  const former = formerLeader(result);
  if (former === undefined) return `${nodeName(winner)} was elected.`;
  const isImplied = result.faults.every(
    (fault) => fault.kind !== 'failover' && targetsOf(fault).every((id) => id === former),
  );
  return `${nodeName(winner)} took over${isImplied ? '' : ` from ${nodeName(former)}`}.`;
}

function recoveryOf(result: IncidentStatus, view: ClusterView): string {
  const { phase, faults, observations, elections } = result;
  const isMember = (nodeId: NodeId): boolean => view.nodes.some(({ process }) => process.nodeId === nodeId);
  const returned = nodesWith(result, 'restarted', 'resumed').filter(isMember);
  const caughtUp = nodesWith(result, 'caughtUp').filter(isMember);
  if (phase !== 'ended')
    return returned.length > 0 && caughtUp.length === 0
      ? `${subject(returned, 'is', 'are')} rejoining.`
      : 'The cluster is recovering.';
  const emptied = faults.flatMap((fault) => (fault.kind === 'wipe' && fault.hadDiverged ? fault.nodeId : []));
  if (emptied.length > 0) return `${subject(emptied, 'was', 'were')} rebuilt from the leader.`;
  const repaired = nodesWith(result, 'repaired');
  if (repaired.length > 1) return `${subject(repaired, 'has', 'have')} restored their logs.`;
  const repair = observations.findLast((each) => each.kind === 'repaired');
  if (repair) {
    const isDetected = nodesWith(result, 'damageDetected').includes(repair.nodeId);
    return `${nodeName(repair.nodeId)} ${isDetected ? 'detected the damage and ' : ''}restored ${entryRange(repair)}.`;
  }
  const covered = faults.findLast(({ outlook }) => outlook === 'covered');
  if (covered) return `A snapshot covers the damage on ${nodeName(covered.nodeId)}.`;
  if (faults.every(({ awaits }) => awaits)) return 'The fault was not tested.';
  if (faults.some(({ awaits }) => awaits)) return 'Not every fault was tested.';
  const deposal = deposalSentence(result, view);
  if (deposal) return deposal;
  if (caughtUp.length > 0 && caughtUp.every((nodeId) => usedSnapshot(result, nodeId)))
    return `${subject(caughtUp, 'caught')} up from a snapshot.`;
  const back = returned.filter((nodeId) => caughtUp.includes(nodeId));
  const discard = lastDiscard(result);
  if (discard && back.length === 1 && discard.nodeId === back[0])
    return discardSentence(discard, ' and has caught up');
  if (back.length > 0) return `${subject(back, 'is back and has', 'are back and have')} caught up.`;
  const truncated = observations.findLast((each) => each.kind === 'truncated');
  if (truncated)
    return `${nodeName(truncated.nodeId)} discarded ${entries(truncated.entries, 'uncommitted ')}.`;
  if (caughtUp.length > 0) return `${subject(caughtUp, 'has', 'have')} caught up.`;
  // What caused such a failover may still be in effect.
  const [problem] = describeProblems(view);
  if (faults[0]?.kind === 'failover') return problem === undefined ? '' : `${capitalized(problem)}.`;
  return elections.length > 0 ? 'The cluster has recovered.' : 'No election was needed.';
}

/** Returns whether the node last caught up with a snapshot. */
function usedSnapshot({ observations }: IncidentStatus, nodeId: NodeId): boolean {
  const catchUps = observations.filter((each) => each.kind === 'caughtUp');
  return catchUps.findLast((each) => each.nodeId === nodeId)?.bySnapshot === true;
}

/** Describes the incident's last election if a higher term caused it. */
function deposalSentence({ elections }: IncidentStatus, { feed }: ClusterView): string | null {
  const last = elections.at(-1);
  const episode = last && episodeOfWin(episodesIn(feed), last);
  const deposal = episode && deposalOf(episode, electionFacts(episode).end);
  if (!deposal) return null;
  return `${deposalText(deposal)}. ${nodeName(last.winner)} was ${last.winner === deposal.nodeId ? 're-' : ''}elected.`;
}

/** Returns the leader before the last election, unless it is unknown or has won that election. */
function formerLeader(result: IncidentStatus): NodeId | undefined {
  const { elections, faults } = result;
  const former =
    elections.at(-2)?.winner ??
    nodesWith(result, 'steppedDown')[0] ??
    faults.find(({ wasLeader }) => wasLeader)?.nodeId;
  return former === elections.at(-1)?.winner ? undefined : former;
}

function nodesWith(
  { observations }: IncidentStatus,
  ...kinds: IncidentStatus['observations'][number]['kind'][]
): NodeId[] {
  return [...new Set(observations.filter(({ kind }) => kinds.includes(kind)).map(({ nodeId }) => nodeId))];
}
