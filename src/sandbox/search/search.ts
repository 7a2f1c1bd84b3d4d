// A seeded search for a schedule that violates safety or prevents progress. See docs/internals/sandbox.md.

import { Random } from '../../../engine/platform/random.ts';
import { isStuck } from './progress-check.ts';
import { runRandomly } from './random-run.ts';
import { type Failure, shrink } from './shrink.ts';
import { transcribe } from './transcript.ts';
import type { SearchProgress, SearchRequest, SearchResult } from './types.ts';
import { createSetup, World } from './world.ts';

/** The result is the shortest of at most this many failures. */
const FAILURES_MAX = 6;
/** How long the search continues after its first failure. A stuck rule may also be unsafe, which takes precedence. */
const FURTHER_MOVES = { unsafe: 40_000, stuck: 120_000 };
const PROGRESS_CHECK_PROBABILITY = 0.2;

/** Yields after each run, which takes about a millisecond. To cancel the search, stop iterating. */
export function* searchSchedule(request: SearchRequest): Generator<SearchProgress, SearchResult> {
  const { failures, moves } = yield* findFailures(request);
  let shortest: Failure | null = null;
  for (const failure of failures) {
    const steps = shrink(failure);
    let step = steps.next();
    for (; !step.done; step = steps.next())
      yield { phase: 'shrinking', moves, budgetMoves: request.budgetMoves };
    if (shortest === null || step.value.moves.length < shortest.moves.length) shortest = step.value;
  }
  return shortest === null ? { verdict: 'nothingFound', moves } : { ...transcribe(shortest), moves };
}

function* findFailures(
  request: SearchRequest,
): Generator<SearchProgress, { failures: Failure[]; moves: number }> {
  const { budgetMoves, sizes } = request;
  const random = new Random(request.seed);
  const found: Record<Failure['verdict'], Failure[]> = { unsafe: [], stuck: [] };
  let moves = 0;
  let movesMax = budgetMoves;
  for (const [at, size] of sizes.entries()) {
    const setup = createSetup(request, size);
    // The first size gets two shares of the budget.
    const shareEnd = (budgetMoves * (at + 2)) / (sizes.length + 1);
    while (moves < Math.min(shareEnd, movesMax) && found.unsafe.length < FAILURES_MAX) {
      const world = new World(setup);
      const failure = tryRun(world, random, found.unsafe.length === 0 && found.stuck.length < FAILURES_MAX);
      // The last run can exceed the budget by a few moves, which are not counted.
      moves = Math.min(moves + world.trace.length, budgetMoves);
      if (failure !== null) {
        found[failure.verdict].push(failure);
        movesMax = Math.min(movesMax, moves + FURTHER_MOVES[failure.verdict]);
      }
      yield { phase: 'searching', moves, budgetMoves };
    }
  }
  return { failures: found.unsafe.length > 0 ? found.unsafe : found.stuck, moves };
}

function tryRun(world: World, random: Random, checksProgress: boolean): Failure | null {
  const { setup, trace } = world;
  runRandomly(world, random);
  if (checksProgress && random.chance(PROGRESS_CHECK_PROBABILITY)) {
    const majority = random
      .shuffled(setup.ids)
      .slice(0, (setup.ids.length >> 1) + 1)
      .sort((a, b) => a - b);
    // A surviving leader would hide a rule under which no node can be elected.
    for (const id of majority) if (world.leads(id)) world.act('kill', id);
    const moves = [...trace];
    if (isStuck(world, majority)) return { verdict: 'stuck', setup, moves, majority };
  }
  const { violation } = world;
  return violation === null ? null : { verdict: 'unsafe', setup, moves: trace, violation };
}
