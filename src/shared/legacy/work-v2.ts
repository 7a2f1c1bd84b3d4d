// Reads work in version 2, which describes a task by its text and parts, but not by its scenario.
import * as z from 'zod';
import { optionsOf } from '../../analysis/model/choice.ts';
import { describeLesson, normalized, textChecksum, versionOf } from '../lessons/describe-lesson.ts';
import type { Lesson } from '../lessons/lesson.ts';
import { type StoredTask, type StoredWork, WORK_CHARACTERS_MAX, workFields } from '../lessons/work-format.ts';
import { checkMoveCount, checksumOf, decode } from '../link-format.ts';
import { oldAnswer, oldGoal, upgradeAnswer, upgradeGoal } from './task-work.ts';
import { upgradeWorkMoves } from './work-v3.ts';

const taskV2 = z.object({
  kind: z.enum(['question', 'goal']),
  text: z.string(),
  /** The checksums of the exact options or expectations. */
  parts: z.array(z.string()),
  /** `texts` holds the chosen options in ascending order. */
  answer: oldAnswer.extend({ texts: z.array(z.string()) }).optional(),
  goal: oldGoal.optional(),
  /** The task was added or changed by the edit that left work in `unplaced`. */
  isChanged: z.literal(true).optional(),
});
/** `version` is the checksum of the script. */
const workV2 = z.object({ ...workFields, tasks: z.array(taskV2), unplaced: z.array(taskV2) });
type TaskV2 = z.infer<typeof taskV2>;

export function isWorkV2(link: string): boolean {
  return link.startsWith('2.');
}

/** Throws if the work is damaged. */
export function readWorkV2(link: string, lesson: Lesson): StoredWork {
  const { version: script, tasks, unplaced, ...work } = decode(link, ['2'], workV2, WORK_CHARACTERS_MAX);
  if (work.current !== 'solution') checkMoveCount(work.current.length);
  const current = describeLesson(lesson).revision;
  const upgrade = (task: TaskV2): StoredTask => upgradeTask(task, lesson);
  const upgraded = tasks.map(upgrade);
  // With the same commands and the same tasks in the same order, each task has its current scenario.
  const isSameOrder =
    script === current.script && upgraded.every((task, at) => isSame(task, current.tasks[at]));
  const revision = {
    script,
    tasks: isSameOrder
      ? upgraded.map((task, at) => ({ ...task, scenario: current.tasks[at]?.scenario }))
      : upgraded,
  };
  const unchanged = tasks
    .filter(({ isChanged }) => !isChanged)
    .map((task) => ({ ...upgrade(task), work: undefined }));
  const earlier = unplaced.map((task) => ({ script: '', tasks: [...unchanged, upgrade(task)] }));
  return upgradeWorkMoves({ ...work, version: versionOf(revision), revisions: [revision, ...earlier] });
}

/** The options of a question can be in any order. */
function isSame(task: StoredTask, other: StoredTask | undefined): boolean {
  return task.name === other?.name && task.parts.toSorted().join() === other.parts.toSorted().join();
}

function upgradeTask({ kind, text, parts, answer, goal }: TaskV2, lesson: Lesson): StoredTask {
  if (kind === 'goal')
    return { kind, name: textChecksum(text), parts, work: goal && { text, ...upgradeGoal(goal) } };
  const { revision, steps } = describeLesson(lesson);
  const chosen = optionsOf(answer?.choice);
  // The questions of the lesson that have this text show what the checksums stand for.
  const known = new Map<string, string>();
  let name = '';
  for (const [index, task] of revision.tasks.entries()) {
    const question = lesson.steps[(steps[index] ?? 0) - 1]?.question;
    if (task.kind === 'goal' || !question || normalized(question.ask) !== normalized(text)) continue;
    name = task.name;
    for (const [at, option] of question.options.entries())
      known.set(checksumOf(option), task.parts[at] ?? '');
  }
  const upgradePart = (part: string, at: number): string => {
    const option = answer?.texts[chosen.indexOf(at + 1)];
    return known.get(part) ?? (option === undefined ? part : textChecksum(option));
  };
  const work = answer && { text, ...upgradeAnswer(answer, answer.texts) };
  return { kind, name: name || textChecksum(`one ${text}`), parts: parts.map(upgradePart), work };
}
