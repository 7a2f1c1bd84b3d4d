// Chooses the runs of a sweep, and sums up their results. Its caller makes each run.
import type { Attempts } from '../../engine/faults/sweep/attempts.ts';
import { latePlaces, mayBePlace } from '../../engine/faults/sweep/late-places.ts';
import { KILL_POINTS } from '../../engine/protocol/control/kill-point.ts';
import type { SweepTarget } from '../../engine/protocol/control/sweep.ts';
import type { KillPointOptions, KillPointSummary, MissedRun, SweepRun } from './every-kill-point-types.ts';
import { targetId } from './sweep-identities.ts';
import { SweepPlan } from './sweep-plan.ts';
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

export class Sweep {
  readonly #makeRun: MakeRun;
  readonly #options: SweepChoice;
  readonly #passed: SweepRun[] = [];
  readonly #missedPlaces: MissedRun[] = [];
  /** By target: its tries, and why the last one missed. */
  readonly #tries = new Map<string, { count: number; reason: MissReason | null }>();
  #failedCount = 0;
  /** The runs that the limit leaves for the further places of late requests. */
  #spareRuns = 0;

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
    this.#spareRuns = runsMax - plan.all.length;
    const isOpen = (target: SweepTarget): boolean =>
      !plan.isStruck(target) && (this.#tries.get(targetId(target))?.count ?? 0) < TRIES_MAX;
    for (;;) {
      const next = plan.all.slice(0, runsMax).find(({ target }) => isOpen(target));
      if (next === undefined) break;
      await this.#try(next.target, next.text, plan);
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
        `The body made no matching write, so nothing was tested. Connect the program to the cluster that the body receives, and check "key" and "prefix". The writes of "setup" do not count, nor do those of run() without a client's name.${writesText(first.attempts)}`,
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

  async #try(planned: SweepTarget, text: string, plan: SweepPlan): Promise<void> {
    const target = planned.point === 'late-request' ? { ...planned, place: 1 } : planned;
    const count = (this.#tries.get(targetId(target))?.count ?? 0) + 1;
    const { attempts, hasFailed } = await this.#strike(target, count);
    const reason = missOf(attempts, target);
    this.#tries.set(targetId(target), { count: hasFailed ? TRIES_MAX : count, reason });
    if (reason === 'absent' && !hasFailed) plan.addRunWithoutFault(attempts);
    if (reason !== null && reason !== 'noLaterWrite') return;
    plan.addStruckRun(attempts, target.point);
    if (reason === 'noLaterWrite') this.#missedPlaces.push({ ...target, text, reason: MISS_TEXTS[reason] });
    else if (target.point === 'late-request') await this.#tryFurtherPlaces(target, text, attempts);
  }

  /** `firstRun` has executed the late request at its first place. */
  async #tryFurtherPlaces(planned: SweepTarget, text: string, firstRun: Attempts): Promise<void> {
    let run = firstRun;
    for (let place = 2; hasLaterWrite(run, place); place++) {
      const seenCount = latePlaces(run).length;
      const target = { ...planned, place };
      const result = this.#spareRuns-- > 0 ? await this.#strikePlace(target) : null;
      const reason = result === null ? 'limit' : missOf(result, target);
      if (reason === null) {
        run = result as Attempts;
        continue;
      }
      for (let missed = place; missed <= seenCount; missed++)
        this.#missedPlaces.push({ ...planned, place: missed, text, reason: MISS_TEXTS[reason] });
      return;
    }
  }

  async #strikePlace(target: SweepTarget): Promise<Attempts> {
    for (let tries = 1; ; tries++) {
      const { attempts, hasFailed } = await this.#strike(target, tries);
      const reason = missOf(attempts, target);
      if (hasFailed || reason === null || reason === 'noLaterWrite' || tries === TRIES_MAX) return attempts;
    }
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
    const missed = plan.all
      .filter(({ target }) => !plan.isStruck(target))
      .map(({ target, text }) => {
        const tries = this.#tries.get(targetId(target));
        return {
          ...target,
          text,
          reason: MISS_TEXTS[tries === undefined ? 'limit' : (tries.reason ?? 'absent')],
        };
      })
      .concat(this.#missedPlaces);
    if (this.runCount === 0)
      throw new Error(`No fault struck a write, so nothing was tested.\n${missedText(missed)}`);
    const { rejected } = plan;
    return {
      passed: this.#passed.length,
      skipped: missed.length,
      runs: this.#passed,
      missed,
      ...(rejected.length > 0 && { rejected }),
    };
  }
}

/**
 * Returns whether a run shows that its late request may have this place. A write of its keys that followed it and changed
 * nothing counts too, because the late request may have been the reason.
 */
function hasLaterWrite(run: Attempts, place: number): boolean {
  const places = latePlaces(run);
  const contents = new Set(places.map(({ content }) => content));
  const later = run.results.slice(run.struck === undefined ? 0 : run.results.indexOf(run.struck) + 1);
  return places.length >= place || later.some((each) => mayBePlace(each, run) && !contents.has(each.content));
}
