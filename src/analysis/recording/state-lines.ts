// What a line about a node changes in its status.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { changedLog, TERM_RUNS_MAX, termsBetween } from '../model/log-runs.ts';
import { type TapeLine, withChanges } from '../model/recording-line.ts';
import { roleNamed } from './spellings.ts';

/** `at`: milliseconds since 1970. */
export function statusAfter(
  before: NodeStatus,
  line: TapeLine,
  at: number,
  idOf: (name: string) => NodeId,
): NodeStatus {
  const next = withChanges({ ...before, at }, line.status ?? {});
  const raft = { ...next.raft };
  if (line.role !== undefined) raft.role = roleNamed(line.role) ?? raft.role;
  raft.currentTerm = line.term ?? raft.currentTerm;
  if (line.vote !== undefined) raft.votedFor = line.vote === null ? 0 : idOf(line.vote);
  raft.commitIndex = line.commit ?? raft.commitIndex;
  raft.lastApplied = line.applied ?? raft.lastApplied;
  raft.firstIndex = line.first ?? raft.firstIndex;
  // Whoever tells nothing of its log has at least what it knows to be committed.
  const isUntold = raft.logTerms.length === 0 && raft.lastIndex <= next.raft.commitIndex;
  const untold = isUntold ? Math.max(raft.lastIndex, raft.commitIndex) : raft.lastIndex;
  raft.lastIndex =
    line.last ?? (line.log === undefined ? untold : (line.log.at(-1)?.[0] ?? raft.firstIndex - 1));
  if (line.log !== undefined || line.first !== undefined || raft.lastIndex < next.raft.lastIndex) {
    const log = changedLog(raft.logTerms, line.log ?? []);
    raft.logTerms = termsBetween(log, raft.firstIndex, raft.lastIndex).slice(-TERM_RUNS_MAX);
  }
  if (raft.role === 'leader') raft.leaderId = before.nodeId;
  return { ...next, raft };
}
