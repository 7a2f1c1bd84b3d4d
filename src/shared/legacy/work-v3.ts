// Reads work in version 3, whose attempts do not record the goal for which they were made.
import { decodeWork, type StoredTask, type StoredWork } from '../lessons/work-format.ts';
import { withTextModifiers } from './console-v2.ts';

export function isWorkV3(link: string): boolean {
  return link.startsWith('3.');
}

/** Throws if the work is damaged. */
export function readWorkV3(link: string): StoredWork {
  return upgradeWorkMoves(decodeWork(link, '3'));
}

/** Returns whether the releases that wrote work up to version 3 counted this condition from before the previous step. */
export function hadEarlierStart(expectation: string): boolean {
  return /^\s*(new\s+leader|no\s+election|damage\s+found)\b/i.test(expectation);
}

/** Makes the moves of work up to version 3 keep their comparisons. */
export function upgradeWorkMoves({ current, revisions, ...work }: StoredWork): StoredWork {
  return {
    ...work,
    current: current === 'solution' ? current : withTextModifiers(current),
    revisions: revisions.map((revision) => ({ ...revision, tasks: revision.tasks.map(upgradeTask) })),
  };
}

function upgradeTask(task: StoredTask): StoredTask {
  if (task.work?.attempts === undefined) return task;
  const attempts = task.work.attempts.map((each) => ({ ...each, moves: withTextModifiers(each.moves) }));
  return { ...task, work: { ...task.work, attempts } };
}
