// Reads work in version 1, which identifies its lesson by checksums of its structure and title, and a task by its step.
import * as z from 'zod';
import { optionsOf } from '../../analysis/model/choice.ts';
import { describeLesson, revisionWith } from '../lessons/describe-lesson.ts';
import type { SavedMove } from '../lessons/draft-sandbox-lesson.ts';
import type { Lesson, Step } from '../lessons/lesson.ts';
import { matchChoice } from '../lessons/match-tasks.ts';
import { UNKNOWN_OPTION } from '../lessons/place-work.ts';
import type { Revision, StoredWork, TaskWork } from '../lessons/work-format.ts';
import { checkMoveCount, checksumOf, decode, savedMoves } from '../link-format.ts';
import { upgradeLine } from './console-v1.ts';
import { withTextModifiers } from './console-v2.ts';
import { asWritten, sandboxInFormat1 } from './lesson-v1.ts';
import { oldAnswer, oldGoal, upgradeAnswer, upgradeGoal } from './task-work.ts';
import { hadEarlierStart } from './work-v3.ts';

const stepKey = z.string().regex(/^[1-9]\d{0,5}$/);
const workV1 = z.object({
  /** The checksum of the lesson's structure and, in most releases, a period and that of its title. */
  version: z.string(),
  id: z.int(),
  /** `options` holds the checksums of the options, separated by periods. The first releases omitted it. */
  answers: z.record(stepKey, oldAnswer.extend({ options: z.string().optional() })),
  goals: z.record(stepKey, oldGoal),
  current: z.union([z.literal('solution'), savedMoves]),
  stop: z.int().min(1).optional(),
});
type WorkV1 = z.infer<typeof workV1>;

/** A record of a window's storage that may belong to the lesson. */
export interface RecordV1 {
  /** Identifies the record. */
  source: string;
  work: StoredWork;
  /** Returns whether a lesson has the record's structure, title and options. */
  matches: (lesson: Lesson) => boolean;
}

export function isWorkV1(link: string): boolean {
  return link.startsWith('1.');
}

/** Reads a link. Throws if it is damaged or does not belong to this lesson. */
export function readWorkV1(link: string, lesson: Lesson): StoredWork & { warning?: string } {
  const old = decode(link, ['1'], workV1);
  if (!hasStructure(old, lesson)) {
    const checksum = /^[0-9a-f]{8}/.exec(old.version)?.[0] ?? 'unknown';
    throw new Error(
      `The link was made for another lesson, or another version of "${lesson.title}" (checksum ${checksum}). Use the lesson file or the page from which it was copied.`,
    );
  }
  const work = upgradeWork(old, lesson, true);
  if (hasTitle(old, lesson)) return work;
  return { ...work, warning: 'the link was made for a lesson with the same steps, but another title.' };
}

/** Reads a stored record. Returns null if nothing relates it to the lesson, and throws if it does not fit. */
export function readRecordV1(text: string, lesson: Lesson): RecordV1 | null {
  const old = decode(text, ['1'], workV1);
  const isSameScript = hasStructure(old, lesson);
  const hasSameOptions = Object.values(old.answers).some(({ options }) => options) && hasOptions(old, lesson);
  if (!isSameScript && !hasSameOptions && !old.version.endsWith(`.${checksumOf(lesson.title)}`)) return null;
  const placed = isSameScript || hasOptions(old, lesson) ? old : withMovedAnswers(old, lesson);
  return {
    source: `${old.version} ${old.id}`,
    work: upgradeWork(placed, lesson, isSameScript),
    matches: (each) =>
      isListed(old, each) || (hasStructure(old, each) && hasTitle(old, each) && hasOptions(old, each)),
  };
}

/** Moves each answer to the only question that has its options, and omits the others. */
function withMovedAnswers(old: WorkV1, { steps }: Lesson): WorkV1 {
  const recorded = Object.values(old.answers);
  const answers = recorded.flatMap((answer) => {
    const [step, ...others] = steps.filter((each) => offersOptions(each, answer.options));
    if (step === undefined || others.length > 0) return [];
    const isUnique = recorded.filter(({ options }) => offersOptions(step, options)).length === 1;
    return isUnique ? [[steps.indexOf(step) + 1, answer]] : [];
  });
  return { ...old, answers: Object.fromEntries(answers) };
}

function upgradeWork(old: WorkV1, lesson: Lesson, isSameScript: boolean): StoredWork {
  const { answers, changed } = upgradeAnswers(old, lesson);
  const isEdited = !hasSameStructure(old, lesson) || !hasTitle(old, lesson) || !hasOptions(old, lesson);
  const revision = revisionWith(lesson, (step, kind) => {
    const [answer, goal] = [answers[step], old.goals[step]];
    const needsReview = isEdited || (lesson.steps[step - 1]?.expect ?? []).some(hadEarlierStart);
    if (kind === 'goal') return goal && upgradeGoalV1(goal, needsReview);
    const options = lesson.steps[step - 1]?.question?.options ?? [];
    const texts = optionsOf(answer?.choice).map((position) => options[position - 1] ?? '');
    return answer && upgradeAnswer(answer, texts);
  });
  return {
    version: isSameScript && Object.keys(changed).length === 0 ? describeLesson(lesson).version : '',
    lesson: '',
    id: old.id,
    current: old.current === 'solution' ? old.current : upgradeMoves(old.current),
    stop: old.stop,
    revisions: [isSameScript ? revision : { ...revision, script: '' }, withUnknownOptions(changed, lesson)],
  };
}

/** The work does not record the text of a goal, so a review must not quote the present one. */
function upgradeGoalV1(goal: WorkV1['goals'][string], needsReview: boolean): Omit<TaskWork, 'text'> {
  const work = upgradeGoal({ ...goal, moves: upgradeMoves(goal.moves) });
  if (!needsReview) return work;
  return { ...work, attempts: work.attempts?.map((attempt) => ({ ...attempt, goalChecksum: null })) };
}

/** `changed` holds the answers whose option the lesson no longer has. */
function upgradeAnswers(old: WorkV1, lesson: Lesson): Record<'answers' | 'changed', WorkV1['answers']> {
  const answers: WorkV1['answers'] = {};
  const changed: WorkV1['answers'] = {};
  for (const [step, answer] of Object.entries(old.answers)) {
    const after = lesson.steps[Number(step) - 1]?.question?.options.map(checksumOf) ?? [];
    if ((optionsOf(answer.choice).at(-1) ?? 1) > after.length) throw new Error(UNKNOWN_OPTION);
    const before = answer.options?.split('.') ?? after;
    // By listing the checksum, the author declares that options which have not moved were only reworded.
    const hasMoved = before.some((option, index) => option !== after[index] && after.includes(option));
    const choice =
      isListed(old, lesson) && !hasMoved
        ? answer.choice
        : answer.choice && matchChoice(answer.choice, before, after);
    if (choice === null && answer.choice !== null) changed[step] = answer;
    else answers[step] = { ...answer, choice };
  }
  return { answers, changed };
}

/** Returns a revision in which the answers belong to options that no lesson has. */
function withUnknownOptions(answers: WorkV1['answers'], lesson: Lesson): Revision {
  const { tasks } = revisionWith(lesson, (step, kind) => {
    const answer = kind === 'question' ? answers[step] : undefined;
    return answer && upgradeAnswer(answer, []);
  });
  return {
    script: '',
    tasks: tasks.map((task) => (task.work ? { ...task, parts: task.parts.map(() => '') } : task)),
  };
}

function upgradeMoves(moves: readonly SavedMove[]): SavedMove[] {
  checkMoveCount(moves.length);
  return withTextModifiers(moves.map(({ line, ok }) => ({ line: upgradeLine(line), ok })));
}

function hasStructure(old: WorkV1, lesson: Lesson): boolean {
  return hasSameStructure(old, lesson) || isListed(old, lesson);
}

function hasSameStructure(old: WorkV1, lesson: Lesson): boolean {
  // A page without solutions has the checksum without answers.
  const checksums = [structureChecksum(lesson, true), structureChecksum(lesson, false), textChecksum(lesson)];
  return checksums.includes(old.version.slice(0, 8));
}

function isListed({ version }: WorkV1, { earlierChecksums = [] }: Lesson): boolean {
  return earlierChecksums.includes(version.slice(0, 8));
}

function hasTitle({ version }: WorkV1, { title }: Lesson): boolean {
  return !version.includes('.') || version.endsWith(`.${checksumOf(title)}`);
}

function hasOptions({ answers }: WorkV1, { steps }: Lesson): boolean {
  return Object.entries(answers).every(
    ([step, { options }]) => options === undefined || offersOptions(steps[Number(step) - 1], options),
  );
}

/** Returns whether the step's question has the recorded options, in any order. */
function offersOptions(step: Step | undefined, options = ''): boolean {
  return step?.question?.options.map(checksumOf).sort().join() === options.split('.').sort().join();
}

/** Covers the commands, checks and answers as the file has them, before their conversion. */
function structureChecksum(lesson: Lesson, hasAnswers: boolean): string {
  const { nodes, sandbox, steps } = asWritten(lesson);
  const content = steps.map(({ question, do: lines, challenge, expect }) => [
    [lines, expect],
    question && [question.options.length, hasAnswers ? question.answer : null],
    challenge && [challenge.rule, ...(challenge.allow?.toSorted() ?? [])],
  ]);
  return checksumOf(JSON.stringify([nodes, sandbox && sandboxInFormat1(sandbox), content]));
}

/** The checksum in the links of release 03ac6e6d, which includes all text. */
function textChecksum(lesson: Lesson): string {
  const { title, nodes, sandbox, steps } = asWritten(lesson);
  const content = steps.map(({ say, question, do: lines, challenge, expect, happened }) => [
    [say, lines, expect, happened],
    question && [question.ask, question.options, question.answer, question.because],
    challenge && [challenge.goal, challenge.rule, challenge.hints, challenge.solution],
  ]);
  return checksumOf(JSON.stringify([title, nodes, sandbox && sandboxInFormat1(sandbox), content]));
}
