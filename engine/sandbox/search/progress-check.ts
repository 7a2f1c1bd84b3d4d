// Checks that a bare majority can commit a write. With all nodes up, one good log can hide a deadlock between the others.
import type { NodeId } from '../../raft/types.ts';
import type { World } from './world.ts';

/** The number of times that each node may time out. Raft needs at most three: to learn the term, to win, and to retry. */
const ATTEMPTS = 6;
/** Repairing a log takes at most four rounds per entry. */
const ROUNDS_PER_ENTRY = 4;

/** Leaves only the majority running, and no message held. */
export function isolateMajority(world: World, majority: readonly NodeId[]): void {
  for (const id of world.setup.ids) world.act(majority.includes(id) ? 'restart' : 'kill', id);
  world.dropAll();
}

/** Fires the node's timer and, if it then leads, sends it a write. No message is lost. */
export function attemptWrite(world: World, id: NodeId): void {
  const roundsMax = ROUNDS_PER_ENTRY * (world.node(id).log.length + 3);
  world.act('timeout', id);
  world.settle(roundsMax);
  if (world.act('write', id)) world.settle(roundsMax);
}

/** Continues the run, and returns whether it ends with no new write committed and no violation. */
export function isStuck(world: World, majority: readonly NodeId[]): boolean {
  const { writeCount } = world;
  isolateMajority(world, majority);
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    for (const id of majority) {
      attemptWrite(world, id);
      if (world.violation !== null || (world.node(id).applied?.value ?? 0) > writeCount) return false;
    }
  }
  return true;
}
