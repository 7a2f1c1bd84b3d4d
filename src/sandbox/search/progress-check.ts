// Checks that a bare majority can commit a write. With all nodes up, one good log can hide a deadlock between the others.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { World } from './world.ts';

/** A rule that needs several elections or writes in a row is slow, but not stuck. */
const CONSECUTIVE_ATTEMPTS = 5;

/** Returns the nodes of the attempts that a schedule shows. A node may need its first one to learn the current term. */
export function firstAttempts(majority: readonly NodeId[]): NodeId[] {
  return [...majority, ...majority];
}

/** Leaves only the majority running, and no message held. */
export function isolateMajority(world: World, majority: readonly NodeId[]): void {
  for (const id of world.setup.ids) world.act(majority.includes(id) ? 'restart' : 'kill', id);
  world.dropAll();
}

/** Fires the node's timer and, if it then leads, sends it a write. No message is lost. */
export function attemptWrite(world: World, id: NodeId): void {
  world.act('timeout', id);
  world.settle();
  if (world.act('write', id)) world.settle();
}

/** Continues the run, and returns whether it ends with no new write committed and no violation. */
export function isStuck(world: World, majority: readonly NodeId[]): boolean {
  const { writeCount } = world;
  isolateMajority(world, majority);
  const fails = (id: NodeId): boolean => {
    attemptWrite(world, id);
    return world.violation === null && (world.node(id).applied?.value ?? 0) <= writeCount;
  };
  if (!firstAttempts(majority).every(fails)) return false;
  // Messages that outlast a `settle` are an endless exchange of requests and rejections.
  if (world.held.length > 0) return true;
  return majority.flatMap((id) => Array<NodeId>(CONSECUTIVE_ATTEMPTS).fill(id)).every(fails);
}
