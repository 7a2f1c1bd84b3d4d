// Nodes that could not have won an election, whatever their logs held: their disks took nothing, or they were cut off or gone.

import type { DiskFault } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { faultsIn } from '../../../analysis/model/fault.ts';
import { isSuspended } from '../../../analysis/model/process-state.ts';
import type { ElectionFacts } from '../../../analysis/timeline/election-facts.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { wasCut } from '../../../analysis/timeline/link-faults.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';
import { beginOf, type Context } from './explanation.ts';

/** Each by id. */
export interface Hindered {
  full: readonly NodeId[];
  hung: readonly NodeId[];
  /** Died or were paused after their last word in the election, and before its end. */
  gone: readonly NodeId[];
}

/** Whether a trouble is there after the item; null when the item says nothing about it. */
type Sign = (item: FeedItem) => boolean | null;

/**
 * At some time of the election; without those whose votes were counted in spite of a hang, and without the leader before it,
 * unless its vote was waited for in vain.
 */
export function hinderedDuring(election: Episode, facts: ElectionFacts, { episodes }: Context): Hindered {
  const old = election.before?.leaderId;
  const wasAwaited = facts.campaigns.some(
    ({ preVote, isRepeated, answers }) =>
      !preVote && isRepeated && answers.some(({ voter, granted }) => voter === old && granted),
  );
  const items = episodes
    .flatMap(({ items }) => items)
    .filter(({ at, nodeId }) => (nodeId !== old || wasAwaited) && at <= (election.to ?? at))
    .sort((left, right) => left.at - right.at);
  const showing = (sign: Sign): NodeId[] => {
    const nodes = new Set<NodeId>();
    for (const item of items) {
      const isThere = sign(item);
      if (item.nodeId === null || isThere === null) continue;
      if (isThere) nodes.add(item.nodeId);
      else if (item.at < beginOf(election)) nodes.delete(item.nodeId);
    }
    return [...nodes];
  };
  // The alarm comes a second after a sync has begun to hang, and not at all while there is nothing to sync.
  const hangs = faultsIn(items.toSorted((left, right) => left.id - right.id))
    .flatMap(({ parts }) => parts.filter((part) => part.kind === 'disk' && hangsEverySync(part.fault)))
    .filter(({ nodeId, to }) => (nodeId !== old || wasAwaited) && (to ?? Infinity) >= beginOf(election));
  const hung = [...showing(alarmSign('diskHung')), ...hangs.map(({ nodeId }) => nodeId)];
  const gone = items.flatMap((item) => (isGoneBy(item, facts) ? (item.nodeId ?? []) : []));
  return {
    full: byId(showing(alarmSign('noSpace'))),
    hung: byId(hung.filter((id) => !facts.votes.includes(id))),
    gone: byId(gone),
  };
}

export function hinderedWords({ full, hung }: Hindered): string[] {
  const whose = (ids: readonly NodeId[]) => listed(ids.map((id) => `${nodeName(id)}’s`));
  return [
    full.length > 0 &&
      `Meanwhile, ${whose(full)} ${full.length === 1 ? 'disk was' : 'disks were'} full. A node with a full disk does not campaign until space is available.`,
    hung.length > 0 &&
      `Meanwhile, ${whose(hung)} ${hung.length === 1 ? 'disk was' : 'disks were'} stalled. A node with a stalled disk cannot be elected, and cannot send its vote until fsync returns.`,
  ].filter((words) => words !== false);
}

/** The winner's voters that a node could not reach, or not hear. */
function cutVoters(
  id: NodeId,
  { linkTroubles }: Episode,
  { votes, wonAt }: ElectionFacts,
): readonly NodeId[] {
  const isCut = (from: NodeId, to: NodeId) => wonAt !== null && wasCut(linkTroubles, { from, to, at: wonAt });
  return votes.filter((voter) => isCut(id, voter) || isCut(voter, id));
}

/** Of those that asked, and could reach none of the winner's voters; and of the rival, if it could not reach all. */
export function cutOffWords(episode: Episode, facts: ElectionFacts, rival: NodeId | null): string[] {
  const { candidates, votes } = facts;
  if (votes.length === 0) return [];
  const apart = candidates.filter(
    (id) => id !== episode.before?.leaderId && cutVoters(id, episode, facts).length === votes.length,
  );
  const missed = rival === null || apart.includes(rival) ? [] : cutVoters(rival, episode, facts);
  return [
    apart.length > 0 &&
      `${listed(apart.map(nodeName))} ${apart.length === 1 ? 'was' : 'were'} partitioned from every node that voted.`,
    rival !== null &&
      missed.length > 0 &&
      `${nodeName(rival)} was partitioned from ${listed(missed.map(nodeName))}.`,
  ].filter((words) => words !== false);
}

function byId(ids: readonly NodeId[]): NodeId[] {
  return [...new Set(ids)].sort((left, right) => left - right);
}

function hasEnded(item: FeedItem): boolean {
  return item.source === 'process' && ['crashed', 'stopped'].includes(item.process.state);
}

/** An alarm ends with its process. */
function alarmSign(alarm: 'noSpace' | 'diskHung'): Sign {
  return (item) => {
    if (hasEnded(item)) return false;
    if (item.source !== 'node' || !('alarm' in item.event) || item.event.alarm !== alarm) return null;
    return item.event.type === 'alarmRaised';
  };
}

function hangsEverySync({ effect, operations, pathContains, probability = 1 }: DiskFault): boolean {
  return effect.kind === 'hang' && operations.includes('sync') && !pathContains && probability === 1;
}

function isGoneBy(item: FeedItem, { campaigns, votes, wonAt }: ElectionFacts): boolean {
  if (item.source !== 'process' || votes.includes(item.nodeId) || item.at > (wonAt ?? item.at)) return false;
  const words = campaigns.flatMap(({ at, candidate, answers }) => [{ at, voter: candidate }, ...answers]);
  const isSilentSince = words.every(({ at, voter }) => voter !== item.nodeId || at <= item.at);
  return isSilentSince && (hasEnded(item) || isSuspended(item));
}
