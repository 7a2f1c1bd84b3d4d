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
  seenGoalText,
} from '../../analysis/model/work-summary.ts';
import { gradeAnswers } from '../../backend/lessons/grade-answers.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { lessonNameOf } from '../../shared/lessons/lesson-name.ts';
import { type PlacedWork, placeWork } from '../../shared/lessons/place-work.ts';
import { type LinkedWork, readWork } from '../../shared/lessons/read-work.ts';
import { fillText } from '../../shared/lessons/texts.ts';
import { idsOf } from '../../shared/lessons/work-format.ts';
import { parseFragment } from '../../shared/link-format.ts';
import { type ListedLink, listLinks } from '../../shared/link-list.ts';
import { DAMAGED } from '../../shared/link-repair.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { pc } from '../common/colours.ts';
import { CliExitCode, reportError } from '../common/exit-code.ts';
import { printJson, printLine } from '../common/terminal.ts';
import { inGradingSandbox } from './grading-sandbox.ts';

/** The work in a link, if it has any. */
interface Submission {
  work: LinkedWork | null;
  placed: PlacedWork;
}

interface Entry extends ListedLink {
  /** The position in the list, from 1. */
  number: number;
  submission: Submission | UsageError;
  /** The IDs of the work and of the work that it continues. */
  ids: readonly number[];
}

/** Reports each link in `texts`, and sets the highest of their exit codes. */
export async function checkLinks(
  name: string,
  lesson: Lesson,
  texts: readonly string[],
  { json }: { json?: true },
): Promise<void> {
  const entries = texts.flatMap(listLinks).map((link, index): Entry => {
    const submission = submissionIn(link.text, name, lesson);
    const work = submission instanceof UsageError ? null : submission.work;
    return { ...link, number: index + 1, submission, ids: work === null ? [] : idsOf(work) };
  });
  const isList = entries.length > 1;
  const exitCodes: number[] = [];
  for (const entry of entries) {
    const { number, key, label, submission, ids } = entry;
    const copies = entries.filter((other) => other !== entry && ids.some((id) => other.ids.includes(id)));
    const heading = {
      ...(isList && { number, link: key }),
      ...(label !== '' && { label }),
      ...(copies.length > 0 && { sameWorkAs: copies.map((copy) => copy.number) }),
    };
    if (!isList && submission instanceof UsageError) throw submission;
    if (!json && (isList || label !== '')) {
      printLine(`${number > 1 ? '\n' : ''}Link ${number} of ${entries.length} (${printable(label || key)})`);
      if (copies.length > 0)
        printLine(`Holds the same work, or a part of it, as ${copies.map(nameOf).join(', ')}.`);
    }
    if (submission instanceof UsageError) {
      const { exitCode, ...error } = reportError(submission);
      if (json) printJson({ ...heading, error, exitCode });
      else printLine(`${pc.red('error:')} ${error.message}`);
      exitCodes.push(exitCode);
    } else exitCodes.push(await grade(name, lesson, submission, json && heading));
  }
  process.exitCode = Math.max(...exitCodes);
}

function nameOf({ number, label }: Entry): string {
  return label === '' ? `link ${number}` : `link ${number} (${printable(label)})`;
}

/** Prints the result of one link, as JSON if it has `jsonFields`, and returns its exit code. */
async function grade(
  name: string,
  lesson: Lesson,
  { work, placed }: Submission,
  jsonFields: object | undefined,
): Promise<number> {
  const answers = gradeAnswers(lesson, placed).filter(({ correct }) => correct !== null);
  const goals = (await inGradingSandbox(lesson, (host) => host.checkGoals(lesson, placed.goals))) ?? [];
  const correct = answers.filter(({ result }) => result === 'correct').length;
  const reached = goals.filter(({ result }) => result === 'reached').length;
  const passed = goals.length > 0 && reached === goals.length;
  const exitCode = passed ? CliExitCode.ok : CliExitCode.negative;
  const warnings = [work?.warning ?? [], unplacedTexts(placed)].flat().map(printable);
  if (jsonFields) {
    const result = { lesson: name, event: 'work', hasWork: work !== null, passed, answers, goals };
    printJson({ ...result, ...jsonFields, ...(warnings.length > 0 && { warnings }) });
    return exitCode;
  }
  printLine(pc.bold(lesson.title));
  for (const each of [...answers, ...goals].sort((left, right) => left.step - right.step)) {
    const mark = markOf(each);
    const lines = 'ask' in each ? answerLines(each) : goalLines(each);
    printLine(`\n${mark} ${lines.join('\n  ')}`);
  }
  printLine('');
  if (work === null) printLine('The link contains no work. Ask for a link that was copied after the lesson.');
  for (const warning of warnings) printLine(`Warning: ${warning}`);
  const noun = Object.values(placed.answers).some(({ isLatest }) => isLatest) ? 'answer' : 'first answer';
  const open = [...answers, ...goals].filter(({ result }) => result === 'needsReview').length;
  if (answers.length > 0) printLine(`${correct} of ${counted(answers.length, noun)} correct.`);
  printLine(
    goals.length === 0
      ? 'The lesson has no goals, so nothing was replayed.'
      : `${reached} of ${counted(goals.length, 'goal')} reached by the student's own moves.`,
  );
  if (open > 0) printLine(`${counted(open, 'result')} ${open === 1 ? 'needs' : 'need'} review.`);
  return exitCode;
}

function markOf({ result }: AnswerResult | GoalResult): string {
  if (result === 'needsReview') return pc.yellow('?');
  return result === 'correct' || result === 'reached' ? pc.green('✓') : pc.red('✗');
}

/** An unplaced answer matters only while a question is waiting for a new one. */
function unplacedTexts({ unplaced, changedSteps }: PlacedWork): string[] {
  return unplaced.flatMap(({ text, answer }) => {
    if (answer === undefined)
      return `the moves for "${text}" are not graded, because the lesson no longer has that goal.`;
    if (changedSteps.length === 0) return [];
    const chosen = answer.texts.length === 0 ? '' : ` "${answer.texts.join('; ')}"`;
    return `the answer${chosen} to "${text}" is not graded, because the question, its options or its scenario have changed.`;
  });
}

/** Returns an error if the link cannot be graded. A plain link to a lesson has no work. */
function submissionIn(link: string, name: string, lesson: Lesson): Submission | UsageError {
  const fileName = lessonNameOf(basename(name));
  try {
    const target = parseFragment(link.trim().replace(/^[^#&]*#(?=lesson=|sandbox=)/, ''));
    if (target?.work !== undefined) {
      const work = readWork(target.work, fileName, lesson);
      return { work, placed: placeWork(work.revisions, lesson) };
    }
    if (target?.kind === 'lesson' && target.name !== fileName && fileName.startsWith(target.name))
      throw new Error(DAMAGED);
    if (target?.kind === 'lesson') return { work: null, placed: placeWork([], lesson) };
  } catch (error) {
    return new UsageError(`--link: ${(error as Error).message}`);
  }
  return new UsageError('--link: The link names no lesson. Choose Copy link while the lesson is open.');
}

/** A link does not record the values of a question's variables, so they are described. */
function answerLines(answer: AnswerResult): string[] {
  const { ask, options, correct, result, reason } = answer;
  return [
    `Question: ${ask}`,
    answerText(answer),
    ...(reason === undefined ? [] : [reason]),
    ...(['wrong', 'needsReview'].includes(result) && correct !== null
      ? [`Expected: ${choiceText(correct, options)}`]
      : []),
  ].map((line) => fillText(line, null));
}

/** Line feeds in the student's text are escaped too, so that it cannot imitate a line of the report. */
function goalLines({ goal, result, reason, moves, attempts, hints, solution }: GoalResult): string[] {
  const moveLine = (line: string): string => `${pc.dim('>')} ${printable(line)}`;
  const attemptLines = attempts?.flatMap((attempt) => [
    printable(seenGoalText(attempt.goal)),
    ...attempt.moves.map(moveLine),
  ]);
  return [
    `Goal: ${goal}`,
    `${GOAL_TEXT[result]}: ${counted(moves.length, 'move')}, ${counted(hints, 'hint')}, ${SOLUTION_TEXT[solution]}`,
    ...(attemptLines ?? moves.map(moveLine)),
    ...(reason === null ? [] : [printable(reason)]),
  ];
}
