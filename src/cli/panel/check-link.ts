// lesson --link: reports the answers and goals in a student's link.

import { basename } from 'node:path';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { choiceText } from '../../analysis/model/choice.ts';
import { counted } from '../../analysis/model/counted.ts';
import {
  type AnswerResult,
  answerText,
  GOAL_TEXT,
  type GoalResult,
  SOLUTION_TEXT,
} from '../../analysis/model/work-summary.ts';
import { answerResults } from '../../backend/lessons/work-record.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { lessonNameOf } from '../../shared/lessons/lesson-name.ts';
import { type LinkedWork, readWork } from '../../shared/lessons/read-work.ts';
import { fillText } from '../../shared/lessons/texts.ts';
import { parseFragment } from '../../shared/link-format.ts';
import { DAMAGED, distinctLinks } from '../../shared/link-repair.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode, reportError } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import { inGradingSandbox } from './grading-sandbox.ts';

/** Reports each distinct link in `texts`, and sets the highest of their exit codes. */
export async function checkLinks(
  name: string,
  lesson: Lesson,
  texts: readonly string[],
  flags: { json?: true },
): Promise<void> {
  const links = [...distinctLinks(texts)];
  const exitCodes: number[] = [];
  for (const [index, [key, link]] of links.entries()) {
    const label = links.length > 1 ? key : undefined;
    if (label !== undefined && !flags.json)
      printLine(`${index > 0 ? '\n' : ''}Link ${index + 1} of ${links.length} (${printable(label)})`);
    try {
      exitCodes.push(await checkLink(name, lesson, link, { ...flags, label }));
    } catch (cause) {
      if (label === undefined) throw cause;
      const { exitCode, ...error } = reportError(cause);
      if (flags.json) printJson({ link: label, error, exitCode });
      else printLine(`${pc.red('error:')} ${error.message}`);
      exitCodes.push(exitCode);
    }
  }
  process.exitCode = Math.max(...exitCodes);
}

/** Prints the result of one link and returns its exit code. */
async function checkLink(
  name: string,
  lesson: Lesson,
  link: string,
  flags: { json?: true; label: string | undefined },
): Promise<number> {
  const work = workIn(link, name, lesson);
  const answers = answerResults(lesson, work).filter(({ correct }) => correct !== null);
  const goals = (await inGradingSandbox(lesson, (host) => host.checkGoals(lesson, work?.goals ?? {}))) ?? [];
  const correct = answers.filter(({ result }) => result === 'correct').length;
  const reached = goals.filter(({ result }) => result === 'reached').length;
  const passed = goals.length > 0 && reached === goals.length;
  const exitCode = passed ? CliExitCode.ok : CliExitCode.negative;
  const warnings = work === null ? [] : warningsOf(work, answers);
  if (flags.json) {
    const result = { lesson: name, event: 'work', hasWork: work !== null, passed, answers, goals };
    printJson({ ...result, link: flags.label, ...(warnings.length > 0 && { warnings }) });
    return exitCode;
  }
  printLine(pc.bold(lesson.title));
  for (const each of [...answers, ...goals].sort((left, right) => left.step - right.step)) {
    const mark = ['correct', 'reached'].includes(each.result) ? pc.green('✓') : pc.red('✗');
    const lines = 'ask' in each ? answerLines(each) : goalLines(each);
    printLine(`\n${mark} ${lines.join('\n  ')}`);
  }
  printLine('');
  if (work === null) printLine('The link contains no work. Ask for a link that was copied after the lesson.');
  for (const warning of warnings) printLine(`Warning: ${warning}`);
  const noun = Object.values(work?.answers ?? {}).some(({ chosenAt }) => chosenAt)
    ? 'answer'
    : 'first answer';
  if (answers.length > 0) printLine(`${correct} of ${counted(answers.length, noun)} correct.`);
  printLine(
    goals.length === 0
      ? 'The lesson has no goals, so nothing was replayed.'
      : `${reached} of ${counted(goals.length, 'goal')} reached by the student's own moves.`,
  );
  return exitCode;
}

function warningsOf({ warning, unplaced }: LinkedWork, answers: readonly AnswerResult[]): string[] {
  const isOpen = answers.some(({ result }) => result === 'unanswered');
  const ungraded = unplaced.flatMap(({ text, answer }) => {
    if (answer === undefined)
      return `the moves for "${text}" are not graded, because the lesson no longer has that goal.`;
    return isOpen
      ? `the answer "${answer.texts.join('; ')}" to "${text}" is not graded, because the question or its options have changed.`
      : [];
  });
  return [warning ?? [], ungraded].flat().map(printable);
}

/** Returns null for a plain link to a lesson. */
function workIn(link: string, name: string, lesson: Lesson): LinkedWork | null {
  const fileName = lessonNameOf(basename(name));
  try {
    const target = parseFragment(link.trim().replace(/^[^#&]*#(?=lesson=|sandbox=)/, ''));
    if (target?.work !== undefined) return readWork(target.work, fileName, lesson);
    if (target?.kind === 'lesson' && target.name !== fileName && fileName.startsWith(target.name))
      throw new Error(DAMAGED);
    if (target?.kind === 'lesson') return null;
  } catch (error) {
    throw new UsageError(`--link: ${(error as Error).message}`);
  }
  throw new UsageError('--link: The link names no lesson. Choose Copy link while the lesson is open.');
}

/** A link does not record the values of a question's variables, so they are described. */
function answerLines(answer: AnswerResult): string[] {
  const { ask, options, correct, result } = answer;
  return [
    `Question: ${ask}`,
    answerText(answer),
    ...(result === 'wrong' && correct !== null ? [`Expected: ${choiceText(correct, options)}`] : []),
  ].map((line) => fillText(line, null));
}

/** Line feeds in the student's text are escaped too, so that it cannot imitate a line of the report. */
function goalLines({ goal, result, reason, moves, hints, solution }: GoalResult): string[] {
  return [
    `Goal: ${goal}`,
    `${GOAL_TEXT[result]}: ${counted(moves.length, 'move')}, ${counted(hints, 'hint')}, ${SOLUTION_TEXT[solution]}`,
    ...moves.map((line) => `${pc.dim('>')} ${printable(line)}`),
    ...(reason === null ? [] : [printable(reason)]),
  ];
}
