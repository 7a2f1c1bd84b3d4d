// Compares the logs of the nodes. Two logs are equal up to the last index at which both have the same term [L2]. So it is enough
// to compare runs of terms, and long logs cost no more than short ones.

import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { membersOf } from '../../analysis/model/membership.ts';
import { isDown } from '../../analysis/model/process-state.ts';
import { type RiskRange, risksAtCommit, risksOf } from './durability.ts';

/** Entries of one term, from `first` to `last`. */
interface TermRun {
  first: number;
  last: number;
  /** 0: so old that the node does not tell it any more. */
  term: number;
}

export interface NodeLog {
  nodeId: NodeId;
  /** Its process has ended: this is what it said last. */
  isDead: boolean;
  /** What comes before is in the snapshot. */
  firstIndex: number;
  /** Below `firstIndex` while the log is empty. */
  lastIndex: number;
  /** Oldest first, without gaps. */
  runs: readonly TermRun[];
  /** Up to here its entries are known to be committed, by itself or by others. */
  committedUpTo: number;
  /** From here on others are known to be committed in their place; Infinity when none is. */
  replacedFrom: number;
  /** The entries that are not safely on its disk. */
  risks: readonly RiskRange[];
}

/** An entry of one node's log. */
export interface Chosen {
  nodeId: NodeId;
  index: number;
}

export interface Logs {
  /** All nodes, including those whose log is unknown, such as a node that has not reported yet. */
  nodeIds: readonly NodeId[];
  /** By id; without those that have not spoken yet. */
  nodes: readonly NodeLog[];
  /** Highest index that any node knows committed, and the log of the node that does. */
  commitIndex: number;
  committedLog: NodeLog | null;
  /** Nothing beyond it is committed. Only a leader knows that, once an entry of its own term is: others forget, or hear late. */
  isCommitFinal: boolean;
  /** The voters of the newest configuration, also those whose log is not known. */
  voters: readonly NodeId[];
}

export function logsOf({ nodes, step }: Pick<ClusterView, 'nodes' | 'step'>): Logs {
  const known = nodes.flatMap((node) => logOf(node, step !== undefined) ?? []);
  const furthest = known.reduce((best, { commitIndex }) => Math.max(best, commitIndex), 0);
  const committed = committedRuns(known);
  const { voters } = membersOf({ nodes });
  const reported = known.map((own) => ({
    log: { ...own.log, ...fateOf(own, committed) },
    status: own.status,
  }));
  const withDisks = reported.flatMap(({ log, status }) =>
    status && reports(status, 'disk') ? { ...log, status } : [],
  );
  // In step mode, all reports are from one moment, and an edited rule can commit without an fsync.
  const risks = step === undefined ? risksAtCommit(withDisks, furthest, voters) : undefined;
  const logs = reported.map(({ log }) => ({ ...log, risks: risks?.get(log.nodeId) ?? log.risks }));
  const position = known.findIndex(({ commitIndex }) => commitIndex === furthest);
  const isCommitFinal = nodes.some(({ status }) => {
    const log =
      status?.raft.role === 'leader' ? logs.find(({ nodeId }) => nodeId === status.nodeId) : undefined;
    return log !== undefined && [0, status?.raft.currentTerm].includes(termAt(log, furthest) ?? -1);
  });
  const nodeIds = nodes.map(({ process }) => process.nodeId);
  return {
    nodeIds,
    nodes: logs,
    commitIndex: furthest,
    committedLog: logs[position] ?? null,
    isCommitFinal,
    voters,
  };
}

interface KnownLog {
  log: Omit<NodeLog, 'committedUpTo' | 'replacedFrom'>;
  /** Null for a wiped node. */
  status: NodeStatus | null;
  commitIndex: number;
  /** Also when that entry is in the snapshot; 0: not told. */
  lastTerm: number;
}

/** By term: its entries that any node holds and knows to be committed. */
function committedRuns(known: readonly KnownLog[]): ReadonlyMap<number, TermRun> {
  const committed = new Map<number, TermRun>();
  for (const { log, commitIndex, lastTerm } of known) {
    const end = { first: log.lastIndex, last: log.lastIndex, term: lastTerm };
    for (const run of log.runs.length === 0 ? [end] : log.runs) {
      if (run.term === 0 || run.first > commitIndex) continue;
      const { first, last } = committed.get(run.term) ?? { first: run.first, last: 0 };
      const own = Math.min(run.last, commitIndex);
      committed.set(run.term, {
        first: Math.min(first, run.first),
        last: Math.max(last, own),
        term: run.term,
      });
    }
  }
  return committed;
}

/** An entry is committed when a later one of its term is. Of others that the rest has only in snapshots, nothing is known. */
function fateOf(
  { log, commitIndex }: KnownLog,
  committed: ReadonlyMap<number, TermRun>,
): Pick<NodeLog, 'committedUpTo' | 'replacedFrom'> {
  const ends = log.runs.flatMap(({ first, last, term }) => {
    const end = Math.min(last, committed.get(term)?.last ?? 0);
    return end >= first ? end : [];
  });
  const committedUpTo = Math.max(commitIndex, log.firstIndex - 1, ...ends);
  const conflicts = log.runs.flatMap((own) =>
    [...committed.values()].flatMap((other) => {
      const first = Math.max(own.first, other.first, committedUpTo + 1);
      return own.term !== 0 && own.term !== other.term && first <= Math.min(own.last, other.last)
        ? first
        : [];
    }),
  );
  return { committedUpTo, replacedFrom: Math.min(...conflicts) };
}

function logOf(node: NodeView, isStepping: boolean): KnownLog | null {
  const { nodeId, exit } = node.process;
  if (node.status === null && exit?.reason === WIPED) {
    return {
      log: {
        nodeId,
        isDead: isDown(node),
        firstIndex: 1,
        lastIndex: 0,
        runs: [],
        risks: [],
      },
      status: null,
      commitIndex: 0,
      lastTerm: 0,
    };
  }
  const status = node.status ?? node.lastWords;
  if (status === null || !reports(status, 'log')) return null;
  const { raft } = status;
  const { firstIndex, lastIndex, logTerms } = raft;
  const runs = logTerms.map(([first, term], position) => {
    return { first, term, last: (logTerms[position + 1]?.[0] ?? lastIndex + 1) - 1 };
  });
  const oldest = runs[0]?.first ?? lastIndex + 1;
  if (oldest > firstIndex) runs.unshift({ first: firstIndex, last: oldest - 1, term: 0 });
  const risks = risksOf(status, node.process.damage, isStepping);
  return {
    log: { nodeId, isDead: isDown(node) || node.status === null, firstIndex, lastIndex, runs, risks },
    status,
    commitIndex: raft.commitIndex,
    lastTerm: raft.lastLogTerm,
  };
}

/** Null where the log has no entry; 0 where its term is not told. */
export function termAt(log: NodeLog, index: number): number | null {
  return log.runs.find(({ first, last }) => first <= index && index <= last)?.term ?? null;
}

/** Whether the entry that this log has at `index` is committed, and not just another one there. Null: no node can tell now. */
export function isCommitted(logs: Logs, log: NodeLog, index: number): boolean | null {
  if (index <= log.committedUpTo) return true;
  if (index >= log.replacedFrom) return false;
  if (index <= logs.commitIndex) return null;
  // A voter that has not spoken yet may hold it.
  const lacking = logs.nodes.filter(
    (other) => logs.voters.includes(other.nodeId) && termAt(other, index) !== termAt(log, index),
  );
  return logs.isCommitFinal || 2 * lacking.length > logs.voters.length ? false : null;
}

/** The first and the last index that any log has. */
export function endsOf({ nodes }: Logs): { firstIndex: number; lastIndex: number } {
  const lastIndex = Math.max(0, ...nodes.map((log) => log.lastIndex));
  const firsts = nodes.flatMap(({ runs, firstIndex }) => (runs.length === 0 ? [] : firstIndex));
  return { firstIndex: Math.min(lastIndex + 1, ...firsts), lastIndex };
}

/** Returns the first index at which two logs have different terms, or null if there is none. */
export function firstConflict({ nodes }: Logs): number | null {
  // Two logs can begin to differ only where a run of one of them begins.
  const starts = [...new Set(nodes.flatMap(({ runs }) => runs.map(({ first }) => first)))];
  const isConflict = (index: number) => new Set(nodes.flatMap((log) => termAt(log, index) || [])).size > 1;
  return starts.sort((left, right) => left - right).find(isConflict) ?? null;
}
