// Translates observations of a third-party Raft program into recording lines.
import type { TapeLine } from '../model/recording-line.ts';
import type { FieldOverride } from './field-overrides.ts';
import type { Observation } from './observation.ts';

/** Reports how a program's messages and saved values were interpreted. */
export interface Interpretation {
  /** The number of calls that were recognized as Raft's. With 0, nothing can be checked. */
  raftCalls: number;
  /** One line, such as `Read as: term = LeaderTerm, vote granted = VoteGrant; saved: term, vote, log`. */
  summary: string;
  /** Complete sentences about whatever was not recognized, with the `--field` option to use. Free of control characters. */
  notices: readonly string[];
}

export interface TranslatedRun {
  /** The lines of each test, without a header. */
  tests: TapeLine[][];
  interpretation: Interpretation;
}

/**
 * Learns the program's conventions from all tests of a run, and then translates each test. A node's name must end in
 * the number by which the program knows it, as in `S0`.
 */
export declare function translateRun(
  tests: readonly (readonly Observation[])[],
  overrides?: readonly FieldOverride[],
): TranslatedRun;

/** Translates observations as they occur, in bounded memory. It ignores saved values. */
export declare class LiveTranslator {
  constructor(overrides?: readonly FieldOverride[]);
  translate(observation: Observation): TapeLine[];
  get interpretation(): Interpretation;
}
