// A violation or a hint as the window shows it. Plain data; times are Unix times in milliseconds.
import type { NodeId } from '../../raft/types.ts';
import type { Call, CallField } from './call.ts';

/** A message, or another line of the recording, that is evidence for a finding. */
export type Witness = { at: number } & (
  | { call: Call }
  | { nodeId: NodeId | null; kind: 'saved' | 'reported' | 'inferred'; fields: readonly CallField[] }
);

export interface FindingView {
  /** The ID of the rule or hint. A list of findings has each ID at most once. */
  rule: string;
  isHint: boolean;
  title: string;
  /** The part of the extended Raft paper, such as `§5.4.2`. */
  section: string | null;
  /** Complete sentences about the first occurrence. */
  sentences: readonly string[];
  /** The node at fault. */
  nodeId: NodeId | null;
  at: number;
  count: number;
  /** The log index that the finding concerns. */
  index: number | null;
  /** In order of time. */
  witnesses: readonly Witness[];
}
