// Opens the What if panel, and switches to and from its sandbox.
import { SAFETY_RULES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { SANDBOX_NODES } from '../../shared/console/sandbox-limits.ts';
import { changedRules } from '../model/rule-draft.ts';
import { closeInspector } from '../store/interface-store.ts';
import { useWhatIf, type WhatIfState } from '../store/what-if-store.ts';
import type { Panel } from './panel.ts';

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
