// Records a reader's work on a lesson. Going back, restarting or reopening the lesson removes nothing from it.
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { checksumOf, decodeWork, type GoalWork, type LessonWork } from '../../shared/link-format.ts';

export const UNTOUCHED_GOAL: GoalWork = { moves: [], isSolved: false, hints: 0, solution: 'unseen' };

/** Ignores comments and formatting. Links store the result, so it must not change for an existing lesson. */
function lessonVersion({ title, nodes, sandbox, steps }: Lesson): string {
  const content = steps.map(({ say, question, do: lines, challenge, expect, happened }) => [
    [say, lines, expect, happened],
    question && [question.ask, question.options, question.answer, question.because],
    challenge && [challenge.goal, challenge.rule, challenge.hints, challenge.solution],
  ]);
  return checksumOf(JSON.stringify([title, nodes, sandbox, content]));
}

/** Decodes the `work` of a link. Throws if it is damaged or does not belong to this lesson. */
export function readWork(link: string, lesson: Lesson): LessonWork {
  const work = decodeWork(link);
  if (work.version !== lessonVersion(lesson))
    throw new Error(
      `The link was made for another lesson, or another version of "${lesson.title}". Use the lesson file or the page from which it was copied.`,
    );
  for (const [step, { choice }] of Object.entries(work.answers))
    if ((choice ?? 1) > (lesson.steps[Number(step) - 1]?.question?.options.length ?? 0))
      throw new Error(
        'The link has an answer that the lesson does not offer. Ask its sender for a new link.',
      );
  return work;
}

/** The records of one window, which its temporary clusters share. */
export class WorkRecords {
  /** The most recently opened record is first. */
  #records: WorkRecord[] = [];

  /** Continues the record from which `saved` was copied, or without `saved`, the latest record of the lesson. */
  open(lesson: Lesson, saved?: LessonWork): WorkRecord {
    const version = lessonVersion(lesson);
    const record =
      this.#records.find((each) => each.version === version && (!saved || each.id === saved.id)) ??
      new WorkRecord(version, saved?.id ?? Math.floor(Math.random() * 2 ** 32));
    if (saved) record.merge(saved);
    this.#records = [...new Set([record, ...this.#records])];
    return record;
  }
}

export class WorkRecord {
  readonly version: string;
  readonly id: number;
  readonly #answers: LessonWork['answers'] = {};
  readonly #goals: LessonWork['goals'] = {};

  constructor(version: string, id: number) {
    this.version = version;
    this.id = id;
  }

  /** A `choice` of null means that the lesson has continued without an answer. */
  addAnswer(step: number, choice: number | null): void {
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

  merge({ answers, goals }: LessonWork): void {
    for (const [step, { choice, wasSkipped }] of Object.entries(answers)) {
      if (wasSkipped) this.addAnswer(Number(step), null);
      this.addAnswer(Number(step), choice);
    }
    for (const [step, { hints, solution, moves, isSolved }] of Object.entries(goals)) {
      this.addHints(Number(step), hints);
      this.addSolution(Number(step), solution);
      this.addMoves(Number(step), moves, isSolved);
    }
  }

  /** Returns null if the reader has done nothing. */
  save(current: LessonWork['current']): LessonWork | null {
    const [answers, goals] = [this.#answers, this.#goals];
    const hasWork =
      current.length > 0 ||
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
