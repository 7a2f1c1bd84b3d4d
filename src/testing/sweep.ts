// Chooses the runs of a sweep, and sums up their results. Its caller makes each run.
import type { Attempts } from '../../engine/faults/sweep/attempts.ts';
import { latePlaces } from '../../engine/faults/sweep/late-places.ts';
import { KILL_POINTS } from '../../engine/protocol/control/kill-point.ts';
import type { SweepTarget } from '../../engine/protocol/control/sweep.ts';
import type { KillPointOptions, KillPointSummary, MissedRun, SweepRun } from './every-kill-point-types.ts';
import { targetId } from './sweep-identities.ts';
import { type PlannedRun, SweepPlan } from './sweep-plan.ts';
import { type MissReason, missOf, struckRunOf } from './sweep-result.ts';
import { MISS_TEXTS, missedText, runTitle, writesText } from './sweep-text.ts';

/** Without `runsMax`, more runs are an error, so that a test neither skips writes nor runs for hours by default. */
const RUNS_MAX_DEFAULT = 100;
const TRIES_MAX = 3;

export interface RunRequest {
  title: string;
  /** Null for a run without a fault. */
  target: SweepTarget | null;
  /** The run fails if its fault misses. */
  mustStrike?: boolean;
}

export interface RunResult {
  attempts: Attempts;
  hasFailed: boolean;
}

/** Runs the body on a new cluster. It rejects if the sweep must end. */
export type MakeRun = (request: RunRequest) => Promise<RunResult>;

type SweepChoice = Pick<KillPointOptions, 'points' | 'runsMax' | 'only'>;

/** The first run of a write and point that has not tested its target. */
interface OpenRun extends PlannedRun {
  /** The number of places that an earlier run of this late request has shown, or 1. */
  placeCount: number;
}

export class Sweep {
  readonly #makeRun: MakeRun;
  readonly #options: SweepChoice;
  readonly #passed: SweepRun[] = [];
  /** By target: its tries, and why the last one missed. */
  readonly #tries = new Map<string, { count: number; reason: MissReason | null }>();
  #failedCount = 0;
  /** The runs that have executed a late request at a place after its first. */
  #furtherPlaceCount = 0;

  constructor(makeRun: MakeRun, options: SweepChoice) {
    this.#makeRun = makeRun;
    this.#options = options;
  }

  /** The number of runs with a fault that passed or failed. */
  get runCount(): number {
    return this.#passed.length + this.#failedCount;
  }

  /** Rejects if no run has passed or failed, because nothing was tested. */
  async run(): Promise<KillPointSummary> {
    const { only, runsMax = RUNS_MAX_DEFAULT } = this.#options;
    if (only !== undefined) {
      await this.#runOnly(only);
      return { passed: this.#passed.length, skipped: 0, runs: this.#passed, missed: [] };
    }
    const plan = await this.#plan();
    for (;;) {
      const hasSpareRun = plan.all.length + this.#furtherPlaceCount < runsMax;
      const next = plan.all
        .slice(0, runsMax)
        .flatMap((planned) => openRunOf(planned, plan) ?? [])
        .find(({ target }) => (hasSpareRun || (target.place ?? 1) === 1) && this.#mayTry(target, plan));
      if (next === undefined) break;
      await this.#try(next.target, plan);
    }
    return this.#summaryOf(plan);
  }

  /** Throws if the runs without a fault have no write, or too many. */
  async #plan(): Promise<SweepPlan> {
    const { points = KILL_POINTS, runsMax } = this.#options;
    const first = await this.#makeRun({ title: 'Run without a fault', target: null });
    const second = await this.#makeRun({ title: 'Run without a fault again', target: null });
    const plan = new SweepPlan([first.attempts, second.attempts], points);
    const count = plan.all.length;
    if (count === 0) {
      throw new Error(
        `The nodes accepted no matching write, so nothing was tested. Connect the program to the cluster that the body receives, and check "key" and "prefix". The writes of "setup" do not count, nor do those of run() without a client's name.${writesText(first.attempts)}`,
      );
    }
    if (runsMax === undefined && count > RUNS_MAX_DEFAULT) {
      throw new Error(
        `The body's writes need ${count} runs, and the limit is ${RUNS_MAX_DEFAULT}. Select fewer with "prefix" or "setup", or set "runsMax".${writesText(first.attempts)}`,
      );
    }
    return plan;
  }

  async #runOnly(target: SweepTarget): Promise<void> {
    for (let tries = 1; tries <= TRIES_MAX; tries++) {
      const { attempts, hasFailed } = await this.#strike(target, tries, tries === TRIES_MAX);
      if (hasFailed || missOf(attempts, target) === null) return;
    }
  }

  #mayTry(target: SweepTarget, plan: SweepPlan): boolean {
    return plan.runOf(target) === undefined && (this.#tries.get(targetId(target))?.count ?? 0) < TRIES_MAX;
  }

  async #try(target: SweepTarget, plan: SweepPlan): Promise<void> {
    const count = (this.#tries.get(targetId(target))?.count ?? 0) + 1;
    const { attempts, hasFailed } = await this.#strike(target, count);
    const reason = missOf(attempts, target);
    this.#tries.set(targetId(target), { count: hasFailed ? TRIES_MAX : count, reason });
    if (reason === 'absent' && !hasFailed) plan.addRunWithoutFault(attempts);
    if (reason === null || reason === 'noLaterWrite') plan.addStruckRun(attempts, target);
    if (reason === null && (target.place ?? 1) > 1) this.#furtherPlaceCount++;
  }

  async #strike(target: SweepTarget, tries: number, mustStrike = false): Promise<RunResult> {
    const title = `${runTitle(target)}${tries > 1 ? ` (try ${tries})` : ''}`;
    const result = await this.#makeRun({ title, target, mustStrike });
    const struck = struckRunOf(result.attempts, target);
    if (result.hasFailed) this.#failedCount++;
    else if (struck !== null && missOf(result.attempts, target) === null) this.#passed.push(struck);
    return result;
  }

  #summaryOf(plan: SweepPlan): KillPointSummary {
    const missed = plan.all.flatMap((planned) => this.#missedOf(planned, plan));
    if (this.runCount === 0) throw new Error(`No run tested a write.\n${missedText(missed)}`);
    const { rejected } = plan;
    return {
      passed: this.#passed.length,
      skipped: missed.length,
      runs: this.#passed,
      missed,
      ...(rejected.length > 0 && { rejected }),
    };
  }

  #missedOf(planned: PlannedRun, plan: SweepPlan): MissedRun[] {
    const open = openRunOf(planned, plan);
    if (open === null) return [];
    const { target, text, placeCount } = open;
    const run = plan.runOf(target);
    const tries = this.#tries.get(targetId(target));
    const cause = run === undefined ? tries && (tries.reason ?? 'absent') : missOf(run, target);
    const missed = { ...target, text, reason: MISS_TEXTS[cause ?? 'limit'] };
    const { place } = target;
    if (place === undefined) return [missed];
    // A place that no run has shown is missed only if its run could not decide whether it exists.
    const lastPlace =
      cause === 'absent' || cause === 'notExecuted' ? Math.max(place, placeCount) : placeCount;
    return Array.from({ length: lastPlace - place + 1 }, (_, at) => ({ ...missed, place: place + at }));
  }
}

/**
 * Returns null if the write has been tested at the point. A late request stays open until a run finds no further place,
 * because its execution at one place can change what the program writes afterwards.
 */
function openRunOf(planned: PlannedRun, plan: SweepPlan): OpenRun | null {
  if (planned.target.point !== 'late-request')
    return plan.runOf(planned.target) === undefined ? { ...planned, placeCount: 1 } : null;
  for (let place = 1, placeCount = 1; ; place++) {
    const target = { ...planned.target, place };
    const run = plan.runOf(target);
    if (run === undefined || missOf(run, target) !== null) return { ...planned, target, placeCount };
    placeCount = latePlaces(run).length;
  }
}
