// Merges the work of tabs, links and stored records. The merge is commutative, associative and idempotent, so its result
// depends neither on the order in which work arrives nor on how often.
import { identityOf } from './describe-lesson.ts';
import type { Revision, StoredAnswer, StoredAttempt, StoredTask, TaskWork } from './work-format.ts';

/** Returns one revision for each version of the lesson that has work, in a canonical order. */
export function mergeWork(revisions: readonly Revision[]): Revision[] {
  const merged = new Map<string, Revision>();
  for (const revision of revisions) {
    if (!revision.tasks.some(({ work }) => work)) continue;
    const identity = identityOf(revision);
    const known = merged.get(identity)?.tasks ?? [];
    const tasks = revision.tasks.map((task, index) => mergeTask(task, known[index]?.work));
    merged.set(identity, { script: revision.script, tasks });
  }
  return [...merged].sort(([left], [right]) => compareTexts(left, right)).map(([, revision]) => revision);
}

function mergeTask(
  { kind, name, parts, scenario, work }: StoredTask,
  other: TaskWork | undefined,
): StoredTask {
  const works = [work ?? [], other ?? []].flat();
  return { kind, name, parts, scenario, work: works.length === 0 ? undefined : mergeTaskWork(works) };
}

/** Merges the work on one task. If the works are from several revisions, `answer` is meaningless. */
export function mergeTaskWork(works: readonly TaskWork[]): TaskWork {
  const ascending = (field: 'hints' | 'shownAt' | 'skippedAt'): number[] =>
    works.flatMap((work) => work[field] ?? []).sort((left, right) => left - right);
  const attempts = keptAttempts(works.flatMap((work) => work.attempts ?? []));
  return {
    text: works.map(({ text }) => text).sort()[0] ?? '',
    answer: works.flatMap(({ answer }) => answer ?? []).sort(compareAnswers)[0],
    attempts: attempts.length === 0 ? undefined : attempts,
    hints: ascending('hints').at(-1),
    shownAt: ascending('shownAt')[0],
    skippedAt: ascending('skippedAt')[0],
  };
}

/** Puts the answer that counts first: the latest on a page without solutions, or else the first on a page with them. */
export function compareAnswers(left: StoredAnswer, right: StoredAnswer): number {
  if (left.isFinal !== right.isFinal) return left.isFinal ? 1 : -1;
  const byTime = left.isFinal ? left.at - right.at : right.at - left.at;
  return (
    byTime ||
    compareTexts(JSON.stringify([left.choice, left.texts]), JSON.stringify([right.choice, right.texts]))
  );
}

/** Returns every solution, oldest first, and then the latest attempt if it is unsolved. */
function keptAttempts(attempts: readonly StoredAttempt[]): StoredAttempt[] {
  const textOf = ({ isSolved, moves, at, goalChecksum, goalText, evaluation }: StoredAttempt): string =>
    JSON.stringify([
      isSolved,
      moves.map(({ line, ok }) => [line, ok]),
      at,
      goalChecksum,
      goalText,
      evaluation,
    ]);
  const distinct = [...new Map(attempts.map((attempt) => [textOf(attempt), attempt])).values()];
  return distinct
    .sort((left, right) => left.at - right.at || compareTexts(textOf(left), textOf(right)))
    .filter(({ isSolved }, index) => isSolved || index === distinct.length - 1);
}

/** Unlike `localeCompare`, it gives the same order everywhere. */
function compareTexts(left: string, right: string): number {
  return Number(left > right) - Number(left < right);
}
