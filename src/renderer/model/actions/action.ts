// An action is a labelled command. Buttons, menus and the palette display actions, and `refusalOf` enables them.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import type { NodeTarget } from '../../../shared/console/node-target.ts';
import { refusalOf } from '../../../shared/console/refusal.ts';
import type { Mode } from '../../../shared/mode.ts';

export interface Action {
  label: string;
  command: ConsoleCommand;
  /** The label in the palette, which lists only actions that have one. */
  paletteLabel?: string;
  hint?: string | undefined;
  description?: string | undefined;
  tone?: 'danger';
  /** A dialog completes the command, which holds the default values. */
  input?: 'number' | 'form';
  /** Why the action is disabled. A list sets it only if the backend would accept the command to no effect. */
  obstacle?: string | undefined;
}

export const SEPARATOR = { isSeparator: true } as const;
export type ActionEntry =
  | Action
  | { label: string; entries: readonly ActionEntry[] }
  | { note: string }
  | typeof SEPARATOR;
export type ActionList = (mode: Mode, view: ClusterView) => readonly ActionEntry[];

export const HEAL_ALL: ConsoleCommand = { type: 'heal', repair: true };
export const HEAL_PARTITION: ConsoleCommand = { type: 'healLinks', links: 'cuts' };

export function target(nodeId: NodeId): NodeTarget {
  return { kind: 'node', nodeId };
}

/** Returns the partition between `side` and all other nodes. It replaces the existing cuts. */
export function partitionCommand(side: readonly NodeId[]): ConsoleCommand {
  return { type: 'partition', groups: [side.map(target)], replace: true };
}

/** Omits the entries that never work in this mode, and sets the obstacle of those that do not work now. */
export function offered(entries: readonly ActionEntry[], mode: Mode, view: ClusterView): ActionEntry[] {
  const supported = entries.flatMap((entry): ActionEntry[] => {
    if ('isSeparator' in entry || 'note' in entry) return [entry];
    if ('entries' in entry) {
      const children = offered(entry.entries, mode, view);
      return children.length === 0 ? [] : [{ ...entry, entries: children }];
    }
    const refusal = refusalOf(entry.command, mode, view);
    return refusal?.code === 'UNSUPPORTED' ? [] : [{ ...entry, obstacle: refusal?.reason ?? entry.obstacle }];
  });
  return supported
    .filter((entry, position) => entry !== SEPARATOR || (supported[position + 1] ?? SEPARATOR) !== SEPARATOR)
    .filter((entry, position) => entry !== SEPARATOR || position > 0);
}

export function actionsIn(entries: readonly ActionEntry[]): Action[] {
  return entries.flatMap((entry) =>
    'entries' in entry ? actionsIn(entry.entries) : 'command' in entry ? entry : [],
  );
}
