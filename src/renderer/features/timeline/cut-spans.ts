// The times at which the nodes of a third-party recording were partitioned.

import type { NodeId } from '../../../../engine/raft/types.ts';
import { isRecordedCut, linkFaultsAfter } from '../../../analysis/timeline/link-faults.ts';
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';

export interface CutSpan {
  nodeId: NodeId;
  from: number;
  to: number;
}

export function cutSpansIn(marks: readonly OutlineMark[]): CutSpan[] {
  const spans: CutSpan[] = [];
  const open = new Map<NodeId, CutSpan>();
  for (const mark of marks) {
    const { nodeId, at } = mark;
    const isCut = linkFaultsAfter(mark)?.some(isRecordedCut);
    if (nodeId === null || isCut === undefined || isCut === open.has(nodeId)) continue;
    const span = open.get(nodeId) ?? { nodeId, from: at, to: Number.POSITIVE_INFINITY };
    if (isCut) {
      open.set(nodeId, span);
      spans.push(span);
    } else {
      span.to = at;
      open.delete(nodeId);
    }
  }
  return spans;
}
