// The explanation of a failed test: the links between an election and an apply, and the first one that broke.

import type { Finding } from '../recording/rules.ts';
import type { Evidence } from './evidence.ts';
import type { IndexHistory } from './index-history.ts';

/** The steps that a command needs, in order. */
export type Link =
  | 'majority'
  | 'handlers'
  | 'campaign'
  | 'election'
  | 'leadership'
  | 'append'
  | 'replication'
  | 'commit'
  | 'announcement'
  | 'apply';

/** `notObserved`: the recorder could not see the link. `undecided`: the evidence does not show whether it held. */
export type LinkStatus = 'held' | 'broken' | 'notObserved' | 'undecided';

export interface LinkResult {
  link: Link;
  status: LinkStatus;
  evidence: Evidence;
  /** The `t` that shows the evidence best. */
  at: number;
  /** The node that the evidence is about, as the recording spells it. */
  node?: string;
  /** Numbers of lines of the recording, in order. */
  witnesses: readonly number[];
}

/** The period that the links describe. */
export interface FailedWait {
  /** `clients`: client operations did not complete. `unknown`: the recording does not show a wait. */
  for: 'leader' | 'agreement' | 'commit' | 'clients' | 'unknown';
  from: number;
  to: number;
  /** False if the recording has no line for the wait, so that the period is the last part of the recording. */
  isRecorded: boolean;
  command?: string;
  index?: number;
  /** The number of nodes that had to apply the command. */
  servers?: number;
}

export interface Diagnosis {
  wait: FailedWait;
  /** In order, up to the first broken link. Links that the failure did not depend on are omitted. */
  links: readonly LinkResult[];
  /** The last of `links` if it broke; null if the evidence does not decide. */
  broken: LinkResult | null;
  /** The earliest violation that involves the broken link. It is one of the findings that were passed in. */
  cause: Finding | null;
  /** The findings that are neither the cause nor the evidence of the broken link. */
  others: readonly Finding[];
  /** What the nodes did before a rejected apply or a panic. */
  histories?: readonly IndexHistory[];
}
