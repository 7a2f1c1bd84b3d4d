// Converts between work by step, which a running lesson uses, and stored work, which describes each question and goal so
// that it survives edits of the lesson. Stored work does not depend on `answer`, `because` or `solution`.
import { optionsOf } from '../../analysis/model/choice.ts';
import {
  type AnswerWork,
  checksumOf,
  type LessonWork,
  type StoredTask,
  type StoredWork,
} from '../link-format.ts';
import type { Lesson } from './lesson.ts';
import { matchChoice, matchTasks } from './match-tasks.ts';
import { isCorrection } from './text-correction.ts';

export const UNKNOWN_OPTION =
  'The link has an answer that the lesson does not offer. Ask its sender for a new link.';

/** Returns the questions and goals without work, by step. */
function tasksOf({ steps }: Lesson): Map<number, StoredTask> {
  const tasks = new Map<number, StoredTask>();
  for (const [index, { question, challenge, expect }] of steps.entries()) {
    if (question)
      tasks.set(index + 1, { kind: 'question', text: question.ask, parts: question.options.map(checksumOf) });
    if (challenge)
      tasks.set(index + 1, { kind: 'goal', text: challenge.goal, parts: expect.map(checksumOf) });
  }
  return tasks;
}

/** Covers everything that determines the lesson's stops and the sandbox's state at them. */
function scriptChecksum({ nodes, sandbox, steps }: Lesson): string {
  const script = steps.map(({ say, question, do: lines, challenge, expect, happened }) => [
    [say, question, happened].map(Boolean),
    [lines, expect],
    challenge && [challenge.rule, challenge.allow],
  ]);
  return checksumOf(JSON.stringify([nodes, sandbox, script]));
}

export function storeWork(work: LessonWork, name: string, lesson: Lesson): StoredWork {
  const tasks = [...tasksOf(lesson)].map(([step, task]): StoredTask => {
    const answer = work.answers[step];
    const options = lesson.steps[step - 1]?.question?.options ?? [];
    const texts = optionsOf(answer?.choice).map((position) => options[position - 1] ?? '');
    return {
      ...task,
      answer: answer && { ...answer, texts },
      goal: work.goals[step],
      isChanged: work.changedSteps.includes(step) || undefined,
    };
  });
  const { id, unplaced, current, stop } = work;
  return { version: scriptChecksum(lesson), lesson: name, id, tasks, unplaced, current, stop };
}

/** Places stored work in the current version of its lesson. Throws if an answer is not one of its question's options. */
export function placeWork(stored: StoredWork, lesson: Lesson): LessonWork {
  const tasks = tasksOf(lesson);
  const matches = matchTasks([...tasks.values()], stored.tasks, stored.unplaced);
  const [answers, goals]: [LessonWork['answers'], LessonWork['goals']] = [{}, {}];
  const placed = new Map<number, StoredTask>();
  for (const [step, task] of tasks) {
    const old = matches.get(task);
    const answer = old && placeAnswer(old, lesson.steps[step - 1]?.question?.options ?? []);
    if (old === undefined || answer === null) continue;
    placed.set(step, old);
    if (answer) answers[step] = answer;
    if (old.goal) goals[step] = old.goal;
  }
  const order = [...tasks.keys()].map((step) => placed.get(step));
  const isLeft = (task: StoredTask): boolean =>
    !order.includes(task) && Boolean(task.answer?.choice ?? task.goal);
  const left = stored.tasks.filter(isLeft);
  const work: LessonWork = {
    id: stored.id,
    answers,
    goals,
    unplaced: [...stored.unplaced.filter(isLeft), ...left],
    changedSteps: [...tasks.keys()].filter((step) =>
      placed.has(step) ? placed.get(step)?.isChanged : left.length > 0,
    ),
    current: stored.current,
    stop: stored.stop,
  };
  const isCurrent =
    stored.version === scriptChecksum(lesson) && order.every((task, index) => task === stored.tasks[index]);
  return isCurrent ? work : outdated(work);
}

/** Returns the work without the parts that depend on the lesson's script. */
export function outdated(work: LessonWork): LessonWork {
  const goals = Object.entries(work.goals).map(([step, goal]) => [step, { ...goal, isSolved: false }]);
  return { ...work, goals: Object.fromEntries(goals), current: [], stop: undefined, isOutdated: true };
}

/** Returns undefined if the task has no answer, and null if its answer cannot be placed. */
function placeAnswer(
  { answer, parts }: StoredTask,
  options: readonly string[],
): AnswerWork | null | undefined {
  if (answer === undefined) return undefined;
  const { texts, ...work } = answer;
  if (work.choice === null) return work;
  const chosen = optionsOf(work.choice);
  if (chosen.some((position) => position > parts.length)) throw new Error(UNKNOWN_OPTION);
  const choice = matchChoice(work.choice, parts, options.map(checksumOf), (from, to) =>
    isCorrection(texts[chosen.indexOf(from)] ?? '', options[to - 1] ?? ''),
  );
  return choice === null ? null : { ...work, choice };
}
