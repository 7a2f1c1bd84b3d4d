// Shortens a failing run by removing moves while it still fails in the same way.

import type { NodeId } from '../../../engine/raft/types.ts';
import { isStuck } from './progress-check.ts';
import type { SearchViolation } from './types.ts';
import { type Move, replay, type Setup } from './world.ts';

/** The moves end in the violation or its harm, or in a state from which the majority makes no progress. */
export type Failure = { setup: Setup; moves: readonly Move[] } & (
  | { verdict: 'unsafe'; violation: SearchViolation }
  | { verdict: 'stuck'; majority: readonly NodeId[] }
);

/** Removing pairs takes cubic time. */
const PAIRS_MOVES_MAX = 40;
/** Bounds the work for a rule under which each replay exchanges thousands of messages. */
const REPLAYED_MOVES_MAX = 100_000;

/** Yields after each replay. */
export function* shrink(failure: Failure): Generator<void, Failure> {
  let best = failure;
  const cost = { moves: 0 };
  const remove = (isRemoved: (at: number) => boolean): boolean => {
    if (cost.moves > REPLAYED_MOVES_MAX) return false;
    const shorter = reproduce({ ...best, moves: best.moves.filter((_, at) => !isRemoved(at)) }, cost);
    best = shorter ?? best;
    return shorter !== null;
  };
  function* removeRanges(size: number): Generator<void> {
    for (let from = 0; from < best.moves.length; ) {
      if (!remove((at) => at >= from && at < from + size)) from += Math.ceil(size / 4);
      yield;
    }
  }
  function* removePairs(): Generator<void> {
    for (let first = 0; first < best.moves.length; first++) {
      for (let second = first + 2; second < best.moves.length; second++) {
        remove((at) => at === first || at === second);
        yield;
      }
    }
  }
  for (let before = Number.POSITIVE_INFINITY; best.moves.length < before; ) {
    before = best.moves.length;
    for (const size of [32, 16, 8, 4, 3, 2, 1]) yield* removeRanges(size);
    if (best.moves.length === before && before <= PAIRS_MOVES_MAX) yield* removePairs();
  }
  // An edited rule can depend on the IDs.
  return reproduce(renumber(best), cost) ?? best;
}

/** Returns the failure without its impossible moves, or null if it does not occur. */
function reproduce(failure: Failure, cost: { moves: number }): Failure | null {
  const world = replay(failure.setup, failure.moves);
  const moves = [...world.trace];
  const fails =
    failure.verdict === 'unsafe'
      ? world.hasEnded && world.violation === failure.violation
      : isStuck(world, failure.majority);
  cost.moves += world.trace.length;
  return fails ? { ...failure, moves } : null;
}

/** Numbers the nodes in the order of their first timeouts. */
function renumber(failure: Failure): Failure {
  const candidates = failure.moves.filter(({ kind }) => kind === 'timeout').map(({ nodeId }) => nodeId);
  const majority = failure.verdict === 'stuck' ? failure.majority : [];
  const order = [...new Set([...candidates, ...majority, ...failure.setup.ids])];
  const idOf = (id: NodeId): NodeId => order.indexOf(id) + 1;
  const moves = failure.moves.map((move) => ({
    ...move,
    nodeId: idOf(move.nodeId),
    ...(move.kind === 'deliver' && { from: idOf(move.from) }),
  }));
  if (failure.verdict === 'unsafe') return { ...failure, moves };
  return { ...failure, moves, majority: majority.map(idOf).sort((a, b) => a - b) };
}
