// The `fault` lines of other programs' tapes. One lasts until the line that says it is over, and without such a line it is a moment.
// So only the whole tape tells what is in force.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';

export interface LastingFault {
  nodeId: NodeId | null;
  /** In the words of the tape. */
  text: string;
  /** Milliseconds since 1970. */
  from: number;
  to: number;
}

const known = new WeakMap<readonly OutlineMark[], readonly LastingFault[]>();

/** `marks`: of the whole tape, in order of time. While the recording `isGrowing`, a fault without an end is in effect. */
export function faultsInForce(
  marks: readonly OutlineMark[],
  at: number,
  isGrowing = false,
): readonly LastingFault[] {
  const faults = known.get(marks) ?? lastingFaults(marks);
  known.set(marks, faults);
  return faults.filter(({ from, to }) => from <= at && at < to && (isGrowing || Number.isFinite(to)));
}

function lastingFaults(marks: readonly OutlineMark[]): LastingFault[] {
  const begun = new Map<string, Omit<LastingFault, 'to'>>();
  const ended = marks.flatMap((mark) => {
    if (mark.source !== 'userAction' || mark.kind !== 'fault') return [];
    const { at, nodeId, text, ends } = mark;
    const name = `${nodeId} ${ends ?? text}`;
    const fault = begun.get(name);
    if (ends !== undefined) return begun.delete(name) && fault !== undefined ? { ...fault, to: at } : [];
    if (fault === undefined) begun.set(name, { nodeId, text, from: at });
    return [];
  });
  return [...ended, ...[...begun.values()].map((fault) => ({ ...fault, to: Number.POSITIVE_INFINITY }))];
}
