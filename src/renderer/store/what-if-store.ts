// The state of the What if panel. Unlike the other stores, it outlives the switch to a sandbox that the panel opens.
import { create } from 'zustand';
import { SAFETY_RULES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { SANDBOX_NODES } from '../../shared/console/step-commands.ts';
import type { WhatIfReport } from '../../shared/what-if/report.ts';
import { changedRules, type RuleDraft, type RuleSettings } from '../model/rule-draft.ts';
import { closeInspector } from './interface-store.ts';
import type { Panel } from './panel-context.tsx';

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

/** Opens or closes a sandbox, and keeps the panel's drafts and report. */
export async function switchCluster(
  actions: Panel['actions'],
  command: ConsoleCommand,
  changes: Partial<WhatIfState>,
): Promise<void> {
  if (useWhatIf.getState().afterSwitch !== null) return;
  useWhatIf.setState({ afterSwitch: { ...changes, loaded: null } });
  if (!(await actions.perform(command))) useWhatIf.setState({ afterSwitch: null });
}

/** Opens the panel, and a sandbox if none is shown. Without `wanted`, it prefers a rule that the sandbox has changed. */
export async function openWhatIf({ actions, cluster, tape, ui }: Panel, wanted?: SafetyRule): Promise<void> {
  tape.live();
  closeInspector(ui);
  const opened = { isOpen: true, onMount: 'focus' } as const;
  const { rules, edits = {} } = cluster.store.getState().view?.step ?? {};
  if (!rules || cluster.lesson !== null) {
    const command = { type: 'sandboxOpen', nodes: SANDBOX_NODES.usual } as const;
    return switchCluster(actions, command, { ...opened, ownsSandbox: true });
  }
  const changed = changedRules({ rules, edits });
  useWhatIf.setState((state) => {
    const rule = wanted ?? [state.rule, ...SAFETY_RULES].find((each) => changed.includes(each)) ?? state.rule;
    const drafts = { ...state.drafts };
    if (wanted !== undefined) delete drafts[wanted];
    return { ...opened, rule, drafts };
  });
}
