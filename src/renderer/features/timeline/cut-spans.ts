// The times at which the nodes of a third-party recording were partitioned.

import type { NodeId } from '../../../../engine/raft/types.ts';
import { isCutPart, isRecordedCut } from '../../../analysis/model/fault.ts';
import { markedFaults } from '../../../analysis/timeline/link-faults.ts';
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';

export interface CutSpan {
  nodeId: NodeId;
  from: number;
  to: number;
}

/** Joins the cuts of a node that overlap or follow each other without a break. */
export function cutSpansIn(marks: readonly OutlineMark[]): CutSpan[] {
  const cuts = markedFaults(marks)
    .flatMap(({ parts }) => parts.filter(isCutPart))
    .filter(({ fault }) => isRecordedCut(fault));
  const spans: CutSpan[] = [];
  for (const { nodeId, from, to } of cuts) {
    const span = { nodeId, from, to: to ?? Number.POSITIVE_INFINITY };
    const last = spans.findLast((other) => other.nodeId === nodeId);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, span.to);
    else spans.push(span);
  }
  return spans;
}
