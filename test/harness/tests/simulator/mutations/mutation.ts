import type { Theme } from '../../../simulator/plan.ts';
import type { Patch } from '../patched-engine.ts';

interface Expectation {
  /** The checker that must report the mutation. A report by another checker does not count. */
  checker: string;
  /** A pattern for the report's message. The `assertion` checker needs one, because it reports every exception. */
  message?: RegExp;
  /** A seed with which the checker reports the mutation early. */
  seed: number;
  /** True if so few seeds detect the mutation that `npm run explore` also accepts a detection by `seed`. */
  isRare?: boolean;
}

/** A detection by the simulator, which runs whole replicas. */
export interface SimulatorDetection extends Expectation {
  harness: 'simulator';
  /** Checkers that are disabled, so that another checker must detect the consequences of the mutation. */
  withoutCheckers?: readonly string[];
  theme?: Theme;
  /** The initial number of nodes. */
  nodes?: number;
}

/** A detection by test/engine/raft/safety-run.ts, which runs only Raft cores. */
export interface CoreDetection extends Expectation {
  harness: 'core';
  withChanges?: boolean;
  withLeases?: boolean;
}

export type Detection = SimulatorDetection | CoreDetection;

/** A bug that is injected into a copy of the engine. Each detection is one test. */
export interface Mutation extends Patch {
  /** The rule of docs/internals/rules.md that the mutation breaks. */
  rule: string;
  detections: readonly Detection[];
}

/** Disables an optional extension, which is safe. One rare mutation has a known seed only without the extension. */
export const WITHOUT_PRE_VOTE_RETRY = {
  file: 'raft/extensions.ts',
  from: 'preVoteRetry: true,',
  to: 'preVoteRetry: false,',
};
