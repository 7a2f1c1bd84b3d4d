// A node's name in its own colour, as it is used in the feed, the charts' legends and the inspector.
import type { NodeId } from '../../../engine/raft/types.ts';
import { fittingName, nodeColour, nodeName } from '../model/text/appearance.ts';

export function NodeTag({ nodeId }: { nodeId: NodeId }) {
  const name = nodeName(nodeId);
  return (
    <span className="inline-flex items-center gap-1.5 font-medium whitespace-nowrap" title={name}>
      <span aria-hidden="true" className="size-2 rounded-sm" style={{ background: nodeColour(nodeId) }} />
      {fittingName(nodeId)}
    </span>
  );
}
