// A seeded search for a schedule that violates safety or prevents progress. See docs/internals/sandbox.md.

import { Random } from '../../../engine/platform/random.ts';
import { isStuck } from './progress-check.ts';
import { runRandomly } from './random-run.ts';
import { type Failure, shrink } from './shrink.ts';
import { transcribe } from './transcript.ts';
import type { NothingFound, SearchProgress, SearchRequest, SearchResult } from './types.ts';
import { createSetup, replay, World } from './world.ts';

/** The result is the shortest of at most this many failures. */
const FAILURES_MAX = 6;
/** How long the search continues after its first failure. A stuck rule may also be unsafe, which takes precedence. */
const FURTHER_MOVES = { unsafe: 40_000, stuck: 120_000 };
/** This many failures are continued, each this many times. */
const [PROLONGED_MAX, CONTINUATIONS] = [2, 150];
const PROGRESS_CHECK_PROBABILITY = 0.2;

/** Yields after each run, which takes about a millisecond. To cancel the search, stop iterating. */
export function* searchSchedule(request: SearchRequest): Generator<SearchProgress, SearchResult> {
  const { failures, moves, ...sizes } = yield* findFailures(request);
  const progress: SearchProgress = { phase: 'shrinking', moves, budgetMoves: request.budgetMoves };
  const shrunk = yield* shrinkAll(failures, progress);
  const harmful: Failure[] = [];
  for (const failure of shrunk.slice(0, PROLONGED_MAX)) harmful.push(...(yield* prolong(failure, progress)));
  const [shortest = shrunk[0]] = yield* shrinkAll(harmful, progress);
  return shortest === undefined
    ? { verdict: 'nothingFound', moves, ...sizes }
    : { ...transcribe(shortest), moves };
}

/** Returns the shortest failure first. */
function* shrinkAll(
  failures: readonly Failure[],
  progress: SearchProgress,
): Generator<SearchProgress, Failure[]> {
  const shrunk: Failure[] = [];
  for (const failure of failures) {
    const steps = shrink(failure);
    let step = steps.next();
    for (; !step.done; step = steps.next()) yield progress;
    shrunk.push(step.value);
  }
  return shrunk.sort((a, b) => a.moves.length - b.moves.length);
}

/** Continues a violation at random, and returns the shortest runs that end in harm. A stale read is harm already. */
function* prolong(failure: Failure, progress: SearchProgress): Generator<SearchProgress, Failure[]> {
  if (
    failure.verdict === 'stuck' ||
    failure.violation === 'linearizable' ||
    failure.violation === 'impossibleState'
  )
    return [];
  const setup = { ...failure.setup, runsToHarm: true } as const;
  const random = new Random(1);
  const harmful: Failure[] = [];
  for (let run = 0; run < CONTINUATIONS; run++) {
    const world = replay(setup, failure.moves);
    runRandomly(world, random);
    if (world.hasEnded) harmful.push({ ...failure, setup, moves: world.trace });
    yield progress;
  }
  return harmful.sort((a, b) => a.moves.length - b.moves.length).slice(0, PROLONGED_MAX);
}

function* findFailures(
  request: SearchRequest,
): Generator<SearchProgress, { failures: Failure[]; moves: number } & Omit<NothingFound, 'verdict'>> {
  const { budgetMoves, sizes } = request;
  const random = new Random(request.seed);
  const found: Record<Failure['verdict'], Failure[]> = { unsafe: [], stuck: [] };
  let [moves, entriesMax, termMax] = [0, 0, 0];
  let movesMax = budgetMoves;
  // The sizes take turns, and the first gets two shares of the budget.
  const shares = sizes.map((size, at) => ({
    setup: createSetup(request, size),
    weight: at === 0 ? 0.5 : 1,
    used: 0,
  }));
  while (moves < movesMax && found.unsafe.length < FAILURES_MAX) {
    const share = shares.reduce((least, each) => (each.used < least.used ? each : least));
    const world = new World(share.setup);
    const failure = tryRun(world, random, found.unsafe.length === 0 && found.stuck.length < FAILURES_MAX);
    share.used += share.weight * world.trace.length;
    // The last run can exceed the budget by a few moves, which are not counted.
    moves = Math.min(moves + world.trace.length, budgetMoves);
    for (const { log, term } of world.nodes)
      [entriesMax, termMax] = [Math.max(entriesMax, log.length), Math.max(termMax, term)];
    if (failure !== null) {
      found[failure.verdict].push(failure);
      movesMax = Math.min(movesMax, moves + FURTHER_MOVES[failure.verdict]);
    }
    yield { phase: 'searching', moves, budgetMoves };
  }
  return { failures: found.unsafe.length > 0 ? found.unsafe : found.stuck, moves, entriesMax, termMax };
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
