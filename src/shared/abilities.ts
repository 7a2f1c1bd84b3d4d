// What can be done to the nodes of a cluster, beyond reading and writing keys. The window has no button for what its cluster
// cannot do.
import type { EngineProfile } from '../../engine/protocol/control/engine-profile.ts';

export const ABILITIES = [
  /** Kill, pause, stop and start them. So load, lessons and the deletion of all data are allowed, too. */
  'processes',
  /** Start an election on any node. */
  'elections',
  /** Cut and slow their links. */
  'links',
  /** Lose single messages on their links, and whatever else a link can do to one. */
  'loss',
  /** Make their disks fail, cut their power, corrupt and wipe their folders. */
  'disks',
  /** Add, promote and remove members. */
  'members',
  /** They report single messages around elections and faults. */
  'messages',
  /** Stop Raft time, and deliver their messages one by one. */
  'steps',
] as const;
export type Ability = (typeof ABILITIES)[number];

/** The abilities of a cluster that Quorumlab has started. */
export function abilitiesOf({ unsupported }: EngineProfile): readonly Ability[] {
  return ABILITIES.filter((ability) => !(ability in unsupported));
}

const OF_OUTSIDER: readonly Ability[] = ['links', 'loss', 'members', 'messages'];

/** What is left of `can` for one node. One that the panel has not started is reached only through the others. */
export function abilitiesOn(
  { isElsewhere }: { isElsewhere?: boolean | undefined },
  can: readonly Ability[],
): readonly Ability[] {
  return isElsewhere ? can.filter((ability) => OF_OUTSIDER.includes(ability)) : can;
}
