// Chooses the part of the logs to show for third-party nodes, where the longest log is often that of a stale leader.
import { type Logs, termAt } from './node-logs.ts';

/** Returns the first index at which two logs have different terms, or null if there is none. */
export function firstConflict({ nodes }: Logs): number | null {
  // Two logs can begin to differ only where a run of one of them begins.
  const starts = [...new Set(nodes.flatMap(({ runs }) => runs.map(({ first }) => first)))];
  const isConflict = (index: number) => new Set(nodes.flatMap((log) => termAt(log, index) || [])).size > 1;
  return starts.sort((left, right) => left - right).find(isConflict) ?? null;
}
