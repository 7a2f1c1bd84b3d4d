// Identifies everything on which an attempt at a goal depends, so that the grader notices any edit of it.
import { countsOnlyLastReply } from '../legacy/lesson-v3.ts';
import { checksumOf } from '../link-format.ts';
import { withCommand } from './describe-lesson.ts';
import type { Lesson, Step } from './lesson.ts';
import { sampleExpectation } from './resolve-expectation.ts';

/**
 * Returns the checksum of the texts, expectations, rule, allowed moves and starting state of the goal in `step`. It is
 * the same on a page without solutions, where a reset follows every goal.
 */
export function goalChecksum({ format, nodes, sandbox, steps }: Lesson, step: number): string {
  const { say, challenge, expect = [] } = steps[step - 1] ?? {};
  const earlier = steps.slice(0, step - 1);
  const goal = [
    [say, challenge?.goal, challenge?.hints],
    [expect.toSorted(), challenge?.rule, challenge?.allow?.toSorted()],
    [nodes, sandbox, earlier.flatMap(linesOf).reduce(withCommand, [])],
  ];
  // A change of the format edits a goal whose replies then count differently.
  if (!countsOnlyLastReply({ format }) && expect.some((text) => sampleExpectation(text).isAboutReply))
    goal.push(['every reply']);
  // These variables keep their values after a reset.
  const usesHistory = /\$(former|newest)/.test(JSON.stringify(goal));
  return checksumOf(JSON.stringify([goal, usesHistory && earlier.map((each) => each.do)]));
}

/** The lesson continues from the solution of a goal, with its rule off. */
function linesOf({ do: lines, challenge }: Step): readonly string[] {
  if (challenge === undefined) return lines;
  return [...(challenge.rule === null ? [] : [`rule ${challenge.rule} off`]), ...challenge.solution];
}
