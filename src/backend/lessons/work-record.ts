// Records a reader's work on a lesson. Going back, restarting or reopening the lesson removes nothing from it, because the
// window keeps the record and passes it to the next start.
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import type { LessonView } from '../../analysis/model/lesson-view.ts';
import { type AnswerResult, gradeChoice } from '../../analysis/model/work-summary.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { asWritten, sandboxInFormat1 } from '../../shared/legacy/lesson-v1.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { optionChecksums } from '../../shared/lessons/option-checksums.ts';
import { checksumOf, decodeWork, type GoalWork, type LessonWork } from '../../shared/link-format.ts';

export const UNTOUCHED_GOAL: GoalWork = { moves: [], isSolved: false, hints: 0, solution: 'unseen' };

/** Identifies a lesson by its commands, checks and answers, so that its wording can change. Links store the result. */
function structureChecksum(lesson: Lesson, hasAnswers = true): string {
  const { nodes, sandbox, steps } = asWritten(lesson);
  const content = steps.map(({ question, do: lines, challenge, expect }) => [
    [lines, expect],
    question && [question.options.length, hasAnswers ? question.answer : null],
    challenge && [challenge.rule, ...(challenge.allow?.toSorted() ?? [])],
  ]);
  return checksumOf(JSON.stringify([nodes, sandbox && sandboxInFormat1(sandbox), content]));
}

/** The checksum in the links of release 03ac6e6d, which includes all text. */
function textChecksum(lesson: Lesson): string {
  const { title, nodes, sandbox, steps } = asWritten(lesson);
  const content = steps.map(({ say, question, do: lines, challenge, expect, happened }) => [
    [say, lines, expect, happened],
    question && [question.ask, question.options, question.answer, question.because],
    challenge && [challenge.goal, challenge.rule, challenge.hints, challenge.solution],
  ]);
  return checksumOf(JSON.stringify([title, nodes, sandbox && sandboxInFormat1(sandbox), content]));
}

function belongsTo({ version }: LessonWork, lesson: Lesson): boolean {
  const [checksum = ''] = version.split('.');
  // A page without solutions has the checksum without answers.
  const current = [structureChecksum(lesson), structureChecksum(lesson, false), textChecksum(lesson)];
  return [...current, ...(lesson.earlierChecksums ?? [])].includes(checksum);
}

/** Short quizzes can have the same structure, so work also has a checksum of its lesson's title. */
export function hasOtherTitle({ version }: LessonWork, { title }: Lesson): boolean {
  return version.includes('.') && !version.endsWith(`.${checksumOf(title)}`);
}

/** Decodes the `work` of a link. Throws if it is damaged or does not belong to this lesson. */
export function readWork(link: string, lesson: Lesson): LessonWork {
  const work = decodeWork(link);
  if (!belongsTo(work, lesson)) {
    const checksum = /^[0-9a-f]{8}/.exec(work.version)?.[0] ?? 'unknown';
    throw new Error(
      `The link was made for another lesson, or another version of "${lesson.title}" (checksum ${checksum}). Use the lesson file or the page from which it was copied.`,
    );
  }
  for (const [step, { choice }] of Object.entries(work.answers))
    if ((optionsOf(choice).at(-1) ?? 1) > (lesson.steps[Number(step) - 1]?.question?.options.length ?? 0))
      throw new Error(
        'The link has an answer that the lesson does not offer. Ask its sender for a new link.',
      );
  return work;
}

/**
 * Returns the window's latest work on the lesson. With `linked`, it must have that ID. Work under another title may belong to
 * a copy of the lesson, so it counts only if no work has this title. It is continued as a new record with the same ID.
 */
export function findKeptWork(
  kept: readonly string[],
  lesson: Lesson,
  linked?: Pick<LessonWork, 'id'> & { version?: string },
): LessonWork | undefined {
  const isQuiz = lesson.steps.every((step) => step.do.length + step.expect.length === 0);
  let retitled: LessonWork | undefined;
  for (const text of kept) {
    try {
      const work = readWork(text, lesson);
      if (linked && work.id !== linked.id) continue;
      if (!hasOtherTitle(work, lesson)) return work;
      if (linked || (!isQuiz && sharesOptions(work, lesson))) retitled ??= work;
    } catch {
      // It is the work on another lesson.
    }
  }
  return linked?.version?.endsWith(`.${checksumOf(lesson.title)}`) ? undefined : retitled;
}

/** Returns whether each answered question still has one of its recorded options. Old work recorded none. */
function sharesOptions({ answers }: LessonWork, { steps }: Lesson): boolean {
  return Object.entries(answers).every(([step, { options }]) => {
    const current = steps[Number(step) - 1]?.question?.options.map(checksumOf) ?? [];
    return options?.split('.').some((checksum) => current.includes(checksum)) ?? true;
  });
}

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
  readonly version: string;
  id: number;
  readonly #lesson: Lesson;
  /** The steps whose answer or solution was shown while work was restored. See `skip`. */
  readonly #revealed = new Set<number>();
  #answers: LessonWork['answers'] = {};
  #goals: LessonWork['goals'] = {};
  /** The steps whose solution was withdrawn. */
  readonly #rejected = new Set<string>();

  /** Continues the `earlier` work, oldest first. */
  constructor(lesson: Lesson, earlier: readonly LessonWork[]) {
    this.#lesson = lesson;
    this.version = `${structureChecksum(lesson)}.${checksumOf(lesson.title)}`;
    this.id = earlier[0]?.id ?? Math.floor(Math.random() * 2 ** 32);
    for (const work of earlier) this.#merge(work);
  }

  addAnswer(step: number, choice: Choice): void {
    const options = optionChecksums(this.#lesson.steps[step - 1]?.question?.options ?? []);
    // The time increases even if the clock is behind that of the earlier answer.
    const chosenAt = Math.max(Math.round(wallClockMs()), (this.#answers[step]?.chosenAt ?? 0) + 1);
    const answer = { choice, wasSkipped: this.#revealed.has(step), options };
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
    if (this.#lesson.solutions === false) return { counts: 'last', recorded };
    return { counts: wasSkipped ? 'none' : 'first', recorded };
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
    const own = { answers: this.#answers, goals: this.#goals };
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

  #merge({ answers, goals }: Pick<LessonWork, 'answers' | 'goals'>): void {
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
      current.length > 0 ||
      (countsSkips && Object.keys({ ...answers, ...goals }).length > 0) ||
      Object.values(answers).some(({ choice }) => choice !== null) ||
      Object.values(goals).some(
        ({ hints, moves, solution }) => hints + moves.length > 0 || solution === 'shown',
      );
    return hasWork ? this.snapshot(current) : null;
  }

  snapshot(current: LessonWork['current']): LessonWork {
    return { version: this.version, id: this.id, answers: this.#answers, goals: this.#goals, current };
  }

  #goal(step: number): GoalWork {
    this.#goals[step] ??= { ...UNTOUCHED_GOAL };
    return this.#goals[step];
  }
}
