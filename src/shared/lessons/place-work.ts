// Places stored work in the current version of its lesson. Placing never changes the work, so undoing an edit restores it.
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import type { GoalResult } from '../../analysis/model/work-summary.ts';
import { hadOtherEvaluation } from '../legacy/work-v4.ts';
import { describeLesson, identityOf } from './describe-lesson.ts';
import { goalChecksum } from './goal-checksum.ts';
import type { Lesson } from './lesson.ts';
import { matchChoice, matchTasks } from './match-tasks.ts';
import { compareAnswers, mergeTaskWork } from './merge-work.ts';
import type { Revision, StoredAttempt, StoredTask, TaskWork } from './work-format.ts';

export const UNKNOWN_OPTION =
  'The link has an answer that the lesson does not offer. Ask its sender for a new link.';

export interface PlacedAnswer {
  choice: Choice | null;
  /** A link to a later step revealed the answer before the reader chose. */
  wasSkipped: boolean;
  /** The answer was given on a page without solutions, where the latest counts. */
  isLatest?: boolean;
  /** The positions of the options that were added or changed after the answer. */
  unseen?: readonly number[];
  /** The texts before the question may have changed after the answer. */
  isContextChanged?: boolean;
}

export interface PlacedAttempt extends StoredAttempt {
  /** Whether the attempt was made in the current version of the lesson, so that `isSolved` still holds. */
  isCurrent: boolean;
  /** Whether the goal differed in any way when the attempt was made, or the work cannot show that it did not. */
  isEdited: boolean;
  /** Whether the release in which the attempt was made evaluated the goal's conditions differently. */
  hadOtherEvaluation?: boolean;
  /** Set if the attempt was made for a goal that has no match in the lesson, and may be an earlier form of this one. */
  isUnplaced?: true;
  /** The use of the solution, if these moves reach the goal. */
  solution: GoalResult['solution'];
}

export interface PlacedGoal {
  /** Every solution, oldest first, then the latest attempt if it is unsolved, and then those with `isUnplaced`. */
  attempts: readonly PlacedAttempt[];
  hints: number;
  /** The use of the solution, unless an attempt reaches the goal. */
  solution: GoalResult['solution'];
  /** The goal is new or edited, and the moves for an earlier goal could not be placed. */
  isChanged?: boolean;
}

/** Work by step of the current lesson, from 1. */
export interface PlacedWork {
  answers: Record<string, PlacedAnswer>;
  goals: Record<string, PlacedGoal>;
  /** The steps whose question has no answer, but may be the edited form of one that had. */
  changedSteps: readonly number[];
  /** The answers that could not be placed, and the moves that no goal can have received. */
  unplaced: readonly TaskWork[];
}

/** The work on an earlier form of a task. */
interface Found {
  old: StoredTask;
  work: TaskWork;
  isCurrent: boolean;
}

/** Throws if an answer is not one of its question's options. */
export function placeWork(revisions: readonly Revision[], lesson: Lesson): PlacedWork {
  const { revision, steps } = describeLesson(lesson);
  const { found, changed, unplaced } = locate(revisions, revision);
  const answers: PlacedWork['answers'] = {};
  const goals: PlacedWork['goals'] = {};
  const changedSteps: number[] = [];
  for (const [index, task] of revision.tasks.entries()) {
    const step = steps[index] ?? 0;
    const forms = found.get(task) ?? [];
    if (task.kind === 'goal') {
      const isChanged = changed.has(task);
      if (forms.length === 0 && !isChanged) continue;
      const goal = placeGoal(forms, lesson, step);
      const others = isChanged ? unplaced.flatMap(unplacedAttempts) : [];
      goals[step] = { ...goal, attempts: [...goal.attempts, ...others], isChanged };
      continue;
    }
    const answer = placeAnswer(forms, task);
    if (answer.choice !== null || answer.wasSkipped) answers[step] = answer;
    if (answer.choice !== null) continue;
    const lost = forms.flatMap(({ work }) => (work.answer ? work : []));
    unplaced.push(...lost);
    if (lost.length > 0 || changed.has(task)) changedSteps.push(step);
  }
  const hasChangedGoal = Object.values(goals).some(({ isChanged }) => isChanged);
  return {
    answers,
    goals,
    changedSteps,
    unplaced: unplaced.filter(({ answer }) => answer || !hasChangedGoal),
  };
}

/** `changed` holds the tasks that a revision with unplaced work of their kind did not have. */
function locate(
  revisions: readonly Revision[],
  current: Revision,
): { found: Map<StoredTask, Found[]>; changed: Set<StoredTask>; unplaced: TaskWork[] } {
  const found = new Map<StoredTask, Found[]>(current.tasks.map((task) => [task, []]));
  const changed = new Set<StoredTask>();
  const unplaced: TaskWork[] = [];
  for (const revision of revisions) {
    const isCurrent = identityOf(revision) === identityOf(current);
    const matches = isCurrent
      ? new Map(revision.tasks.map((old, index) => [old, current.tasks[index]]))
      : matchTasks(revision.tasks, current.tasks);
    const lostKinds = new Set<StoredTask['kind']>();
    for (const old of revision.tasks) {
      const { work } = old;
      const task = matches.get(old);
      if (work === undefined) continue;
      if (optionsOf(work.answer?.choice).some((position) => position > old.parts.length))
        throw new Error(UNKNOWN_OPTION);
      if (task !== undefined) found.get(task)?.push({ old, work, isCurrent });
      else if (work.answer ?? work.attempts) {
        unplaced.push(work);
        lostKinds.add(old.kind);
      }
    }
    const known = new Set(matches.values());
    for (const task of current.tasks) if (lostKinds.has(task.kind) && !known.has(task)) changed.add(task);
  }
  return { found, changed, unplaced };
}

function placeAnswer(forms: readonly Found[], task: StoredTask): PlacedAnswer {
  const { skippedAt } = mergeTaskWork(forms.map(({ work }) => work));
  const given = forms
    .flatMap(({ old, work: { answer } }) =>
      answer ? { old, answer, choice: matchChoice(answer.choice, old.parts, task.parts) } : [],
    )
    .sort((left, right) => compareAnswers(left.answer, right.answer));
  // An answer whose option is gone yields only to a later one, so a replaced answer never counts again.
  const since = given[0]?.answer.at ?? 0;
  const counted = given.find(({ answer, choice }) => choice !== null && answer.at >= since);
  if (!counted?.choice) return { choice: null, wasSkipped: skippedAt !== undefined };
  const { old, answer, choice } = counted;
  return {
    choice,
    wasSkipped: answer.isFinal && skippedAt !== undefined && skippedAt < answer.at,
    isLatest: !answer.isFinal,
    unseen: task.parts.flatMap((part, index) => (old.parts.includes(part) ? [] : index + 1)),
    isContextChanged: old.scenario?.context !== task.scenario?.context,
  };
}

function placeGoal(forms: readonly Found[], lesson: Lesson, step: number): PlacedGoal {
  const work = mergeTaskWork(forms.map((form) => form.work));
  const checksum = goalChecksum(lesson, step);
  const { challenge, expect = [] } = lesson.steps[step - 1] ?? {};
  /** Work without a checksum omits parts of the goal, so any edit of the lesson may include the goal. */
  const isUnchanged = ({ isCurrent, work: { text } }: Found): boolean =>
    isCurrent && text === challenge?.goal;
  const attempts = (work.attempts ?? []).map((attempt): PlacedAttempt => {
    // A solution that was found within an earlier attempt has that attempt's time, but fewer moves.
    const sources = forms.filter((form) =>
      form.work.attempts?.some(({ at, moves }) => at === attempt.at && moves.length === attempt.moves.length),
    );
    const recorded = attempt.goalChecksum;
    const isCorrected = hadOtherEvaluation(attempt, expect);
    const isSameGoal = !isCorrected && (recorded ?? checksum) === checksum;
    return {
      ...attempt,
      hadOtherEvaluation: isCorrected,
      goalText: goalTextOf(attempt, sources[0]?.work ?? work),
      isCurrent: isSameGoal && sources.some(({ isCurrent }) => isCurrent),
      isEdited: recorded === undefined ? !sources.some(isUnchanged) : recorded !== checksum,
      solution: solutionUse(work, attempt.at),
    };
  });
  return { attempts, hints: work.hints ?? 0, solution: solutionUse(work, Number.MAX_VALUE) };
}

function unplacedAttempts(work: TaskWork): PlacedAttempt[] {
  return (work.attempts ?? []).map((attempt) => ({
    ...attempt,
    goalText: goalTextOf(attempt, work),
    isSolved: false,
    isCurrent: false,
    isEdited: true,
    isUnplaced: true,
    solution: solutionUse(work, attempt.at),
  }));
}

/** Returns the text that the reader saw, if the work records it. */
function goalTextOf(attempt: StoredAttempt, { text }: TaskWork): string | undefined {
  return attempt.goalText ?? (attempt.goalChecksum === undefined ? text : undefined);
}

/** Returns how the solution was used, for a reader who reached the goal at `solvedAt`. */
function solutionUse(
  { shownAt = Infinity, skippedAt = Infinity }: TaskWork,
  solvedAt: number,
): GoalResult['solution'] {
  if (Math.min(shownAt, skippedAt) < solvedAt) return shownAt <= skippedAt ? 'shown' : 'skipped';
  return shownAt === Infinity ? 'unseen' : 'shownAfter';
}
