// The names of the nodes. The window sets them for a recording or an attached cluster that has its own.
import type { NodeId } from '../../engine/raft/types.ts';

let ownNames: ReadonlyMap<NodeId, string> = new Map();

export function setNodeNames(names: ReadonlyMap<NodeId, string>): void {
  ownNames = names;
}

export function nodeName(nodeId: NodeId): string {
  return ownNames.get(nodeId) ?? `n${nodeId}`;
}
