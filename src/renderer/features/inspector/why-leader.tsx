// From a node that leads to the election that it won.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { winsIn } from '../../../analysis/timeline/election-facts.ts';
import { usePanel, useView } from '../../hooks/panel-context.tsx';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { nodeName } from '../../model/text/appearance.ts';

/** Clusters elsewhere may have longer names, for which there is no room. */
const NAME_CHARS_MAX = 4;

/** Nothing while another node leads, or when its election is too long ago to be known. */
export function WhyLeader({ nodeId }: { nodeId: NodeId }) {
  const { ui, cluster } = usePanel();
  const isKnown = useView(({ feed }) => feed.findLast(isElection)?.nodeId === nodeId);
  if (!isKnown) return null;
  const name = nodeName(nodeId);
  const ask = () => {
    const episodes = episodesIn(cluster.store.getState().view?.feed ?? []);
    const episode = episodes.findLast((each) => winsIn(each).some(({ leaderId }) => leaderId === nodeId));
    if (episode !== undefined) ui.setState({ why: { episode, item: null } });
  };
  return (
    <button type="button" className="shrink-0 font-medium text-accent hover:underline" onClick={ask}>
      {name.length <= NAME_CHARS_MAX ? `Why ${name}?` : 'Why?'}
    </button>
  );
}

function isElection(item: FeedItem): boolean {
  return item.source === 'node' && item.event.type === 'leaderElected';
}
