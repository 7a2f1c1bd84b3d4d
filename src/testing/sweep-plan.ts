// The runs that a sweep still has to make. The targets are the writes of its first two runs, and their identities are
// derived again after each further run without a fault.
import type { Attempt, Attempts } from '../../engine/faults/sweep/attempts.ts';
import type { SweepPoint, SweepTarget } from '../../engine/protocol/control/sweep.ts';
import type { RejectedWrite } from './every-kill-point-types.ts';
import { Identities, targetId } from './sweep-identities.ts';

export interface PlannedRun {
  target: SweepTarget;
  /** The write in one of the first two runs, abridged. */
  text: string;
}

export class SweepPlan {
  readonly #firstRuns: readonly Attempts[];
  readonly #points: readonly SweepPoint[];
  readonly #runsWithoutFault: Attempts[];
  readonly #struckRuns: { run: Attempts; target: SweepTarget }[] = [];
  #identities: Identities;
  #all: PlannedRun[] = [];
  /** By the ID that their target has now. */
  #struckById = new Map<string, Attempts>();

  constructor(firstRuns: readonly Attempts[], points: readonly SweepPoint[]) {
    this.#firstRuns = firstRuns;
    this.#points = points;
    this.#runsWithoutFault = [...firstRuns];
    this.#identities = new Identities(firstRuns);
    this.#all = this.#derive();
  }

  /** One run for each write and point, in the order of the writes. */
  get all(): readonly PlannedRun[] {
    return this.#all;
  }

  /** The writes that the nodes rejected in each attempt, so that they have no entry to strike. */
  get rejected(): RejectedWrite[] {
    return this.#writesAt('lose-request')
      .filter(({ isRejected }) => isRejected)
      .map(({ target: { shape, nth }, attempt: { client, text } }) => ({ shape, client, nth, text }));
  }

  /** Returns the run that has struck the target, if there is one. */
  runOf(target: SweepTarget): Attempts | undefined {
    return this.#struckById.get(targetId(target));
  }

  addStruckRun(run: Attempts, target: SweepTarget): void {
    this.#struckRuns.push({ run, target });
    this.#noteStrike(run, target);
  }

  addRunWithoutFault(run: Attempts): void {
    this.#runsWithoutFault.push(run);
    this.#identities = new Identities(this.#runsWithoutFault);
    this.#all = this.#derive();
    this.#struckById = new Map();
    for (const struck of this.#struckRuns) this.#noteStrike(struck.run, struck.target);
  }

  #noteStrike(run: Attempts, { point, place }: SweepTarget): void {
    const target = run.struck && this.#identities.targetsOf(run, point).get(run.struck);
    if (target !== undefined) this.#struckById.set(targetId({ ...target, place }), run);
  }

  #derive(): PlannedRun[] {
    const positions = new Map(this.#firstRuns.flatMap(({ all }) => all).map((attempt, at) => [attempt, at]));
    const positionOf = ({ attempt }: { attempt: Attempt }): number => positions.get(attempt) ?? 0;
    return this.#points
      .flatMap((point) => this.#writesAt(point))
      .filter(({ isRejected }) => !isRejected)
      .sort((left, right) => positionOf(left) - positionOf(right))
      .map(({ target, attempt }) => ({ target, text: attempt.text }));
  }

  /** Returns the distinct writes of the first runs, each with its first attempt. */
  #writesAt(point: SweepPoint): { target: SweepTarget; attempt: Attempt; isRejected: boolean }[] {
    const writes = new Map<string, { target: SweepTarget; attempt: Attempt; isRejected: boolean }>();
    for (const run of this.#firstRuns) {
      for (const [attempt, target] of this.#identities.targetsOf(run, point)) {
        const write = writes.get(targetId(target)) ?? { target, attempt, isRejected: true };
        write.isRejected &&= attempt.isRejected;
        writes.set(targetId(target), write);
      }
    }
    return [...writes.values()];
  }
}
