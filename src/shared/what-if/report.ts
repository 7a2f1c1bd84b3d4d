// The result of a search for a counterexample, as the window and the command line receive it.

import type { StepOutcome } from '../../../engine/protocol/control/stepping.ts';
import {
  SEARCH_BUDGET_MOVES,
  SEARCH_SIZES,
  type SearchProgress,
  type SearchRequest,
} from '../../sandbox/search/types.ts';

export const SEARCH_SEED_MAX = 2 ** 31;

export interface WhatIfRequest extends Pick<SearchRequest, 'rules' | 'edits'> {
  /** Default: 1. */
  seed?: number | undefined;
}

export interface WhatIfProgress extends Omit<SearchProgress, 'phase'> {
  phase: SearchProgress['phase'] | 'confirming';
}

interface Searched {
  request: SearchRequest;
  searchedMoves: number;
  headline: string;
  /** Sentences that state what was observed. */
  detail: string;
  /** A sentence that lists the rules, cluster sizes and seed of `request`. */
  settings: string;
}

export interface SummaryStep {
  text: string;
  /** The last move of the step. */
  move: number;
}

/** The first move that has another result with the paper's rules. */
export interface Divergence {
  move: number;
  /** The node's decision with each set of rules. Null if the move is not a delivery or a timeout. */
  outcome: StepOutcome | null;
  paperOutcome: StepOutcome | null;
  /** A link with the paper's rules and the same moves, which ends with `move`. */
  paperLink: string;
}

/** A schedule that a sandbox has confirmed. Every `move` is a position in `lines`, counted from 1. */
export interface Counterexample extends Searched {
  verdict: 'unsafe' | 'stuck';
  nodes: number;
  /** The moves for a new sandbox. The first `setupMoves` set the rules. */
  lines: readonly string[];
  setupMoves: number;
  steps: readonly SummaryStep[];
  divergence: Divergence | null;
  /** The argument of `sandbox:load`. */
  link: string;
  /** The text was read from a link, and was not confirmed here. */
  isFromLink?: true;
}

export type WhatIfReport = Counterexample | (Searched & { verdict: 'nothingFound' });

/** What the thread of a search sends. */
export type SearchMessage = { progress: WhatIfProgress } | { report: WhatIfReport } | { error: string };

export function searchRequestOf({ rules, edits, seed = 1 }: WhatIfRequest): SearchRequest {
  return { rules, edits, seed, budgetMoves: SEARCH_BUDGET_MOVES, sizes: SEARCH_SIZES };
}
