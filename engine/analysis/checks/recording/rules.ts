// The rules for tapes, and the interface of a judge, which checks one of them.
import type { StateReport } from './node-states.ts';

export const RULES = {
  oneLeaderATerm: 'at most one leader is elected per term (Election Safety)',
  oneVoteATerm: 'a node votes for at most one candidate per term',
  termGoesBack: 'the term of a node never decreases',
  commitGoesBack: 'the commit index of a node never decreases between restarts',
  logsMatch: 'logs that share an entry are identical up to that entry (Log Matching)',
  committedEntryLost: 'a committed entry is never lost or replaced (Leader Completeness)',
  statesDiffer: 'nodes at the same applied index have the same state (State Machine Safety)',
  linearizable: 'the client history is linearizable',
} as const;
/** `violationTold`: not by our judges, but by whoever wrote the tape. */
export type Rule = keyof typeof RULES | 'violationTold';

export interface Finding {
  rule: Rule;
  /** Numbers of lines of the tape, in order. */
  witnesses: readonly number[];
  /** A sentence without a full stop. */
  message: string;
}

export interface Judge {
  readonly rule: Rule;
  /** False while the tape has said too little for this rule. */
  readonly hasSeen: boolean;
  /** Returns how this report breaks the rule, or null. */
  check(report: StateReport): Omit<Finding, 'rule'> | null;
}

/** `n2` for node 2, any other name as it is. */
export function nameOf(node: string): string {
  return /^\d+$/.test(node) ? `n${node}` : node;
}
