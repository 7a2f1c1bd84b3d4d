// Writes and reads a student's work. docs/reference/link-format.md specifies the format.
import * as z from 'zod';
import { checkMoveCount, choiceSchema, decode, encode, formatMove, savedMoves } from '../link-format.ts';

/** Work describes every question of a lesson, which can have 100,000 characters. */
export const WORK_CHARACTERS_MAX = 1_000_000;

/** Increases when a release corrects the evaluation of a condition, so that earlier attempts can be reviewed. */
export const EVALUATION_VERSION = 1;

/** A Unix time in milliseconds. Within one record, each action is later than those before it. */
const time = z.number();

const answer = z.object({
  /** Positions in the task's `parts`, from 1. */
  choice: choiceSchema,
  /** The chosen options, for a report. */
  texts: z.array(z.string()),
  at: time,
  /** The page had solutions, so the first answer counts instead of the latest. */
  isFinal: z.boolean(),
});
const attempt = z.object({
  moves: savedMoves,
  isSolved: z.boolean(),
  at: time,
  /** The goal as the reader saw it. Absent in work before version 4. */
  goalText: z.string().optional(),
  /** See `goalChecksum`. Absent in work before version 4, or null if that shows only that the goal may have differed. */
  goalChecksum: z.string().nullable().optional(),
  /** The `EVALUATION_VERSION` of the reader's release. Absent up to 0.14.0. */
  evaluation: z.int().optional(),
});
const taskWork = z.object({
  /** The question or the goal, for a report. */
  text: z.string(),
  answer: answer.optional(),
  attempts: z.array(attempt).optional(),
  hints: z.int().min(0).optional(),
  /** When Show me first played the solution. */
  shownAt: time.optional(),
  /** When a link to a later step first revealed the answer or the solution. */
  skippedAt: time.optional(),
});
/** The checksums of what the reader saw before a task. */
const scenario = z.object({
  /** The cluster's size, the commands since the last reset, and the rule of a goal. */
  commands: z.string(),
  /** The latest texts that no task separates. Consecutive tasks share them. */
  context: z.string(),
  /** The last of those texts, unless another task follows it. */
  lead: z.string(),
});
const storedTask = z.object({
  kind: z.enum(['question', 'goal']),
  /** The checksum of the question or the goal. */
  name: z.string(),
  /** The checksums of a question's options or of a goal's expectations. */
  parts: z.array(z.string()),
  /** Absent if the work is from a release that did not record it. */
  scenario: scenario.optional(),
  work: taskWork.optional(),
});
/** One version of a lesson, with the work that was done on it. Its descriptions never change. */
const revision = z.object({
  /** The checksum of the lesson's commands, checks and stops. */
  script: z.string(),
  /** Every question and goal, in the lesson's order. */
  tasks: z.array(storedTask),
});
export const workFields = {
  /** The checksum of the revision to which `current` and `stop` refer. A repair recognizes work by this first field. */
  version: z.string(),
  /** The name of the lesson. */
  lesson: z.string(),
  /** Distinguishes the reader's own links from those of others. */
  id: z.int(),
  /** The moves in effect at the link's stop. */
  current: z.union([z.literal('solution'), savedMoves]),
  /** That stop, in work that a window keeps. A link has `step` instead. */
  stop: z.int().min(1).optional(),
  /** In work that a window keeps, the page and the lesson that it belongs to. */
  key: z.string().optional(),
  /** In work that a window keeps, the record or link that it continues. Null if the reader has declined earlier work. */
  source: z.string().nullable().optional(),
};
const storedWork = z.object({
  ...workFields,
  /** The IDs of the other work that was merged into this, such as a link that the reader has changed. */
  continues: z.array(z.int()).optional(),
  revisions: z.array(revision),
});

export type StoredAnswer = z.infer<typeof answer>;
export type StoredAttempt = z.infer<typeof attempt>;
export type TaskWork = z.infer<typeof taskWork>;
export type StoredTask = z.infer<typeof storedTask>;
export type Revision = z.infer<typeof revision>;
export type StoredWork = z.infer<typeof storedWork>;

/** Returns the IDs of the work and of the work that it continues. */
export function idsOf({ id, continues = [] }: StoredWork): number[] {
  return [id, ...continues];
}

export function taskWorks(revisions: readonly Revision[]): TaskWork[] {
  return revisions.flatMap(({ tasks }) => tasks.flatMap(({ work }) => work ?? []));
}

/** Returns whether the reader has done anything. Following a link to a later step does not count. */
export function hasWork(revisions: readonly Revision[]): boolean {
  return taskWorks(revisions).some(
    ({ answer, attempts, hints, shownAt }) => answer || attempts || hints || shownAt !== undefined,
  );
}

export function encodeWork({ version, ...rest }: StoredWork): string {
  const json = JSON.stringify({ version, ...rest }, (key, value: unknown) =>
    Array.isArray(value) && ['moves', 'current'].includes(key) ? value.map(formatMove) : value,
  );
  return encode(4, json, WORK_CHARACTERS_MAX);
}

/** Reads version 4, or the `version` that has the same fields. The earlier versions have their readers in ../legacy. */
export function decodeWork(link: string, version = '4'): StoredWork {
  const work = decode(link, [version], storedWork, WORK_CHARACTERS_MAX);
  const attempts = taskWorks(work.revisions).flatMap((each) => each.attempts ?? []);
  for (const { moves } of attempts) checkMoveCount(moves.length);
  if (work.current !== 'solution') checkMoveCount(work.current.length);
  return work;
}
