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
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import type { MenuEntry } from '../../components/menu.tsx';
import { type ActionEntry, type ActionList, actionsIn, offered } from '../../model/actions/action.ts';
import { type Panel, useMode, usePanel, useView } from '../../store/panel-context.tsx';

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

/** Returns the same array until an entry changes, so that a menu is not rendered with every status report. */
export function useActionMenu(list: ActionList, hasIcons = false): MenuEntry[] {
  const panel = usePanel();
  const mode = useMode();
  const json = useView((view) => JSON.stringify(offered(list(mode, view), mode, view)));
  return useMemo(() => menuOf(JSON.parse(json), panel, hasIcons), [json, panel, hasIcons]);
}

function menuOf(entries: readonly ActionEntry[], panel: Panel, hasIcons = false): MenuEntry[] {
  return entries.map((entry, position) => {
    if ('isSeparator' in entry) return { kind: 'separator', id: String(position) };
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
      else panel.ui.setState({ asked: { command, input } });
    };
    return { ...entry, kind: 'item', icon, disabled: obstacle !== undefined, onSelect };
  });
}
