// A node that catches up passes through the changes of members of long ago, and tells of each as if it happened now.
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { FeedItem, NodeView } from '../model/cluster-view.ts';
import { isUndoing } from '../timeline/episode-draft.ts';

/** True for a change that was committed before the feed began: of any other, whoever has committed it has told before. */
export function isReplayedChange(
  { nodeId, event }: NodeEvent,
  { nodes, feed }: { nodes: readonly NodeView[]; feed: readonly FeedItem[] },
): boolean {
  if (event.type !== 'configurationChanged' || event.index === 0 || isUndoing(event)) return false;
  const rafts = nodes.flatMap(({ status }) => (status === null ? [] : { ...status.raft, id: status.nodeId }));
  if (rafts.some(({ id, role }) => id === nodeId && role === 'leader')) return false;
  const isTold = (item: FeedItem) =>
    item.source === 'node' && item.event.type === 'configurationChanged' && item.event.index === event.index;
  return rafts.some(({ commitIndex }) => commitIndex >= event.index) && !feed.some(isTold);
}
