// The request and the result of a search for a schedule that breaks a sandbox's rules. Plain data.

import type { RuleEdits, SandboxRules } from '../../../engine/protocol/control/stepping.ts';
import type { MessageType, NodeId } from '../../../engine/raft/types.ts';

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

/** Returns the switches of a search. A request that ends with the leader's log hides mistakes in `follower-commit`. */
export function searchedRules({ rules, edits }: Pick<SearchRequest, 'rules' | 'edits'>): SandboxRules {
  return edits['follower-commit'] === undefined ? rules : { ...rules, 'empty-heartbeats': true };
}

export interface SearchProgress {
  phase: 'searching' | 'shrinking';
  moves: number;
  budgetMoves: number;
}

/** The names under which the sandbox's checkers report a violation. */
export type SearchViolation =
  | 'oneLeaderATerm'
  | 'logsMatch'
  | 'committedEntryLost'
  | 'linearizable'
  | 'impossibleState';

/** What a violation leads to: a committed entry is replaced, or two nodes apply different entries at one index. */
export type Harm = 'overwritten' | 'appliedDifferently';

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
  | {
      kind: 'committed';
      entries: readonly ScheduleEntry[];
      holders: readonly NodeId[] /** Its reply caused the commit, but it lacks the entry. */;
      falseHolder?: NodeId;
    }
  | { kind: 'crashed'; isPowerCut: boolean; lost: readonly ScheduleEntry[] }
  /** A follower deleted `entries` and stored none. */
  | { kind: 'deleted'; leaderId: NodeId; entries: readonly ScheduleEntry[] }
  /** Another node has applied `other` at the same index. */
  | { kind: 'applied'; entry: ScheduleEntry; other: ScheduleEntry; otherId: NodeId }
  | { kind: 'restarted'; lostTerm: boolean; lostVote: boolean; lost: readonly ScheduleEntry[] }
  /** A node processed a message of an earlier term. */
  | { kind: 'acceptedStale'; from: NodeId; type: MessageType; term: number }
  | { kind: 'clearedVote'; term: number }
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

/** The last move causes the harm or, if there is none, the violation. */
export interface UnsafeFinding extends Schedule {
  verdict: 'unsafe';
  violation: SearchViolation;
  violationMove: number;
  harm: Harm | null;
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

export interface NothingFound {
  verdict: 'nothingFound';
  /** The length of the longest log, and the highest term, in any run. */
  entriesMax: number;
  termMax: number;
}

/** `moves` is the number of moves searched. */
export type SearchResult = (UnsafeFinding | StuckFinding | NothingFound) & { moves: number };
