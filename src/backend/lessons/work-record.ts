// Records a reader's work on a lesson. Going back, restarting or reopening the lesson removes nothing from it, because the
// window keeps the record and passes it to the next start.
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { checksumOf, decodeWork, type GoalWork, type LessonWork } from '../../shared/link-format.ts';

export const UNTOUCHED_GOAL: GoalWork = { moves: [], isSolved: false, hints: 0, solution: 'unseen' };

/** Identifies a lesson by its commands, checks and answers, so that its wording can change. Links store the result. */
function structureChecksum({ nodes, sandbox, steps }: Lesson, hasAnswers = true): string {
  const content = steps.map(({ question, do: lines, challenge, expect }) => [
    [lines, expect],
    question && [question.options.length, hasAnswers ? question.answer : null],
    challenge && [challenge.rule, ...(challenge.allow?.toSorted() ?? [])],
  ]);
  return checksumOf(JSON.stringify([nodes, sandbox, content]));
}

/** The checksum in the links of release 03ac6e6d, which includes all text. */
function textChecksum({ title, nodes, sandbox, steps }: Lesson): string {
  const content = steps.map(({ say, question, do: lines, challenge, expect, happened }) => [
    [say, lines, expect, happened],
    question && [question.ask, question.options, question.answer, question.because],
    challenge && [challenge.goal, challenge.rule, challenge.hints, challenge.solution],
  ]);
  return checksumOf(JSON.stringify([title, nodes, sandbox, content]));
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

/** Returns the window's latest work on the lesson. With `linked`, it must be the work from which that link was copied. */
export function findKeptWork(
  kept: readonly string[],
  lesson: Lesson,
  linked?: LessonWork,
): LessonWork | undefined {
  const isQuiz = lesson.steps.every((step) => step.do.length + step.expect.length === 0);
  for (const text of kept) {
    try {
      const work = readWork(text, lesson);
      if (linked ? work.id === linked.id : !(isQuiz && hasOtherTitle(work, lesson))) return work;
    } catch {
      // It is the work on another lesson.
    }
  }
  return undefined;
}

export class WorkRecord {
  readonly version: string;
  readonly id: number;
  #answers: LessonWork['answers'] = {};
  #goals: LessonWork['goals'] = {};
  /** The steps whose solution was withdrawn. */
  readonly #rejected = new Set<string>();

  /** Continues the `earlier` work, oldest first. */
  constructor(lesson: Lesson, earlier: readonly LessonWork[]) {
    this.version = `${structureChecksum(lesson)}.${checksumOf(lesson.title)}`;
    this.id = earlier[0]?.id ?? Math.floor(Math.random() * 2 ** 32);
    for (const work of earlier) this.#merge(work);
  }

  /** A `choice` of null means that the lesson has continued without an answer. */
  addAnswer(step: number, choice: Choice | null): void {
    const earlier = this.#answers[step];
    if (earlier?.choice == null)
      this.#answers[step] = { choice, wasSkipped: earlier !== undefined || choice === null };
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
    const goal = this.#goal(step);
    if (!goal.isSolved) this.#goals[step] = { ...goal, moves: [...moves], isSolved };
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
    return ['shown', 'skipped'].includes(this.#goals[step]?.solution ?? '');
  }

  isSolved(step: number): boolean {
    return this.#goals[step]?.isSolved === true;
  }

  /** Returns whether the reader has added nothing to `work`. */
  equals({ answers, goals }: LessonWork): boolean {
    return sameJson([answers, goals], [this.#answers, this.#goals]);
  }

  /** Merges the window's stored work, to which another tab may have added. */
  absorb(kept: LessonWork): void {
    const own = { answers: this.#answers, goals: this.#goals };
    [this.#answers, this.#goals] = [{}, {}];
    this.#merge(kept);
    for (const step of this.#rejected) this.#goal(Number(step)).isSolved = false;
    this.#merge(own);
  }

  #merge({ answers, goals }: Pick<LessonWork, 'answers' | 'goals'>): void {
    for (const [step, { choice, wasSkipped }] of Object.entries(answers)) {
      if (wasSkipped) this.addAnswer(Number(step), null);
      this.addAnswer(Number(step), choice);
    }
    for (const [step, { hints, solution, moves, isSolved }] of Object.entries(goals)) {
      this.addHints(Number(step), hints);
      this.addSolution(Number(step), solution);
      if (isSolved || moves.length > 0) this.addMoves(Number(step), moves, isSolved);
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
    return hasWork ? { version: this.version, id: this.id, answers, goals, current } : null;
  }

  #goal(step: number): GoalWork {
    this.#goals[step] ??= { ...UNTOUCHED_GOAL };
    return this.#goals[step];
  }
}
