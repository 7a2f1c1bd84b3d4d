// Turns a list of actions into menu entries.
import {
  Database,
  HardDrive,
  LogOut,
  type LucideIcon,
  Megaphone,
  Pause,
  Play,
  RotateCcw,
  Scissors,
  Skull,
  Square,
  UserMinus,
  Vote,
  Wand2,
  ZapOff,
} from 'lucide-react';
import { useMemo } from 'react';
import { useShallow } from 'zustand/react/shallow';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import type { Panel } from '../actions/panel.ts';
import { useMode, usePanel, useView } from '../hooks/panel-context.tsx';
import { type ActionEntry, type ActionList, actionsIn, offered } from '../model/actions/action.ts';
import { DIALOG_STATE } from '../store/dialog-state.ts';
import { stateOf } from '../store/view-updates.ts';
import { type MenuEntry, useIsAnyMenuOpen } from './menu.tsx';

/** A submenu has the icon of its last action. */
const ICONS: Partial<Record<ConsoleCommand['type'], LucideIcon>> = {
  kill: Skull,
  pause: Pause,
  resume: Play,
  stop: Square,
  restart: RotateCcw,
  stepDown: UserMinus,
  campaign: Megaphone,
  snapshot: Database,
  powerCut: ZapOff,
  wipe: HardDrive,
  partition: Scissors,
  faultClear: Wand2,
  memberAdd: Vote,
  memberPromote: Vote,
  memberRemove: LogOut,
};

/**
 * Returns the same array until an entry changes. The lists have hundreds of actions, so while all menus are closed, they
 * are rebuilt only when `list`, the mode or the state of the cluster changes, and not with every status report.
 */
export function useActionMenu(list: ActionList, hasIcons = false): MenuEntry[] {
  const panel = usePanel();
  const mode = useMode();
  const isOpen = useIsAnyMenuOpen();
  const inputs = useView(useShallow((view) => (isOpen ? [view] : [...stateOf(view), view.workload.running])));
  // biome-ignore lint/correctness/useExhaustiveDependencies: `inputs` determines when the view is read again.
  const json = useMemo(() => {
    const { view } = panel.cluster.store.getState();
    return JSON.stringify(view === null ? [] : offered(list(mode, view), mode, view));
  }, [panel, list, mode, inputs]);
  return useMemo(() => menuOf(JSON.parse(json), panel, hasIcons), [json, panel, hasIcons]);
}

function menuOf(entries: readonly ActionEntry[], panel: Panel, hasIcons = false): MenuEntry[] {
  return entries.map((entry, position) => {
    if ('isSeparator' in entry) return { kind: 'separator', id: String(position) };
    if ('note' in entry) return { kind: 'label', label: entry.note };
    const type = actionsIn([entry]).at(-1)?.command.type;
    const Icon = hasIcons && type ? ICONS[type] : undefined;
    const icon = Icon && <Icon size={14} />;
    if ('entries' in entry)
      return { kind: 'sub', label: entry.label, icon, entries: menuOf(entry.entries, panel) };
    const { command, input, obstacle } = entry;
    const onSelect = (event?: Event): void => {
      // The disk menu stays open after it starts the load, for the choice of a fault.
      if (command.type === 'loadDemo') event?.preventDefault();
      if (input === undefined) void panel.actions.perform(command);
      else panel.stores.of(DIALOG_STATE).setState({ asked: { command, input } });
    };
    return { ...entry, kind: 'item', icon, disabled: obstacle !== undefined, onSelect };
  });
}
