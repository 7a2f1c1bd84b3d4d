// Compares the logs of the nodes. Two logs are equal up to the last index at which both have the same term [L2]. So it is enough
// to compare runs of terms, and long logs cost no more than short ones.

import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import { type NodeDamage, WIPED } from '../../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { damageOf } from '../../../analysis/model/assessment.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { membershipOf, membersOf } from '../../../analysis/model/membership.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { type RiskRange, riskAt, risksOf, riskText } from './durability.ts';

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

export interface Logs {
  /** All nodes, including those whose log is unknown, such as a node that is restarting. */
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

export function logsOf({
  nodes,
  step,
  faultResult,
}: Pick<ClusterView, 'nodes' | 'step' | 'faultResult'>): Logs {
  const known = nodes.flatMap(
    (node) => logOf(node, damageOf({ faultResult }, node), step !== undefined) ?? [],
  );
  const furthest = known.reduce((best, { commitIndex }) => Math.max(best, commitIndex), 0);
  const committed = committedRuns(known);
  const logs = known.map((own) => ({ ...own.log, ...fateOf(own, committed) }));
  const position = known.findIndex(({ commitIndex }) => commitIndex === furthest);
  const isCommitFinal = nodes.some(({ status }) => {
    const log =
      status?.raft.role === 'leader' ? logs.find(({ nodeId }) => nodeId === status.nodeId) : undefined;
    return log !== undefined && [0, status?.raft.currentTerm].includes(termAt(log, furthest) ?? -1);
  });
  const { voters } = membersOf({ nodes });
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

function logOf(node: NodeView, damage: NodeDamage | undefined, isStepping: boolean): KnownLog | null {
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
  const risks = risksOf(status, damage, isStepping);
  return {
    log: { nodeId, isDead: isDown(node), firstIndex, lastIndex, runs, risks },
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

export function committedWords(committed: boolean | null): string {
  return committed === null ? 'possibly committed' : committed ? 'committed' : 'not committed';
}

/** For screen readers: `118 on n2: term 4, committed`. */
export function entryWords(logs: Logs, { nodeId, index }: { nodeId: NodeId; index: number }): string {
  const log = logs.nodes.find((other) => other.nodeId === nodeId);
  const term = log === undefined ? null : termAt(log, index);
  const where = `${count(index)} on ${nodeName(nodeId)}`;
  if (log === undefined) return `${where}: no entry`;
  const risk = riskAt(log, index);
  const durability = risk === undefined ? '' : `, ${riskText(risk, log)}`;
  if (term === null) return `${where}: no entry${durability}`;
  return `${where}: ${term === 0 ? 'term unknown' : `term ${term}`}, ${committedWords(isCommitted(logs, log, index))}${durability}`;
}

/** The first and the last index that any log has. */
export function endsOf({ nodes }: Logs): { firstIndex: number; lastIndex: number } {
  const lastIndex = Math.max(0, ...nodes.map((log) => log.lastIndex));
  const firsts = nodes.flatMap(({ runs, firstIndex }) => (runs.length === 0 ? [] : firstIndex));
  return { firstIndex: Math.min(lastIndex + 1, ...firsts), lastIndex };
}

/** Entries of a log that look alike, from `first` to `last`. */
export interface LogPart extends TermRun {
  committed: boolean;
  isUnsynced: boolean;
}

/** The log from `from` to `to`, both included, as far as it holds entries there. */
export function partsOf(log: NodeLog, { from, to }: { from: number; to: number }): LogPart[] {
  const unsyncedFrom = log.risks.find(({ kind }) => kind === 'unsynced')?.first ?? Number.POSITIVE_INFINITY;
  const edges = new Set([from, log.committedUpTo + 1, unsyncedFrom, ...log.runs.map(({ first }) => first)]);
  const inside = [...edges].filter((edge) => from <= edge && edge <= to).sort((a, b) => a - b);
  return inside.flatMap((first, position) => {
    const last = Math.min((inside[position + 1] ?? to + 1) - 1, log.lastIndex);
    const term = termAt(log, first);
    return term === null
      ? []
      : [{ first, last, term, committed: first <= log.committedUpTo, isUnsynced: first >= unsyncedFrom }];
  });
}

/** For each log, up to where another one holds the same entries. Looks only at the logs that reach furthest in each term. */
function agreement(nodes: readonly NodeLog[]): (log: NodeLog) => number {
  const furthest = new Map<number, { log: NodeLog; run: TermRun }[]>();
  for (const log of nodes) {
    for (const run of log.runs) {
      const known = [...(furthest.get(run.term) ?? []), { log, run }];
      furthest.set(run.term, known.sort((left, right) => right.run.last - left.run.last).slice(0, 2));
    }
  }
  const begins = [...nodes].sort((left, right) => right.firstIndex - left.firstIndex).slice(0, 2);
  return (log) => {
    // What another one has in its snapshot may be the same.
    const snapshot = (begins.find((other) => other !== log)?.firstIndex ?? 1) - 1;
    const shared = log.runs.flatMap((run) => {
      const same = furthest.get(run.term)?.find((other) => other.log !== log)?.run;
      const last = Math.min(run.last, same?.last ?? 0);
      return last >= Math.max(run.first, same?.first ?? 0) ? last : [];
    });
    return Math.max(log.firstIndex - 1, Math.min(log.lastIndex, snapshot, log.replacedFrom - 1), ...shared);
  };
}

/** A leader always has some entries that its followers do not have yet. They are mentioned only after this time. */
const LATE_MS = 250;

/**
 * Describes the entries that only one node holds, as `Entry 2 (term 3) is only on n5`. The term is part of the text, because
 * other nodes may hold a different entry at the same index.
 */
export function loneWords(view: Pick<ClusterView, 'nodes'>, logs: Logs): string[] {
  // A node that has not reported its log may hold any entry.
  if (logs.nodes.length < logs.nodeIds.length) return [];
  const leader = leaderOf(view);
  const isSending = leader?.status?.raft.progress.some(({ lagMs }) => lagMs < LATE_MS) ?? false;
  const agreedUpTo = agreement(logs.nodes);
  const hasLoss = view.nodes.some(({ status, process }) =>
    status === null ? process.exit?.reason === WIPED : status.raft.refetching !== null,
  );
  return logs.nodes.flatMap((log) => {
    if (logs.nodes.length < 2 || (isSending && log.nodeId === leader?.process.nodeId)) return [];
    const next = agreedUpTo(log) + 1;
    // Unless they have lost it, the others only have not said yet that they have what is committed.
    const first = hasLoss ? next : Math.max(next, log.committedUpTo + 1);
    if (first > log.lastIndex) return [];
    const isOne = first === log.lastIndex;
    const entries = isOne ? `Entry ${count(first)}` : `Entries ${count(first)}–${count(log.lastIndex)}`;
    const [oldest, newest] = [termAt(log, first), termAt(log, log.lastIndex)];
    const terms = !oldest ? '' : oldest === newest ? ` (term ${oldest})` : ` (terms ${oldest}–${newest})`;
    const isMember = membershipOf(membersOf(view), log.nodeId) !== 'outside';
    // One that has diverged takes nothing from the leader. [L12]
    const alarms = view.nodes.find(({ process }) => process.nodeId === log.nodeId)?.status?.alarms;
    const follows = isMember && !alarms?.includes('diverged');
    const fate = first >= log.replacedFrom && follows ? ' and will be replaced' : '';
    return [`${entries}${terms} ${isOne ? 'is' : 'are'} only on ${nodeName(log.nodeId)}${fate}`];
  });
}

/** The number of term colors in tokens.css. */
export const TERM_COLOURS = 8;
/** A term never has the color of this many terms before it in the logs. */
const DISTINCT_TERMS = 4;

/** The colour of each term in the logs, counted from 1. */
export function termColours({ nodes }: Logs): ReadonlyMap<number, number> {
  const terms = new Set(nodes.flatMap(({ runs }) => runs.map(({ term }) => term)));
  const colours = new Map<number, number>();
  for (const term of [...terms].filter((each) => each > 0).sort((a, b) => a - b)) {
    const taken = [...colours.values()].slice(-DISTINCT_TERMS);
    let colour = ((term - 1) % TERM_COLOURS) + 1;
    while (taken.includes(colour)) colour = (colour % TERM_COLOURS) + 1;
    colours.set(term, colour);
  }
  return colours;
}

/** The name of a term's colour in tokens.css. */
export function termColour(colours: ReadonlyMap<number, number>, term: number): string {
  return colours.has(term) ? `--term-${colours.get(term)}` : '--paused';
}
