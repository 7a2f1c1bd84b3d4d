// The rules for tapes, and the interface of a judge, which checks one of them.
import type { StateReport } from './node-states.ts';

export const RULES = {
  oneLeaderATerm: 'a term has one leader at most',
  oneVoteATerm: 'a node votes for one candidate a term',
  termGoesBack: 'the term of a node never falls',
  commitGoesBack: 'what a node knows to be committed never shrinks while it lives',
  logsMatch: 'logs that have one entry in common have everything before it in common',
  committedEntryLost: 'what was committed stays, whoever leads',
  statesDiffer: 'after the same entries all nodes hold the same',
  linearizable: 'clients see one store that does one thing after another',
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
