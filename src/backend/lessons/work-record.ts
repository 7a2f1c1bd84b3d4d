// Records a reader's work on a lesson. Every action is merged into the record, so the work only grows.
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import type { LessonView } from '../../analysis/model/lesson-view.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { revisionWith } from '../../shared/lessons/describe-lesson.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import { goalChecksum } from '../../shared/lessons/goal-checksum.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { mergeWork } from '../../shared/lessons/merge-work.ts';
import { type PlacedAttempt, type PlacedWork, placeWork } from '../../shared/lessons/place-work.ts';
import {
  EVALUATION_VERSION,
  type Revision,
  type StoredAttempt,
  type StoredTask,
  type TaskWork,
  taskWorks,
} from '../../shared/lessons/work-format.ts';
import type { GoalChecker } from './goal-result.ts';

export class WorkRecord {
  /** Whether the reader has added anything since the lesson was opened. */
  isModified = false;
  readonly #lesson: Lesson;
  /** The steps whose answer or solution was shown while work was restored. See `skip`. */
  readonly #revealed = new Set<number>();
  /** Whether an attempt reaches its goal in this version of the lesson, by `attemptKey`, if a replay has shown it. */
  readonly #verdicts = new Map<string, boolean>();
  #revisions: readonly Revision[] = [];
  #placed: PlacedWork;

  constructor(lesson: Lesson) {
    this.#lesson = lesson;
    this.#placed = placeWork([], lesson);
  }

  get revisions(): readonly Revision[] {
    return this.#revisions;
  }

  get placed(): PlacedWork {
    return this.#placed;
  }

  /** Merges work from elsewhere, and returns whether that changed anything. Throws if an answer is not an option. */
  absorb(revisions: readonly Revision[]): boolean {
    const merged = mergeWork([...this.#revisions, ...revisions]);
    if (sameJson(merged, this.#revisions)) return false;
    this.#placed = placeWork(merged, this.#lesson);
    this.#revisions = merged;
    return true;
  }

  addAnswer(step: number, choice: Choice): void {
    const isFinal = this.#lesson.solutions !== false;
    if (isFinal && this.answering(step).recorded !== null) return;
    if (this.#revealed.has(step)) this.skip(step, 'question', false);
    const options = this.#lesson.steps[step - 1]?.question?.options ?? [];
    const texts = optionsOf(choice).map((position) => options[position - 1] ?? '');
    this.#add(step, 'question', { answer: { choice, texts, at: this.#now(), isFinal } });
  }

  /**
   * Records that a link has passed a question or goal and so revealed its solution. Restoring work must not change its
   * grade, so in that case only a later attempt is marked.
   */
  skip(step: number, kind: StoredTask['kind'], isRestoring: boolean): void {
    const isDone = kind === 'goal' ? this.isSolved(step) : this.answering(step).recorded !== null;
    if (this.#lesson.solutions === false || isDone) return;
    if (isRestoring) this.#revealed.add(step);
    else this.#add(step, kind, { skippedAt: this.#now() });
  }

  answering(step: number): NonNullable<LessonView['answering']> {
    const { answers, changedSteps } = this.#placed;
    const { choice: recorded = null, wasSkipped = this.#revealed.has(step) } = answers[step] ?? {};
    const isChanged = changedSteps.includes(step);
    if (this.#lesson.solutions === false) {
      const { isContextChanged = false, unseen = [] } = answers[step] ?? {};
      return { counts: 'last', recorded, isChanged: isChanged || isContextChanged || unseen.length > 0 };
    }
    return { counts: wasSkipped ? 'none' : 'first', recorded, isChanged };
  }

  addHints(step: number, hints: number): void {
    this.#add(step, 'goal', { hints });
  }

  showSolution(step: number): void {
    this.#add(step, 'goal', { shownAt: this.#now() });
  }

  /** `goalText` is the goal as the reader sees it. Has no effect once the goal is solved. */
  addMoves(step: number, moves: readonly SavedMove[], isSolved: boolean, goalText: string): void {
    const latest = this.#placed.goals[step]?.attempts.findLast(({ isUnplaced }) => !isUnplaced);
    if (this.isSolved(step) || (!isSolved && sameJson(latest?.moves, moves))) return;
    if (this.#revealed.has(step)) this.skip(step, 'goal', false);
    this.#verdicts.set(attemptKey(step, moves), isSolved);
    this.#add(
      step,
      'goal',
      this.#attemptWork(step, { moves: [...moves], isSolved, at: this.#now(), goalText }),
    );
  }

  /** Replays the attempts from other versions of the lesson, to find out which of them reach their goals now. */
  async verify(check: GoalChecker): Promise<void> {
    const { goals } = this.#placed;
    const isUnknown = Object.entries(goals).some(([step, { attempts }]) =>
      attempts.some(({ isCurrent, moves }) => !isCurrent && !this.#verdicts.has(attemptKey(step, moves))),
    );
    if (!isUnknown) return;
    for (const { step, result, moves: lines } of await check(this.#lesson, goals))
      for (const { moves: all, isSolved, at, goalText, isUnplaced } of goals[step]?.attempts ?? []) {
        // The grader omits the moves after the goal was reached.
        const moves = all.slice(0, lines.length);
        this.#verdicts.set(attemptKey(step, all), false);
        if (!sameJson(linesOf(moves), lines) || (result !== 'reached' && result !== 'assisted')) continue;
        this.#verdicts.set(attemptKey(step, moves), true);
        // As a solution, it outlasts later attempts. Those do not replace an unplaced attempt.
        if (isUnplaced || (isSolved && moves.length === all.length)) continue;
        const solution = this.#attemptWork(step, { moves, isSolved: true, at, goalText });
        this.absorb([this.#revision(step, 'goal', solution)]);
      }
  }

  /** Notes that the moves do not count, so that the reader can replace a solution that an earlier release has accepted. */
  reject(step: number, moves: readonly SavedMove[]): void {
    this.#verdicts.set(attemptKey(step, moves), false);
  }

  /** Returns the first attempt that reaches the goal in this version of the lesson. */
  solution(step: number): PlacedAttempt | undefined {
    return this.#placed.goals[step]?.attempts.find(
      ({ moves, isSolved, isCurrent }) =>
        this.#verdicts.get(attemptKey(step, moves)) ?? (isSolved && isCurrent),
    );
  }

  isSolved(step: number): boolean {
    return this.solution(step) !== undefined;
  }

  /** Returns whether the goal or its evaluation has changed since the reader's moves, which do not reach it. */
  isGoalChanged(step: number): boolean {
    const { attempts = [], isChanged = false } = this.#placed.goals[step] ?? {};
    const isOutdated = ({ isSolved, isCurrent, isEdited, hadOtherEvaluation }: PlacedAttempt): boolean =>
      (isSolved && !isCurrent) || isEdited || hadOtherEvaluation === true;
    return !this.isSolved(step) && (isChanged || attempts.some(isOutdated));
  }

  /** Returns whether the solution was played before the reader had solved the challenge. */
  isAssisted(step: number): boolean {
    if (this.#revealed.has(step) && !this.isSolved(step)) return true;
    const { solution } = this.solution(step) ?? this.#placed.goals[step] ?? {};
    return solution === 'shown' || solution === 'skipped';
  }

  #attemptWork(step: number, attempt: StoredAttempt): Pick<TaskWork, 'attempts'> {
    return {
      attempts: [
        { ...attempt, goalChecksum: goalChecksum(this.#lesson, step), evaluation: EVALUATION_VERSION },
      ],
    };
  }

  #add(step: number, kind: StoredTask['kind'], work: Omit<TaskWork, 'text'>): void {
    if (this.absorb([this.#revision(step, kind, work)])) this.isModified = true;
  }

  #revision(step: number, kind: StoredTask['kind'], work: Omit<TaskWork, 'text'>): Revision {
    return revisionWith(this.#lesson, (each, itsKind) =>
      each === step && itsKind === kind ? work : undefined,
    );
  }

  /** Returns a time after every recorded action, even if the clock is behind. */
  #now(): number {
    return taskWorks(this.#revisions)
      .flatMap(({ answer, attempts = [], shownAt, skippedAt }) => [
        answer?.at,
        shownAt,
        skippedAt,
        attempts.at(-1)?.at,
      ])
      .reduce((now: number, at = 0) => Math.max(now, at + 1), Math.round(wallClockMs()));
  }
}

function linesOf(moves: readonly SavedMove[]): string[] {
  return moves.map(({ line }) => line);
}

function attemptKey(step: number | string, moves: readonly SavedMove[]): string {
  return `${step} ${JSON.stringify(linesOf(moves))}`;
}
