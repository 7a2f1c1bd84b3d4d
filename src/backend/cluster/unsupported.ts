// Which console commands and lessons a kind of cluster does not support, and why.

import {
  type Capability,
  type ClusterEngine,
  linkRefusal,
  PROFILES,
} from '../../../engine/protocol/control/engine-profile.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';

const NEEDED_FOR: { readonly [Type in ConsoleCommand['type']]?: Capability } = {
  campaign: 'elections',
  snapshot: 'snapshots',
  wipe: 'wipe',
  fault: 'disks',
  powerCut: 'disks',
  corrupt: 'disks',
  memberAdd: 'members',
  memberPromote: 'members',
  memberRemove: 'members',
  step: 'steps',
};

/** Null when the command can be carried out. */
export function commandRefusal(engine: ClusterEngine, command: ConsoleCommand): string | null {
  const profile = PROFILES[engine];
  if (command.type === 'link') return linkRefusal(profile, command.effect);
  const needed = NEEDED_FOR[command.type];
  return needed === undefined ? null : (profile.unsupported[needed] ?? null);
}

/** Null when the lesson can be taken. */
export function lessonRefusal(engine: ClusterEngine, { steps, timeouts, sandbox }: Lesson): string | null {
  const { unsupported } = PROFILES[engine];
  if (unsupported.steps !== undefined && sandbox) return unsupported.steps;
  if (unsupported.timeouts !== undefined && Object.keys(timeouts).length > 0) return unsupported.timeouts;
  for (const line of steps.flatMap((step) => step.do)) {
    // Whom a $name means does not matter here.
    const parsed = parseConsoleLine(line.replace(/\$[a-z]+/g, 'n1'));
    const refusal = parsed.ok && parsed.command !== null ? commandRefusal(engine, parsed.command) : null;
    if (refusal !== null) return refusal;
  }
  return null;
}
