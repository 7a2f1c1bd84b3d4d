// The request and the result of a search for a schedule that breaks a sandbox's rules. Plain data.

import type { RuleEdits, SandboxRules } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export const SEARCH_BUDGET_MOVES = 1_000_000;
export const SEARCH_SIZES: readonly number[] = [3, 4, 5];

/** Equal requests give equal results. */
export interface SearchRequest {
  rules: SandboxRules;
  /** The source text of the edited rules, which must compile. */
  edits: RuleEdits;
  seed: number;
  /** Excludes the moves that shrink a finding. */
  budgetMoves: number;
  /** The cluster sizes to search, each at least 3. */
  sizes: readonly number[];
}

export interface SearchProgress {
  phase: 'searching' | 'shrinking';
  moves: number;
  budgetMoves: number;
}

/** The names under which the sandbox's checkers report a violation. */
export type SearchViolation = 'oneLeaderATerm' | 'logsMatch' | 'committedEntryLost' | 'linearizable';

/** `value` is the N of `set x N`, or null for a no-op entry. */
export interface ScheduleEntry {
  index: number;
  term: number;
  value: number | null;
}

export type ScheduleFact = { nodeId: NodeId } & (
  | { kind: 'elected'; term: number /** Excludes the winner. */; voters: readonly NodeId[] }
  | { kind: 'wrote'; entry: ScheduleEntry }
  /** A follower stored `entries`, and deleted `replaced`. */
  | {
      kind: 'copied';
      leaderId: NodeId;
      entries: readonly ScheduleEntry[];
      replaced: readonly ScheduleEntry[];
    }
  /** A leader committed `entries`. `holders`: the other nodes that store the last of them. */
  | { kind: 'committed'; entries: readonly ScheduleEntry[]; holders: readonly NodeId[] }
  | { kind: 'crashed'; isPowerCut: boolean; lost: readonly ScheduleEntry[] }
  | { kind: 'restarted' }
  | { kind: 'read'; value: number | null }
);

/** `move` is the position in `lines`, counted from 1. */
export type ScheduleEvent = ScheduleFact & { move: number };

export interface Schedule {
  nodes: number;
  /** Console lines, one move each, for a new sandbox that already has the request's rules and edits. */
  lines: readonly string[];
  events: readonly ScheduleEvent[];
}

/** The last move causes the violation. */
export interface UnsafeFinding extends Schedule {
  verdict: 'unsafe';
  violation: SearchViolation;
}

/**
 * From move `fromMove` on, exactly the nodes of `majority` run, and no message between them is lost. Each of them
 * times out repeatedly, and each leader receives writes. None of those writes is committed.
 */
export interface StuckFinding extends Schedule {
  verdict: 'stuck';
  majority: readonly NodeId[];
  fromMove: number;
  /** No node was elected; or no write reached the whole majority; or one did, and was not committed. */
  symptom: 'noLeader' | 'noReplication' | 'noCommit';
}

/** `moves` is the number of moves searched. */
export type SearchResult = (UnsafeFinding | StuckFinding | { verdict: 'nothingFound' }) & { moves: number };
