// A violation or a hint as the window shows it. Plain data; times are Unix times in milliseconds.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Call, CallField } from './call.ts';

export type StateKind = 'saved' | 'reported' | 'inferred' | 'apply' | 'start' | 'wait';

/** A message, or another line of the recording, that is evidence for a finding. */
export type Witness = { at: number } & (
  | { call: Call }
  | { nodeId: NodeId | null; kind: StateKind; fields: readonly CallField[] }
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

/** A link of the chain that explains a failed test. Its `title` is the whole explanation of that link. */
export interface LinkView extends FindingView {
  status: 'held' | 'broken' | 'notObserved' | 'undecided';
}

/** What one node did with the index of a failure. */
export interface HistoryView {
  heading: string;
  events: readonly { line: number; at: number; text: string }[];
  sentences: readonly string[];
}

export interface DiagnosisView {
  /** A phrase such as "waited from 3.1 s to 13.1 s". */
  wait: string;
  /** In order, up to the first broken link. */
  links: readonly LinkView[];
  histories: readonly HistoryView[];
  /** A sentence if no link is known to have broken. */
  undecided: string | null;
  /** The rule of the violation that involves the broken link. */
  causeRule: string | null;
  /** The rules of the violations that are neither the cause nor the broken link itself. */
  otherRules: readonly string[];
}

export function brokenLinkOf(diagnosis: DiagnosisView | null | undefined): LinkView | undefined {
  return diagnosis?.links.find(({ status }) => status === 'broken');
}
