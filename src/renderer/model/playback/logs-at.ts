// How far the logs had come at a moment of the past: nodes tell it up to a quarter of a second later.

import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { reconciled, withCommitOnMajority, withTold } from '../../../analysis/model/log-progress.ts';
import type { TimedItem } from '../../../analysis/model/recording-line.ts';

/** `nodes`: as they were at `at`, each with its last status. `items`: what happened around that time. */
export function nodesAt(
  nodes: readonly NodeView[],
  items: readonly TimedItem[],
  at: number,
): readonly NodeView[] {
  const toldBy = ({ process: { nodeId } }: NodeView) =>
    items.flatMap(({ item }) =>
      item.type === 'event' && item.event.nodeId === nodeId && item.event.event.type === 'messages'
        ? (item.event.event.entries ?? [])
        : [],
    );
  return withCommitOnMajority(reconciled(nodes.map((node) => withTold(node, toldBy(node), { nodes, at }))));
}
