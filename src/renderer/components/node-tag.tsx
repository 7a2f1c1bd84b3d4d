// A node's name in a table or list, shortened if it is long.
import type { NodeId } from '../../../engine/raft/types.ts';
import { fittingName, nodeName } from '../model/text/appearance.ts';

export function NodeTag({ nodeId }: { nodeId: NodeId }) {
  const name = nodeName(nodeId);
  return (
    <span className="font-semibold whitespace-nowrap" title={name}>
      {fittingName(nodeId)}
    </span>
  );
}
