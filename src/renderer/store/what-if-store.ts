// The state of the What if panel. Unlike the other stores, it outlives the switch to a sandbox that the panel opens.
import { create } from 'zustand';
import type { SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { WhatIfReport } from '../../shared/what-if/report.ts';
import type { RuleDraft, RuleSettings } from '../model/rule-draft.ts';

export interface SavedSandbox {
  link: string;
  position: number;
}

export interface WhatIfState {
  isOpen: boolean;
  /** Whether the panel opened the shown sandbox, and replaced no moves of the user with it. */
  ownsSandbox: boolean;
  rule: SafetyRule;
  /** A rule without a draft is shown as the sandbox has it. */
  drafts: Partial<Record<SafetyRule, RuleDraft>>;
  report: WhatIfReport | null;
  /** Set while the sandbox has exactly the moves of a report's link. `base` holds the settings of the user's sandbox. */
  loaded: { link: string; base: RuleSettings } | null;
  /** The user's sandboxes that a counterexample has replaced, oldest first. */
  saved: readonly SavedSandbox[];
  /** What the panel does when it is next mounted. */
  onMount: 'focus' | 'show' | 'play' | null;
  /** The changes that take effect when the sandbox that the panel has requested is shown. */
  afterSwitch: Partial<WhatIfState> | null;
}

export const useWhatIf = create<WhatIfState>(() => ({
  isOpen: false,
  ownsSandbox: false,
  rule: 'election-restriction',
  drafts: {},
  report: null,
  loaded: null,
  saved: [],
  onMount: null,
  afterSwitch: null,
}));

/** Resets the panel, unless it has requested this switch of clusters. The saved sandboxes always remain. */
export function carryWhatIfOver(): void {
  useWhatIf.setState(({ afterSwitch, saved }) =>
    afterSwitch === null
      ? { ...useWhatIf.getInitialState(), saved }
      : { ownsSandbox: false, ...afterSwitch, afterSwitch: null },
  );
}
