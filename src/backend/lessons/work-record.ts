// Records a reader's work on a lesson. Going back, restarting or reopening the lesson removes nothing from it, because the
// window keeps the record and passes it to the next start.
import type { Choice } from '../../analysis/model/choice.ts';
import type { LessonView } from '../../analysis/model/lesson-view.ts';
import { type AnswerResult, type GoalResult, gradeChoice } from '../../analysis/model/work-summary.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import type { GoalWork, LessonWork } from '../../shared/link-format.ts';

export const UNTOUCHED_GOAL: GoalWork = { moves: [], isSolved: false, hints: 0, solution: 'unseen' };

export function answerResults({ steps }: Lesson, work: LessonWork | null): AnswerResult[] {
  return steps.flatMap(({ question }, index) => {
    if (question === null) return [];
    const { ask, options, answer: correct } = question;
    const { choice: chosen = null, wasSkipped = false } = work?.answers[index + 1] ?? {};
    const result = wasSkipped ? 'skipped' : gradeChoice(chosen, correct);
    return { step: index + 1, ask, options, chosen, correct, result };
  });
}

export class WorkRecord {
  id: number;
  readonly #lesson: Lesson;
  /** The steps whose answer or solution was shown while work was restored. See `skip`. */
  readonly #revealed = new Set<number>();
  #answers: LessonWork['answers'] = {};
  #goals: LessonWork['goals'] = {};
  readonly #unplaced: LessonWork['unplaced'] = [];
  readonly #changedSteps = new Set<number>();
  /** The steps whose solution was withdrawn. */
  readonly #rejected = new Set<string>();

  /** Continues the `earlier` work, oldest first. */
  constructor(lesson: Lesson, earlier: readonly LessonWork[], id = Math.floor(Math.random() * 2 ** 32)) {
    this.#lesson = lesson;
    this.id = id;
    for (const work of earlier) this.#merge(work);
  }

  addAnswer(step: number, choice: Choice): void {
    // The time increases even if the clock is behind that of the earlier answer.
    const chosenAt = Math.max(Math.round(wallClockMs()), (this.#answers[step]?.chosenAt ?? 0) + 1);
    const answer = { choice, wasSkipped: this.#revealed.has(step) };
    this.#mergeAnswer(step, this.#lesson.solutions === false ? { ...answer, chosenAt } : answer);
  }

  /**
   * Records that a link has passed a question or goal and so revealed its solution. Restoring work must not change its
   * grade, so in that case only a later attempt is marked.
   */
  skip(step: number, isRestoring: boolean): void {
    if (this.#lesson.solutions === false) return;
    if (isRestoring) this.#revealed.add(step);
    else if (this.#lesson.steps[step - 1]?.challenge) this.addSolution(step, 'skipped');
    else this.#mergeAnswer(step, { choice: null, wasSkipped: true });
  }

  answering(step: number): NonNullable<LessonView['answering']> {
    const { choice: recorded = null, wasSkipped = this.#revealed.has(step) } = this.#answers[step] ?? {};
    const isChanged = recorded === null && this.#changedSteps.has(step);
    if (this.#lesson.solutions === false) return { counts: 'last', recorded, isChanged };
    return { counts: wasSkipped ? 'none' : 'first', recorded, isChanged };
  }

  addHints(step: number, count: number): void {
    const goal = this.#goal(step);
    goal.hints = Math.max(goal.hints, count);
  }

  addSolution(step: number, cause: GoalWork['solution']): void {
    const goal = this.#goal(step);
    if (goal.solution !== 'unseen') return;
    if (!goal.isSolved) goal.solution = cause;
    else if (cause === 'shown' || cause === 'shownAfter') goal.solution = 'shownAfter';
  }

  /** Keeps the first moves that reached the goal, or else the latest. */
  addMoves(step: number, moves: readonly SavedMove[], isSolved: boolean): void {
    if (this.#revealed.has(step)) this.addSolution(step, 'skipped');
    this.#mergeMoves(step, moves, isSolved);
  }

  #mergeMoves(step: number, moves: readonly SavedMove[], isSolved: boolean): void {
    const goal = this.#goal(step);
    if (!goal.isSolved)
      this.#goals[step] = { ...goal, moves: moves.map(({ line, ok }) => ({ line, ok })), isSolved };
  }

  /** Marks the goals as solved that the recorded moves reach in the current version of the lesson. */
  confirmGoals(results: readonly GoalResult[]): void {
    for (const { step, result } of results)
      if (result === 'reached' || result === 'assisted') this.#goal(step).isSolved = true;
  }

  /** Withdraws a solution that an earlier release has accepted wrongly, so that the reader can replace it. */
  reject(step: number, moves: readonly SavedMove[]): void {
    const goal = this.#goal(step);
    const isSame =
      goal.moves.length === moves.length && goal.moves.every(({ line }, at) => line === moves[at]?.line);
    if (!isSame) return;
    goal.isSolved = false;
    this.#rejected.add(String(step));
  }

  /** Returns whether the solution was played before the reader had solved the challenge. */
  isAssisted(step: number): boolean {
    if (this.#revealed.has(step) && !this.isSolved(step)) return true;
    return ['shown', 'skipped'].includes(this.#goals[step]?.solution ?? '');
  }

  isSolved(step: number): boolean {
    return this.#goals[step]?.isSolved === true;
  }

  /** Returns whether the reader has added nothing to `work`. */
  equals({ answers, goals }: Pick<LessonWork, 'answers' | 'goals'>): boolean {
    return sameJson([answers, goals], [this.#answers, this.#goals]);
  }

  /** Merges the window's stored work, to which another tab may have added. Returns whether that changed anything. */
  absorb(kept: LessonWork): boolean {
    const own = this.snapshot([]);
    [this.#answers, this.#goals] = [{}, {}];
    this.id = kept.id;
    this.#merge(kept);
    for (const step of this.#rejected) this.#goal(Number(step)).isSolved = false;
    this.#merge(own);
    return !this.equals(own);
  }

  /** Keeps the latest of the choices that have a time, and otherwise the first. */
  #mergeAnswer(step: number, answer: LessonWork['answers'][string]): void {
    const earlier = this.#answers[step];
    if (earlier === undefined || (answer.chosenAt ?? 0) > (earlier.chosenAt ?? 0))
      this.#answers[step] = answer;
    else if (earlier.choice === null) this.#answers[step] = { ...answer, wasSkipped: true };
  }

  #merge({ answers, goals, unplaced, changedSteps }: LessonWork): void {
    for (const step of changedSteps) this.#changedSteps.add(step);
    for (const task of unplaced)
      if (!this.#unplaced.some((known) => sameJson(known, task))) this.#unplaced.push(task);
    for (const [step, answer] of Object.entries(answers)) this.#mergeAnswer(Number(step), answer);
    for (const [step, { hints, solution, moves, isSolved }] of Object.entries(goals)) {
      this.addHints(Number(step), hints);
      this.addSolution(Number(step), solution);
      if (isSolved || moves.length > 0) this.#mergeMoves(Number(step), moves, isSolved);
    }
  }

  /** Returns null if the reader has done nothing. */
  save(current: LessonWork['current'], countsSkips = false): LessonWork | null {
    const [answers, goals] = [this.#answers, this.#goals];
    const hasWork =
      current.length + this.#unplaced.length > 0 ||
      (countsSkips && Object.keys({ ...answers, ...goals }).length > 0) ||
      Object.values(answers).some(({ choice }) => choice !== null) ||
      Object.values(goals).some(
        ({ hints, moves, solution }) => hints + moves.length > 0 || solution === 'shown',
      );
    return hasWork ? this.snapshot(current) : null;
  }

  snapshot(current: LessonWork['current']): LessonWork {
    return {
      id: this.id,
      answers: this.#answers,
      goals: this.#goals,
      unplaced: [...this.#unplaced],
      changedSteps: [...this.#changedSteps],
      current,
    };
  }

  #goal(step: number): GoalWork {
    this.#goals[step] ??= { ...UNTOUCHED_GOAL };
    return this.#goals[step];
  }
}
