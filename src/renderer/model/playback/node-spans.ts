// Groups the outline's spans by node, for the timeline and the diagram of messages.
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { Outline, OutlineSpan } from '../../../analysis/timeline/outline.ts';
import { addToGroup } from '../../../checkers/linearizability/groups.ts';
import type { Edges } from './time-range.ts';

/** Each node's spans, in order of time. */
export function spansByNode({ spans }: Pick<Outline, 'spans'>): ReadonlyMap<NodeId, readonly OutlineSpan[]> {
  const byNode = new Map<NodeId, OutlineSpan[]>();
  for (const span of spans) addToGroup(byNode, span.nodeId, span);
  return new Map([...byNode].sort(([left], [right]) => left - right));
}

/**
 * Omits nodes that were removed before the visible range or added after it, and nodes of a deleted cluster, which never ran in
 * this recording. `present` lists the nodes of the current view.
 */
export function nodesWithin<Spans extends readonly OutlineSpan[]>(
  byNode: ReadonlyMap<NodeId, Spans>,
  { from, to }: Edges,
  present: readonly NodeId[],
): ReadonlyMap<NodeId, Spans> {
  const isSeen = ([nodeId, spans]: [NodeId, Spans]) => {
    const last = spans.at(-1);
    const isEnded = ({ role }: OutlineSpan) => role === 'dead' || role === 'gone';
    const isBefore = last !== undefined && isEnded(last) && (last.at < from || spans.every(isEnded));
    return present.includes(nodeId) || (!isBefore && (spans[0]?.at ?? 0) <= to);
  };
  return new Map([...byNode].filter(isSeen));
}
