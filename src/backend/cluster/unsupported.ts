// Which console commands and lessons make no sense on a cluster of etcd, and why.

import { ETCD_REFUSALS, linkRefusal } from '../../../engine/cluster/etcd/refusals.ts';
import type { ClusterEngine } from '../../../engine/cluster/local/cluster-folder.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';

const COMMANDS: { readonly [Type in ConsoleCommand['type']]?: string } = {
  ...{ campaign: ETCD_REFUSALS.campaign, snapshot: ETCD_REFUSALS.snapshot, wipe: ETCD_REFUSALS.wipe },
  ...{ fault: ETCD_REFUSALS.disks, powerCut: ETCD_REFUSALS.disks, corrupt: ETCD_REFUSALS.disks },
  ...{
    memberAdd: ETCD_REFUSALS.members,
    memberPromote: ETCD_REFUSALS.members,
    memberRemove: ETCD_REFUSALS.members,
  },
};

/** Null when the command can be carried out. */
export function commandRefusal(engine: ClusterEngine, command: ConsoleCommand): string | null {
  if (engine !== 'etcd') return null;
  if (command.type === 'link') return linkRefusal(command.effect);
  return COMMANDS[command.type] ?? null;
}

/** Null when the lesson can be taken. */
export function lessonRefusal(engine: ClusterEngine, { steps, timeouts }: Lesson): string | null {
  if (engine !== 'etcd') return null;
  if (Object.keys(timeouts).length > 0) return ETCD_REFUSALS.timeouts;
  for (const line of steps.flatMap((step) => step.do)) {
    // Whom a $name means does not matter here.
    const parsed = parseConsoleLine(line.replace(/\$[a-z]+/g, 'n1'));
    const refusal = parsed.ok && parsed.command !== null ? commandRefusal(engine, parsed.command) : null;
    if (refusal !== null) return refusal;
  }
  return null;
}
