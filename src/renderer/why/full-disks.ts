// Nodes whose disks were full while a leader was wanted. They ask for no votes, and their own cannot be written.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Episode } from '../../../engine/tape/episodes.ts';
import type { FeedItem } from '../../../engine/tape/picture.ts';
import { nodeName } from '../model/appearance.ts';
import { listed } from '../model/figures.ts';
import { beginOf, type Context } from './explanation.ts';

/** At some time of the election; without the leader before it. */
export function fullDuring(election: Episode, { episodes }: Context): readonly NodeId[] {
  const told = episodes
    .flatMap(({ items }) => items)
    .filter((item) => isFullAfter(item) !== null && item.at <= (election.to ?? item.at))
    .sort((left, right) => left.at - right.at);
  const full = new Set<NodeId>();
  for (const item of told) {
    if (item.nodeId === null || item.nodeId === election.before?.leaderId) continue;
    if (isFullAfter(item)) full.add(item.nodeId);
    else if (item.at < beginOf(election)) full.delete(item.nodeId);
  }
  return [...full].sort((left, right) => left - right);
}

export function fullWords(full: readonly NodeId[]): string[] {
  if (full.length === 0) return [];
  const whose = listed(full.map((id) => `${nodeName(id)}’s`));
  return [
    `Meanwhile ${whose} ${full.length === 1 ? 'disk was' : 'disks were'} full: such a node does not ask for votes, and its own vote waits until there is room.`,
  ];
}

/** Null when the item says nothing about that. An alarm ends with its process. */
function isFullAfter(item: FeedItem): boolean | null {
  if (item.source === 'process') return ['crashed', 'stopped'].includes(item.process.state) ? false : null;
  if (item.source !== 'node' || !('alarm' in item.event) || item.event.alarm !== 'noSpace') return null;
  return item.event.type === 'alarmRaised';
}
